package io.kvasir.formats.csv;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import java.util.Base64;
import java.util.regex.Pattern;

/// The text of a cell: RFC 4180 quoting, Base64, and a reversible escape that keeps spreadsheets
/// from evaluating it.
public final class Cells {
    /// Characters that start a formula, with their full-width forms.
    private static final String FORMULA = "=+\\-@\\uff1d\\uff0b\\uff0d\\uff20";

    /// Characters that a spreadsheet may skip before a formula. The apostrophe is among them, so a
    /// value that already starts with one gets another, which makes the escape reversible.
    private static final String SKIPPED = "['\"\\p{Z}\\p{Cf}\\p{Cc}&&[^\\t\\r\\n]]*+";

    private static final Escape CSV = Escape.after(";");
    private static final Escape TSV = Escape.after(";,");

    /// Whitespace and invisible characters at either end, which readers tend to strip.
    private static final Pattern PADDED =
            Pattern.compile("\\A[\\p{Z}\\p{Cf}\\p{Cc}]|[\\p{Z}\\p{Cf}\\p{Cc}]\\z");

    /// A spreadsheet that assumes another separator ignores the quotes, and starts a cell after
    /// each such separator or line break inside a value. Those positions are escaped too.
    private record Escape(Pattern position, Pattern apostrophe) {
        static Escape after(String separators) {
            String position =
                    "(?:\\A(?=%1$s[%2$s\\t\\r\\n])|(?<=[%3$s\\t\\r\\n])(?=%1$s[%2$s]))"
                            .formatted(SKIPPED, FORMULA, separators);
            return new Escape(Pattern.compile(position), Pattern.compile(position + "'"));
        }
    }

    private Cells() {}

    /// Inserts an apostrophe wherever a spreadsheet could find the start of a formula.
    static String escaped(String value, char separator) {
        return (separator == '\t' ? TSV : CSV).position.matcher(value).replaceAll("'");
    }

    /// The inverse of `escaped`.
    public static String unescaped(String cell, char separator) {
        return cell.indexOf('\'') < 0
                ? cell
                : (separator == '\t' ? TSV : CSV).apostrophe.matcher(cell).replaceAll("");
    }

    /// Whether an unquoted cell could be split, trimmed, or taken for a null marker, an escape
    /// sequence or the start of a JSON file.
    public static boolean needsQuotes(String cell) {
        return cell.isEmpty()
                || cell.chars().anyMatch(c -> ",;|\t\r\n\"\\[{".indexOf(c) >= 0)
                || cell.equals("NULL")
                || isPadded(cell);
    }

    static boolean isPadded(String text) {
        return PADDED.matcher(text).find();
    }

    /// Parses a binary value.
    ///
    /// @param name the attribute, for the error message
    /// @throws InvalidArgumentException if the text is not Base64
    public static AttributeValue base64(String name, String text) {
        try {
            return AttributeValue.of(Bytes.ofOwned(Base64.getDecoder().decode(text)));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(
                    "the value of " + name + " is not Base64: " + e.getMessage());
        }
    }

    public static String quoted(String cell) {
        return '"' + cell.replace("\"", "\"\"") + '"';
    }
}
