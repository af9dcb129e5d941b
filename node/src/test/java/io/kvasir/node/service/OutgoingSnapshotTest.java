package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.PullReplicaRequest;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaHeader;
import io.kvasir.proto.internal.v1.ReplicaRecords;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.rpc.RpcServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OutgoingSnapshotTest {
    private static final int CHUNKS = 100;
    private static final int CHUNK_BYTES = 100_000;
    private static final long COPY = 7;
    private static final int BREAKS = 3;

    private final AtomicInteger copies = new AtomicInteger();

    /// The source keeps the transfer resumable for the given time.
    private final class Source extends ReplicaTransferGrpc.ReplicaTransferImplBase {
        private final long keptNanos;
        private volatile OutgoingSnapshot snapshot;

        Source(long keptNanos) {
            this.keptNanos = keptNanos;
        }

        @Override
        public void pullReplica(PullReplicaRequest request, StreamObserver<ReplicaChunk> observer) {
            var receiver = (ServerCallStreamObserver<ReplicaChunk>) observer;
            if (request.getCopy() != 0) {
                if (!snapshot.resume(receiver, request.getChunksTaken())) {
                    observer.onError(Status.NOT_FOUND.asRuntimeException());
                }
                return;
            }
            copies.incrementAndGet();
            OutgoingSnapshot begun = new OutgoingSnapshot(COPY, receiver, keptNanos);
            snapshot = begun;
            Thread.ofVirtual()
                    .start(() -> {
                        boolean whole = begun.send(header());
                        for (int i = 0; i < CHUNKS && whole; i++) {
                            whole = begun.send(chunk(i));
                        }
                        if (whole) {
                            begun.end().onCompleted();
                        }
                    });
        }
    }

    private static ReplicaChunk header() {
        return ReplicaChunk.newBuilder().setHeader(ReplicaHeader.newBuilder().setIndex(1)).build();
    }

    private static ReplicaChunk chunk(int number) {
        return ReplicaChunk.newBuilder()
                .setRecords(
                        ReplicaRecords.newBuilder()
                                .setChecksum(number)
                                .addValues(ByteString.copyFrom(new byte[CHUNK_BYTES])))
                .build();
    }

    /// A TCP proxy that breaks its first connections after a number of bytes.
    private static final class BadLine implements AutoCloseable {
        private final ServerSocket listener;
        private final int to;
        private final int bytesMax;
        private final Duration pause;
        private int connections;

        /// @param pause after each 8 KB from the source
        BadLine(int to, int bytesMax, Duration pause) throws IOException {
            this.pause = pause;
            this.to = to;
            this.bytesMax = bytesMax;
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            Thread.ofVirtual().start(this::accept);
        }

        int port() {
            return listener.getLocalPort();
        }

        private void accept() {
            while (!listener.isClosed()) {
                try {
                    Socket receiver = listener.accept();
                    Socket source = new Socket(InetAddress.getLoopbackAddress(), to);
                    Thread.ofVirtual()
                            .start(() -> pass(receiver, source, Integer.MAX_VALUE, Duration.ZERO));
                    int most = ++connections > BREAKS ? Integer.MAX_VALUE : bytesMax;
                    Thread.ofVirtual().start(() -> pass(source, receiver, most, pause));
                } catch (IOException e) {
                    return;
                }
            }
        }

        private static void pass(Socket from, Socket to, int bytesMax, Duration pause) {
            try (from;
                    to;
                    InputStream in = from.getInputStream();
                    OutputStream out = to.getOutputStream()) {
                byte[] buffer = new byte[8_192];
                int passed = 0;
                for (int read = in.read(buffer);
                        read >= 0 && passed < bytesMax;
                        read = in.read(buffer)) {
                    out.write(buffer, 0, read);
                    passed += read;
                    Thread.sleep(pause);
                }
            } catch (IOException | InterruptedException e) {
                // One side is gone, and so is the other now.
            }
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }

    private List<Long> pull(long keptNanos) throws Exception {
        List<Long> taken = new ArrayList<>();
        try (RpcServer source =
                        RpcServer.start("127.0.0.1", 0, List.of(new Source(keptNanos)), List.of());
                BadLine line =
                        new BadLine(
                                source.port(),
                                CHUNKS * CHUNK_BYTES / (BREAKS + 2),
                                Duration.ZERO)) {
            new GrpcSnapshotSource(
                            _ -> Optional.of("127.0.0.1:" + line.port()),
                            new ClusterIdCheck(Optional.empty()),
                            TlsMaterial.PLAIN_TEXT)
                    .pull(
                            new NodeId("source"),
                            new PartitionId(1),
                            0,
                            chunk -> {
                                if (chunk.hasRecords()) {
                                    taken.add(chunk.getRecords().getChecksum());
                                }
                            });
        }
        return taken;
    }

    @Test
    void resumesTransferAfterConnectionLoss() throws Exception {
        List<Long> taken = pull(TimeUnit.MINUTES.toNanos(1));
        assertThat(taken).hasSize(CHUNKS).isSorted().doesNotHaveDuplicates();
        assertThat(copies).hasValue(1);
    }

    /// A call that is always ready, and that may be canceled just before its first chunk.
    private static final class Receiver extends ServerCallStreamObserver<ReplicaChunk> {
        final CompletableFuture<ReplicaChunk> offered = new CompletableFuture<>();
        private final boolean breaks;

        Receiver(boolean breaks) {
            this.breaks = breaks;
        }

        @Override
        public void onNext(ReplicaChunk chunk) {
            offered.complete(chunk);
            if (breaks) {
                throw Status.CANCELLED.asRuntimeException();
            }
        }

        @Override
        public boolean isCancelled() {
            return breaks && offered.isDone();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}
    }

    @Test
    void resumesIfTheConnectionBreaksJustBeforeAChunk() {
        Receiver broken = new Receiver(/* breaks= */ true);
        Receiver next = new Receiver(/* breaks= */ false);
        var snapshot = new OutgoingSnapshot(COPY, broken, TimeUnit.MINUTES.toNanos(1));
        var sent =
                CompletableFuture.supplyAsync(
                        () -> snapshot.send(chunk(0)), Thread::startVirtualThread);
        broken.offered.join();

        assertThat(snapshot.resume(next, 0)).isTrue();

        assertThat(sent.join()).isTrue();
        assertThat(next.offered).isCompletedWithValue(chunk(0));
    }

    @Test
    void givesUpOnSourceThatSendsNothingAndWaitsLongerNextTime() throws Exception {
        var hung =
                new ReplicaTransferGrpc.ReplicaTransferImplBase() {
                    @Override
                    public void pullReplica(
                            PullReplicaRequest request, StreamObserver<ReplicaChunk> observer) {
                        observer.onNext(header());
                    }
                };
        try (RpcServer source = RpcServer.start("127.0.0.1", 0, List.of(hung), List.of())) {
            var client =
                    new GrpcSnapshotSource(
                            _ -> Optional.of("127.0.0.1:" + source.port()),
                            new ClusterIdCheck(Optional.empty()),
                            TlsMaterial.PLAIN_TEXT,
                            Duration.ofMillis(100));
            for (int waitedMs : List.of(100, 200)) {
                assertThatThrownBy(() ->
                                client.pull(new NodeId("source"), new PartitionId(1), 0, _ -> {}))
                        .isInstanceOf(IOException.class)
                        .hasMessageEndingWith("for %d ms", waitedMs);
            }
        }
    }

    /// A second connection can get only a trickle of a congested link.
    @Test
    void waitsForAChunkThatKeepsArriving() throws Exception {
        var single =
                new ReplicaTransferGrpc.ReplicaTransferImplBase() {
                    @Override
                    public void pullReplica(
                            PullReplicaRequest request, StreamObserver<ReplicaChunk> observer) {
                        observer.onNext(chunk(7));
                        observer.onCompleted();
                    }
                };
        List<ReplicaChunk> taken = new ArrayList<>();
        try (RpcServer source = RpcServer.start("127.0.0.1", 0, List.of(single), List.of());
                BadLine line =
                        new BadLine(source.port(), Integer.MAX_VALUE, Duration.ofMillis(400))) {
            new GrpcSnapshotSource(
                            _ -> Optional.of("127.0.0.1:" + line.port()),
                            new ClusterIdCheck(Optional.empty()),
                            TlsMaterial.PLAIN_TEXT,
                            Duration.ofSeconds(4))
                    .pull(new NodeId("source"), new PartitionId(1), 0, taken::add);
        }
        assertThat(taken).containsExactly(chunk(7));
    }

    @Test
    void failsAtOnceWhenTransferHasExpired() {
        assertThatThrownBy(() -> pull(0)).isInstanceOf(IOException.class);
    }
}
