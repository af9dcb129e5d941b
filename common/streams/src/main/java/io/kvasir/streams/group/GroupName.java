package io.kvasir.streams.group;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.TableName;

/// A consumer group's name: 1 to 100 characters of `a-z A-Z 0-9 _ . -`. Names are scoped to a
/// table.
public record GroupName(TableName table, String value) {
    private static final int CHARS_MAX = 100;

    public GroupName {
        boolean isNamed =
                !value.isEmpty()
                        && value.chars()
                                .allMatch(c ->
                                        (c >= 'a' && c <= 'z')
                                                || (c >= 'A' && c <= 'Z')
                                                || (c >= '0' && c <= '9')
                                                || c == '_'
                                                || c == '.'
                                                || c == '-');
        if (!isNamed || value.length() > CHARS_MAX) {
            throw new InvalidArgumentException(
                    "group is '"
                            + value.substring(0, Math.min(value.length(), CHARS_MAX))
                            + "'; it must be 1 to "
                            + CHARS_MAX
                            + " of a-z, A-Z, 0-9, '_', '.' and '-'");
        }
    }

    /// The partition key of the group's stored state.
    public String key() {
        return table + "/" + value;
    }
}
