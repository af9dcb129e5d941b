package io.kvasir.routing.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.proto.internal.v1.PipelineRequest;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponse;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PipelineTest {
    private static final ByteString LARGE = ByteString.copyFrom(new byte[Pipeline.LARGE_BYTES]);

    private final List<Call<?, ?>> shared = new ArrayList<>();
    private final List<Call<?, ?>> unary = new ArrayList<>();
    private final TreeMap<Long, Runnable> timers = new TreeMap<>();
    private long now;
    private final Deadline.Ticker ticker =
            new Deadline.Ticker() {
                @Override
                public long nanoTime() {
                    return now;
                }
            };
    private final Pipeline pipeline =
            new Pipeline(
                    new Node(),
                    BatchScope::defer,
                    (nanos, task) -> timers.put(now + nanos, task),
                    () -> now);

    @Test
    void sendsUnaryCallsUntilTheNodeAccepts() {
        write(1_000);
        write(1_000);
        assertThat(unary).hasSize(2);
        assertThat(shared).singleElement().matches(call -> call.messages.isEmpty());

        node().receive(PipelineResponses.getDefaultInstance());
        write(1_000);

        assertThat(unary).hasSize(2);
        assertThat(node().messages).hasSize(1);
    }

    @Test
    void requestsAtHandShareAMessageAndNoneAwaitsAResponse() {
        open();
        BatchScope.run(() -> {
            write(1_000);
            write(2_000);
        });
        write(3_000);

        assertThat(node().messages)
                .map(message ->
                        message.getRequestsList().stream()
                                .map(PipelineRequest::getTimeoutMicros)
                                .toList())
                .containsExactly(List.of(1_000_000L, 2_000_000L), List.of(3_000_000L));
    }

    @Test
    void responsesDoNotUseUpTheCallsDemand() {
        open();
        long demand = node().demand;
        node().receive(PipelineResponses.getDefaultInstance());
        assertThat(node().demand).isEqualTo(demand);
    }

    @Test
    void matchesResponsesInAnyOrder() {
        open();
        var first = write(1_000);
        var second = write(1_000);
        WriteResponse response = WriteResponse.newBuilder().setAppliedIndex(7).build();

        respond(PipelineResponse.newBuilder().setId(2).setWrite(response));

        assertThat(first).isNotDone();
        assertThat(second).isCompletedWithValue(new CallResult.Responded<>(response));
    }

    /// A write that failed as unimplemented would be reported as having had no effect.
    @Test
    void aBrokenCallLeavesOnlySentRequestsUnknown() {
        open();
        var sent = write(1_000);
        node().ready = false;
        var queued = write(1_000);

        node().listener.onClose(Status.UNIMPLEMENTED, new Metadata());

        assertThat(failure(sent)).isEqualTo("UNAVAILABLE, sent");
        assertThat(failure(queued)).isEqualTo("UNAVAILABLE, unsent");
    }

    @Test
    void eachRequestExpiresAtItsOwnDeadline() {
        open();
        var late = write(5_000);
        var early = write(100);
        node().ready = false;
        var queued = write(1_000);

        advance(120);
        assertThat(failure(early)).isEqualTo("DEADLINE_EXCEEDED, sent");
        assertThat(queued).isNotDone();
        advance(1_000);
        assertThat(failure(queued)).isEqualTo("DEADLINE_EXCEEDED, unsent");
        assertThat(late).isNotDone();
        advance(4_000);
        assertThat(failure(late)).isEqualTo("DEADLINE_EXCEEDED, sent");

        node().becomeReady();
        assertThat(node().messages).as("the expired request is never sent").hasSize(2);
    }

    @Test
    void sendsItsQueueBeforeItLeavesAStoppingNode() {
        open();
        node().ready = false;
        var queued = write(1_000);
        node().receive(PipelineResponses.newBuilder().setClosing(true).build());
        write(1_000);
        assertThat(unary).hasSize(1);
        assertThat(node().halfClosed).isFalse();

        node().becomeReady();
        respond(PipelineResponse.newBuilder().setId(1).setWrite(WriteResponse.newBuilder()));

        assertThat(node().halfClosed).isTrue();
        assertThat(queued.resultNow()).isInstanceOf(CallResult.Responded.class);
    }

    @Test
    void reopensAtMostOnceASecondAndNeverAfterClose() {
        write(1_000);
        node().listener.onClose(Status.UNIMPLEMENTED, new Metadata());
        write(1_000);
        assertThat(shared).hasSize(1);

        now += Pipeline.REOPEN_NANOS;
        write(1_000);
        assertThat(shared).hasSize(2);

        pipeline.close();
        now += Pipeline.REOPEN_NANOS;
        write(1_000);
        assertThat(shared).hasSize(2);
        assertThat(node().halfClosed).isTrue();
    }

    @Test
    void doesNotBelongToTheContextOfTheRequestThatOpensIt() {
        try (var caller = Context.current().withCancellation()) {
            caller.run(() -> write(1_000));
        }
        assertThat(node().context.isCancelled()).isFalse();
    }

    @Test
    void largeRequestsAndPagesThatCanBeLargeAreUnary() {
        open();
        WriteRequest.Builder write = WriteRequest.newBuilder();
        write.addOperationsBuilder().setKey(LARGE);
        ReadRequest.Builder range = ReadRequest.newBuilder();
        range.getRangeBuilder().setLimit(1);

        var _ = pipeline.send(Pipeline.WRITE, write.build(), after(1_000));
        var _ = pipeline.send(Pipeline.READ, range.build(), after(1_000));
        range.getRangeBuilder().setResponseBytesMax(Pipeline.LARGE_BYTES);
        var _ = pipeline.send(Pipeline.READ, range.build(), after(1_000));
        range.getRangeBuilder().setResponseBytesMax(Pipeline.LARGE_BYTES / 2);
        var _ = pipeline.send(Pipeline.READ, range.build(), after(1_000));

        assertThat(unary).hasSize(3);
        assertThat(node().messages).hasSize(1);
    }

    @Test
    void readsAreUnaryForAWhileAfterALargeResponse() {
        open();
        read();
        respond(
                PipelineResponse.newBuilder()
                        .setId(1)
                        .setRead(ReadResponse.newBuilder().setLastKey(LARGE)));

        read();
        write(1_000);
        now += Pipeline.AFTER_LARGE_NANOS;
        read();

        assertThat(unary).hasSize(1);
        assertThat(node().messages).hasSize(3);
    }

    private void open() {
        write(1_000);
        node().receive(PipelineResponses.getDefaultInstance());
        unary.clear();
    }

    private void read() {
        ReadRequest.Builder read = ReadRequest.newBuilder();
        read.getKeysBuilder().addKeys(ByteString.EMPTY);
        var _ = pipeline.send(Pipeline.READ, read.build(), after(1_000));
    }

    @CanIgnoreReturnValue
    private CompletableFuture<CallResult<WriteResponse>> write(long timeoutMillis) {
        return pipeline.send(
                Pipeline.WRITE, WriteRequest.getDefaultInstance(), after(timeoutMillis));
    }

    private Deadline after(long millis) {
        return Deadline.after(millis, TimeUnit.MILLISECONDS, ticker);
    }

    private void respond(PipelineResponse.Builder response) {
        node().receive(PipelineResponses.newBuilder().addResponses(response).build());
    }

    private void advance(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
        while (!timers.isEmpty() && timers.firstKey() <= now) {
            timers.pollFirstEntry().getValue().run();
        }
    }

    private static String failure(CompletableFuture<CallResult<WriteResponse>> result) {
        var failed = (CallResult.Failed<WriteResponse>) result.resultNow();
        return failed.status().getStatus().getCode() + (failed.sent() ? ", sent" : ", unsent");
    }

    @SuppressWarnings("unchecked") // The list holds only calls of the pipeline.
    private Call<PipelineRequests, PipelineResponses> node() {
        return (Call<PipelineRequests, PipelineResponses>) shared.getLast();
    }

    private final class Node extends Channel {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            Call<Q, R> call = new Call<>();
            (method.getType() == MethodDescriptor.MethodType.UNARY ? unary : shared).add(call);
            return call;
        }

        @Override
        public String authority() {
            return "node";
        }
    }

    private static final class Call<Q, R> extends ClientCall<Q, R> {
        final Context context = Context.current();
        final List<Q> messages = new ArrayList<>();
        Listener<R> listener;
        boolean ready = true;
        boolean halfClosed;
        long demand;

        void receive(R message) {
            demand--;
            listener.onMessage(message);
        }

        void becomeReady() {
            ready = true;
            listener.onReady();
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            this.listener = listener;
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void request(int count) {
            demand += count;
        }

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {
            halfClosed = true;
        }

        @Override
        public void sendMessage(Q message) {
            assertThat(halfClosed).isFalse();
            messages.add(message);
        }
    }
}
