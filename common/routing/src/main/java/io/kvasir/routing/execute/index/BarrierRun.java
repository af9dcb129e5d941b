package io.kvasir.routing.execute.index;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.RangeFanOut;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.PartitionCalls;
import io.kvasir.routing.map.ClusterMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One round of a global index's read barrier. Each partition of the table waits until the index
/// reflects its current data.
final class BarrierRun extends RangeFanOut<PassFeedResponse> {
    /// The delay before polling a node again that reported the index as behind.
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final IndexBarrier barrier;

    BarrierRun(Execution execution, IndexBarrier barrier, Deadline deadline) {
        super(execution, deadline);
        this.barrier = barrier;
    }

    /// @return fails with a `RequestFailedException` if a part does not pass in time
    CompletableFuture<Void> run() {
        KeyRange items = barrier.items();
        List<BarrierPart> parts =
                barrier.only()
                        .map(only ->
                                only.stream().map(each -> new BarrierPart(items, 0, each)).toList())
                        .orElseGet(() -> List.of(new BarrierPart(items, 0, null)));
        return run(parts).thenAccept(responses -> {});
    }

    private final class BarrierPart extends Part {
        /// The version that the index must reach; 0 for all changes made so far.
        private long version;

        /// The only partition that must pass, for its share of these keys; null if all must.
        private @Nullable Partition only;

        /// The transactions that committed before the barrier are applied, so locks hide nothing.
        private boolean settled;

        private boolean behind;

        BarrierPart(KeyRange items, long version, @Nullable Partition only) {
            super(items);
            this.version = version;
            this.only = only;
        }

        @Override
        protected Part remainder(KeyRange rest) {
            return new BarrierPart(rest, version, null);
        }

        @Override
        protected void send(ClusterMap map) {
            if (only == null) {
                super.send(map);
            } else {
                sendTo(only);
            }
        }

        @Override
        protected void sendTo(Partition partition) {
            onResponse(
                    execution
                            .calls()
                            .passFeed(partition, request(partition), rangeDeadline(0), failures()),
                    this::handle);
        }

        private PassFeedRequest request(Partition partition) {
            PassFeedRequest.Builder request =
                    PassFeedRequest.newBuilder()
                            .setPartition(execution.calls().ref(partition))
                            .setStart(ItemCodec.toWire(keys().start()))
                            .setIndex(barrier.index().value())
                            .setVersion(version);
            Bytes end = keys().end();
            return (end == null ? request : request.setEnd(ItemCodec.toWire(end))).build();
        }

        private void handle(PassFeedResponse response) {
            if (response.getPassed()) {
                complete(response);
            } else if (response.getLocksCount() == 0) {
                version = response.getVersion();
                behind = true;
                if (deadline.timeRemaining(TimeUnit.NANOSECONDS) <= POLL_INTERVAL_NANOS
                        || !execution.after(POLL_INTERVAL_NANOS, this::attempt)) {
                    fail(barrier.behind());
                }
            } else if (settled) {
                version = response.getVersion();
                attempt();
            } else {
                settle(response);
            }
        }

        /// Resolves locks that may hide committed changes which the partition has not applied yet.
        private void settle(PassFeedResponse response) {
            onResult(
                    execution.calls().settle(response.getLocksList(), deadline),
                    settlement -> {
                        switch (settlement) {
                            case HIDE_NOTHING -> {
                                version = response.getVersion();
                                attempt();
                            }
                            case CARRIED_OUT -> {
                                settled = true;
                                attempt();
                            }
                            case NOT_KNOWN -> retryOrFail(PartitionCalls.unresolvedLock());
                        }
                    });
        }

        @Override
        protected void retryOrFail(Attempt.Failed<?> failed) {
            // The next attempt may cover more keys.
            settled = false;
            ErrorCode code = failed.failure().code();
            if (code == ErrorCode.WRONG_PARTITION) {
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
            super.retryOrFail(
                    behind && code == ErrorCode.DEADLINE_EXCEEDED
                            ? new Attempt.Failed<>(barrier.behind(), failed.redirected())
                            : failed);
        }

        @Override
        protected void fail(RequestFailure failure) {
            super.fail(barrier.failed(failure));
        }
    }
}
