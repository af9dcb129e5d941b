package io.kvasir.routing.execute;

import com.google.protobuf.Message;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.node.Network;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// A network whose only node fails every unary storage call with the next code of a script. The
/// last code repeats.
final class ScriptedNode implements Network, AutoCloseable {
    private final ScheduledExecutorService timer;
    private final Server server;
    private final AtomicInteger calls = new AtomicInteger();
    private volatile ErrorCode[] script = {};

    ScriptedNode(ScheduledExecutorService timer) throws IOException {
        this.timer = timer;
        this.server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .fallbackHandlerRegistry(new Methods())
                        .build()
                        .start();
    }

    void failWith(ErrorCode... codes) {
        script = codes;
    }

    int calls() {
        return calls.get();
    }

    @Override
    public ManagedChannel connect(String address) {
        return RoutingCore.channel("127.0.0.1:" + server.getPort()).build();
    }

    @Override
    public void after(long nanos, Runnable task) {
        var _ = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Methods extends HandlerRegistry {
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
            return StorageGrpc.getServiceDescriptor().getMethods().stream()
                    .filter(method -> method.getFullMethodName().equals(name))
                    .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
                    .findFirst()
                    .map(ScriptedNode.this::failing)
                    .orElse(null);
        }
    }

    private <Q, R> ServerMethodDefinition<Q, R> failing(MethodDescriptor<Q, R> method) {
        var marshaller = (PrototypeMarshaller<R>) method.getResponseMarshaller();
        Message empty = (Message) marshaller.getMessagePrototype();
        return ServerMethodDefinition.create(
                method,
                ServerCalls.asyncUnaryCall((_, observer) -> {
                    ErrorCode code = script[Math.min(calls.getAndIncrement(), script.length - 1)];
                    Message response =
                            empty.toBuilder()
                                    .setField(
                                            empty.getDescriptorForType().findFieldByName("error"),
                                            StorageError.newBuilder()
                                                    .setCode(code.number())
                                                    .build())
                                    .build();
                    observer.onNext(marshaller.getMessageClass().cast(response));
                    observer.onCompleted();
                }));
    }
}
