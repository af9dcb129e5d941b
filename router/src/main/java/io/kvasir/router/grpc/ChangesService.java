package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.Marshalling;
import io.kvasir.proto.internal.v1.RawWatchResponse;
import io.kvasir.proto.v1.ChangesGrpc;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.streams.watch.TableWatch;
import io.kvasir.streams.watch.TableWatches;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The `kvasir.v1.Changes` service. It sends changes only when the client is ready and never reads
/// ahead.
public final class ChangesService implements BindableService, AutoCloseable {
    private static final int WATCHES_MAX = 4096;

    private final TableWatches watches;
    private final CallDispatcher dispatcher;
    private final Set<Call> open = ConcurrentHashMap.newKeySet();

    public ChangesService(TableWatches watches, CallDispatcher dispatcher) {
        this.watches = watches;
        this.dispatcher = dispatcher;
    }

    /// Returns the number of open watches.
    public int watches() {
        return open.size();
    }

    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<WatchRequest, RawWatchResponse> method =
                ChangesGrpc.getWatchMethod().toBuilder(
                                ChangesGrpc.getWatchMethod().getRequestMarshaller(),
                                ProtoUtils.marshaller(RawWatchResponse.getDefaultInstance()))
                        .build();
        return Marshalling.service(
                ChangesGrpc.getServiceDescriptor(),
                List.of(
                        ServerMethodDefinition.create(
                                method, ServerCalls.asyncServerStreamingCall(this::watch))));
    }

    private void watch(WatchRequest request, StreamObserver<RawWatchResponse> observer) {
        Call call = new Call((ServerCallStreamObserver<RawWatchResponse>) observer);
        open.add(call);
        if (open.size() > WATCHES_MAX) {
            call.end(
                    RequestFailure.of(
                            ErrorCode.LIMIT_EXCEEDED,
                            "the router is at its limit of "
                                    + WATCHES_MAX
                                    + " watches; close one or use another router"));
            return;
        }
        dispatcher.begin("Watch", caller -> watches.begin(request, caller), call);
    }

    /// Ends all watches with UNAVAILABLE, so that clients resume on another router.
    @Override
    public void close() {
        RequestFailure stops =
                RequestFailure.of(ErrorCode.UNAVAILABLE, "the router is shutting down");
        open.forEach(call -> call.end(stops));
    }

    private final class Call implements CallDispatcher.Callback<TableWatch> {
        private final ServerCallStreamObserver<RawWatchResponse> client;
        private @Nullable TableWatch watch;

        /// Whether the next changes are being fetched or written.
        private boolean busy;

        private boolean ended;

        Call(ServerCallStreamObserver<RawWatchResponse> client) {
            this.client = client;
            client.setOnReadyHandler(this::send);
            client.setOnCancelHandler(this::leave);
        }

        @Override
        public void done(TableWatch begun) {
            boolean late;
            synchronized (this) {
                late = ended;
                watch = begun;
            }
            if (late) {
                begun.close();
            } else {
                send();
            }
        }

        @Override
        public void failed(RequestFailure failure) {
            end(failure);
        }

        /// Sends available changes while the client is ready.
        private void send() {
            for (TableWatch from = next(); from != null; from = next()) {
                CompletableFuture<Optional<RawWatchResponse>> reply = from.next();
                if (!reply.isDone()) {
                    var _ =
                            reply.whenComplete((_, _) -> {
                                deliver(reply);
                                send();
                            });
                    return;
                }
                deliver(reply);
            }
        }

        private synchronized @Nullable TableWatch next() {
            if (busy || ended || watch == null || !client.isReady()) {
                return null;
            }
            busy = true;
            return watch;
        }

        private void deliver(CompletableFuture<Optional<RawWatchResponse>> reply) {
            if (reply.isCompletedExceptionally()) {
                end(Errors.of(Errors.cause(reply.exceptionNow())));
                return;
            }
            Optional<RawWatchResponse> changes = reply.resultNow();
            synchronized (this) {
                busy = false;
                if (ended) {
                    return;
                }
                if (changes.isPresent()) {
                    client.onNext(changes.get());
                    return;
                }
                ended = true;
                client.onCompleted();
            }
            leave();
        }

        private void end(RequestFailure failure) {
            synchronized (this) {
                if (ended) {
                    return;
                }
                ended = true;
                client.onError(Errors.toStatus(failure));
            }
            leave();
        }

        private void leave() {
            TableWatch left;
            synchronized (this) {
                ended = true;
                left = watch;
            }
            open.remove(this);
            if (left != null) {
                left.close();
            }
        }
    }
}
