package io.kvasir.archive.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.regex.Pattern;

/// The parser's error messages, without its advice to programmers: users cannot enable its features
/// or change its limits.
public final class JsonErrors {
    private static final Pattern ADVICE =
            Pattern.compile(
                    String.join(
                            "|",
                            ": enable `[^`]*` to allow",
                            " \\(not recognized as one since Feature [^)]*\\)",
                            " \\(consider enabling `.*",
                            ", from `[^`]*`",
                            " \\((start marker|for \\w+ starting) at \\[Source: .*"));

    private JsonErrors() {}

    /// The reason, without the error's location.
    public static String reason(JsonProcessingException fault) {
        return ADVICE.matcher(String.valueOf(fault.getOriginalMessage())).replaceAll("");
    }
}
