package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.jobs.JobClock;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.Caller;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.map.ClusterMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The source tables of a real cluster.
record ClusterTables(ManagedTables managed, Supplier<ClusterMap> maps, JobClock clock)
        implements SourceTables {
    private static final int LOOKUP_SECONDS = 2;

    static LiveTable live(io.kvasir.model.table.Table table) {
        Table.Builder definition = ClusterCodec.toWire(table).toBuilder();
        var state = definition.getManaged();
        long bytes = definition.getSize().getBytes();
        definition
                .clearManaged()
                .clearSize()
                .clearHistory()
                .getIndexesBuilderList()
                .forEach(index -> index.clearSize().clearLagMs());
        boolean isReleased =
                definition.getState() == TableState.DELETING && state.getRetainedUntilMs() == 0;
        var recovery =
                isReleased ? state.getRecovery().getDefaultInstanceForType() : state.getRecovery();
        return new LiveTable(
                definition.build(),
                state.getRulesVersion(),
                recovery.getDays(),
                recovery.getArchive(),
                state.getBackupHoldsList(),
                state.getFill(),
                bytes);
    }

    @Override
    public Optional<LiveTable> find(String name) {
        try {
            return describe(
                    name,
                    Caller.anonymous("Backups", Deadline.after(LOOKUP_SECONDS, TimeUnit.SECONDS)));
        } catch (RequestFailedException e) {
            if (e.code() == ErrorCode.INVALID_ARGUMENT) {
                throw e;
            }
            return Optional.of(cached(name).orElseThrow(() -> e));
        }
    }

    @Override
    public Optional<LiveTable> cached(String name) {
        return maps.get().table(new TableName(name)).map(ClusterTables::live);
    }

    @Override
    public Optional<LiveTable> describe(String name, Caller caller) {
        return managed.find(new TableName(name), caller).map(ClusterTables::live);
    }

    @Override
    public LiveTable hold(Table table, String backupId, Caller caller) {
        return live(managed.hold(ClusterCodec.fromWire(table), backupId, caller));
    }

    @Override
    public void releaseHold(Table table, String backupId, Caller caller) {
        // A backup with a corrupt manifest has no table.
        if (!table.getName().isEmpty()) {
            unlessGone(() -> managed.releaseHold(ClusterCodec.fromWire(table), backupId, caller));
        }
    }

    @Override
    public void releaseDeleted(Table table, Caller caller) {
        unlessGone(() -> managed.release(ClusterCodec.fromWire(table), caller));
    }

    @Override
    public long cluster() {
        return maps.get().cluster();
    }

    @Override
    public OptionalLong clockSkewMs() {
        return clock.skewMs();
    }

    private static void unlessGone(Runnable change) {
        try {
            change.run();
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.TABLE_NOT_FOUND) {
                throw e;
            }
        }
    }
}
