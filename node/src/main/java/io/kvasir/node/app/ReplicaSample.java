package io.kvasir.node.app;

import io.kvasir.model.collection.HashTrie;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.internal.v1.ReplicaReport;
import java.util.Set;
import java.util.function.Function;

/// A replica's report, in a form that shares its unchanged tables with earlier ones.
///
/// @param summary the report without its tables
/// @param tables by keyspace
record ReplicaSample(ReplicaReport summary, HashTrie<Integer, TableReport> tables) {
    static final ReplicaSample NONE =
            new ReplicaSample(ReplicaReport.getDefaultInstance(), HashTrie.empty());

    /// A sample with this one's tables, of which the `changed` ones are read again.
    ReplicaSample next(
            ReplicaReport.Builder report,
            Set<Integer> changed,
            Function<KeyspaceId, TableReport> read) {
        HashTrie<Integer, TableReport> updated = tables;
        int openShards = summary.getOpenShards();
        boolean closedShards = false;
        for (int keyspace : changed) {
            TableReport table = read.apply(new KeyspaceId(keyspace));
            updated =
                    table.equals(TableReport.NONE)
                            ? updated.without(keyspace)
                            : updated.with(keyspace, table);
            openShards = Math.max(openShards, table.openShards());
            closedShards |= table.openShards() < table(keyspace).openShards();
        }
        if (closedShards) {
            openShards =
                    updated.values().stream().mapToInt(TableReport::openShards).max().orElse(0);
        }
        return new ReplicaSample(report.setOpenShards(openShards).build(), updated);
    }

    TableReport table(int keyspace) {
        return tables.getOrDefault(keyspace, TableReport.NONE);
    }

    /// The report for a control plane that knows `baseline`.
    ReplicaReport since(ReplicaSample baseline) {
        ReplicaReport.Builder report = summary.toBuilder();
        for (int keyspace : tables.changedSince(baseline.tables)) {
            if (baseline.tables.containsKey(keyspace)) {
                report.addOutdatedKeyspaces(keyspace);
            }
            table(keyspace).addTo(report, keyspace);
        }
        return report.build();
    }
}
