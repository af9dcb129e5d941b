package io.kvasir.formats.source;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.Optional;
import java.util.regex.Pattern;

/// A parser of numbers in locale-specific spreadsheet formats. `1,5` and `1.234` differ in meaning
/// between locales, so such numbers require an explicit decimal sign.
final class CellNumbers {
    /// Thousands separators that are never a decimal sign: spaces of several widths, and
    /// apostrophes.
    private static final String GROUPS = " \u00a0\u202f\u2009'\u2019";

    private static final Pattern FOREIGN =
            Pattern.compile("[+-]?[0-9][0-9.,%s]*[0-9]".formatted(GROUPS));
    private static final Pattern GROUPED_OR_DECIMAL =
            Pattern.compile("[+-]?[1-9][0-9]{0,2}\\.[0-9]{3}");
    private static final String ADVICE =
            "; specify the decimal separator: --decimal-sign . or --decimal-sign ,";

    private final Optional<Character> sign;
    private final Pattern grouped;
    private Optional<String> unclear = Optional.empty();
    private boolean points;

    /// @param sign the decimal sign, a point or a comma; empty if unspecified
    CellNumbers(Optional<Character> sign) {
        this.sign = sign;
        char decimal = sign.orElse('.');
        String groups = GROUPS + (decimal == '.' ? ',' : '.');
        this.grouped =
                Pattern.compile(
                        "[+-]?[1-9][0-9]{0,2}([%s])[0-9]{3}(\\1[0-9]{3})*(\\%s[0-9]*)?"
                                .formatted(groups, decimal));
    }

    /// The cell without digit grouping and with a decimal point.
    ///
    /// @throws InvalidArgumentException if it is ambiguous or contradicts the decimal sign
    String digits(String cell) {
        String text = cell.strip();
        if (sign.isEmpty()) {
            requireClear(text);
            return text;
        }
        char decimal = sign.get();
        String digits = text;
        if (grouped.matcher(text).matches()) {
            digits = text.replaceAll("[^0-9+%s-]".formatted(decimal), "");
        } else if (decimal == ',' && text.indexOf('.') >= 0) {
            throw new InvalidArgumentException(
                    "'" + text + "' is not a number with the decimal sign " + decimal);
        }
        return digits.replace(decimal, '.');
    }

    private static void requireClear(String text) {
        boolean plain = text.chars().allMatch(c -> (c >= '0' && c <= '9') || "+-.".indexOf(c) >= 0);
        boolean twoPoints = text.indexOf('.') != text.lastIndexOf('.');
        if ((!plain || twoPoints) && FOREIGN.matcher(text).matches()) {
            throw new InvalidArgumentException("'" + text + "' is an ambiguous number" + ADVICE);
        }
    }

    /// Samples a cell from the start of the file, to detect ambiguous numbers before anything is
    /// written.
    ///
    /// @throws InvalidArgumentException if this cell is ambiguous
    void survey(String column, long line, String cell) {
        if (sign.isPresent()) {
            return;
        }
        try {
            requireClear(cell.strip());
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException(
                    "line " + line + ", column " + column + ": " + e.getMessage());
        }
        if (GROUPED_OR_DECIMAL.matcher(cell.strip()).matches()) {
            unclear =
                    unclear.or(() ->
                            Optional.of(
                                    "line "
                                            + line
                                            + ", column "
                                            + column
                                            + ": '"
                                            + cell
                                            + "' could have a decimal or a thousands separator"
                                            + ADVICE));
        } else {
            points |= cell.indexOf('.') >= 0;
        }
    }

    /// @throws InvalidArgumentException if every sampled point could be a thousands separator
    void requireClearPoints() {
        if (unclear.isPresent() && !points) {
            throw new InvalidArgumentException(unclear.get());
        }
    }
}
