package io.kvasir.jobs.backup;

import io.kvasir.model.table.TableName;
import io.kvasir.proto.v1.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.map.ClusterMap;
import java.util.Optional;
import java.util.function.Supplier;

/// The tables of a map, in place of a control plane.
record MapTables(Supplier<ClusterMap> map) implements SourceTables {
    @Override
    public Optional<LiveTable> find(String name) {
        return map.get().table(new TableName(name)).map(ClusterTables::live);
    }

    @Override
    public Optional<LiveTable> describe(String name, Caller caller) {
        return find(name);
    }

    @Override
    public LiveTable hold(Table table, String backupId, Caller caller) {
        throw new AssertionError();
    }

    @Override
    public void releaseHold(Table table, String backupId, Caller caller) {
        throw new AssertionError();
    }

    @Override
    public void releaseDeleted(Table table, Caller caller) {
        throw new AssertionError();
    }
}
