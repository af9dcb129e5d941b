package io.kvasir.control.operation;

import io.kvasir.control.placement.plan.ClusterSnapshot;

/// The test of how an operation has ended, once a snapshot no longer shows it as running.
public interface Ending {
    enum Outcome {
        DONE,
        GIVEN_UP,
        /// The reports do not tell yet, so it still counts as running.
        OPEN;

        static Outcome doneIf(boolean reached) {
            return reached ? DONE : GIVEN_UP;
        }
    }

    Outcome in(ClusterSnapshot snapshot);
}
