package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.runtime.lifecycle.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/// Faults that restore a machine of `kvasir start` from a snapshot of its disk.
///
/// The machine has then forgotten votes and entries that the others rely on. It keeps running for
/// at least [#AGING_MILLIS_MIN] after the snapshot, so that all others can know that it has gone
/// back. No acknowledged write may be lost, and the cluster must heal without an operator.
///
/// The steps are part of the injection, because the end of a run must not shorten them.
record MachineRevertFault(
        DisposableCluster cluster,
        MachineHealing healing,
        ProcessFaults processes,
        RandomGenerator random) {
    private static final long AGING_MILLIS_MIN = 12_000;
    private static final long AGING_MILLIS_MAX = 20_000;

    /// The time in which a quorum acknowledges writes without the lagging machine.
    private static final Duration LAG = Duration.ofSeconds(8);

    /// A machine that may not vote need not become ready.
    private static final Duration START_MAX = Duration.ofSeconds(30);

    /// Enough for several elections.
    private static final Duration ELECTIONS = Duration.ofSeconds(10);

    /// Reverts one machine while all others run.
    Fault alone() {
        ServerProcess machine = shuffled().getFirst();
        Duration aging = aging();
        String disk = healing.storageId(machine);
        return new Fault(
                machine.name(),
                Duration.ZERO,
                () -> {
                    snapshotAndAge(machine, aging);
                    revert(machine);
                    return "back by " + aging.toSeconds() + " s";
                },
                () -> heal(machine, disk));
    }

    /// Reverts a machine while the only other copy of its last writes is off. The reverted and the
    /// lagging machine are a majority that lacks those writes, and must not elect a leader.
    Fault duringOutage() {
        List<ServerProcess> three = shuffled().subList(0, 3);
        ServerProcess reverted = three.get(0);
        ServerProcess lagging = three.get(1);
        ServerProcess intact = three.get(2);
        Duration aging = aging();
        String disk = healing.storageId(reverted);
        return new Fault(
                ProcessFaults.names(three),
                Duration.ZERO,
                () -> {
                    snapshotAndAge(reverted, aging);
                    lagging.kill();
                    Thread.sleep(LAG);
                    intact.kill();
                    revert(reverted);
                    List<ServerProcess> majority = List.of(reverted, lagging);
                    majority.forEach(ServerProcess::start);
                    Polling.until(
                            () -> majority.stream().allMatch(each -> each.notReady().isEmpty()),
                            MachineHealing.POLL,
                            START_MAX);
                    Thread.sleep(ELECTIONS);
                    return "%s went back, and started with the lagging %s while %s was off"
                            .formatted(reverted.name(), lagging.name(), intact.name());
                },
                () -> heal(reverted, disk));
    }

    private List<ServerProcess> shuffled() {
        List<ServerProcess> machines = new ArrayList<>(cluster.nodes());
        Collections.shuffle(machines, random);
        return machines;
    }

    private Duration aging() {
        return Duration.ofMillis(random.nextLong(AGING_MILLIS_MIN, AGING_MILLIS_MAX));
    }

    private void snapshotAndAge(ServerProcess machine, Duration aging)
            throws IOException, InterruptedException {
        healing.requireVoters();
        processes.mendTables();
        new MachineCluster(cluster).snapshot(machine);
        Thread.sleep(aging);
    }

    private void revert(ServerProcess machine) throws IOException {
        machine.kill();
        new MachineCluster(cluster).revert(machine);
    }

    private String heal(ServerProcess reverted, String disk) {
        String revived = ProcessFaults.started(cluster.nodes());
        healing.requireNewStorageId(reverted, disk);
        healing.requireWhole();
        return revived;
    }
}
