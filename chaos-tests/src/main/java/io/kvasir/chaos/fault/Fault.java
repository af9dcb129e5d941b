package io.kvasir.chaos.fault;

import java.time.Duration;

/// A fault whose targets are chosen but that is not yet injected.
///
/// @param target a description of the targets
/// @param lasts the time from injection to healing
record Fault(String target, Duration lasts, Action inject, Action heal) {
    Fault lasting(Duration other) {
        return new Fault(target, other, inject, heal);
    }

    /// Joins the details that are not empty.
    static String details(String first, String second) {
        return first.isEmpty() || second.isEmpty() ? first + second : first + "; " + second;
    }

    /// An action on the cluster.
    @FunctionalInterface
    interface Action {
        /// @return details for the log; may be empty
        String run() throws Exception;
    }
}
