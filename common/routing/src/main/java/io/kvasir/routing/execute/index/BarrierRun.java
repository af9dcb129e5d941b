package io.kvasir.routing.execute.index;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.ReadRun;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.execute.call.PartitionCalls;
import io.kvasir.routing.execute.call.RetrySchedule;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One round of a global index's read barrier. Each partition of the table waits until the index
/// reflects its current data. If the map changes meanwhile, the remaining keys are requested from
/// their new owners, until all keys have passed.
final class BarrierRun {
    static final int PARTS_IN_FLIGHT_MAX = 256;

    /// The delay before polling a node again that reported the index as behind.
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Execution execution;
    private final IndexBarrier barrier;
    private final Deadline deadline;
    private final Deque<Part> waiting = new ArrayDeque<>();
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private int inFlight;

    BarrierRun(Execution execution, IndexBarrier barrier, Deadline deadline) {
        this.execution = execution;
        this.barrier = barrier;
        this.deadline = deadline;
    }

    /// @return fails with a `RequestFailedException` if a part does not pass in time
    CompletableFuture<Void> run() {
        barrier.only()
                .ifPresentOrElse(
                        partitions ->
                                partitions.forEach(
                                        each -> waiting.add(new Part(barrier.items(), 0, each))),
                        () -> waiting.add(new Part(barrier.items(), 0, null)));
        start();
        return result;
    }

    private void start() {
        for (Part part = next(); part != null; part = next()) {
            part.attemptAgain();
        }
    }

    private @Nullable Part next() {
        synchronized (this) {
            if (!waiting.isEmpty() && inFlight < PARTS_IN_FLIGHT_MAX && !result.isDone()) {
                inFlight++;
                return waiting.remove();
            }
            if (!waiting.isEmpty() || inFlight > 0) {
                return null;
            }
        }
        result.complete(null);
        return null;
    }

    private void passed() {
        synchronized (this) {
            inFlight--;
        }
        start();
    }

    private void fail(RequestFailure failure) {
        result.completeExceptionally(new RequestFailedException(barrier.failed(failure)));
    }

    /// A key range that passes as a unit, because one partition holds or held it.
    private final class Part {
        private final RetrySchedule retries = execution.newRetrySchedule();
        private KeyRange items;

        /// The version that the index must reach; 0 for all changes made so far.
        private long version;

        /// The only partition that must pass, for its share of these keys; null if all must.
        private @Nullable Partition only;

        /// The transactions that committed before the barrier are applied, so locks hide nothing.
        private boolean settled;

        private boolean behind;

        Part(KeyRange items, long version, @Nullable Partition only) {
            this.items = items;
            this.version = version;
            this.only = only;
        }

        void attempt() {
            Partition partition =
                    only != null ? only : execution.cache().map().at(items.start()).orElse(null);
            if (partition == null) {
                retryOrFail(
                        new Attempt.Failed<>(
                                RequestFailure.of(
                                        ErrorCode.UNAVAILABLE,
                                        "the partition map is not known yet"),
                                false));
                return;
            }
            if (only == null) {
                enqueueRemainder(partition.range().end());
            }
            var unused =
                    execution
                            .calls()
                            .passFeed(
                                    partition,
                                    request(partition),
                                    AttemptTimeouts.of(
                                            execution.timeouts().range(),
                                            retries.failures(),
                                            deadline),
                                    retries.failures())
                            .thenAccept(this::handleAttempt)
                            .exceptionally(this::end);
        }

        /// Queues the keys beyond the partition's end as another part.
        private void enqueueRemainder(@Nullable Bytes end) {
            Bytes all = items.end();
            if (end != null && (all == null || end.compareTo(all) < 0)) {
                synchronized (BarrierRun.this) {
                    waiting.add(new Part(new KeyRange(end, all), version, null));
                }
                items = new KeyRange(items.start(), end);
            }
        }

        private PassFeedRequest request(Partition partition) {
            PassFeedRequest.Builder request =
                    PassFeedRequest.newBuilder()
                            .setPartition(execution.calls().ref(partition))
                            .setStart(ItemCodec.toWire(items.start()))
                            .setIndex(barrier.index().value())
                            .setVersion(version);
            Bytes end = items.end();
            return (end == null ? request : request.setEnd(ItemCodec.toWire(end))).build();
        }

        private void handleAttempt(Attempt<PassFeedResponse> attempt) {
            switch (attempt) {
                case Attempt.Answered<PassFeedResponse> answered -> answered(answered.reply());
                case Attempt.Failed<PassFeedResponse> failed -> retryOrFail(failed);
            }
        }

        private void answered(PassFeedResponse reply) {
            if (reply.getPassed()) {
                passed();
            } else if (reply.getLocksCount() > 0 && settled) {
                version = reply.getVersion();
                attempt();
            } else if (reply.getLocksCount() > 0) {
                settle(reply);
            } else {
                version = reply.getVersion();
                behind = true;
                again(AGAIN_NANOS, barrier.behind());
            }
        }

        /// Resolves locks that may hide committed changes which the partition has not applied yet.
        private void settle(PassFeedResponse reply) {
            var unused =
                    execution
                            .calls()
                            .settle(reply.getLocksList(), deadline)
                            .thenAccept(settlement -> {
                                switch (settlement) {
                                    case HIDE_NOTHING -> {
                                        version = reply.getVersion();
                                        attempt();
                                    }
                                    case CARRIED_OUT -> {
                                        settled = true;
                                        attempt();
                                    }
                                    case NOT_KNOWN -> retryOrFail(PartitionCalls.unresolvedLock());
                                }
                            })
                            .exceptionally(this::end);
        }

        private void retryOrFail(Attempt.Failed<?> failed) {
            // The next attempt may cover more keys.
            settled = false;
            RequestFailure failure = failed.failure();
            if (failure.code() == ErrorCode.WRONG_PARTITION) {
                // The partition was split or merged, and its items' location is unknown.
                only = null;
            } else if (only != null) {
                // A sealed or leaderless replica sends no correction, but the map may have one.
                Epoch epoch = only.epoch();
                only =
                        execution
                                .cache()
                                .map()
                                .published(only.id())
                                .filter(now -> now.epoch().equals(epoch))
                                .orElse(null);
            }
            long pause =
                    ReadRun.mayRetry(failure)
                            ? retries.next(failed, deadline)
                            : RetrySchedule.GIVE_UP;
            RequestFailure last =
                    behind && failure.code() == ErrorCode.DEADLINE_EXCEEDED
                            ? barrier.behind()
                            : retries.ended(failure);
            if (pause == RetrySchedule.GIVE_UP) {
                fail(last);
            } else {
                again(pause, last);
            }
        }

        private void again(long pauseNanos, RequestFailure otherwise) {
            if (pauseNanos == 0) {
                attempt();
            } else if (deadline.timeRemaining(TimeUnit.NANOSECONDS) <= pauseNanos
                    || !execution.after(pauseNanos, this::attemptAgain)) {
                fail(otherwise);
            }
        }

        private void attemptAgain() {
            try {
                attempt();
            } catch (RuntimeException bug) {
                end(bug);
            }
        }

        private @Nullable Void end(Throwable failure) {
            result.completeExceptionally(execution.failure(failure));
            return null;
        }
    }
}
