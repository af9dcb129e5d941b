package io.kvasir.routing.rpc;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.WriteManyRequest;
import io.kvasir.proto.internal.v1.WriteManyResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/// One call with writes to several partitions of a node. Each write completes once, independently.
public final class WriteManyCall implements StreamObserver<WriteManyResponse> {
    /// @param position the request's index in the call
    public record Ended(int position, CallResult<WriteResponse> result) {
        /// Whether this is only a notice that the request waits for a lock. Its result follows.
        public boolean isWaiting() {
            return result instanceof CallResult.Responded<WriteResponse> responded
                    && responded.reply().getWaiting();
        }
    }

    private final SentProbe probe = new SentProbe();
    private final BitSet open = new BitSet();
    private final Consumer<List<Ended>> listener;

    private WriteManyCall(int requests, Consumer<List<Ended>> listener) {
        this.listener = listener;
        open.set(0, requests);
    }

    /// @param listener receives results in groups, on one thread at a time; it has all of them
    ///   shortly after the deadline at the latest
    public static void send(
            Channel channel,
            List<WriteRequest> requests,
            Deadline deadline,
            Consumer<List<Ended>> listener) {
        WriteManyCall call = new WriteManyCall(requests.size(), listener);
        try {
            ClientCalls.asyncServerStreamingCall(
                    channel.newCall(StorageGrpc.getWriteManyMethod(), call.probe.options(deadline)),
                    WriteManyRequest.newBuilder().addAllRequests(requests).build(),
                    call);
        } catch (RuntimeException e) {
            call.onError(e);
        }
    }

    @Override
    public void onNext(WriteManyResponse message) {
        List<Ended> ended = new ArrayList<>(message.getAnswersCount());
        for (WriteManyResponse.Answer response : message.getAnswersList()) {
            if (take(response.getPosition(), !response.getResponse().getWaiting())) {
                ended.add(
                        new Ended(
                                response.getPosition(),
                                new CallResult.Responded<>(response.getResponse())));
            }
        }
        emit(ended);
    }

    @Override
    public void onError(Throwable thrown) {
        CallResult<WriteResponse> failed = probe.failed(thrown);
        List<Ended> ended = new ArrayList<>();
        for (int position = 0; position < open.length(); position++) {
            if (take(position, true)) {
                ended.add(new Ended(position, failed));
            }
        }
        emit(ended);
    }

    @Override
    public void onCompleted() {
        if (!open.isEmpty()) {
            onError(Status.INTERNAL.withDescription("an empty reply").asRuntimeException());
        }
    }

    /// @return whether it was open
    private synchronized boolean take(int position, boolean closes) {
        boolean wasOpen = position >= 0 && open.get(position);
        if (wasOpen && closes) {
            open.clear(position);
        }
        return wasOpen;
    }

    private void emit(List<Ended> ended) {
        if (!ended.isEmpty()) {
            listener.accept(ended);
        }
    }
}
