package io.kvasir.chaos.fault;

import io.grpc.MethodDescriptor;
import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.FinalizeUpgradeRequest;
import io.kvasir.proto.v1.HealthReport.Verdict;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.SplitPartitionRequest;
import io.kvasir.proto.v1.TransferLeaderRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// A rolling upgrade, under load, of a cluster that started on another build. Servers switch to
/// this build one by one, in an order that mixes old and new versions in every role. While the
/// level is held, all roll back and upgrade again. After a failed step the rest is skipped.
///
/// A machine of `kvasir start` has all three roles, so it switches with the first of them. The same
/// steps then upgrade the machines one at a time, roll the first back, and leave it as the last old
/// server that holds the level down.
public final class Upgrade {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REJECTION_TIMEOUT = Duration.ofMinutes(1);
    private static final long COMMAND_MILLIS_MAX = 60_000;
    private static final long COMMAND_PAUSE_MILLIS = 1_000;

    private static final Pattern REASON =
            Pattern.compile("start a newer version|this version reads");

    /// How long clients run against each mix of versions.
    private static final Duration HOLD = Duration.ofSeconds(2);

    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final FaultDriver driver;
    private final Build before;
    private final Build after = Build.present();
    private final Path work;
    private Level first = Level.MINIMUM;
    private String rejection = "no reason reported";

    /// @param before the build that all servers run initially
    /// @param work an empty or absent directory for the output of that build's clients
    public Upgrade(
            DisposableCluster cluster,
            ClusterWatch watch,
            FaultDriver driver,
            Build before,
            Path work) {
        this.cluster = cluster;
        this.watch = watch;
        this.driver = driver;
        this.before = before;
        this.work = work;
    }

    /// Signals a failed step, which the driver has already recorded.
    private static final class StepFailed extends Exception {
        private static final long serialVersionUID = 1;
    }

    /// Returns when all servers run this build. After a failed step, they do so from their next
    /// start.
    public void run() throws InterruptedException {
        first = watch.level();
        try {
            nodesBeforeControlPlanes();
            backAgain();
            controlPlanesBeforeTheLastNode();
            allBackAndForth();
            toTheEnd();
        } catch (StepFailed e) {
            cluster.all().forEach(server -> launchWith(server, after));
        }
    }

    private void nodesBeforeControlPlanes() throws InterruptedException, StepFailed {
        List<ServerProcess> nodes = cluster.nodes();
        change(cluster.routers().getFirst(), after);
        change(nodes.getFirst(), after);
        lead(nodes.getFirst());
        for (ServerProcess node : nodes.subList(1, nodes.size() - 1)) {
            rebuild(node, after);
        }
        lead(nodes.getLast());
        change(nodes.getLast(), after);
    }

    private void backAgain() throws InterruptedException, StepFailed {
        ServerProcess control = leadingControlPlane();
        change(control, after);
        change(cluster.nodes().getFirst(), before);
        change(control, before);
        lead(cluster.nodes().getFirst());
        rebuild(cluster.nodes().getFirst(), before);
    }

    private void controlPlanesBeforeTheLastNode() throws InterruptedException, StepFailed {
        ServerProcess old = cluster.nodes().getFirst();
        for (ServerProcess control : cluster.controlPlanes()) {
            if (!control.equals(old)) {
                change(control, after);
            }
        }
        if (leadingControlPlane().equals(old)) {
            // Only a new leader knows the level that it must not reach.
            restart(old, before, "its own data", () -> {});
        }
        if (rises()) {
            step("the level", Duration.ZERO, () -> stayedLow(old.name()));
            step("finalization", Duration.ZERO, () -> notFinalized(old.name()));
        }
    }

    private void allBackAndForth() throws InterruptedException, StepFailed {
        changeAll(after);

        lead(cluster.nodes().getFirst());
        if (rises()) {
            step("the level", Duration.ZERO, () -> stayedLow("is held"));
        }
        changeAll(before);
        lead(cluster.nodes().getLast());
        changeAll(after);
    }

    private void changeAll(Build to) throws InterruptedException, StepFailed {
        for (ServerProcess server : cluster.all()) {
            change(server, to);
        }
    }

    private void toTheEnd() throws InterruptedException, StepFailed {
        if (rises()) {
            step("the level", Duration.ZERO, this::risen);
            rejects(cluster.nodes().getFirst());
            rejects(leadingControlPlane());
        }
    }

    /// Runs the earlier build's clients against the cluster, after all other clients have stopped.
    public void letEarlierClientsWork(Connections connections) throws InterruptedException {
        driver.make(
                FaultKind.UPGRADE,
                new Fault(
                        "clients of the earlier build",
                        Duration.ZERO,
                        () ->
                                OldVersionClients.work(
                                        before, cluster.endpoints(), connections, work),
                        () -> ""));
    }

    /// Whether the cluster feature version rises. If not, the earlier build may still open the data
    /// that this one has stored.
    private boolean rises() {
        return !first.has(Level.OF_BUILD);
    }

    private void step(String target, Duration hold, Fault.Action act)
            throws InterruptedException, StepFailed {
        if (!driver.make(FaultKind.UPGRADE, new Fault(target, hold, act, () -> ""))) {
            throw new StepFailed();
        }
    }

    private void change(ServerProcess server, Build to) throws InterruptedException, StepFailed {
        if (!server.launch().build().equals(to)) {
            restart(server, to, "its own data", () -> {});
        }
    }

    /// Wipes the node, which then receives snapshots from nodes of both builds.
    private void rebuild(ServerProcess node, Build as) throws InterruptedException, StepFailed {
        restart(node, as, "an empty disk", () -> cluster.wipe(node));
    }

    /// An action on a stopped server.
    @FunctionalInterface
    private interface WhileStopped {
        void run() throws IOException;
    }

    private void restart(ServerProcess server, Build as, String with, WhileStopped meanwhile)
            throws InterruptedException, StepFailed {
        step(
                server.name(),
                HOLD,
                () -> {
                    long start = System.nanoTime();
                    server.stop(STOP_TIMEOUT);
                    meanwhile.run();
                    launchWith(server, as);
                    server.start();
                    awaitReady(server);
                    if (server.isMachine()) {
                        awaitHealthy();
                    }
                    return "runs %s build with %s, after %d s"
                            .formatted(
                                    as.equals(after) ? "this" : "the earlier",
                                    with,
                                    Duration.ofNanos(System.nanoTime() - start).toSeconds());
                });
    }

    private void launchWith(ServerProcess server, Build build) {
        if (cluster.controlPlanes().contains(server)) {
            server.change("hold-level", Optional.of("true").filter(_ -> build.equals(after)));
        }
        server.launchWith(server.launch().withBuild(build));
    }

    /// Waits as an operator would before moving on to the next server.
    static void awaitReady(ServerProcess server) {
        if (server.role() == Role.NODE) {
            server.awaitReplicas(READY_TIMEOUT);
        } else {
            server.awaitReady(READY_TIMEOUT);
        }
    }

    /// What the runbook of `kvasir start` waits for. It includes the machine's control plane.
    private void awaitHealthy() {
        Optional<String> problem =
                watch.awaitHealth(
                        READY_TIMEOUT.toMillis(),
                        report ->
                                Optional.of(report.getProblemsList().toString())
                                        .filter(_ -> report.getVerdict() != Verdict.HEALTHY));
        if (problem.isPresent()) {
            throw new IllegalStateException("the cluster is not healthy: " + problem.get());
        }
    }

    /// Has a node lead a partition and split it, so that the others replay what it wrote.
    private void lead(ServerProcess node) throws InterruptedException, StepFailed {
        step(
                node.name(),
                HOLD,
                () -> {
                    awaited(
                            () -> ledBy(node).isPresent(),
                            () -> command(ClusterGrpc.getTransferLeaderMethod(), toLead(node)),
                            "the node leads no partition");
                    int before = partitions().size();
                    awaited(
                            () -> partitions().size() > before,
                            () ->
                                    ledBy(node)
                                            .ifPresent(led ->
                                                    command(
                                                            ClusterGrpc.getSplitPartitionMethod(),
                                                            SplitPartitionRequest.newBuilder()
                                                                    .setPartition(led.getId())
                                                                    .build())),
                            "the partition that it leads was not split");
                    return "leads a partition and has split it";
                });
    }

    private TransferLeaderRequest toLead(ServerProcess node) {
        return TransferLeaderRequest.newBuilder()
                .setPartition(partitions().getFirst().getId())
                .setToNode(node.name())
                .build();
    }

    /// Sends a command, and retries it if it is rejected.
    private <Q> void command(MethodDescriptor<Q, ?> method, Q request) {
        try {
            var _ = watch.command(method, request);
        } catch (RequestFailedException e) {
            rejection = String.valueOf(e.getMessage());
        }
    }

    private void awaited(BooleanSupplier reached, Runnable command, String lack)
            throws InterruptedException {
        long start = System.nanoTime();
        rejection = "no reason reported";
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - start > COMMAND_MILLIS_MAX * 1_000_000) {
                throw new IllegalStateException(lack + ": " + rejection);
            }
            command.run();
            Thread.sleep(COMMAND_PAUSE_MILLIS);
        }
    }

    private List<Partition> partitions() {
        return watch.now().stream()
                .flatMap(now -> now.getPartitionsList().stream())
                .map(PartitionStatus::getPartition)
                .toList();
    }

    private Optional<Partition> ledBy(ServerProcess node) {
        return partitions().stream()
                .filter(partition -> partition.getLeader().equals(node.name()))
                .findFirst();
    }

    private ServerProcess leadingControlPlane() {
        return watch.controlPlaneLeader()
                .map(cluster::server)
                .orElse(cluster.controlPlanes().getFirst());
    }

    private List<String> levelWaitsFor() {
        return watch.last().stream().flatMap(now -> now.getLevelWaitsForList().stream()).toList();
    }

    private String stayedLow(String reason) throws InterruptedException {
        awaited(
                () -> levelWaitsFor().stream().anyMatch(each -> each.contains(reason)),
                () -> rejection = "it is " + watch.level() + " and waits for " + levelWaitsFor(),
                "no reason has '" + reason + "'");
        if (!watch.level().equals(first)) {
            throw new IllegalStateException("it is " + watch.level() + " and was " + first);
        }
        return "stays at " + first + " for " + levelWaitsFor();
    }

    private void finalizeUpgrade() {
        command(
                MaintenanceGrpc.getFinalizeUpgradeMethod(),
                FinalizeUpgradeRequest.getDefaultInstance());
    }

    private String notFinalized(String old) throws InterruptedException {
        awaited(() -> rejection.contains(old), this::finalizeUpgrade, "no rejection names " + old);
        return "is rejected: " + rejection;
    }

    private String risen() throws InterruptedException {
        awaited(
                () ->
                        watch.level().equals(Level.OF_BUILD)
                                && cluster.nodes().stream().allMatch(this::knows),
                this::finalizeUpgrade,
                "not all servers reached the new feature version");
        return "rose from " + first + " to " + Level.OF_BUILD;
    }

    /// A node learns the cluster feature version through a heartbeat and persists it with its data.
    private boolean knows(ServerProcess node) {
        try {
            return Files.readAllLines(cluster.data(node).resolve("identity.properties"))
                    .contains("level=" + Level.OF_BUILD);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Checks that the earlier build refuses, with a reason, to open data stored since the cluster
    /// feature version rose.
    private void rejects(ServerProcess server) throws InterruptedException, StepFailed {
        step(
                server.name(),
                Duration.ZERO,
                () -> {
                    server.stop(STOP_TIMEOUT);
                    long logged = Files.size(server.log());
                    launchWith(server, before);
                    server.start();
                    boolean ended = server.awaitEnd(REJECTION_TIMEOUT);
                    String said = loggedSince(server, logged);
                    server.stop(STOP_TIMEOUT);
                    launchWith(server, after);
                    server.start();
                    awaitReady(server);
                    return said.lines()
                            .filter(line -> ended && REASON.matcher(line).find())
                            .findFirst()
                            .map(reason -> "not opened by the earlier build: " + reason)
                            .orElseThrow(() ->
                                    new IllegalStateException(
                                            "the earlier build "
                                                    + (ended ? "ends without a reason" : "runs")
                                                    + ": "
                                                    + said));
                });
    }

    private static String loggedSince(ServerProcess server, long bytes) throws IOException {
        try (InputStream log = Files.newInputStream(server.log())) {
            log.skipNBytes(bytes);
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
