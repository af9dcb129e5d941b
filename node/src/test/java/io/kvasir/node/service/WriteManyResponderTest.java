package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.WriteManyResponse;
import io.kvasir.proto.internal.v1.WriteManyResponse.Answer;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.replication.log.Burst;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteManyResponderTest {
    private static final String END = "end";

    /// The positions of each message, and then how the call ended.
    private final List<Object> reported = new ArrayList<>();

    private final WriteManyResponder responses =
            new WriteManyResponder(
                    3,
                    new StreamObserver<>() {
                        @Override
                        public void onNext(WriteManyResponse message) {
                            reported.add(
                                    message.getAnswersList().stream()
                                            .map(Answer::getPosition)
                                            .toList());
                        }

                        @Override
                        public void onError(Throwable error) {
                            reported.add(error);
                        }

                        @Override
                        public void onCompleted() {
                            reported.add(END);
                        }
                    });

    @Test
    void batchesFinishedWritesWithoutWaitingForOthers() {
        Burst.run(() -> {
            respond(2, 0);
            respond(0, 0);
        });
        assertThat(reported).containsExactly(List.of(2, 0));
        respond(1, 0);
        assertThat(reported).containsExactly(List.of(2, 0), List.of(1), END);
    }

    @Test
    void addsNothingToLargeMessage() {
        Burst.run(() -> {
            respond(0, WriteManyResponder.MESSAGE_BYTES);
            respond(1, 0);
            respond(2, 0);
        });
        assertThat(reported).containsExactly(List.of(0), List.of(1, 2), END);
    }

    @Test
    void respondsToOtherWritesWhenOneFails() {
        Throwable fault = new IllegalStateException("fault");
        Burst.run(() -> {
            respond(0, 0);
            responses.to(1).onError(fault);
        });
        respond(2, 0);
        assertThat(reported).containsExactly(List.of(0), List.of(2), fault);
    }

    @Test
    void noticeOfAWaitNeitherEndsTheCallNorFollowsItsEnd() {
        responses.to(0).onNext(WriteManyResponder.WAITING);
        respond(1, 0);
        respond(2, 0);
        respond(0, 0);
        responses.to(1).onNext(WriteManyResponder.WAITING);
        assertThat(reported).containsExactly(List.of(0), List.of(1), List.of(2), List.of(0), END);
    }

    private void respond(int position, int bytes) {
        StreamObserver<WriteResponse> caller = responses.to(position);
        caller.onNext(
                WriteResponse.newBuilder()
                        .addResults(
                                WriteResult.newBuilder()
                                        .setAttributes(ByteString.copyFrom(new byte[bytes])))
                        .build());
        caller.onCompleted();
    }
}
