package io.kvasir.formats.source;

import java.util.Optional;

/// The backslash escapes that PostgreSQL's `COPY TO` text format and MySQL's `INTO OUTFILE` write.
final class DumpEscapes {
    static final String NULL = "\\N";

    /// The line that ends the data of a `COPY`.
    static final String END = "\\.";

    private static final String ESCAPED = "bfnrtv0\\\r\n";
    private static final String DECODED = "\b\f\n\r\t\u000b\0\\\r\n";

    private DumpEscapes() {}

    /// The value of a cell; empty if it has an escape that neither database writes.
    static Optional<String> decoded(String cell, char separator) {
        if (cell.indexOf('\\') < 0) {
            return Optional.of(cell);
        }
        StringBuilder value = new StringBuilder();
        int from = 0;
        for (int at = cell.indexOf('\\'); at >= 0; at = cell.indexOf('\\', from)) {
            if (at + 1 == cell.length()) {
                return Optional.empty();
            }
            char escaped = cell.charAt(at + 1);
            int known = ESCAPED.indexOf(escaped);
            // An octal code to PostgreSQL, but NUL and a digit to MySQL.
            boolean isAmbiguous =
                    escaped == '0'
                            && at + 2 < cell.length()
                            && "01234567".indexOf(cell.charAt(at + 2)) >= 0;
            if (isAmbiguous || (known < 0 && escaped != separator)) {
                return Optional.empty();
            }
            value.append(cell, from, at).append(known < 0 ? separator : DECODED.charAt(known));
            from = at + 2;
        }
        return Optional.of(value.append(cell, from, cell.length()).toString());
    }
}
