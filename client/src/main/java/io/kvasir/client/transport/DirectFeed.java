package io.kvasir.client.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Deadline;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.RawWatchResponse;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.proto.v1.WatchResponse;
import io.kvasir.routing.Caller;
import io.kvasir.streams.watch.TableWatch;
import io.kvasir.streams.watch.TableWatches;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A change feed that runs the watch in this process, for direct mode.
final class DirectFeed implements ChangeFeed {
    private static final long BEGIN_SECONDS_MAX = 10;

    private final CompletableFuture<TableWatch> watch;

    DirectFeed(TableWatches watches, WatchRequest request) {
        watch =
                watches.begin(
                        request,
                        Caller.anonymous(
                                "Watch", Deadline.after(BEGIN_SECONDS_MAX, TimeUnit.SECONDS)));
    }

    @Override
    public CompletableFuture<Optional<WatchResponse>> next() {
        return watch.thenCompose(TableWatch::next)
                .thenApply(reply -> reply.map(DirectFeed::parsed))
                .exceptionallyCompose(thrown ->
                        CompletableFuture.failedFuture(
                                Errors.of(Errors.cause(thrown)).toException()));
    }

    /// The two message types have the same wire format.
    private static WatchResponse parsed(RawWatchResponse reply) {
        try {
            return WatchResponse.parseFrom(reply.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored item cannot be read", e);
        }
    }

    @Override
    public void close() {
        var unused = watch.thenAccept(TableWatch::close);
    }
}
