package io.kvasir.formats.source;

import io.kvasir.archive.text.TableRows.Cell;
import java.util.HexFormat;
import java.util.Optional;

/// A decoder of the backslash escapes in the output of cqlsh's `COPY TO`.
///
/// cqlsh escapes backslashes and control characters, and Python's CSV writer then escapes quotes.
/// From Python 3.10 on, that writer also doubles every backslash again; before, it quoted the cell
/// instead. Most cells are valid in only one of these styles, and they decide the style of the
/// rest.
final class CqlshEscapes {
    private final char separator;
    private Optional<Boolean> isDoubled = Optional.empty();

    /// @param isGuess whether the other style gives another text, and no cell has shown the style
    record Decoded(String text, boolean isGuess) {}

    CqlshEscapes(char separator) {
        this.separator = separator;
    }

    /// Empty if cqlsh cannot have written the cell.
    Optional<Decoded> decode(Cell cell) {
        String text = cell.text();
        if (text.indexOf('\\') < 0) {
            return Optional.of(new Decoded(text, false));
        }
        Optional<String> once = unescaped(text);
        if (text.replace("\\\"", "").indexOf('\\') < 0) {
            return once.map(value -> new Decoded(value, false));
        }
        Optional<String> single = once.filter(_ -> cell.isQuoted());
        Optional<String> doubled =
                halved(text)
                        .flatMap(CqlshEscapes::unescaped)
                        .filter(_ -> !cell.isQuoted() || text.indexOf(separator) >= 0);
        if (single.isPresent() != doubled.isPresent()) {
            isDoubled = isDoubled.or(() -> Optional.of(doubled.isPresent()));
        }
        return (isDoubled.orElse(true) ? doubled.or(() -> single) : single.or(() -> doubled))
                .map(value -> new Decoded(value, isDoubled.isEmpty()));
    }

    /// Removes the CSV writer's escapes of backslashes and quotes.
    private static Optional<String> halved(String text) {
        StringBuilder value = new StringBuilder();
        int from = 0;
        for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', from)) {
            if (!text.startsWith("\\", at + 1) && !text.startsWith("\"", at + 1)) {
                return Optional.empty();
            }
            value.append(text, from, at).append(text.charAt(at + 1));
            from = at + 2;
        }
        return Optional.of(value.append(text, from, text.length()).toString());
    }

    private static Optional<String> unescaped(String text) {
        StringBuilder value = new StringBuilder();
        int from = 0;
        for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', from)) {
            value.append(text, from, at);
            int known = at + 1 < text.length() ? "\\\"nrt".indexOf(text.charAt(at + 1)) : -1;
            if (known >= 0) {
                value.append("\\\"\n\r\t".charAt(known));
                from = at + 2;
            } else if (isHexEscape(text, at)) {
                value.append((char) HexFormat.fromHexDigits(text, at + 2, at + 4));
                from = at + 4;
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(value.append(text, from, text.length()).toString());
    }

    private static boolean isHexEscape(String text, int at) {
        return text.startsWith("x", at + 1)
                && at + 4 <= text.length()
                && HexFormat.isHexDigit(text.charAt(at + 2))
                && HexFormat.isHexDigit(text.charAt(at + 3));
    }
}
