package io.kvasir.chaos.simulation.feature;

/// Clients or checkers that take part in a run. They report to the run's [RunFindings].
interface FeatureWorkload {
    /// Starts the clients, which write only while faults are injected.
    default void start() {}

    /// Runs between two faults. May run the simulation.
    default void afterFault() {}

    /// Checks the healed cluster, once nothing is written or in flight. May run the simulation.
    default void checkAtRest() {}

    /// Checks the whole history, after the last round.
    default void checkHistory() {}
}
