package io.kvasir.archive.rebuild;

import io.kvasir.proto.v1.BackupSetup.Rebuild;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The state from which a rebuild chooses its next step.
public sealed interface RebuildState {
    /// The new cluster has no backup setup yet.
    ///
    /// @param hasWritten whether the old cluster has written to the archive since it was first read
    /// @param watched the time since then
    /// @param silence the age of its last write, by two clocks that may differ
    record Fresh(boolean hasTables, boolean hasWritten, Duration watched, Duration silence)
            implements RebuildState {}

    /// @param stored the progress that this command has read or stored last
    /// @param hasTables needed only if `stored` differs from the plan in an option
    /// @param usersVersion read before the setup, and needed only once `attempt` has its tables
    record Begun(Rebuild stored, boolean hasTables, long usersVersion, Attempt attempt)
            implements RebuildState {}

    /// Another command has changed the backup setup since this one read or stored it.
    record Overtaken() implements RebuildState {}

    /// The steps that this command has done itself.
    record Attempt(Optional<Tables> tables, boolean hasStored, boolean hasConfigured) {
        public static final Attempt NONE = new Attempt(Optional.empty(), false, false);

        public Attempt tried(Tables outcome) {
            return new Attempt(Optional.of(outcome), hasStored, hasConfigured);
        }

        public Attempt stored() {
            return new Attempt(tables, true, hasConfigured);
        }

        public Attempt configured() {
            return new Attempt(tables, hasStored, true);
        }
    }

    /// The outcome of restoring the tables.
    ///
    /// @param unfinished the old ids of the tables that another attempt may restore
    /// @param lacksData the archive lacks a table or some of its writes, so another attempt would
    ///   not help
    record Tables(List<String> unfinished, boolean lacksData) {}
}
