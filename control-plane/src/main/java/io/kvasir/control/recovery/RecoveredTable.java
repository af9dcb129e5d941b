package io.kvasir.control.recovery;

import io.kvasir.control.state.TableEntry;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.RegionRule;
import io.kvasir.proto.internal.v1.StreamRule;
import io.kvasir.proto.internal.v1.TableRules;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.proto.v1.ChangeStream;
import io.kvasir.proto.v1.ExpiryStatus;
import io.kvasir.proto.v1.Index;
import io.kvasir.proto.v1.IndexState;
import io.kvasir.proto.v1.ManagedState;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.StreamState;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The merge of a table's definition from a map with the rules that its partitions apply. The rules
/// win: an old map would otherwise drop a newer index or stream, or expire items after TTL was
/// disabled.
final class RecoveredTable {
    /// How far a recovered table's rules version lies above the highest known one. A node that has
    /// not reported may have seen a higher version than the others.
    private static final long VERSION_MARGIN = 1_000;

    private static final Duration DELETED_RETENTION = Duration.ofHours(1);

    private RecoveredTable() {}

    /// @param rules the newest rules on any node; version 0 if there are none
    /// @param dropped whether a partition has dropped the table's items
    static TableEntry of(
            Table known,
            TableRules rules,
            boolean dropped,
            Instant now,
            RecoverClusterResponse.Builder findings) {
        Table.Builder table = known.toBuilder().clearSize();
        if (dropped) {
            table.setState(TableState.DELETING).clearManaged();
        } else if (rules.getVersion() > 0) {
            mergeTtl(table, rules);
            mergeIndexes(table, rules);
            mergeStreams(table, rules, now);
            if (rules.getVersion() >= table.getManaged().getRulesVersion()) {
                mergeManaged(table, rules, now, findings);
            }
        }
        if (!ClusterCodec.fromWire(table.build()).equals(ClusterCodec.fromWire(known))) {
            findings.addNotes(
                    "table "
                            + table.getName()
                            + (dropped
                                    ? " was deleted"
                                    : " differs from the map; the nodes' settings are kept"));
        }
        long seen = Math.max(rules.getVersion(), table.getManaged().getRulesVersion());
        boolean needsRules =
                seen > 0
                        || table.getIndexesCount() + table.getStreamsCount() > 0
                        || table.getExpiryStatus() != ExpiryStatus.EXPIRY_DISABLED;
        long version = needsRules ? seen + VERSION_MARGIN : 0;
        return new TableEntry(
                ClusterCodec.fromWire(table.build()),
                table.getManaged().getFill(),
                version,
                rules.hasExpiry() ? rules.getExpiry().getSince() : version,
                0,
                table.getIndexesList().stream().mapToInt(Index::getNumber).max().orElse(0),
                0,
                Stream.concat(known.getStreamsList().stream(), table.getStreamsList().stream())
                        .mapToInt(ChangeStream::getNumber)
                        .max()
                        .orElse(0));
    }

    private static void mergeTtl(Table.Builder table, TableRules rules) {
        table.getSettingsBuilder().setTimeToLiveAttribute(rules.getExpiry().getAttribute());
        if (!rules.hasExpiry()) {
            table.setExpiryStatus(ExpiryStatus.EXPIRY_DISABLED);
            return;
        }
        table.getSettingsBuilder().setReturnsExpired(rules.getExpiry().getReturnsExpired());
        if (table.getExpiryStatus() != ExpiryStatus.EXPIRY_ENABLED) {
            table.setExpiryStatus(ExpiryStatus.EXPIRY_ENABLING);
        }
    }

    /// Takes the indexes from the rules. An index that is only in the map is no longer maintained
    /// by the partitions, so it is stale and is marked for deletion.
    private static void mergeIndexes(Table.Builder table, TableRules rules) {
        Map<String, Index> indexes = new LinkedHashMap<>();
        table.getIndexesList()
                .forEach(index ->
                        indexes.put(
                                index.getName(),
                                index.toBuilder().setState(IndexState.INDEX_DELETING).build()));
        for (Index ruled : rules.getIndexesList()) {
            indexes.merge(
                    ruled.getName(),
                    ruled,
                    (known, _) ->
                            known.getNumber() == ruled.getNumber()
                                    ? known.toBuilder().setState(ruled.getState()).build()
                                    : ruled);
            if (ruled.getState() == IndexState.INDEX_CREATING
                    && rules.getWriteMode() != WriteMode.WRITE_MODE_FILLING
                    && table.getState() == TableState.CREATING) {
                // An index with a backfill shows that the table was already in use. If the table
                // stayed CREATING, the backfill would be skipped, as it is for any new table.
                table.setState(TableState.ACTIVE);
            }
        }
        table.clearIndexes().addAllIndexes(indexes.values());
    }

    private static void mergeStreams(Table.Builder table, TableRules rules, Instant now) {
        List<ChangeStream> known = List.copyOf(table.getStreamsList());
        table.clearStreams();
        for (StreamRule rule : rules.getStreamsList()) {
            // The creation time names a stream, so it must be unique.
            ChangeStream.Builder stream =
                    known.stream()
                            .filter(each -> each.getNumber() == rule.getNumber())
                            .findFirst()
                            .map(ChangeStream::toBuilder)
                            .orElse(
                                    ChangeStream.newBuilder()
                                            .setNumber(rule.getNumber())
                                            .setCreatedAtMs(
                                                    now.toEpochMilli() + table.getStreamsCount())
                                            .setState(StreamState.STREAM_ENABLING));
            if (rule.getEnded() && stream.getEndedAtMs() == 0) {
                stream.setState(StreamState.STREAM_DISABLING).setEndedAtMs(now.toEpochMilli());
            }
            table.addStreams(
                    stream.setView(rule.getView()).setRetentionHours(rule.getRetentionHours()));
        }
    }

    private static void mergeManaged(
            Table.Builder table,
            TableRules rules,
            Instant now,
            RecoverClusterResponse.Builder findings) {
        ManagedState.Builder managed = table.getManagedBuilder();
        if (rules.getWriteMode() != WriteMode.WRITE_MODE_FILLING) {
            managed.clearFill();
        } else if (managed.getFill().isEmpty()) {
            findings.addRisks(
                    "table "
                            + table.getName()
                            + " is an unfinished restore or import, and will lack items");
        }
        if (rules.getWriteMode() == WriteMode.WRITE_MODE_FROZEN
                && table.getState() != TableState.DELETING) {
            table.setState(TableState.DELETING);
            managed.setRetainedUntilMs(now.plus(DELETED_RETENTION).toEpochMilli());
        }
        managed.clearBulkUpdates().addAllBulkUpdates(rules.getBulkUpdatesList());
        if (!rules.getLog().getOldImages()) {
            managed.clearBackupHolds();
        }
        if (!rules.hasLog()) {
            managed.clearRecovery();
        } else if (!managed.hasRecovery()
                && managed.getBackupHoldsCount() == 0
                && !rules.hasRegion()) {
            findings.addRisks(
                    "table "
                            + table.getName()
                            + " has point-in-time recovery or a running backup that the map lacks; it will stop");
        }
        RegionRule region = rules.getRegion();
        ManagedState.Replication known = managed.getReplication();
        if (region.getOrigin() != known.getOrigin()
                || (rules.hasRegion() && region.getGeneration() != known.getGeneration())) {
            findings.addRisks(
                    "the regions of table "
                            + table.getName()
                            + " have changed since the map; its replica here must be removed and added again");
        } else if (rules.hasRegion()) {
            managed.getReplicationBuilder()
                    .setSettled(Math.max(known.getSettled(), region.getSettled()));
        }
    }
}
