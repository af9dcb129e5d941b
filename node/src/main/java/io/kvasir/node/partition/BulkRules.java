package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.RegionRule;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;
import java.util.Optional;

/// The rules of a table for backups, imports, bulk updates and global tables.
///
/// @param log empty if the table has no change log
/// @param region empty unless the table is a multi-active global table
/// @param updates the ids of the bulk updates that may write
public record BulkRules(
        Optional<LogRule> log,
        Optional<RegionRule> region,
        WriteMode writeMode,
        List<String> updates) {
    public static final BulkRules NONE =
            new BulkRules(Optional.empty(), Optional.empty(), WriteMode.WRITE_MODE_OPEN);

    public BulkRules {
        updates = List.copyOf(updates);
    }

    /// Creates the rules of a table without bulk updates.
    public BulkRules(Optional<LogRule> log, Optional<RegionRule> region, WriteMode writeMode) {
        this(log, region, writeMode, List.of());
    }

    static BulkRules fromWire(io.kvasir.proto.internal.v1.TableRules wire) {
        return new BulkRules(
                wire.hasLog() ? Optional.of(wire.getLog()) : Optional.empty(),
                wire.hasRegion() ? Optional.of(wire.getRegion()) : Optional.empty(),
                wire.getWriteMode(),
                wire.getBulkUpdatesList());
    }

    void addTo(io.kvasir.proto.internal.v1.TableRules.Builder wire) {
        log.ifPresent(wire::setLog);
        region.ifPresent(wire::setRegion);
        wire.setWriteMode(writeMode).addAllBulkUpdates(updates);
    }

    /// Returns the position of the first change record that the log needs, if there is a log.
    public Optional<Bytes> kept() {
        return log.map(rule -> ChangeRecord.position(rule.getSince() + 1, Bytes.EMPTY));
    }

    /// Returns these rules with a log that has every change after `version`.
    public BulkRules loggedSince(long version) {
        return new BulkRules(
                log.map(rule -> rule.toBuilder().setSince(version).build()),
                region,
                writeMode,
                updates);
    }

    /// Whether the partition records the last write of each key, for a rewind.
    public boolean tracksWrites() {
        return log.isPresent() && log.get().hasTrackedSince();
    }

    /// Whether the partition has tracked every write after a version.
    public boolean tracksWritesAfter(long version) {
        return tracksWrites() && log.orElseThrow().getTrackedSince() <= version;
    }

    private BulkRules trackedIn(KeyspaceId table, List<PartitionState> owners) {
        if (!tracksWrites()) {
            return this;
        }
        long since =
                owners.stream()
                        .mapToLong(state ->
                                state.tables()
                                        .bulk(table)
                                        .log()
                                        .filter(LogRule::hasTrackedSince)
                                        .map(LogRule::getTrackedSince)
                                        .orElse(state.hybridTime()))
                        .max()
                        .orElse(0);
        return new BulkRules(
                log.map(rule -> rule.toBuilder().setTrackedSince(since).build()),
                region,
                writeMode,
                updates);
    }

    public Markers markers() {
        return log.map(rule -> Markers.fromWire(rule.getMarkers())).orElse(Markers.NONE);
    }

    public BulkRules with(Markers markers) {
        // An empty field would make the stored rules differ from those of a replica of level 11.
        return new BulkRules(
                log.map(rule ->
                        markers.equals(Markers.NONE)
                                ? rule.toBuilder().clearMarkers().build()
                                : rule.toBuilder().setMarkers(markers.toWire()).build()),
                region,
                writeMode,
                updates);
    }

    /// Applies these rules to a partition, or to the two that a merge joins. The log is complete
    /// from where it is in each; one that has no log yet starts at its present version. It keeps
    /// the markers that each has. Tracked writes are complete by the same rule as the log.
    public BulkRules appliedTo(KeyspaceId table, List<PartitionState> partitions) {
        List<PartitionState> owners =
                partitions.stream()
                        .filter(state -> state.range().overlaps(GlobalKey.keyspaceRange(table)))
                        .toList();
        long since =
                owners.stream()
                        .mapToLong(state ->
                                state.tables()
                                        .bulk(table)
                                        .log()
                                        .map(LogRule::getSince)
                                        .orElse(state.hybridTime()))
                        .max()
                        .orElse(0);
        return loggedSince(since)
                .trackedIn(table, owners)
                .with(
                        owners.stream()
                                .map(state -> state.tables().bulk(table).markers())
                                .reduce(Markers::and)
                                .orElse(Markers.NONE));
    }
}
