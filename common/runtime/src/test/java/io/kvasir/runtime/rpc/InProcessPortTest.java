package io.kvasir.runtime.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.ListLocksRequest;
import io.kvasir.proto.internal.v1.ListLocksResponse;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InProcessPortTest {
    private static final Metadata.Key<String> TRACE =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    private final List<Thread> handlers = new CopyOnWriteArrayList<>();
    private final List<Context> writes = new CopyOnWriteArrayList<>();
    private final List<String> traces = new CopyOnWriteArrayList<>();
    private final NetworkThreads threads = NetworkThreads.start();
    private final InProcessPort port = new InProcessPort(threads);
    private final AutoCloseable served =
            port.serve(
                    "node:7600",
                    new Storage(),
                    List.of(new TraceRecorder()),
                    Set.of(
                            StorageGrpc.getReadMethod().getFullMethodName(),
                            StorageGrpc.getWriteMethod().getFullMethodName()));
    private final ManagedChannel channel =
            port.connect(List.of(MetadataUtils.newAttachHeadersInterceptor(traced())));

    /// A service that never responds to a write.
    private final class Storage extends StorageGrpc.StorageImplBase {
        @Override
        public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
            respond(observer, ReadResponse.getDefaultInstance());
        }

        @Override
        public void listLocks(
                ListLocksRequest request, StreamObserver<ListLocksResponse> observer) {
            respond(observer, ListLocksResponse.getDefaultInstance());
        }

        @Override
        public void write(WriteRequest request, StreamObserver<WriteResponse> observer) {
            writes.add(Context.current());
        }

        private <R> void respond(StreamObserver<R> observer, R response) {
            handlers.add(Thread.currentThread());
            observer.onNext(response);
            observer.onCompleted();
        }
    }

    private final class TraceRecorder implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            traces.add(headers.get(TRACE));
            return next.startCall(call, headers);
        }
    }

    private static Metadata traced() {
        Metadata headers = new Metadata();
        headers.put(TRACE, "trace-1");
        return headers;
    }

    @AfterEach
    void stop() throws Exception {
        channel.shutdownNow();
        served.close();
        threads.close();
    }

    @Test
    void aCallStaysOnItsNetworkThreadAndNeverRunsInline() {
        for (var thread : threads.connectionThreads()) {
            handlers.clear();
            CompletableFuture<Thread> caller = new CompletableFuture<>();
            CompletableFuture<Thread> receiver = new CompletableFuture<>();
            thread.execute(() -> {
                StorageGrpc.newFutureStub(channel)
                        .read(ReadRequest.getDefaultInstance())
                        .addListener(
                                () -> receiver.complete(Thread.currentThread()), Runnable::run);
                caller.complete(handlers.isEmpty() ? Thread.currentThread() : null);
            });
            assertThat(receiver.join()).isSameAs(caller.join());
            assertThat(handlers).containsExactly(caller.join());
        }
    }

    @Test
    void aMethodThatMayBlockLeavesTheNetworkThread() {
        var _ =
                StorageGrpc.newBlockingStub(channel)
                        .listLocks(ListLocksRequest.getDefaultInstance());
        assertThat(handlers).singleElement().matches(Thread::isVirtual);
    }

    @Test
    void interceptorsOfBothEndsSeeTheHeadersAndTheNetworkAddress() {
        var _ = StorageGrpc.newBlockingStub(channel).read(ReadRequest.getDefaultInstance());
        assertThat(traces).containsExactly("trace-1");
        assertThat(channel.authority()).isEqualTo("node:7600");
        assertThat(port.isAt("node:7600")).isTrue();
        assertThat(port.isAt("node:7500")).isFalse();
    }

    @Test
    void theServiceSeesTheDeadlineAndTheCancellation() {
        var write =
                StorageGrpc.newFutureStub(channel)
                        .withDeadlineAfter(1, TimeUnit.HOURS)
                        .write(WriteRequest.getDefaultInstance());
        await().until(() -> !writes.isEmpty());
        assertThat(writes.getFirst().getDeadline())
                .isBetween(Deadline.after(59, TimeUnit.MINUTES), Deadline.after(1, TimeUnit.HOURS));
        write.cancel(true);
        await().until(writes.getFirst()::isCancelled);
    }

    @Test
    void aCallEndsAtItsDeadline() {
        assertThatThrownBy(() ->
                        StorageGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(50, TimeUnit.MILLISECONDS)
                                .write(WriteRequest.getDefaultInstance()))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");
    }

    @Test
    void rejectsWhatIsTooLargeForANetworkPort() {
        WriteRequest.Builder request = WriteRequest.newBuilder();
        request.addOperations(
                WriteOperation.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[RpcServer.RECEIVED_BYTES_MAX])));
        assertThatThrownBy(() -> StorageGrpc.newBlockingStub(channel).write(request.build()))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThat(writes).isEmpty();
    }

    @Test
    void closingFailsTheCallsInFlight() throws Exception {
        var write = StorageGrpc.newFutureStub(channel).write(WriteRequest.getDefaultInstance());
        await().until(() -> !writes.isEmpty());
        served.close();
        assertThatThrownBy(write::get).cause().hasMessageStartingWith("UNAVAILABLE");
    }
}
