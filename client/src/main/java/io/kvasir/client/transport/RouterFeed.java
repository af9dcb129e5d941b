package io.kvasir.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ChangesGrpc;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.proto.v1.WatchResponse;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.rpc.CallResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A change feed through a router, with flow control: one response per request.
final class RouterFeed implements ChangeFeed, ClientResponseObserver<WatchRequest, WatchResponse> {
    private @Nullable ClientCallStreamObserver<WatchRequest> call;
    private CompletableFuture<Optional<WatchResponse>> next = new CompletableFuture<>();
    private boolean requested;
    private boolean ended;

    private RouterFeed() {}

    static RouterFeed begin(Channel channel, WatchRequest request) {
        RouterFeed feed = new RouterFeed();
        ClientCalls.asyncServerStreamingCall(
                channel.newCall(ChangesGrpc.getWatchMethod(), CallOptions.DEFAULT), request, feed);
        return feed;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> begun) {
        begun.disableAutoRequestWithInitial(0);
        synchronized (this) {
            call = begun;
        }
    }

    @Override
    public CompletableFuture<Optional<WatchResponse>> next() {
        ClientCallStreamObserver<WatchRequest> from;
        CompletableFuture<Optional<WatchResponse>> reply;
        synchronized (this) {
            reply = next;
            from = requested || ended ? null : call;
            requested = true;
        }
        if (from != null) {
            from.request(1);
        }
        return reply;
    }

    @Override
    public void onNext(WatchResponse reply) {
        CompletableFuture<Optional<WatchResponse>> reader;
        synchronized (this) {
            reader = next;
            next = new CompletableFuture<>();
            requested = false;
        }
        reader.complete(Optional.of(reply));
    }

    @Override
    public void onError(Throwable thrown) {
        StatusRuntimeException status =
                thrown instanceof StatusRuntimeException known
                        ? known
                        : Status.fromThrowable(thrown).asRuntimeException();
        end().completeExceptionally(
                        new RequestFailedException(
                                RetryRules.failureOf(
                                        new CallResult.Failed<>(status, true), false)));
    }

    @Override
    public void onCompleted() {
        end().complete(Optional.empty());
    }

    private synchronized CompletableFuture<Optional<WatchResponse>> end() {
        ended = true;
        return next;
    }

    @Override
    public void close() {
        ClientCallStreamObserver<WatchRequest> left;
        synchronized (this) {
            left = ended ? null : call;
        }
        if (left != null) {
            left.cancel("the watch was closed", null);
        }
    }
}
