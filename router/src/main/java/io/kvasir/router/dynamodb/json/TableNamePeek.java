package io.kvasir.router.dynamodb.json;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A search for the table of a request that does not parse it. Attribute values are objects and
/// quotes within text are escaped, so in a valid request for one item only the member `TableName`
/// matches.
public final class TableNamePeek {
    private static final String MEMBER = "\"TableName\"";
    private static final Pattern VALUE =
            Pattern.compile("\\s*:\\s*\"(?:arn:[^\"/]*/)?([\\w.-]+)\"");

    private TableNamePeek() {}

    /// Returns the name, also from an ARN; empty if there is none or it contains escapes.
    public static String of(byte[] json) {
        String text = new String(json, StandardCharsets.ISO_8859_1);
        Matcher value = VALUE.matcher(text);
        for (int at = text.indexOf(MEMBER); at >= 0; at = text.indexOf(MEMBER, at + 1)) {
            boolean isEscaped = at > 0 && text.charAt(at - 1) == '\\';
            if (!isEscaped && value.region(at + MEMBER.length(), text.length()).lookingAt()) {
                return value.group(1);
            }
        }
        return "";
    }
}
