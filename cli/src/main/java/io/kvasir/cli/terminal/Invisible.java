package io.kvasir.cli.terminal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The escaping of characters that a terminal would interpret or hide, in text that clients choose.
public final class Invisible {
    /// Control and format characters, and line and paragraph separators.
    private static final Pattern PATTERN = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private Invisible() {}

    /// In JSON on one line, such characters occur only within strings, so the value is unchanged.
    public static String escaped(String text) {
        return PATTERN.matcher(text)
                .replaceAll(match ->
                        Matcher.quoteReplacement(
                                match.group()
                                        .chars()
                                        .mapToObj("\\u%04X"::formatted)
                                        .collect(Collectors.joining())));
    }
}
