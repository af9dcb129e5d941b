package io.kvasir.archive.rebuild;

import io.kvasir.proto.v1.BackupSetup.Rebuild;

/// The next action of a rebuild. If one fails, the command ends, and may be repeated.
public sealed interface RebuildStep {
    /// Observe the old cluster again after a pause.
    record Watch() implements RebuildStep {}

    /// Store the progress in the new cluster's backup setup, unless that has changed since it was
    /// read. The first time, this gives the cluster the old one's archive.
    record Store(Rebuild progress) implements RebuildStep {}

    /// Restore each table that is [due][RebuildPlan#isDue].
    record RestoreTables() implements RebuildStep {}

    /// Restore the settings and shared names, and then the users if they still have this version.
    record RestoreConfig(long usersVersion) implements RebuildStep {}

    /// End with the outcome that is stored.
    ///
    /// @param isRepeat whether an earlier command has done everything
    record Finish(Rebuild progress, boolean isRepeat) implements RebuildStep {}

    /// End with an error, because the options do not fit the cluster.
    record Reject(String reason) implements RebuildStep {}

    /// End with an error, which the operator can resolve before repeating the command.
    record Stop(String reason) implements RebuildStep {}
}
