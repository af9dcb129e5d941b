package io.kvasir.control.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.log.CommandResult;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Reply;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.Errors;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapters from call results, exceptions and command outcomes to gRPC responses.
final class Calls {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    private Calls() {}

    static <T> void respond(StreamObserver<T> reply, Callable<T> call) {
        T response;
        try {
            response = call.call();
        } catch (Exception failure) {
            reply.onError(status(failure));
            return;
        }
        reply.onNext(response);
        reply.onCompleted();
    }

    static StatusRuntimeException status(Exception failure) {
        return switch (failure) {
            case StatusRuntimeException status -> status;
            case InterruptedException _ -> {
                Thread.currentThread().interrupt();
                yield Status.CANCELLED.withDescription("closing").asRuntimeException();
            }
            case RequestFailedException _, InvalidArgumentException _ ->
                    Errors.toStatus(Errors.of(failure));
            default -> {
                LOG.error("Unexpected exception in a gRPC call", failure);
                yield Errors.toStatus(Errors.of(failure));
            }
        };
    }

    /// Submits a command and waits for its outcome.
    ///
    /// @throws RequestFailedException if it was rejected or its outcome is unknown
    /// @throws StatusRuntimeException if this member is not the leader
    static Reply run(CommandLog commands, LeaderGate gate, Command command)
            throws InterruptedException {
        return switch (commands.await(command)) {
            case CommandResult.Replied(Reply.Refused(var failure)) -> throw failure.toException();
            case CommandResult.Replied(Reply reply) -> reply;
            case CommandResult.NotLeader(String reason) -> throw gate.notLeading(reason);
            case CommandResult.Overloaded(String reason) ->
                    throw new RequestFailedException(ErrorCode.UNAVAILABLE, reason);
            case CommandResult.Unknown(String reason) ->
                    throw new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, reason);
        };
    }
}
