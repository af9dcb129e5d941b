package io.kvasir.model;

import java.util.Locale;

/// The invariants that servers always check before data becomes durable, is applied or is deleted.
/// Only a bug violates one. docs/REPLICATION.md says what each violation does.
public enum Invariant {
    /// An exclusive entry is never in flight together with another entry.
    EXCLUSIVE_ENTRY,
    /// An entry's version is not below those that its partition has applied.
    VERSION_ORDER,
    /// Only an exclusive entry changes a partition's range or epoch, and only to the next epoch.
    EPOCH_ORDER,
    /// An entry writes items and locks only in its partition's range, or the one that it merges.
    KEY_OWNERSHIP,
    /// An entry deletes a range of its partition's items or changes only with their table.
    RANGE_DELETION,
    /// Entries are applied in log order, without gaps.
    APPLY_ORDER,
    /// A log is truncated only after its commit index.
    LOG_TRUNCATION,
    /// A log is purged only up to the index that its state machine has flushed.
    LOG_PURGE,
    /// A snapshot belongs to the replica's partition, and has all entries that it has applied.
    SNAPSHOT_ORDER,
    /// A replica deletes the items of its own range only through its log.
    LOCAL_DELETION,
    /// A store is dropped as a leftover only if it has no log.
    LEFTOVER_STORE;

    /// @param details the offending values, without users' keys or items
    /// @return the exception to throw or report
    public Violation violated(String details) {
        String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new Violation("invariant " + word + " is violated: " + details);
    }

    /// A violation that was found before the operation took effect.
    public static final class Violation extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        private Violation(String message) {
            super(message);
        }
    }
}
