package io.kvasir.routing.execute;

import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.routing.session.SessionToken;

/// The outcome of one write. A failure's code says whether it may have had an effect.
public sealed interface KeyWriteOutcome {
    /// @param session a token with which reads see the write
    record Done(WriteResult result, SessionToken session) implements KeyWriteOutcome {}

    record Failed(RequestFailure failure) implements KeyWriteOutcome {}
}
