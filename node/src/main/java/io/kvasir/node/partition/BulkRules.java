package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.RegionRule;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;
import java.util.Optional;

/// The rules of a table for backups, imports and global tables.
///
/// @param log empty if the table has no change log
/// @param region empty unless the table is a multi-active global table
public record BulkRules(Optional<LogRule> log, Optional<RegionRule> region, WriteMode writeMode) {
    public static final BulkRules NONE =
            new BulkRules(Optional.empty(), Optional.empty(), WriteMode.WRITE_MODE_OPEN);

    static BulkRules fromWire(io.kvasir.proto.internal.v1.TableRules wire) {
        return new BulkRules(
                wire.hasLog() ? Optional.of(wire.getLog()) : Optional.empty(),
                wire.hasRegion() ? Optional.of(wire.getRegion()) : Optional.empty(),
                wire.getWriteMode());
    }

    void addTo(io.kvasir.proto.internal.v1.TableRules.Builder wire) {
        log.ifPresent(wire::setLog);
        region.ifPresent(wire::setRegion);
        wire.setWriteMode(writeMode);
    }

    /// Returns the position of the first change record that the log needs, if there is a log.
    public Optional<Bytes> kept() {
        return log.map(rule -> ChangeRecord.position(rule.getSince() + 1, Bytes.EMPTY));
    }

    /// Returns these rules with a log that has every change after `version`.
    public BulkRules loggedSince(long version) {
        return new BulkRules(
                log.map(rule -> rule.toBuilder().setSince(version).build()), region, writeMode);
    }

    /// Applies these rules to a partition, or to the two that a merge joins. The log is complete
    /// from where it is in each; one that has no log yet starts at its present version.
    public BulkRules appliedTo(KeyspaceId table, List<PartitionState> partitions) {
        return loggedSince(
                partitions.stream()
                        .filter(state -> state.range().overlaps(GlobalKey.keyspaceRange(table)))
                        .mapToLong(state ->
                                state.tables()
                                        .bulk(table)
                                        .log()
                                        .map(LogRule::getSince)
                                        .orElse(state.hybridTime()))
                        .max()
                        .orElse(0));
    }
}
