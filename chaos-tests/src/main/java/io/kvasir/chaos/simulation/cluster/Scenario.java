package io.kvasir.chaos.simulation.cluster;

import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.random.RandomGenerator;

/// The course of every simulation with nodes: start a workload, inject faults, heal, check. A seed
/// determines the whole run.
public abstract class Scenario {
    /// The longest time from an expiration to the deletion of the item, in a healthy cluster.
    public static final Duration TTL_DELAY_MAX = Duration.ofMinutes(1);

    protected final Simulation simulation;
    protected final RandomGenerator random;
    private boolean faulty;

    /// @param name selects the scenario's own stream of random numbers
    protected Scenario(Simulation simulation, String name) {
        this.simulation = simulation;
        this.random = simulation.random(name);
    }

    /// Runs the scenario. Call only once.
    ///
    /// @throws AssertionError if the run does not finish
    public final RunResult run() {
        try {
            FaultPlan plan = faults();
            start();
            for (int round = 0; round < plan.rounds; round++) {
                faulty = true;
                startRound(round);
                for (int step = 0; step < plan.steps && !isFinished(); step++) {
                    plan.inject(random);
                    afterFault(step);
                }
                faulty = false;
                heal();
                settle();
            }
            SequencedMap<String, Verdict> verdicts = new LinkedHashMap<>();
            check(verdicts);
            verdicts.putFirst(
                    "going on",
                    errors().isEmpty()
                            ? new Verdict.Holds(1)
                            : new Verdict.Violated(
                                    "a node had a fatal error: " + errors(), List.of()));
            return new RunResult(simulation.traceHash(), verdicts);
        } finally {
            simulation.stopThreads();
        }
    }

    public final Simulation simulation() {
        return simulation;
    }

    protected abstract FaultPlan faults();

    /// Starts the workload and the periodic work.
    protected abstract void start();

    protected void startRound(int round) {}

    /// Lets time pass until the next fault.
    protected abstract void afterFault(int step);

    /// Whether further faults are pointless, for example because the workload has ended.
    protected boolean isFinished() {
        return false;
    }

    protected abstract void heal();

    /// Lets the healed system come to rest.
    protected abstract void settle();

    /// Adds the verdict of each checker, under its name.
    protected abstract void check(Map<String, Verdict> verdicts);

    /// Fatal errors of nodes; each is a bug.
    protected abstract List<String> errors();

    /// Whether faults are being injected.
    public final boolean isFaulty() {
        return faulty;
    }
}
