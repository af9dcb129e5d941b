package io.kvasir.routing.execute.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.internal.v1.FeedRequest;
import io.kvasir.proto.internal.v1.FeedResponse;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.call.Attempt;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A client for the partitions of global indexes, used by the nodes that update them. It makes
/// single attempts; the caller decides what to send next.
public final class FeedCalls {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Execution execution;

    public FeedCalls(Execution execution) {
        this.execution = execution;
    }

    /// The result of one call.
    public sealed interface Outcome {
        record Responded(FeedResponse response) implements Outcome {}

        /// @param redirected a better target is now known
        record Rejected(boolean redirected) implements Outcome {}
    }

    /// The partition that holds a key, according to the cached map.
    public Optional<Partition> at(Bytes key) {
        return execution.cache().map().at(key);
    }

    /// @param request without the partition
    public CompletableFuture<Outcome> send(Partition partition, FeedRequest.Builder request) {
        FeedRequest sent = request.setPartition(execution.calls().ref(partition)).build();
        return execution
                .calls()
                .feed(partition, sent, execution.network().deadline(TIMEOUT))
                .thenApply(attempt ->
                        switch (attempt) {
                            case Attempt.Responded<FeedResponse> responded ->
                                    new Outcome.Responded(responded.reply());
                            case Attempt.Failed<FeedResponse> failed ->
                                    new Outcome.Rejected(failed.redirected());
                        });
    }
}
