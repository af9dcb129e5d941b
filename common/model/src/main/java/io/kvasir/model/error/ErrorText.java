package io.kvasir.model.error;

/// The length limits of error messages and log lines, which can echo request data of any size.
/// Longer text loses its middle, because a message names the field first and the limit last.
public final class ErrorText {
    public static final int MESSAGE_CHARS_MAX = 4_000;

    /// Enough for the longest ARN, so that a value just past its limit is shown whole.
    public static final int VALUE_CHARS_MAX = 1_300;

    private ErrorText() {}

    /// Bounds a whole message. The error types of this package do so themselves.
    public static String message(String text) {
        return abbreviated(text, MESSAGE_CHARS_MAX);
    }

    /// Bounds one value, for a log line or a message with several values.
    public static String value(String text) {
        return abbreviated(text, VALUE_CHARS_MAX);
    }

    /// Escapes line breaks and other control characters as JSON does, so that the text can neither
    /// start another line of a log nor send commands to a terminal.
    public static String line(String text) {
        StringBuilder line = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each == '\n') {
                line.append("\\n");
            } else if (Character.isISOControl(each) || each == '\u2028' || each == '\u2029') {
                line.append("\\u%04X".formatted((int) each));
            } else {
                line.append(each);
            }
        }
        return line.toString();
    }

    private static String abbreviated(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        int headEnd = charsMax / 2;
        int tailStart = text.length() - (charsMax - headEnd - 1);
        if (Character.isHighSurrogate(text.charAt(headEnd - 1))) {
            headEnd--;
        }
        if (Character.isLowSurrogate(text.charAt(tailStart))) {
            tailStart++;
        }
        return text.substring(0, headEnd) + "…" + text.substring(tailStart);
    }
}
