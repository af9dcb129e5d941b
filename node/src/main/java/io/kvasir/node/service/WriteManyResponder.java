package io.kvasir.node.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.WriteManyResponse;
import io.kvasir.proto.internal.v1.WriteManyResponse.Answer;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.replication.log.Burst;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The response stream of one `WriteMany` call. No response waits for an unfinished write, and
/// writes that finish in the same batch share a message.
final class WriteManyResponder {
    /// No further response is added to a message of this size.
    static final int MESSAGE_BYTES = 1 << 20;

    static final WriteResponse WAITING = WriteResponse.newBuilder().setWaiting(true).build();

    private final StreamObserver<WriteManyResponse> caller;
    private final Consumer<List<Answer>> sender = this::send;
    private int open;

    /// The error that ends the call once all other writes have their responses.
    private @Nullable Throwable fault;

    /// Must be created on the thread that received the call.
    ///
    /// @param writes the number of writes, at least 1
    WriteManyResponder(int writes, StreamObserver<WriteManyResponse> caller) {
        this.open = writes;
        this.caller = caller;
        if (caller instanceof ServerCallStreamObserver<?> call) {
            // Without a handler, gRPC throws when a response is sent to a cancelled call.
            call.setOnCancelHandler(() -> {});
        }
    }

    /// @param position the write's position in the call
    /// @return an observer that accepts one response or one error, and `WAITING` besides
    StreamObserver<WriteResponse> to(int position) {
        return new StreamObserver<>() {
            @Override
            public void onNext(WriteResponse response) {
                Burst.gather(
                        sender,
                        Answer.newBuilder().setPosition(position).setResponse(response).build());
            }

            @Override
            public void onError(Throwable error) {
                failed(error);
            }

            @Override
            public void onCompleted() {}
        };
    }

    private synchronized void send(List<Answer> replies) {
        if (open == 0) {
            // The last response has overtaken a notice.
            return;
        }
        for (int next = 0; next < replies.size(); ) {
            WriteManyResponse.Builder message = WriteManyResponse.newBuilder();
            for (int bytes = 0; next < replies.size() && bytes < MESSAGE_BYTES; next++) {
                message.addAnswers(replies.get(next));
                bytes += replies.get(next).getSerializedSize();
            }
            caller.onNext(message.build());
        }
        int responses = 0;
        for (Answer response : replies) {
            responses += response.getResponse().getWaiting() ? 0 : 1;
        }
        ended(responses);
    }

    private synchronized void failed(Throwable error) {
        fault = error;
        ended(1);
    }

    private void ended(int writes) {
        open -= writes;
        if (open == 0 && fault != null) {
            caller.onError(fault);
        } else if (open == 0) {
            caller.onCompleted();
        }
    }
}
