package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponse;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.runtime.limit.MemoryLimit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PipelinesTest {
    private static final int LARGE = Pipelines.MESSAGE_BYTES;

    private final List<Pipelines.Reply> replies = new ArrayList<>();
    private final ArrayDeque<Runnable> later = new ArrayDeque<>();
    private final MemoryLimit memory = new MemoryLimit(5L * LARGE / 2);
    private final Pipelines pipelines =
            new Pipelines((_, _, reply) -> replies.add(reply), new ResponseMemory(memory));
    private final Router router = new Router();
    private final StreamObserver<PipelineRequests> call =
            pipelines.accept(router, Runnable::run, later::add);

    @Test
    void responsesOfOneTurnShareAMessageAndAwaitNoOther() {
        send(3);
        respond(2, 0);
        replies.get(1).fail(Status.UNKNOWN.withDescription("a bug"));
        endTurn();

        assertThat(ids()).containsExactly(List.of(), List.of(2L, 1L));
        assertThat(router.messages.getLast().getResponses(1).getFailure().getCode())
                .isEqualTo(Status.Code.UNKNOWN.value());
    }

    @Test
    void largeResponsesHoldMemoryUntilTheRouterReads() {
        send(3);
        router.ready = false;
        respond(0, LARGE);
        respond(1, LARGE);
        endTurn();
        assertThatThrownBy(() -> respond(2, LARGE)).isInstanceOf(RejectedException.class);

        router.ready = true;
        router.onReady.run();
        endTurn();

        assertThat(ids()).containsExactly(List.of(), List.of(0L), List.of(1L));
        assertThat(memory.take(memory.bytesMax())).isTrue();
    }

    @Test
    void aCancelledCallReleasesQueuedAndLaterResponses() {
        send(2);
        router.ready = false;
        respond(0, LARGE);
        router.onCancel.run();
        respond(1, LARGE);
        endTurn();

        assertThat(memory.take(memory.bytesMax())).isTrue();
    }

    @Test
    void stopsReadingWhileTooManyRequestsArePending() {
        send(Pipelines.PENDING_MAX);
        send(1);
        assertThat(router.requested).isEqualTo(3);

        respond(0, 0);
        endTurn();
        assertThat(router.requested).isEqualTo(4);
    }

    @Test
    void aStoppingNodeRespondsToEveryRequestThatTheRouterStillSends() {
        pipelines.close();
        assertThat(router.messages.getLast().getClosing()).isTrue();
        send(1);
        call.onCompleted();
        endTurn();
        assertThat(router.completed).isFalse();

        respond(0, 0);
        endTurn();

        assertThat(ids().getLast()).containsExactly(0L);
        assertThat(router.completed).isTrue();
    }

    @Test
    void aCallThatOpensWhileTheNodeStopsIsAskedToEnd() {
        pipelines.close();
        Router late = new Router();
        pipelines.accept(late, Runnable::run, later::add);

        assertThat(late.messages).singleElement().matches(PipelineResponses::getClosing);
    }

    private void send(int count) {
        PipelineRequests.Builder message = PipelineRequests.newBuilder();
        for (int i = 0; i < count; i++) {
            message.addRequestsBuilder().setId((long) replies.size() + i);
        }
        call.onNext(message.build());
        endTurn();
    }

    private void respond(int id, int bytes) {
        Pipelines.Reply reply = replies.get(id);
        StreamObserver<ReadResponse> observer = reply.as(PipelineResponse.Builder::setRead);
        ByteString filler = ByteString.copyFrom(new byte[bytes]);
        observer.onNext(reply.budgeted(ReadResponse.newBuilder().setLastKey(filler).build()));
        observer.onCompleted();
    }

    private void endTurn() {
        while (!later.isEmpty()) {
            later.remove().run();
        }
    }

    private List<List<Long>> ids() {
        return router.messages.stream()
                .map(each -> each.getResponsesList().stream().map(PipelineResponse::getId).toList())
                .toList();
    }

    private static final class Router extends ServerCallStreamObserver<PipelineResponses> {
        final List<PipelineResponses> messages = new ArrayList<>();
        boolean ready = true;
        boolean completed;
        int requested;
        Runnable onReady;
        Runnable onCancel;

        @Override
        public void onNext(PipelineResponses message) {
            messages.add(message);
        }

        @Override
        public void onError(Throwable error) {
            throw new AssertionError(error);
        }

        @Override
        public void onCompleted() {
            completed = true;
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void request(int count) {
            requested += count;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void disableAutoRequest() {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }
}
