package io.kvasir.control.observed;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.TableSize;
import io.kvasir.replication.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reports that leave out what a test does not need.
public final class ReplicaReports {
    private ReplicaReports() {}

    /// A report without a seal, rules or item counts.
    public static ReplicaReport of(
            PartitionId partition,
            Epoch epoch,
            ReplicaStatus.Role role,
            long term,
            long appliedIndex,
            long commitIndex,
            long storedBytes,
            List<ReplicaId> members,
            List<ReplicaId> caughtUp,
            List<KeyspaceId> droppedKeyspaces,
            KeyRange range,
            ReplicaLoad load) {
        return of(
                partition,
                epoch,
                role,
                term,
                appliedIndex,
                commitIndex,
                storedBytes,
                members,
                caughtUp,
                droppedKeyspaces,
                range,
                load,
                Optional.empty(),
                List.of(),
                Optional.empty());
    }

    /// A report for a partition without global indexes or streams.
    public static ReplicaReport of(
            PartitionId partition,
            Epoch epoch,
            ReplicaStatus.Role role,
            long term,
            long appliedIndex,
            long commitIndex,
            long storedBytes,
            List<ReplicaId> members,
            List<ReplicaId> caughtUp,
            List<KeyspaceId> droppedKeyspaces,
            KeyRange range,
            ReplicaLoad load,
            Optional<Seal> seal,
            List<RulesReport> rules,
            Optional<Map<Integer, TableSize>> sizes) {
        ReportedTables tables = ReportedTables.NONE;
        for (KeyspaceId keyspace : droppedKeyspaces) {
            tables = tables.withDropped(keyspace.value());
        }
        for (RulesReport report : rules) {
            tables = tables.with(report);
        }
        for (var size : sizes.orElse(Map.of()).entrySet()) {
            tables = tables.with(size.getKey(), size.getValue());
        }
        return new ReplicaReport(
                partition,
                epoch,
                role,
                term,
                appliedIndex,
                commitIndex,
                storedBytes,
                members,
                caughtUp,
                range,
                load,
                seal,
                tables,
                sizes.isPresent(),
                0,
                0);
    }
}
