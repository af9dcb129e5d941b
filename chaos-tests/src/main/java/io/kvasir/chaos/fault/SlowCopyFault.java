package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.ServerLinks;
import io.kvasir.chaos.cluster.SnapshotPull;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.runtime.lifecycle.Polling;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// A fault that wipes a replica of the largest partition and throttles snapshots, so that a copy of
/// megabytes takes as long as one of gigabytes. Leadership is transferred during the copy. Raft and
/// clients keep their bandwidth.
final class SlowCopyFault {
    private static final Duration LASTS = Duration.ofSeconds(70);
    private static final Duration BEGIN_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final long REBUILT_MILLIS_MAX = 120_000;

    /// Still a chunk every few seconds, so that the copy makes progress.
    private static final int KILOBYTES_PER_SECOND = 250;

    /// Long enough that abandoning the copy counts as waste.
    private static final Duration BEFORE_TRANSFER = Duration.ofSeconds(12);

    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final Healing healing;
    private final OperatorFaults operator;
    private final ServerLinks network;

    SlowCopyFault(
            DisposableCluster cluster,
            ClusterWatch watch,
            Healing healing,
            OperatorFaults operator) {
        this.cluster = cluster;
        this.watch = watch;
        this.healing = healing;
        this.operator = operator;
        this.network = cluster.backend().network().orElseThrow();
    }

    Fault make(TargetSelector aim, ProcessFaults processes) {
        Partition largest =
                watch.last().orElseThrow().getPartitionsList().stream()
                        .max(Comparator.comparingLong(PartitionStatus::getStoredBytes))
                        .orElseThrow()
                        .getPartition();
        ServerProcess node = aim.oneOf(OperatorFaults.nodesOf(largest));
        Fault wipe = processes.wiped(node);
        return new Fault(
                node.name(),
                LASTS.minus(BEFORE_TRANSFER),
                () -> {
                    long begun = System.nanoTime();
                    wipe.inject().run();
                    throttle();
                    return Fault.details(wipe.heal().run(), transferDuringCopy(node, begun));
                },
                () -> heal(node));
    }

    private void throttle() {
        List<String> nodes = cluster.nodes().stream().map(ServerProcess::name).toList();
        for (ServerProcess node : cluster.nodes()) {
            network.slowPort(
                    node.name(),
                    Integer.parseInt(node.setting("storage-port")),
                    nodes,
                    KILOBYTES_PER_SECOND);
        }
    }

    private String transferDuringCopy(ServerProcess wiped, long sinceNanos) {
        Polling.until(() -> longPull(sinceNanos).isPresent(), POLL, BEGIN_TIMEOUT);
        return longPull(sinceNanos)
                .map(pull ->
                        "%s copies p%d from %s; %s"
                                .formatted(
                                        pull.receiver(),
                                        pull.partition(),
                                        pull.source(),
                                        operator.transferAwayFrom(
                                                pull.partition(),
                                                List.of(
                                                        pull.source(),
                                                        pull.receiver(),
                                                        wiped.name()))))
                .orElse("no long copy yet");
    }

    private Optional<SnapshotPull> longPull(long sinceNanos) {
        return cluster.logs().pulls().stream()
                .filter(pull ->
                        pull.state() == SnapshotPull.State.RUNNING
                                && pull.begunNanos() > sinceNanos)
                .filter(pull -> System.nanoTime() - pull.begunNanos() > BEFORE_TRANSFER.toNanos())
                .findFirst();
    }

    /// Awaits the rebuild, because a later fault could excuse a repeated copy.
    private String heal(ServerProcess node) {
        network.healAll();
        String revived = ProcessFaults.started(List.of(node));
        Optional<String> lacks = healing.await(REBUILT_MILLIS_MAX, FaultDriver.ENTRIES_BEHIND_MAX);
        if (lacks.isPresent()) {
            throw new IllegalStateException("the node was not rebuilt: " + lacks.get());
        }
        // Otherwise a reworded log record would silently disable the checker.
        if (System.getenv("KVASIR_LOG_LEVEL") == null && cluster.logs().snapshotsInstalled() == 0) {
            throw new IllegalStateException("no node has logged a snapshot");
        }
        return revived;
    }
}
