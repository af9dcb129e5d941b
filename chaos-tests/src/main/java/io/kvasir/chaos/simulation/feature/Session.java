package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.session.SessionToken;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// One client's connection to the routers, and what the client has seen. It sends one request at a
/// time.
final class Session {
    /// The failures that faults explain, and those that [WriteCheck] judges.
    private static final Set<ErrorCode> EXPECTED =
            EnumSet.of(
                    ErrorCode.UNAVAILABLE,
                    ErrorCode.DEADLINE_EXCEEDED,
                    ErrorCode.THROTTLED,
                    ErrorCode.OUTCOME_UNKNOWN,
                    ErrorCode.TRANSACTION_CONFLICT,
                    ErrorCode.TRANSACTION_IN_PROGRESS);

    private static final Set<ErrorCode> OF_WRITES =
            EnumSet.of(
                    ErrorCode.CONDITION_FAILED,
                    ErrorCode.INVALID_ARGUMENT,
                    ErrorCode.TOKEN_MISMATCH);

    private static final RequestFailure ROUTER_DIED =
            RequestFailure.of(ErrorCode.OUTCOME_UNKNOWN, "the router has died");

    private final FeatureRun run;
    private SessionToken token = SessionToken.NONE;

    /// The number of the latest state of each item that the client is known to have read or
    /// written. The checks update it in the order of the requests, long after those.
    private final Map<Bytes, Integer> seen = new HashMap<>();

    Session(FeatureRun run) {
        this.run = run;
    }

    /// @param withExpired whether to treat expired items as the DynamoDB endpoint does
    /// @param failed also gets an unknown outcome if the router dies
    <R> void send(
            SimulatedRouter router,
            DataRequest<R> request,
            boolean withExpired,
            Consumer<R> done,
            Consumer<RequestFailure> failed) {
        DataPlane data = withExpired ? router.core.dataWithExpired() : router.core.data();
        router.<Runnable>call(
                deadline ->
                        data.execute(
                                        request,
                                        Caller.anonymous("", deadline).withAllowance(run.allowance))
                                .handle((reply, thrown) ->
                                        thrown == null
                                                ? () -> done.accept(reply)
                                                : () ->
                                                        failed.accept(
                                                                expected(
                                                                        request, failure(thrown)))),
                Runnable::run,
                () -> failed.accept(ROUTER_DIED));
    }

    private static RequestFailure failure(Throwable thrown) {
        return ((RequestFailedException) Errors.cause(thrown)).failure();
    }

    /// Checks that a valid request may fail in this way.
    RequestFailure expected(DataRequest<?> request, RequestFailure failure) {
        run.simulation().trace("failed with " + failure.code());
        run.findings.require(
                "errors",
                EXPECTED.contains(failure.code())
                        || (request.isWrite() && OF_WRITES.contains(failure.code())),
                "a request fails with " + failure.code(),
                () -> List.of(failure.message(), request));
        return failure;
    }

    SessionToken token() {
        return token;
    }

    void advance(ReplyInfo reply) {
        token = token.merge(reply.session());
    }

    /// The first state of an item that a read with the session's token may return.
    int floor(Bytes key) {
        return seen.getOrDefault(key, 0);
    }

    void saw(Bytes key, ItemHistory.State state) {
        seen.merge(key, state.number(), Math::max);
    }
}
