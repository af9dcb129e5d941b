package io.kvasir.jobs.backup;

import io.kvasir.proto.v1.Table;
import io.kvasir.routing.Caller;
import java.util.Optional;
import java.util.OptionalLong;

/// The control plane calls of the jobs that write archives. They block, and are safe to repeat.
public interface SourceTables {
    /// Like [#describe], but falls back to the cached map while the control plane is down.
    Optional<LiveTable> find(String name);

    /// Looks a table up without a remote call. One that is being deleted may be missing.
    default Optional<LiveTable> cached(String name) {
        return find(name);
    }

    /// Asks the control plane for a table in any state.
    Optional<LiveTable> describe(String name, Caller caller);

    /// Makes the table log old images, and keeps it from being deleted.
    LiveTable hold(Table table, String backupId, Caller caller);

    void releaseHold(Table table, String backupId, Caller caller);

    /// Lets the deletion of a table with recovery proceed.
    void releaseDeleted(Table table, Caller caller);

    /// The cluster's id; 0 while that is unknown.
    default long cluster() {
        return 0;
    }

    /// How far this router's clock is ahead of the cluster time; empty while that is unknown.
    default OptionalLong clockSkewMs() {
        return OptionalLong.of(0);
    }
}
