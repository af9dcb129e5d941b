package io.kvasir.client;

import io.grpc.Deadline;
import io.kvasir.client.transport.Retries;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.client.transport.Route;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.BatchWriteItemRequest;
import io.kvasir.proto.v1.BatchWriteItemResponse;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The execution of one batch write: sequential requests of up to 25 puts and deletes. An
/// unprocessed write is retried with its original token until the deadline is near.
final class BatchWriteCall {
    /// A write and its wire form, which is identical in every attempt.
    private record Pending(
            BatchWrite.Write write,
            io.kvasir.proto.v1.BatchWrite wire,
            int attempts,
            boolean mayHaveHadEffect) {
        Idempotency repeat() {
            return wire.getClientRequestToken().isEmpty() ? Idempotency.UNSAFE : Idempotency.SAFE;
        }

        Pending inDoubt() {
            return new Pending(write, wire, attempts, true);
        }

        Pending after(RequestFailure failure) {
            return new Pending(
                    write,
                    wire,
                    attempts + 1,
                    mayHaveHadEffect || failure.code().effect() == ErrorCode.Effect.UNKNOWN);
        }
    }

    private static final int ROUND_BYTES_MAX = Limits.BATCH_BYTES_MAX;
    private static final int INTERNAL_ATTEMPTS_MAX = 3;

    private final Retries retries;
    private final BatchWrite request;
    private final Deadline deadline;
    private final Kind kind;
    private final Route route = new Route();
    private final ArrayDeque<Pending> waiting = new ArrayDeque<>();
    private final List<BatchWriteResult.Unprocessed> unprocessed = new ArrayList<>();
    private final CompletableFuture<BatchWriteResult> result = new CompletableFuture<>();
    private int done;
    private ReplyInfo info = ReplyInfo.NONE;

    BatchWriteCall(Retries retries, Requests requests, BatchWrite request, Deadline deadline) {
        this.retries = retries;
        this.request = request;
        this.deadline = deadline;
        for (BatchWrite.Write write : request.writes()) {
            waiting.add(new Pending(write, requests.of(write), 0, false));
        }
        this.kind =
                waiting.stream().allMatch(pending -> pending.repeat() == Idempotency.SAFE)
                        ? Kind.REPEATABLE_WRITE
                        : Kind.WRITE;
    }

    CompletableFuture<BatchWriteResult> start() {
        next();
        return result;
    }

    private void next() {
        if (result.isDone()) {
            return; // The caller gave up.
        }
        List<Pending> round = round();
        if (round.isEmpty()) {
            finish();
            return;
        }
        BatchWriteItemRequest.Builder wire =
                BatchWriteItemRequest.newBuilder().setExactCapacityUnits(request.exactCapacity());
        round.forEach(pending -> wire.addWrites(pending.wire()));
        AtomicBoolean outcomeUnknown = new AtomicBoolean();
        var unused =
                retries.call(
                                DataGrpc.getBatchWriteItemMethod(),
                                wire.build(),
                                kind,
                                deadline,
                                route,
                                () -> outcomeUnknown.set(true))
                        .whenComplete((reply, thrown) -> {
                            try {
                                ended(
                                        outcomeUnknown.get()
                                                ? round.stream().map(Pending::inDoubt).toList()
                                                : round,
                                        reply,
                                        thrown);
                            } catch (RuntimeException bug) {
                                result.completeExceptionally(bug);
                            }
                        });
    }

    private void ended(
            List<Pending> round, BatchWriteItemResponse reply, @Nullable Throwable thrown) {
        if (thrown != null) {
            failed(round, thrown);
            return;
        }
        info = info.and(Replies.info(reply.getInfo(), request.session()));
        done += round.size() - reply.getUnprocessedCount();
        int failures = 0;
        List<Pending> again = new ArrayList<>();
        for (var undone : reply.getUnprocessedList()) {
            Pending pending = find(round, undone.getWrite());
            RequestFailure failure = Errors.fromWire(undone.getError());
            boolean mayRetry =
                    RetryRules.mayRetry(failure, pending.repeat())
                            && (failure.code() != ErrorCode.INTERNAL
                                    || pending.attempts() < INTERNAL_ATTEMPTS_MAX);
            if (mayRetry) {
                again.add(pending.after(failure));
                failures = Math.max(failures, pending.attempts() + 1);
            } else {
                giveUp(pending, failure);
            }
        }
        waiting.addAll(again);
        if (again.stream().anyMatch(Pending::mayHaveHadEffect)) {
            route.pin();
        }
        if (again.isEmpty()) {
            next();
        } else if (!retries.later(failures, deadline, this::next)) {
            finish();
        }
    }

    private void failed(List<Pending> round, Throwable thrown) {
        Throwable cause = Errors.cause(thrown);
        boolean unknown =
                (cause instanceof RequestFailedException failed
                                && failed.code().effect() == ErrorCode.Effect.UNKNOWN)
                        || round.stream().anyMatch(Pending::mayHaveHadEffect)
                        || waiting.stream().anyMatch(Pending::mayHaveHadEffect);
        if (done == 0 && unprocessed.isEmpty() && !unknown) {
            result.completeExceptionally(cause);
        } else if (cause instanceof RequestFailedException failed) {
            round.forEach(pending -> giveUp(pending, failed.failure()));
            // The failure of this round does not affect the remaining writes.
            if (!retries.later(1, deadline, this::next)) {
                finish();
            }
        } else {
            result.completeExceptionally(cause);
        }
    }

    private void giveUp(Pending pending, RequestFailure failure) {
        unprocessed.add(
                new BatchWriteResult.Unprocessed(
                        pending.write(),
                        KvasirException.of(RetryRules.last(failure, pending.mayHaveHadEffect()))));
    }

    private void finish() {
        RequestFailure late =
                RequestFailure.of(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the write did not complete before the deadline");
        waiting.forEach(pending -> giveUp(pending, late));
        waiting.clear();
        result.complete(new BatchWriteResult(unprocessed, info));
    }

    /// Takes up to 25 pending writes, of at most 16 MB, for the next request.
    private List<Pending> round() {
        List<Pending> round = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty() && round.size() < Limits.BATCH_WRITE_OPERATIONS_MAX) {
            bytes += waiting.getFirst().wire().getSerializedSize();
            if (bytes > ROUND_BYTES_MAX && !round.isEmpty()) {
                break;
            }
            round.add(waiting.removeFirst());
        }
        return round;
    }

    private static Pending find(List<Pending> round, io.kvasir.proto.v1.BatchWrite wire) {
        return round.stream()
                .filter(pending -> pending.wire().equals(wire))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("the response lists a write that was not sent"));
    }
}
