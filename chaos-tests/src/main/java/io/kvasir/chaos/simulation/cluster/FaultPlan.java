package io.kvasir.chaos.simulation.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The weighted faults of a scenario, and how many of them are injected.
public final class FaultPlan {
    final int rounds;
    final int steps;
    private final List<String> targets;
    private final List<Consumer<String>> faults = new ArrayList<>();

    /// @param targets the names of the nodes or regions that a fault can affect
    /// @param rounds how often faults are injected and healed
    /// @param steps the number of faults in each round
    public FaultPlan(List<String> targets, int rounds, int steps) {
        this.targets = targets;
        this.rounds = rounds;
        this.steps = steps;
    }

    /// @param fault receives a random target
    public FaultPlan add(int weight, Consumer<String> fault) {
        faults.addAll(Collections.nCopies(weight, fault));
        return this;
    }

    /// Injects one random fault.
    public void inject(RandomGenerator random) {
        String target = targets.get(random.nextInt(targets.size()));
        faults.get(random.nextInt(faults.size())).accept(target);
    }
}
