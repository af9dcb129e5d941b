package io.kvasir.node.service;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.replica.SealedSource;
import io.kvasir.node.replica.SnapshotSource;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.PullReplicaRequest;
import io.kvasir.proto.internal.v1.PullSealedRequest;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc.ReplicaTransferBlockingV2Stub;
import io.kvasir.proto.tls.Dialer;
import io.kvasir.runtime.rpc.RpcServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A gRPC client that pulls snapshots from other nodes' transfer services.
public final class GrpcSnapshotSource implements SnapshotSource, SealedSource {
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);
    private static final int STALL_DOUBLINGS_MAX = 6;
    private static final long SEALED_SECONDS_MAX = 60;
    private static final long KEEPALIVE_SECONDS = 5;

    /// Consecutive attempts without progress. The source keeps the transfer open for a minute.
    private static final int RESUMPTIONS_MAX = 60;

    private static final long RESUMPTION_PAUSE_MS = 1_000;

    private final Function<NodeId, Optional<String>> addresses;
    private final ClusterIdCheck cluster;
    private final ChannelCredentials credentials;
    private final Duration stallTimeout;

    /// Each partition's stalls since its last complete transfer. They double its timeout, because a
    /// source may be merely slow, as with a very low `copy-rate`.
    private final Map<PartitionId, Integer> stalls = new ConcurrentHashMap<>();

    /// @param addresses resolves a node to its storage service's `host:port`, if known
    public GrpcSnapshotSource(
            Function<NodeId, Optional<String>> addresses,
            ClusterIdCheck cluster,
            ChannelCredentials credentials) {
        this(addresses, cluster, credentials, STALL_TIMEOUT);
    }

    /// @param stallTimeout the longest wait without any data
    GrpcSnapshotSource(
            Function<NodeId, Optional<String>> addresses,
            ClusterIdCheck cluster,
            ChannelCredentials credentials,
            Duration stallTimeout) {
        this.stallTimeout = stallTimeout;
        this.addresses = addresses;
        this.cluster = cluster;
        this.credentials = credentials;
    }

    @Override
    public void pull(NodeId node, PartitionId partition, long appliedIndexMin, ChunkReader chunks)
            throws IOException {
        PullReplicaRequest.Builder request =
                PullReplicaRequest.newBuilder()
                        .setPartition(partition.value())
                        .setAppliedIndexMin(appliedIndexMin)
                        .setCluster(cluster.named())
                        .setResumable(true);
        Counted taken = new Counted(chunks);
        long brokenAt = -1;
        int breaks = 0;
        while (true) {
            request.setCopy(taken.copy).setChunksTaken(taken.chunks);
            try {
                take(node, partition, stub -> stub.pullReplica(request.build()), taken);
                return;
            } catch (InterruptedTransferException e) {
                breaks = taken.chunks == brokenAt ? breaks + 1 : 1;
                brokenAt = taken.chunks;
                if (taken.copy == 0 || breaks > RESUMPTIONS_MAX) {
                    throw e;
                }
                pause(e);
            }
        }
    }

    private static void pause(IOException cause) throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(RESUMPTION_PAUSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw cause;
        }
    }

    /// A connection failure after which the transfer may still be resumed.
    private static final class InterruptedTransferException extends IOException {
        private static final long serialVersionUID = 1;

        InterruptedTransferException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /// A chunk reader that tracks the position from which to resume.
    private static final class Counted implements ChunkReader {
        private final ChunkReader reader;
        private long copy;
        private long chunks;

        Counted(ChunkReader reader) {
            this.reader = reader;
        }

        @Override
        public void accept(ReplicaChunk chunk) throws IOException {
            reader.accept(chunk);
            chunks++;
            copy = chunk.hasHeader() ? chunk.getHeader().getCopy() : copy;
        }
    }

    @Override
    public void pull(NodeId node, Request request, ChunkReader chunks) throws IOException {
        PullSealedRequest wire =
                PullSealedRequest.newBuilder()
                        .setPartition(reference(request.partition(), request.epoch()))
                        .setInto(reference(request.seal().into(), request.seal().intoEpoch()))
                        .setBytesMax(request.bytesMax())
                        .setAhead(request.ahead())
                        .build();
        take(
                node,
                request.partition(),
                stub ->
                        stub.withDeadlineAfter(SEALED_SECONDS_MAX, TimeUnit.SECONDS)
                                .pullSealed(wire),
                chunks);
    }

    private PartitionRef reference(PartitionId partition, Epoch epoch) {
        return PartitionRef.newBuilder()
                .setId(partition.value())
                .setEpoch(epoch.value())
                .setCluster(cluster.named())
                .build();
    }

    private void take(
            NodeId node,
            PartitionId partition,
            Function<ReplicaTransferBlockingV2Stub, BlockingClientCall<?, ReplicaChunk>> send,
            ChunkReader chunks)
            throws IOException {
        String address =
                addresses
                        .apply(node)
                        .orElseThrow(() ->
                                new IOException("the address of node " + node + " is unknown"));
        ArrivingBytes arriving = new ArrivingBytes();
        ManagedChannel channel =
                Dialer.channel(address, credentials, NettyChannelBuilder::forTarget)
                        .maxInboundMessageSize(RpcServer.MESSAGE_BYTES_MAX)
                        .intercept(arriving)
                        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                        .build();
        long waitMs =
                stallTimeout.toMillis()
                        << Math.min(stalls.getOrDefault(partition, 0), STALL_DOUBLINGS_MAX);
        try {
            var stream = send.apply(ReplicaTransferGrpc.newBlockingV2Stub(channel));
            ReplicaChunk chunk;
            while ((chunk = next(stream, arriving, waitMs)) != null) {
                chunks.accept(chunk);
            }
            stalls.remove(partition);
        } catch (TimeoutException e) {
            stalls.merge(partition, 1, Integer::sum);
            throw new IOException(
                    "%s sent no data of partition %s for %d ms".formatted(node, partition, waitMs),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the snapshot of partition " + partition + " was interrupted", e);
        } catch (StatusException e) {
            if (e.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
                throw new TooLargeException(String.valueOf(e.getStatus().getDescription()));
            }
            String failure =
                    "the snapshot of partition " + partition + " from " + node + " failed: " + e;
            throw e.getStatus().getCode() == Status.Code.UNAVAILABLE
                    ? new InterruptedTransferException(failure, e)
                    : new IOException(failure, e);
        } finally {
            channel.shutdownNow();
        }
    }

    /// Waits for as long as the next chunk keeps arriving.
    ///
    /// @return null at the end of the stream
    private static @Nullable ReplicaChunk next(
            BlockingClientCall<?, ReplicaChunk> stream, ArrivingBytes arriving, long waitMs)
            throws InterruptedException, StatusException, TimeoutException {
        while (true) {
            long before = arriving.count();
            try {
                return stream.read(waitMs, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (arriving.count() == before) {
                    throw e;
                }
            }
        }
    }
}
