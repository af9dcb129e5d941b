package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ArchiveDirectory;
import io.kvasir.chaos.cluster.Backend;
import io.kvasir.chaos.cluster.CpuQuota;
import io.kvasir.chaos.cluster.FakeClock;
import io.kvasir.chaos.cluster.LoopDisks;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.runtime.lifecycle.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Faults in a process's environment: disk, power, clocks, CPU and address.
final class MachineFaults {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final long LASTS_MILLIS_MIN = 2_000;
    private static final long LASTS_MILLIS_MAX = 10_000;

    /// Short enough that the file system need not write back its own metadata meanwhile.
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(2);

    /// Longer than the outage that the checker `service` allows.
    private static final Duration HUNG = Duration.ofSeconds(50);

    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration WRITE_BACK_MAX = Duration.ofSeconds(2);
    private static final Duration RESUME_POLL = Duration.ofMillis(200);
    private static final Duration FULL_RUNS = Duration.ofSeconds(3);
    private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(60);
    private static final String DISK_PRESSURE = "kvasir_disk_pressure";
    private static final int REJECTING = 2;
    private static final int CPU_PERCENT = 10;
    private static final int SLOW_WRITES_PER_SECOND = 10;

    /// Less than one write per 100 ms slice of the kernel's throttle, so that even a lone sync
    /// waits.
    private static final int SLOW_SYNCS_PER_SECOND = 9;

    private static final List<String> JUMPS = List.of("+3600", "-3600", "+86400", "-86400", "+30");

    private final TargetSelector aim;
    private final RandomGenerator random;

    MachineFaults(TargetSelector aim, RandomGenerator random) {
        this.aim = aim;
        this.random = random;
    }

    private Duration lasts() {
        return Duration.ofMillis(random.nextLong(LASTS_MILLIS_MIN, LASTS_MILLIS_MAX));
    }

    Fault starved() {
        ServerProcess node = aim.leader();
        return new Fault(
                node.name(),
                lasts(),
                () -> {
                    CpuQuota.limit(node, CPU_PERCENT);
                    return CPU_PERCENT + "% of a processor";
                },
                () -> {
                    CpuQuota.free(node);
                    return ProcessFaults.started(List.of(node));
                });
    }

    /// Restarts the node once to give it a settable clock, and again to remove that clock.
    Fault jumping() {
        ServerProcess node = aim.leader();
        String jump = JUMPS.get(random.nextInt(JUMPS.size()));
        return new Fault(
                node.name(),
                lasts(),
                () -> {
                    node.stop(STOP_TIMEOUT);
                    FakeClock.wall(node);
                    ProcessFaults.started(List.of(node));
                    FakeClock.set(node, jump);
                    return "by " + jump + " s";
                },
                () -> rightAgain(node));
    }

    Fault drifting() {
        ServerProcess node = aim.leader();
        // Leases assume that clock rates agree within a tenth.
        List<String> speeds =
                node.hasSetting("leader-leases") ? List.of("0.9", "1.1") : List.of("1.5", "1.05");
        String speed = speeds.get(random.nextBoolean() ? 0 : 1);
        return new Fault(
                node.name(),
                lasts(),
                () -> {
                    node.stop(STOP_TIMEOUT);
                    FakeClock.drift(node, speed);
                    return Fault.details(
                            ProcessFaults.started(List.of(node)), speed + " times as fast");
                },
                () -> rightAgain(node));
    }

    private static String rightAgain(ServerProcess node) {
        node.stop(STOP_TIMEOUT);
        FakeClock.right(node);
        return ProcessFaults.started(List.of(node));
    }

    /// A machine becomes ready at an address only if its peers have found it there.
    Fault moved(Backend backend) {
        ServerProcess machine = aim.leader();
        String home = machine.host();
        return new Fault(
                machine.name(),
                lasts(),
                () -> restartedAt(machine, backend.secondAddress(machine)),
                () -> restartedAt(machine, home));
    }

    private static String restartedAt(ServerProcess machine, String address) {
        machine.kill();
        machine.change("host", address);
        machine.change("bind", address);
        String revived = ProcessFaults.started(List.of(machine));
        machine.awaitReplicas(RESUME_TIMEOUT);
        return Fault.details("at " + address, revived);
    }

    Fault archiveOutage(ArchiveDirectory archive) {
        return new Fault(
                "the archive",
                lasts().multipliedBy(2),
                () -> {
                    archive.setReachable(false);
                    return "";
                },
                () -> {
                    archive.setReachable(true);
                    return "";
                });
    }

    Fault full(LoopDisks disks) {
        ServerProcess node = aim.node();
        return new Fault(
                node.name(),
                lasts(),
                () -> "after " + (disks.fill(node) >> 20) + " MiB more",
                () -> {
                    String restart;
                    try {
                        restart = restartedWhileFull(node);
                    } finally {
                        disks.free(node);
                    }
                    node.awaitReplicas(RESUME_TIMEOUT);
                    if (!Polling.until(
                            () -> node.metric(DISK_PRESSURE) < REJECTING,
                            RESUME_POLL,
                            RESUME_TIMEOUT)) {
                        throw new IllegalStateException(node.name() + " still rejects writes");
                    }
                    return restart;
                });
    }

    /// The write that met the full disk may have ended the process, but nothing may end the next.
    private static String restartedWhileFull(ServerProcess node) {
        node.kill();
        String exited = ProcessFaults.started(List.of(node));
        if (node.awaitEnd(FULL_RUNS) || node.metric(DISK_PRESSURE) < REJECTING) {
            throw new IllegalStateException(
                    node.name() + " does not cope with its full disk: " + node.logTail());
        }
        return Fault.details(exited, "started on the full disk");
    }

    Fault slow(LoopDisks disks) {
        return throttled(disks, aim.leader(), SLOW_WRITES_PER_SECOND, lasts());
    }

    Fault slowSyncs(LoopDisks disks, ServerProcess node) {
        return throttled(disks, node, SLOW_SYNCS_PER_SECOND, FaultDriver.MEASURED);
    }

    private static Fault throttled(
            LoopDisks disks, ServerProcess node, int writesPerSecond, Duration lasts) {
        return new Fault(
                node.name(),
                lasts,
                () -> {
                    disks.throttle(node, writesPerSecond);
                    return writesPerSecond + " writes a second";
                },
                () -> {
                    disks.unthrottle(node);
                    return ProcessFaults.started(List.of(node));
                });
    }

    Fault hung(LoopDisks disks) {
        return stalled(disks, aim.leader()).lasting(HUNG);
    }

    Fault stalled(LoopDisks disks, ServerProcess node) {
        return new Fault(
                node.name(),
                lasts(),
                () -> {
                    disks.freeze(node);
                    return "";
                },
                () -> {
                    disks.thaw(node);
                    return ProcessFaults.started(List.of(node));
                });
    }

    /// Cuts the power of the disk only, so that the process sees I/O errors.
    Fault failing(LoopDisks disks) {
        ServerProcess node = aim.leader();
        return new Fault(
                node.name(),
                lasts(),
                () -> {
                    disks.cutPower(node);
                    return "";
                },
                () -> repaired(disks, List.of(node)));
    }

    Fault readOnly(LoopDisks disks) {
        ServerProcess node = aim.node();
        return new Fault(
                node.name(),
                lasts(),
                () -> {
                    disks.breakDown(node);
                    return "";
                },
                () -> repaired(disks, List.of(node)));
    }

    /// The last writes exist only in the page cache, which treats them as written. The nodes
    /// restart on that state and serve for a while, and then everything not on disk is lost.
    Fault outage(LoopDisks disks, List<ServerProcess> nodes) {
        return new Fault(
                ProcessFaults.names(nodes),
                lasts(),
                () -> {
                    List<Path> files = new ArrayList<>();
                    for (ServerProcess node : nodes) {
                        files.addAll(disks.logFiles(node));
                        disks.failContent(node);
                    }
                    long ended = awaitEnd(nodes);
                    long lost = LoopDisks.writeBack(files, WRITE_BACK_MAX);
                    for (ServerProcess node : nodes) {
                        disks.mendContent(node);
                    }
                    nodes.forEach(ServerProcess::excuse);
                    String revived = startedAfterOutage(disks, nodes);
                    Polling.until(
                            () -> nodes.stream().allMatch(node -> node.notReady().isEmpty()),
                            RESUME_POLL,
                            RESUME_TIMEOUT);
                    return Fault.details(
                            "%d nodes exited by themselves, %d files were not written"
                                    .formatted(ended, lost),
                            revived);
                },
                () -> {
                    cutPower(disks, nodes);
                    return repaired(disks, nodes);
                });
    }

    /// Once a page whose write failed has left the page cache, ext4 may fail to read it until the
    /// next mount. No node can start on such a file.
    private static String startedAfterOutage(LoopDisks disks, List<ServerProcess> nodes)
            throws Exception {
        nodes.forEach(ServerProcess::start);
        String details = "";
        for (ServerProcess node : nodes) {
            try {
                details = Fault.details(details, ProcessFaults.started(List.of(node)));
            } catch (IllegalStateException e) {
                if (node.isRunning() || !disks.hasUnreadableFile(node)) {
                    throw e;
                }
                repaired(disks, List.of(node));
                details = Fault.details(details, node.name() + " remounted");
            }
        }
        return details;
    }

    /// @return the number of nodes that exited within a short wait; not all have to
    private static long awaitEnd(List<ServerProcess> nodes) {
        Polling.until(() -> nodes.stream().noneMatch(ServerProcess::isRunning), POLL, OUTAGE_MAX);
        return nodes.stream().filter(node -> !node.isRunning()).count();
    }

    private static void cutPower(LoopDisks disks, List<ServerProcess> nodes) throws IOException {
        for (ServerProcess node : nodes) {
            disks.cutPower(node);
        }
        nodes.forEach(ServerProcess::kill);
    }

    Fault powerCut(LoopDisks disks, List<ServerProcess> nodes) {
        return new Fault(
                ProcessFaults.names(nodes),
                Duration.ofMillis(random.nextLong(LASTS_MILLIS_MIN)),
                () -> {
                    cutPower(disks, nodes);
                    return "";
                },
                () -> repaired(disks, nodes));
    }

    private static String repaired(LoopDisks disks, List<ServerProcess> nodes) throws Exception {
        boolean ended = nodes.stream().noneMatch(ServerProcess::isRunning);
        for (ServerProcess node : nodes) {
            node.kill();
            node.excuse();
            disks.remount(node);
        }
        return Fault.details(
                ProcessFaults.started(nodes), ended ? "" : "it had not exited by itself");
    }
}
