package io.kvasir.access.policy;

import java.util.List;
import java.util.stream.IntStream;

/// A pattern in which `*` matches any text and `?` one character. Unlike a regular expression, it
/// cannot take exponential time.
public final class Glob {
    private static final int ANY_TEXT = -'*';
    private static final int ANY_CHARACTER = -'?';

    /// Code points, negated for wildcards.
    private final int[] symbols;

    private Glob(IntStream symbols) {
        this.symbols = symbols.toArray();
    }

    public static Glob of(String pattern) {
        return new Glob(pattern.codePoints().map(c -> c == '*' || c == '?' ? -c : c));
    }

    public static Glob literal(String text) {
        return new Glob(text.codePoints());
    }

    public static Glob joined(List<Glob> parts) {
        return new Glob(parts.stream().flatMapToInt(part -> IntStream.of(part.symbols)));
    }

    public boolean matches(String text) {
        return matches(text, false);
    }

    boolean matches(String text, boolean ignoresCase) {
        int next = 0;
        int at = 0;
        int afterStar = -1;
        int starEnd = 0;
        while (at < text.length()) {
            int character = text.codePointAt(at);
            if (next < symbols.length && symbols[next] == ANY_TEXT) {
                afterStar = ++next;
                starEnd = at;
            } else if (next < symbols.length && accepts(symbols[next], character, ignoresCase)) {
                next++;
                at += Character.charCount(character);
            } else if (afterStar >= 0) {
                next = afterStar;
                starEnd = text.offsetByCodePoints(starEnd, 1);
                at = starEnd;
            } else {
                return false;
            }
        }
        while (next < symbols.length && symbols[next] == ANY_TEXT) {
            next++;
        }
        return next == symbols.length;
    }

    /// Whether this matches some text that starts with the prefix.
    boolean matchesSomeStartingWith(String prefix) {
        int next = 0;
        for (int character : prefix.codePoints().toArray()) {
            if (next < symbols.length && symbols[next] == ANY_TEXT) {
                return true;
            }
            if (next == symbols.length || !accepts(symbols[next++], character, false)) {
                return false;
            }
        }
        return true;
    }

    private static boolean accepts(int symbol, int character, boolean ignoresCase) {
        return symbol == character
                || symbol == ANY_CHARACTER
                || (ignoresCase
                        && Character.toLowerCase(symbol) == Character.toLowerCase(character));
    }
}
