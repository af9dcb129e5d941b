package io.kvasir.proto;

import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.model.table.managed.RestoreSummary;
import io.kvasir.model.table.managed.StrongReplica;
import io.kvasir.proto.v1.ManagedState.StrongReplica.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The protobuf codec for the managed state of tables.
public final class ManagedCodec {
    private ManagedCodec() {}

    public static io.kvasir.proto.v1.ManagedState toWire(ManagedState state) {
        var wire =
                io.kvasir.proto.v1.ManagedState.newBuilder()
                        .addAllBackupHolds(state.backupHolds())
                        .setFill(state.fill().orElse(""))
                        .addAllStrongReplicas(toWire(state.strongReplicas()))
                        .setRetainedUntilMs(
                                state.retainedUntil().map(Instant::toEpochMilli).orElse(0L))
                        .setRulesVersion(state.rulesVersion())
                        .setRulesPending(state.rulesPending())
                        .setDeclinesRecovery(state.declinesRecovery())
                        .addAllBulkUpdates(state.bulkUpdates());
        state.recovery()
                .ifPresent(recovery ->
                        wire.getRecoveryBuilder()
                                .setDays(recovery.days())
                                .setArchive(recovery.archive())
                                .setEnabledAtMs(recovery.enabledAt().toEpochMilli()));
        state.restoreSummary()
                .ifPresent(summary ->
                        wire.getRestoreSummaryBuilder()
                                .setSourceTable(summary.sourceTable())
                                .setSourceTableId(summary.sourceTableId())
                                .setBackupId(summary.backupId().orElse(""))
                                .setTimeMs(summary.time().toEpochMilli()));
        state.replication().map(ManagedCodec::toWire).ifPresent(wire::setReplication);
        return wire.build();
    }

    public static io.kvasir.proto.v1.ManagedState.Replication toWire(Replication replication) {
        return io.kvasir.proto.v1.ManagedState.Replication.newBuilder()
                .setRevision(replication.revision())
                .setAppliedRevision(replication.appliedRevision())
                .setOrigin(replication.origin())
                .setGeneration(replication.generation())
                .setSettled(replication.settled())
                .setReadOnly(replication.readOnly())
                .setState(ItemCodec.toWire(replication.state()))
                .putAllChangedMs(replication.changedMs())
                .build();
    }

    public static List<io.kvasir.proto.v1.ManagedState.StrongReplica> toWire(
            List<StrongReplica> replicas) {
        return replicas.stream()
                .map(replica ->
                        io.kvasir.proto.v1.ManagedState.StrongReplica.newBuilder()
                                .setRegion(replica.region())
                                .setRole(Role.valueOf(replica.role().name()))
                                .setRecovery(replica.recovery())
                                .setDeletionProtection(replica.deletionProtection())
                                .setMissingPercent(replica.status().missingPercent())
                                .setError(replica.status().error())
                                .build())
                .toList();
    }

    public static ManagedState fromWire(io.kvasir.proto.v1.ManagedState wire) {
        return new ManagedState(
                wire.hasRecovery() ? Optional.of(fromWire(wire.getRecovery())) : Optional.empty(),
                wire.getBackupHoldsList(),
                nonEmpty(wire.getFill()),
                wire.hasRestoreSummary()
                        ? Optional.of(fromWire(wire.getRestoreSummary()))
                        : Optional.empty(),
                wire.hasReplication()
                        ? Optional.of(fromWire(wire.getReplication()))
                        : Optional.empty(),
                fromWire(wire.getStrongReplicasList()),
                Optional.of(wire.getRetainedUntilMs())
                        .filter(ms -> ms != 0)
                        .map(Instant::ofEpochMilli),
                wire.getRulesVersion(),
                wire.getRulesPending(),
                wire.getDeclinesRecovery(),
                wire.getBulkUpdatesList());
    }

    private static Recovery fromWire(io.kvasir.proto.v1.ManagedState.Recovery wire) {
        return new Recovery(
                wire.getDays(), wire.getArchive(), Instant.ofEpochMilli(wire.getEnabledAtMs()));
    }

    private static RestoreSummary fromWire(io.kvasir.proto.v1.ManagedState.RestoreSummary wire) {
        return new RestoreSummary(
                wire.getSourceTable(),
                wire.getSourceTableId(),
                nonEmpty(wire.getBackupId()),
                Instant.ofEpochMilli(wire.getTimeMs()));
    }

    public static Replication fromWire(io.kvasir.proto.v1.ManagedState.Replication wire) {
        return new Replication(
                wire.getRevision(),
                wire.getAppliedRevision(),
                wire.getOrigin(),
                wire.getGeneration(),
                wire.getSettled(),
                wire.getReadOnly(),
                ItemCodec.fromWire(wire.getState()),
                new TreeMap<>(wire.getChangedMsMap()));
    }

    public static List<StrongReplica> fromWire(
            List<io.kvasir.proto.v1.ManagedState.StrongReplica> replicas) {
        return replicas.stream()
                .map(wire ->
                        new StrongReplica(
                                wire.getRegion(),
                                switch (wire.getRole()) {
                                    case HOME -> StrongReplica.Role.HOME;
                                    case REPLICA, UNRECOGNIZED -> StrongReplica.Role.REPLICA;
                                    case WITNESS -> StrongReplica.Role.WITNESS;
                                },
                                wire.getRecovery(),
                                wire.getDeletionProtection(),
                                new StrongReplica.Status(
                                        wire.getMissingPercent(), wire.getError())))
                .toList();
    }

    private static Optional<String> nonEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
