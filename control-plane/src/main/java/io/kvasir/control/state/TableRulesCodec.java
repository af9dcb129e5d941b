package io.kvasir.control.state;

import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.StreamCodec;
import io.kvasir.proto.internal.v1.ExpiryRule;
import io.kvasir.proto.internal.v1.StreamRule;
import io.kvasir.proto.internal.v1.TableRules;
import io.kvasir.proto.internal.v1.TableRulesOrder;
import io.kvasir.proto.internal.v1.WriteMode;
import java.time.Duration;

/// The encoding of the rules that a table's partitions must apply.
public final class TableRulesCodec {
    /// How long the change log is kept for backups. An archive can be unavailable for this long
    /// without missing a change.
    static final Duration BACKUP_LOG_RETENTION = Duration.ofHours(6);

    /// How long the change log is kept for other regions. A region that is absent for longer must
    /// catch up by a scan.
    private static final Duration REGION_LOG_RETENTION = Duration.ofHours(24);

    private TableRulesCodec() {}

    public static TableRulesOrder toWire(TableEntry entry) {
        TableRules.Builder rules =
                managed(entry.table().managed()).toBuilder().setVersion(entry.rulesVersion());
        TableSettings settings = entry.table().settings();
        if (entry.table().expiry().isOn()) {
            rules.setExpiry(
                    ExpiryRule.newBuilder()
                            .setAttribute(settings.timeToLiveAttribute().orElseThrow())
                            .setSince(entry.expirySince())
                            .setReturnsExpired(settings.returnsExpired()));
        }
        entry.table().streams().forEach(stream -> rules.addStreams(rule(stream)));
        entry.ruledIndexes().forEach(index -> rules.addIndexes(IndexCodec.toWire(index)));
        KeySchema keys = entry.table().keySchema();
        rules.addKeyAttributes(keys.partitionKey().name());
        keys.sortKey().ifPresent(sort -> rules.addKeyAttributes(sort.name()));
        return TableRulesOrder.newBuilder()
                .setKeyspace(entry.table().keyspace().value())
                .setRules(rules)
                .build();
    }

    /// The rule for a stream. It names no shards, because the partitions open those themselves.
    private static StreamRule rule(ChangeStream stream) {
        return StreamRule.newBuilder()
                .setNumber(stream.number())
                .setView(StreamCodec.toWire(stream.view()))
                .setRetentionHours(stream.retentionHours())
                .setEnded(!stream.state().isOn())
                .build();
    }

    /// The rules that follow from the managed state.
    static TableRules managed(ManagedState state) {
        TableRules.Builder rules =
                TableRules.newBuilder()
                        .setWriteMode(writeMode(state))
                        .addAllBulkUpdates(state.bulkUpdates());
        boolean isHeld = !state.backupHolds().isEmpty();
        if (isHeld || state.recovery().isPresent() || state.isReplicated()) {
            Duration retention = state.isReplicated() ? REGION_LOG_RETENTION : BACKUP_LOG_RETENTION;
            rules.getLogBuilder()
                    .setRetentionSeconds((int) retention.toSeconds())
                    .setOldImages(
                            !state.backupHolds().stream().allMatch(ManagedState::isRewindHold));
            if (state.backupHolds().stream().anyMatch(ManagedState::isRewindHold)) {
                rules.getLogBuilder().setTrackedSince(0);
            }
        }
        if (state.isReplicated()) {
            Replication replication = state.replication().orElseThrow();
            rules.getRegionBuilder()
                    .setOrigin(replication.origin())
                    .setGeneration(replication.generation())
                    .setSettled(replication.settled());
        }
        return rules.build();
    }

    private static WriteMode writeMode(ManagedState state) {
        if (state.retainedUntil().isPresent()) {
            return WriteMode.WRITE_MODE_FROZEN;
        }
        if (state.fill().isPresent()) {
            return WriteMode.WRITE_MODE_FILLING;
        }
        return state.replication().filter(Replication::readOnly).isPresent()
                ? WriteMode.WRITE_MODE_READ_ONLY
                : WriteMode.WRITE_MODE_OPEN;
    }
}
