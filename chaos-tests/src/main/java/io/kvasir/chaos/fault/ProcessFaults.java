package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.CpuUse;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.Shell;
import io.kvasir.chaos.cluster.Supervision;
import io.kvasir.launcher.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Faults that need only signals and the servers' own directories.
final class ProcessFaults {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final long REBUILT_MILLIS_MAX = 120_000;
    private static final long DOWN_MILLIS_MIN = 500;
    private static final long DOWN_MILLIS_MAX = 6_000;
    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = 20_000;
    private static final int IDLE_PERCENT_MIN = 10;
    private static final Duration CPU_POLL = Duration.ofSeconds(5);

    /// Ends by itself with the process, so it cannot outlive the run.
    private static final String STUTTER =
            "while kill -STOP $0; do sleep 0.2; kill -CONT $0; sleep 0.1; done";

    private final DisposableCluster cluster;
    private final Healing healing;
    private final TargetSelector aim;
    private final RandomGenerator random;
    private final FileCorruption corruption;

    ProcessFaults(
            DisposableCluster cluster,
            Healing healing,
            TargetSelector aim,
            RandomGenerator random) {
        this.cluster = cluster;
        this.healing = healing;
        this.aim = aim;
        this.random = random;
        this.corruption = new FileCorruption(random);
    }

    Fault killed(List<ServerProcess> servers) {
        return new Fault(
                names(servers),
                Duration.ofMillis(random.nextLong(DOWN_MILLIS_MIN, DOWN_MILLIS_MAX)),
                () -> {
                    servers.forEach(ServerProcess::kill);
                    return "";
                },
                () -> started(servers));
    }

    /// Pauses are mostly short and sometimes long.
    Fault paused(List<ServerProcess> servers) {
        double share = random.nextDouble();
        long millis =
                PAUSE_MILLIS_MIN
                        + (long) ((PAUSE_MILLIS_MAX - PAUSE_MILLIS_MIN) * share * share * share);
        return paused(servers, millis);
    }

    Fault paused(List<ServerProcess> servers, long millis) {
        return new Fault(
                names(servers),
                Duration.ofMillis(millis),
                () -> {
                    servers.forEach(server -> signal(server, "STOP"));
                    return "for " + millis + " ms";
                },
                () -> {
                    servers.forEach(server -> signal(server, "CONT"));
                    return "";
                });
    }

    Fault stuttering(ServerProcess node) {
        AtomicReference<Optional<Process>> loop = new AtomicReference<>(Optional.empty());
        return new Fault(
                node.name(),
                FaultDriver.MEASURED,
                () -> {
                    String pid = node.pid().orElseThrow().toString();
                    loop.set(
                            Optional.of(new ProcessBuilder("/bin/sh", "-c", STUTTER, pid).start()));
                    return "";
                },
                () -> {
                    loop.get().ifPresent(shell -> shell.destroyForcibly().onExit().join());
                    signal(node, "CONT");
                    return "";
                });
    }

    private static void signal(ServerProcess server, String signal) {
        server.pid().ifPresent(pid -> Shell.run("/bin/sh", "-c", "kill -" + signal + " " + pid));
    }

    Fault restarted(ServerProcess server) {
        return new Fault(
                server.name(),
                Duration.ofMillis(random.nextLong(DOWN_MILLIS_MIN)),
                () -> {
                    server.stop(STOP_TIMEOUT);
                    return "";
                },
                () -> started(List.of(server)));
    }

    /// Restarts the nodes one at a time, waiting for each.
    Fault rolling() {
        return new Fault(
                "all nodes, one after the other",
                Duration.ZERO,
                () -> {
                    for (ServerProcess node : cluster.nodes()) {
                        node.stop(STOP_TIMEOUT);
                        started(List.of(node));
                    }
                    return "";
                },
                () -> "");
    }

    /// Restarts all servers one at a time, with the waits that the manual prescribes. The nodes
    /// come first, so that their leaderships return while the fault lasts. Each restart also waits
    /// for spare CPU: on one small machine, the servers' JIT compilers would starve each other.
    Fault rollingGracefully(Consumer<String> log) {
        CpuUse.Meter cpu = CpuUse.meter(cluster.all());
        List<ServerProcess> servers =
                Stream.of(cluster.nodes(), cluster.routers(), cluster.controlPlanes())
                        .flatMap(List::stream)
                        .toList();
        return new Fault(
                "all servers, one after the other",
                FaultDriver.MEASURED,
                () -> {
                    for (ServerProcess server : servers) {
                        CpuUse use = cpu.awaitIdle(IDLE_PERCENT_MIN, CPU_POLL, log);
                        log.accept("  restarting " + server.name() + "; CPU: " + use);
                        server.stop(STOP_TIMEOUT);
                        started(List.of(server));
                        if (server.role() == ServerProcess.Role.NODE) {
                            server.awaitReplicas(Duration.ofMillis(REBUILT_MILLIS_MAX));
                        }
                    }
                    return "";
                },
                () -> "");
    }

    /// Precedes the loss of a replica, which must not leave a corrupt one as the last copy.
    void mendTables() throws IOException {
        corruption.mendTables();
    }

    Fault wiped(ServerProcess node) {
        return new Fault(
                node.name(),
                Duration.ofMillis(random.nextLong(DOWN_MILLIS_MIN)),
                () -> {
                    corruption.mendTables();
                    node.kill();
                    cluster.wipe(node);
                    return "";
                },
                () -> started(List.of(node)));
    }

    /// A leader may be the source of the snapshots. No data is lost: two of three replicas hold
    /// everything, and the killed node keeps its disk.
    Fault wipedAndDisturbed(ServerProcess node) {
        return new Fault(
                node.name(),
                Duration.ofMillis(random.nextLong(DOWN_MILLIS_MIN)),
                () -> {
                    corruption.mendTables();
                    node.kill();
                    cluster.wipe(node);
                    started(List.of(node));
                    ServerProcess source = aim.leader();
                    if (source.name().equals(node.name())) {
                        return "it leads already";
                    }
                    source.kill();
                    return source.name() + " killed meanwhile";
                },
                () -> started(cluster.nodes()));
    }

    Fault tornLog() {
        return corruption(aim.node(), FileCorruption.Kind.TORN_LOG);
    }

    Fault flippedLog() {
        return corruption(aim.node(), FileCorruption.Kind.FLIPPED_LOG);
    }

    Fault flippedJournal() {
        return corruption(aim.node(), FileCorruption.Kind.FLIPPED_JOURNAL);
    }

    Fault lostLog() {
        return corruption(aim.node(), FileCorruption.Kind.LOST_LOG);
    }

    Fault flippedTable() {
        return corruption(aim.node(), FileCorruption.Kind.FLIPPED_TABLE);
    }

    /// Corrupts a node's files. The node restarts and recovers on its own.
    private Fault corruption(ServerProcess node, FileCorruption.Kind kind) {
        return new Fault(
                node.name(),
                Duration.ofMillis(random.nextLong(DOWN_MILLIS_MIN)),
                () -> {
                    corruption.mendTables();
                    node.kill();
                    return corruption.inflict(kind, cluster.data(node));
                },
                () -> recovered(node));
    }

    /// @throws IllegalStateException if the node does not recover; its disk is then wiped so that
    ///   the run can continue, unless its data may be needed
    private String recovered(ServerProcess node) throws IOException {
        String failure;
        try {
            String revived = started(List.of(node));
            Optional<String> lacks =
                    healing.await(REBUILT_MILLIS_MAX, FaultDriver.ENTRIES_BEHIND_MAX);
            if (lacks.isEmpty()) {
                return revived.isEmpty() ? "recovered by itself" : revived;
            }
            failure = lacks.get();
        } catch (IllegalStateException e) {
            failure = String.valueOf(e.getMessage());
        }
        if (!aim.canLose(node)) {
            throw new IllegalStateException("the node did not recover: " + failure);
        }
        node.kill();
        cluster.wipe(node);
        started(List.of(node));
        throw new IllegalStateException(
                "the node did not recover and its disk was wiped: " + failure);
    }

    static String started(List<ServerProcess> servers) {
        return Supervision.started(servers);
    }

    static String names(List<ServerProcess> servers) {
        return servers.stream().map(ServerProcess::name).collect(Collectors.joining(", "));
    }
}
