package io.kvasir.routing.execute.step;

import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.internal.v1.TransactActionResult;
import io.kvasir.proto.internal.v1.TransactResponse;
import java.util.Optional;

/// The outcome of one part of a step.
public sealed interface StepOutcome {
    /// @param reply the response to the part's whole group
    /// @param action the part's own result, in steps that evaluate actions
    record Responded(TransactResponse reply, Optional<TransactActionResult> action)
            implements StepOutcome {}

    /// @param inDoubt the step may have been applied, or may still be
    record Failed(RequestFailure failure, boolean inDoubt) implements StepOutcome {}
}
