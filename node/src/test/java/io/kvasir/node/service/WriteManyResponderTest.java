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
    private final List<Object> told = new ArrayList<>();

    private final WriteManyResponder answers =
            new WriteManyResponder(
                    3,
                    new StreamObserver<>() {
                        @Override
                        public void onNext(WriteManyResponse message) {
                            told.add(
                                    message.getAnswersList().stream()
                                            .map(Answer::getPosition)
                                            .toList());
                        }

                        @Override
                        public void onError(Throwable error) {
                            told.add(error);
                        }

                        @Override
                        public void onCompleted() {
                            told.add(END);
                        }
                    });

    @Test
    void batchesFinishedWritesWithoutWaitingForOthers() {
        Burst.run(() -> {
            answer(2, 0);
            answer(0, 0);
        });
        assertThat(told).containsExactly(List.of(2, 0));
        answer(1, 0);
        assertThat(told).containsExactly(List.of(2, 0), List.of(1), END);
    }

    @Test
    void addsNothingToLargeMessage() {
        Burst.run(() -> {
            answer(0, WriteManyResponder.MESSAGE_BYTES);
            answer(1, 0);
            answer(2, 0);
        });
        assertThat(told).containsExactly(List.of(0), List.of(1, 2), END);
    }

    @Test
    void respondsToOtherWritesWhenOneFails() {
        Throwable fault = new IllegalStateException("fault");
        Burst.run(() -> {
            answer(0, 0);
            answers.to(1).onError(fault);
        });
        answer(2, 0);
        assertThat(told).containsExactly(List.of(0), List.of(2), fault);
    }

    @Test
    void noticeOfAWaitNeitherEndsTheCallNorFollowsItsEnd() {
        answers.to(0).onNext(WriteManyResponder.WAITING);
        answer(1, 0);
        answer(2, 0);
        answer(0, 0);
        answers.to(1).onNext(WriteManyResponder.WAITING);
        assertThat(told).containsExactly(List.of(0), List.of(1), List.of(2), List.of(0), END);
    }

    private void answer(int position, int bytes) {
        StreamObserver<WriteResponse> caller = answers.to(position);
        caller.onNext(
                WriteResponse.newBuilder()
                        .addResults(
                                WriteResult.newBuilder()
                                        .setAttributes(ByteString.copyFrom(new byte[bytes])))
                        .build());
        caller.onCompleted();
    }
}
