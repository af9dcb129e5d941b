package io.kvasir.node.replica;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreSalvage;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.replication.Fork;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.LogSalvage;
import io.kvasir.replication.ReplicaStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's background work on its damaged replicas. It surveys each, so that an operator can see
/// what a recovery would lose, and salvages those that the operator has confirmed. It also saves
/// the items of those that have forked.
public final class Salvager {
    private static final Logger LOG = LoggerFactory.getLogger(Salvager.class);

    /// After a failure, such as a lack of disk space.
    private static final int PAUSED_SWEEPS = 30;

    private final Replicas replicas;
    private final BiFunction<PartitionId, BooleanSupplier, Optional<StoreSalvage>> stores;
    private final LogSalvage logs;
    private final Map<PartitionId, ReplicaReport> surveys = new ConcurrentHashMap<>();
    private final ForkedItems forkedItems;
    private volatile List<String> forks = List.of();
    private volatile Set<PartitionId> forked = Set.of();
    private int paused;
    private int saves;

    private interface Step {
        void run(DamagedReplica source) throws IOException;
    }

    /// @param stores opens a store's salvage, which gives up when the supplier returns false
    public Salvager(
            Replicas replicas,
            BiFunction<PartitionId, BooleanSupplier, Optional<StoreSalvage>> stores,
            LogSalvage logs,
            ForkedItems forkedItems) {
        this.forkedItems = forkedItems;
        this.replicas = replicas;
        this.stores = stores;
        this.logs = logs;
    }

    /// Blocks for as long as it takes to read the replicas; single-threaded.
    public void sweep() {
        List<PartitionId> unsaved = findForks();
        if (paused > 0) {
            paused--;
            return;
        }
        replicas.drainSalvages(salvage ->
                run(
                        salvage.seed().survivor().orElseThrow(),
                        source -> replicas.salvage(salvage, source)));
        for (PartitionId partition : replicas.damaged()) {
            if (!surveys.getOrDefault(partition, ReplicaReport.getDefaultInstance())
                    .getDamage()
                    .getSurveyed()) {
                run(partition, source -> surveys.put(partition, source.survey()));
            }
        }
        // One at a time, because a recovery may wait for the other steps. They take turns, so that
        // one that fails holds up no other.
        if (!unsaved.isEmpty()) {
            save(unsaved.get(Math.floorMod(saves++, unsaved.size())));
        }
    }

    /// @return the forked replicas whose items are not saved yet
    private List<PartitionId> findForks() {
        ReplicaStorage storage = replicas.storage();
        for (Replica each : replicas.all()) {
            if (each.status().role() == ReplicaStatus.Role.STOPPED
                    && storage.fork(each.partition()) != Fork.NONE) {
                each.quarantine(new CorruptionException("its group continues another history"));
            }
        }
        forked =
                replicas.damaged().stream()
                        .filter(each -> storage.fork(each) != Fork.NONE)
                        .collect(Collectors.toSet());
        List<PartitionId> unsaved =
                forked.stream()
                        .filter(each -> storage.fork(each) == Fork.UNSAVED)
                        .sorted()
                        .toList();
        forks =
                unsaved.isEmpty()
                        ? forkedItems.list()
                        : List.of(forkedItems.directory().toString());
        return unsaved;
    }

    private void save(PartitionId partition) {
        BackgroundPacer.Task task = replicas.pacer().begin(Priority.NORMAL);
        run(
                partition,
                _ -> {
                    forkedItems.save(
                            replicas.storage().stores().open(partition), logs, task::pause);
                    replicas.storage().forkSaved(partition);
                });
    }

    /// The directories with items that the cluster lacks. Does not block.
    public List<String> forks() {
        return forks;
    }

    private void run(PartitionId partition, Step step) {
        BackgroundPacer.Task task = replicas.pacer().begin(Priority.NORMAL);
        try {
            if (replicas.damaged().contains(partition)) {
                step.run(new DamagedReplica(partition, stores.apply(partition, task::pause), logs));
            }
        } catch (StoreClosedException e) {
            LOG.debug("partition {} was removed, or the node is stopping", partition);
        } catch (IOException | RuntimeException e) {
            LOG.warn("the damaged partition {} cannot be salvaged now", partition, e);
            paused = PAUSED_SWEEPS;
            ReplicaReport.Builder failed = ReplicaReport.newBuilder();
            failed.getDamageBuilder().setFailure(e.toString());
            surveys.putIfAbsent(partition, failed.build());
        }
    }

    /// The damaged replicas, for a heartbeat. Does not block.
    public List<ReplicaReport> reports() {
        Set<PartitionId> damaged = replicas.damaged();
        surveys.keySet().retainAll(damaged);
        return damaged.stream().map(this::report).toList();
    }

    private ReplicaReport report(PartitionId partition) {
        ReplicaReport.Builder report =
                surveys.getOrDefault(partition, ReplicaReport.getDefaultInstance()).toBuilder();
        report.setPartition(partition.value())
                .getDamageBuilder()
                .setForked(forked.contains(partition));
        Replica running = replicas.get(partition);
        if (running != null) {
            // A running replica has kept replicating since the survey, so report its current
            // position.
            PartitionState state = running.state();
            LogPosition last = running.log().lastPosition();
            report.setEpoch(state.epoch().value()).setRange(ClusterCodec.toWire(state.range()));
            report.getDetailBuilder()
                    .setLastTerm(last.term())
                    .setLastIndex(last.index())
                    .setSplitting(!state.pendingSplits().isEmpty());
            running.status()
                    .members()
                    .forEach(each ->
                            report.getDetailBuilder().addMembers(each.replica().toString()));
        }
        return report.build();
    }
}
