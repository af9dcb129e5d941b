package io.kvasir.bench.store;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Int32Value;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.Workload;
import java.util.concurrent.TimeUnit;

/// A client of an echo server that returns the requested number of bytes. It gives the upper bound
/// for any gRPC server in Java.
public final class EchoStore implements Store {
    private static final long TIMEOUT_SECONDS = 10;
    private static final String SERVICE = "kvasir.bench.Echo";
    private static final MethodDescriptor<Int32Value, BytesValue> ECHO =
            MethodDescriptor.<Int32Value, BytesValue>newBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Echo"))
                    .setRequestMarshaller(ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
                    .build();

    private final ManagedChannel channel;
    private final Int32Value responseBytes;

    private EchoStore(ManagedChannel channel, Int32Value responseBytes) {
        this.channel = channel;
        this.responseBytes = responseBytes;
    }

    public static EchoStore connect(String endpoint, int responseBytes) {
        return new EchoStore(
                NettyChannelBuilder.forTarget("dns:///" + endpoint)
                        .usePlaintext()
                        .directExecutor()
                        .build(),
                Int32Value.of(responseBytes));
    }

    /// Returns the server-side service.
    public static BindableService service() {
        return () ->
                ServerServiceDefinition.builder(SERVICE)
                        .addMethod(
                                ECHO,
                                ServerCalls.asyncUnaryCall((request, reply) -> {
                                    byte[] response = new byte[request.getValue()];
                                    reply.onNext(
                                            BytesValue.of(
                                                    com.google.protobuf.UnsafeByteOperations
                                                            .unsafeWrap(response)));
                                    reply.onCompleted();
                                }))
                        .build();
    }

    @Override
    public String whyNot(Workload workload) {
        return workload == Workload.READ_EVENTUAL ? "" : "grpc-echo supports only read-eventual";
    }

    @Override
    public void prepare() {
        // An echo server stores nothing.
    }

    @Override
    public void perform(StoreOperation operation) {
        if (operation instanceof StoreOperation.Get) {
            ClientCalls.blockingUnaryCall(
                    channel,
                    ECHO,
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                    responseBytes);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
