package io.kvasir.node.app;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.TableCount;
import io.kvasir.proto.internal.v1.TableRulesReport;
import java.util.Optional;

/// The part of a replica's report that concerns one keyspace. Followers report only `dropped`.
record TableReport(
        boolean dropped,
        Optional<TableRulesReport> rules,
        Optional<TableCount> count,
        int openShards) {
    static final TableReport NONE = new TableReport(false, Optional.empty(), Optional.empty(), 0);

    /// A report without sizes and lags.
    static TableReport of(PartitionState state, KeyspaceId keyspace, boolean leads) {
        if (!GlobalKey.keyspaceRange(keyspace).overlaps(state.range())) {
            return NONE;
        }
        Optional<TableRules> rules =
                state.tables().rules(keyspace).filter(each -> leads && each.isOrdered());
        return new TableReport(
                state.isDropped(keyspace),
                rules.map(each ->
                        TableRulesReport.newBuilder()
                                .setKeyspace(keyspace.value())
                                .setVersion(each.version())
                                .setSettled(each.isSettled())
                                .build()),
                Optional.empty(),
                rules.map(each -> each.streams().openShards(state.range())).orElse(0));
    }

    /// @param sizes its version and whether it is settled are ignored
    TableReport with(TableRulesReport sizes, Optional<TableCount> counted) {
        TableRulesReport added = sizes.toBuilder().clearVersion().clearSettled().build();
        return new TableReport(
                dropped,
                rules.map(own -> own.toBuilder().mergeFrom(added).build()),
                counted,
                openShards);
    }

    /// Whether the report can change although no entry is applied.
    boolean isInProgress() {
        return rules.filter(each -> each.getIndexLagsCount() > 0 || !each.getSettled()).isPresent();
    }

    void addTo(ReplicaReport.Builder report, int keyspace) {
        if (dropped) {
            report.addDroppedKeyspaces(keyspace);
        }
        rules.ifPresent(report::addRules);
        count.ifPresent(each -> report.getCountsBuilder().addTables(each));
    }
}
