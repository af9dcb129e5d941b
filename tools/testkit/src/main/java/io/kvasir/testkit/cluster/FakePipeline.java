package io.kvasir.testkit.cluster;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.PipelineRequest;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponse;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.StorageGrpc;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;

/// A call of `Storage.Pipeline` that passes each request to a service's unary method, on its own
/// thread, because a test may block it.
final class FakePipeline implements StreamObserver<PipelineRequests> {
    private final StorageGrpc.AsyncService service;
    private final List<PipelineRequests> received;
    private final StreamObserver<PipelineResponses> caller;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    FakePipeline(
            StorageGrpc.AsyncService service,
            List<PipelineRequests> received,
            StreamObserver<PipelineResponses> caller) {
        this.service = service;
        this.received = received;
        this.caller = caller;
        // Without a handler, gRPC throws when a response is sent to a cancelled call.
        ((ServerCallStreamObserver<?>) caller).setOnCancelHandler(() -> {});
        caller.onNext(PipelineResponses.getDefaultInstance());
    }

    @Override
    public void onNext(PipelineRequests message) {
        received.add(message);
        message.getRequestsList().forEach(request -> threads.execute(() -> serve(request)));
    }

    private void serve(PipelineRequest request) {
        long id = request.getId();
        if (request.hasRead()) {
            service.read(request.getRead(), reply(id, PipelineResponse.Builder::setRead));
        } else if (request.hasWrite()) {
            service.write(request.getWrite(), reply(id, PipelineResponse.Builder::setWrite));
        } else {
            service.transact(request.getStep(), reply(id, PipelineResponse.Builder::setStep));
        }
    }

    private <T> StreamObserver<T> reply(long id, BiConsumer<PipelineResponse.Builder, T> field) {
        PipelineResponse.Builder response = PipelineResponse.newBuilder().setId(id);
        return new StreamObserver<>() {
            @Override
            public void onNext(T result) {
                field.accept(response, result);
            }

            @Override
            public void onError(Throwable error) {
                Status status = Status.fromThrowable(error);
                response.getFailureBuilder()
                        .setCode(status.getCode().value())
                        .setDescription(String.valueOf(status.getDescription()));
                send(response);
            }

            @Override
            public void onCompleted() {
                send(response);
            }
        };
    }

    private synchronized void send(PipelineResponse.Builder response) {
        caller.onNext(PipelineResponses.newBuilder().addResponses(response).build());
    }

    @Override
    public void onError(Throwable cancelled) {
        threads.shutdownNow();
    }

    @Override
    public void onCompleted() {
        threads.close();
        caller.onCompleted();
    }
}
