package io.kvasir.node.service;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.proto.internal.v1.PipelineRequest;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponse;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.replication.log.BatchingExecutor;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/// The calls of `Storage.Pipeline` (decision 38). Requests that arrive in one turn of the network
/// thread start as one [BatchScope], and responses that complete in one turn share a message.
final class Pipelines {
    /// Reading from a call pauses above this many requests without a sent response. It exceeds what
    /// a router has in flight, so that a stalled table does not block the others.
    static final int PENDING_MAX = 8192;

    /// No response is added to a message of this size.
    static final int MESSAGE_BYTES = 256 << 10;

    /// With a demand of only one, each message would block an in-process caller and then wake it.
    private static final int MESSAGES_AHEAD = 2;

    /// The handler of one request.
    interface Handler {
        /// @param thread the call's network thread
        void serve(PipelineRequest request, Executor thread, Reply reply);
    }

    private final Handler handler;
    private final ResponseMemory memory;
    private final Set<Call> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closing;

    Pipelines(Handler handler, ResponseMemory memory) {
        this.handler = handler;
        this.memory = memory;
    }

    /// @param here runs a task on the call's network thread, inline if it is already there
    /// @param later runs a task on that thread after the events that it has at hand
    StreamObserver<PipelineRequests> accept(
            ServerCallStreamObserver<PipelineResponses> responses, Executor here, Executor later) {
        Call call = new Call(responses, here, later);
        open.add(call);
        responses.disableAutoRequest();
        responses.setOnReadyHandler(call::flushSoon);
        responses.setOnCancelHandler(call::end);
        responses.request(MESSAGES_AHEAD);
        responses.onNext(PipelineResponses.newBuilder().setClosing(closing).build());
        return call;
    }

    /// Asks all callers to end their calls, for which the server would otherwise wait in vain.
    void close() {
        closing = true;
        open.forEach(call -> call.here.execute(call::announceClosing));
    }

    /// The response to one request.
    final class Reply {
        private final Call call;
        private final PipelineResponse.Builder response;
        private int reservedBytes;
        private Runnable onSend = () -> {};

        private Reply(Call call, long id) {
            this.call = call;
            this.response = PipelineResponse.newBuilder().setId(id);
        }

        void onSend(Runnable listener) {
            onSend = listener;
        }

        /// Charges a large response to the memory budget until it is sent.
        ///
        /// @throws RejectedException if the budget is exhausted
        <T extends MessageLite> T budgeted(T result) {
            memory.take(result.getSerializedSize());
            reservedBytes = result.getSerializedSize();
            return result;
        }

        /// An observer that accepts one result or one error, on any thread.
        <T> StreamObserver<T> as(BiConsumer<PipelineResponse.Builder, T> field) {
            return new StreamObserver<>() {
                @Override
                public void onNext(T result) {
                    field.accept(response, result);
                }

                @Override
                public void onError(Throwable error) {
                    fail(Status.fromThrowable(error));
                }

                @Override
                public void onCompleted() {
                    send();
                }
            };
        }

        void fail(Status status) {
            response.getFailureBuilder()
                    .setCode(status.getCode().value())
                    .setDescription(Objects.requireNonNullElse(status.getDescription(), ""));
            send();
        }

        private void send() {
            onSend.run();
            call.here.execute(() -> call.enqueue(this));
        }
    }

    /// One call. Only its network thread accesses it.
    private final class Call implements StreamObserver<PipelineRequests> {
        private final ServerCallStreamObserver<PipelineResponses> responses;
        private final Executor here;
        private final Executor later;
        private final Executor batched;
        private final ArrayDeque<PipelineRequest> arrived = new ArrayDeque<>();
        private final ArrayDeque<Reply> unsent = new ArrayDeque<>();

        private final Runnable flush = this::flush;
        private int pending;

        /// The messages for which no further one has been requested yet.
        private int read;

        private boolean flushing;
        private boolean halfClosed;
        private boolean ended;

        Call(ServerCallStreamObserver<PipelineResponses> responses, Executor here, Executor later) {
            this.responses = responses;
            this.here = here;
            this.later = later;
            this.batched = new BatchingExecutor(here);
        }

        @Override
        public void onNext(PipelineRequests message) {
            boolean isFirst = arrived.isEmpty();
            for (int i = 0; i < message.getRequestsCount(); i++) {
                arrived.add(message.getRequests(i));
            }
            pending += message.getRequestsCount();
            if (isFirst) {
                later.execute(() -> BatchScope.run(this::serveArrived));
            }
            read++;
            requestMore();
        }

        private void requestMore() {
            if (read > 0 && pending <= PENDING_MAX) {
                responses.request(read);
                read = 0;
            }
        }

        private void serveArrived() {
            for (var request = arrived.poll(); request != null; request = arrived.poll()) {
                handler.serve(request, batched, new Reply(this, request.getId()));
            }
        }

        @Override
        public void onCompleted() {
            halfClosed = true;
            flushSoon();
        }

        @Override
        public void onError(Throwable cancelled) {
            end();
        }

        void announceClosing() {
            if (!ended) {
                responses.onNext(PipelineResponses.newBuilder().setClosing(true).build());
            }
        }

        void enqueue(Reply reply) {
            if (ended) {
                memory.giveBack(reply.reservedBytes);
            } else {
                unsent.add(reply);
                flushSoon();
            }
        }

        void flushSoon() {
            if (!flushing) {
                flushing = true;
                later.execute(flush);
            }
        }

        private void flush() {
            flushing = false;
            while (!unsent.isEmpty() && responses.isReady()) {
                responses.onNext(nextMessage());
            }
            if (!ended && halfClosed && pending == 0) {
                end();
                responses.onCompleted();
            } else if (!ended) {
                requestMore();
            }
        }

        private PipelineResponses nextMessage() {
            PipelineResponses.Builder message = PipelineResponses.newBuilder();
            for (int bytes = 0; bytes < MESSAGE_BYTES && !unsent.isEmpty(); pending--) {
                Reply reply = unsent.remove();
                PipelineResponse response = reply.response.build();
                message.addResponses(response);
                bytes += response.getSerializedSize();
                memory.giveBack(reply.reservedBytes);
            }
            return message.build();
        }

        void end() {
            ended = true;
            open.remove(this);
            unsent.forEach(reply -> memory.giveBack(reply.reservedBytes));
            unsent.clear();
        }
    }
}
