package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.launcher.ServerProcess;
import java.util.List;
import java.util.random.RandomGenerator;

/// A fault that erases a whole machine of `kvasir start`: its key, its control plane and its data.
/// The machine starts again with a join secret, and must replace its former self under a new id.
record MachineWipeFault(DisposableCluster cluster, MachineHealing healing) {
    /// Spares the first machine, because the run's direct clients borrow its key.
    Fault make(ProcessFaults processes, RandomGenerator random) {
        ServerProcess machine = cluster.nodes().get(random.nextInt(1, cluster.nodes().size()));
        Fault wipe = processes.wiped(machine);
        MachineCluster machines = new MachineCluster(cluster);
        return new Fault(
                machine.name(),
                wipe.lasts(),
                () -> {
                    healing.requireVoters();
                    healing.giveJoinSecret(List.of(machine));
                    wipe.inject().run();
                    machines.wipe(machine);
                    return "it was " + machine.id();
                },
                () -> {
                    machines.startAfterWipe(machine);
                    healing.requireWhole();
                    return "it returned as " + machine.id();
                });
    }
}
