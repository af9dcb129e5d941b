package io.kvasir.chaos.judge;

import io.kvasir.chaos.cluster.LogWatch.LoggedError;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.List;

/// A checker that no client receives an internal error and that no server logs an error, unless a
/// fault explains it.
final class ServerErrors {
    private static final int SHOWN_MAX = 20;

    private ServerErrors() {}

    /// @param requests the number of client requests
    /// @param internalResponses the internal errors among the responses
    static Verdict check(
            long requests,
            List<String> internalResponses,
            List<LoggedError> complaints,
            List<FaultRecord> faults) {
        List<String> errors = new ArrayList<>(internalResponses);
        complaints.stream()
                .filter(complaint -> !ExpectedError.explains(complaint, faults))
                .map(complaint -> complaint.server() + " logged: " + complaint.text())
                .forEach(errors::add);
        return errors.isEmpty()
                ? new Verdict.Holds(requests)
                : new Verdict.Violated(
                        errors.size() + " server errors that no fault explains",
                        errors.subList(0, Math.min(SHOWN_MAX, errors.size())));
    }
}
