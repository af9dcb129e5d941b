package io.kvasir.model.table.managed;

import io.kvasir.model.error.InvalidArgumentException;
import java.time.Instant;

/// The point-in-time recovery settings of a table.
///
/// @param days the recovery period
/// @param archive the name of a configured archive
/// @param enabledAt when recovery was last switched on, or moved to another archive
public record Recovery(int days, String archive, Instant enabledAt) {
    public static final int DAYS_MAX = 35;

    public Recovery {
        if (days < 1 || days > DAYS_MAX) {
            throw new InvalidArgumentException(
                    "The recovery period is " + days + " days; it must be 1 to " + DAYS_MAX);
        }
    }
}
