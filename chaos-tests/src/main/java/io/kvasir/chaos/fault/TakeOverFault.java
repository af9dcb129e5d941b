package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.chaos.cluster.ReplicaHealth;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.v1.DescribeClusterResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/// A fault that loses two of the three voters of a `kvasir start` cluster for good. The survivors
/// run `kvasir machine take-over --apply`, and two empty machines then join.
///
/// A take-over may lose the writes that no survivor has received. The checkers cannot excuse those
/// without excusing real losses, so the fault sees to it that there are none:
///
/// 1. One machine is killed. A group that both machines belong to now commits nothing without its
///    third member, which survives.
/// 2. The other replicas catch up with what was committed before.
/// 3. The second machine is killed, while clients write.
///
/// The survivors then have every acknowledged write, and all checkers apply as under any fault.
record TakeOverFault(
        DisposableCluster cluster,
        ClusterWatch watch,
        MachineHealing healing,
        ProcessFaults processes) {
    private static final Duration COMMAND_MAX = Duration.ofMinutes(5);

    /// All machines are targets, because the survivors restart their servers.
    Fault make(RandomGenerator random) {
        List<ServerProcess> candidates = new ArrayList<>(cluster.nodes());
        // The run's direct clients borrow the key of the first machine.
        candidates.removeFirst();
        Collections.shuffle(candidates, random);
        List<ServerProcess> lost = new ArrayList<>();
        return new Fault(
                ProcessFaults.names(cluster.nodes()),
                Duration.ZERO,
                () -> {
                    healing.requireVoters();
                    processes.mendTables();
                    List<ServerProcess> voters = candidates.stream().filter(this::votes).toList();
                    voters.get(0).kill();
                    awaitCatchUpWithout(voters.get(0));
                    voters.get(1).kill();
                    lost.addAll(voters.subList(0, 2));
                    return ProcessFaults.names(lost) + " are lost";
                },
                () -> lost.isEmpty() ? ProcessFaults.started(cluster.nodes()) : recover(lost));
    }

    private boolean votes(ServerProcess machine) {
        return watch.last().orElseThrow().getControlPlanesList().stream()
                .anyMatch(each -> each.getId().equals(machine.id()));
    }

    /// A status that shows the machine as dead is seconds newer than its last acknowledgement.
    private void awaitCatchUpWithout(ServerProcess dead) {
        long millisMax = MachineHealing.TIMEOUT.toMillis();
        DescribeClusterResponse earlier =
                watch.requireStatus(millisMax, now -> ReplicaHealth.stillReliesOn(dead.id(), now));
        var _ =
                watch.requireStatus(
                        millisMax, now -> ReplicaHealth.lagsBehind(earlier, dead.id(), now));
    }

    private String recover(List<ServerProcess> lost) throws IOException, InterruptedException {
        MachineCluster machines = new MachineCluster(cluster);
        machines.takeOver(
                cluster.nodes().stream().filter(each -> !lost.contains(each)).toList(),
                COMMAND_MAX);
        healing.giveJoinSecret(lost);
        for (ServerProcess machine : lost) {
            machines.wipe(machine);
            machine.start();
        }
        for (ServerProcess machine : lost) {
            machines.startAfterWipe(machine);
        }
        healing.requireWhole();
        return "they returned as " + lost.getFirst().id() + " and " + lost.getLast().id();
    }
}
