package io.kvasir.node.service;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.replica.LeaderReadIndex;
import io.kvasir.proto.internal.v1.PassFenceRequest;
import io.kvasir.proto.internal.v1.PassFenceResponse;
import io.kvasir.proto.internal.v1.ReadClockRequest;
import io.kvasir.proto.internal.v1.ReadClockResponse;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.internal.v1.TrimChangesRequest;
import io.kvasir.proto.tls.Dialer;
import io.kvasir.replication.LogPosition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A gRPC client that calls the leaders on other nodes, with a cached connection to each.
public final class GrpcLeaderReadIndex implements LeaderReadIndex, AutoCloseable {
    private static final long RESPONSE_MILLIS_MAX = 2_000;
    private static final int CONNECTIONS_MAX = 256;

    /// Detects a peer that lost power without closing its connections.
    private static final long KEEPALIVE_SECONDS = 10;

    private final Function<NodeId, Optional<String>> addresses;
    private final ClusterIdCheck cluster;
    private final ChannelCredentials credentials;
    private final SequencedMap<String, ManagedChannel> connections = new LinkedHashMap<>();

    /// @param addresses resolves a node to its storage service's `host:port`, if known
    public GrpcLeaderReadIndex(
            Function<NodeId, Optional<String>> addresses,
            ClusterIdCheck cluster,
            ChannelCredentials credentials) {
        this.addresses = addresses;
        this.cluster = cluster;
        this.credentials = credentials;
    }

    @Override
    public CompletableFuture<LogPosition> pass(NodeId leader, PartitionId partition) {
        return readIndex(leader, partition, "")
                .thenApply(passed -> new LogPosition(passed.getTerm(), passed.getAppliedIndex()));
    }

    /// The nodes that must catch up before a partition has a quorum without the given one.
    public CompletableFuture<List<NodeId>> lagging(
            NodeId leader, PartitionId partition, NodeId without) {
        return readIndex(leader, partition, without.value())
                .thenApply(passed -> passed.getLaggingList().stream().map(NodeId::new).toList());
    }

    private CompletableFuture<PassFenceResponse> readIndex(
            NodeId leader, PartitionId partition, String without) {
        var request =
                PassFenceRequest.newBuilder()
                        .setPartition(partition.value())
                        .setCluster(cluster.named())
                        .setWithout(without)
                        .build();
        return call(
                leader,
                channel ->
                        ReplicaTransferGrpc.newFutureStub(channel)
                                .withDeadlineAfter(RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                                .passFence(request));
    }

    private <R> CompletableFuture<R> call(
            NodeId node, Function<ManagedChannel, ListenableFuture<R>> call) {
        Optional<ManagedChannel> channel = addresses.apply(node).map(this::connection);
        if (channel.isEmpty()) {
            return CompletableFuture.failedFuture(
                    Status.NOT_FOUND
                            .withDescription("the address of node " + node + " is unknown")
                            .asException());
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        FutureCallback<R> callback =
                new FutureCallback<>() {
                    @Override
                    public void onSuccess(R response) {
                        result.complete(response);
                    }

                    @Override
                    public void onFailure(Throwable failure) {
                        // Otherwise gRPC's backoff would fail other calls after the node is back.
                        if (channel.get().getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                            channel.get().enterIdle();
                        }
                        result.completeExceptionally(failure);
                    }
                };
        // Detach from the current read's context, or gRPC would cancel this call when it ends.
        Context.ROOT.run(() ->
                Futures.addCallback(
                        call.apply(channel.get()), callback, MoreExecutors.directExecutor()));
        return result;
    }

    /// Asks a leader to discard the changes below a version. A failure is ignored.
    public void trim(NodeId leader, PartitionId partition, KeyspaceId table, long version) {
        Optional<String> address = addresses.apply(leader);
        if (address.isPresent()) {
            var _ =
                    ReplicaTransferGrpc.newFutureStub(connection(address.get()))
                            .withDeadlineAfter(RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                            .trimChanges(
                                    TrimChangesRequest.newBuilder()
                                            .setPartition(partition.value())
                                            .setCluster(cluster.named())
                                            .setKeyspace(table.value())
                                            .setVersion(version)
                                            .build());
        }
    }

    public CompletableFuture<ReadClockResponse> readClock(NodeId node) {
        var request = ReadClockRequest.newBuilder().setCluster(cluster.named()).build();
        return call(
                node,
                channel ->
                        ReplicaTransferGrpc.newFutureStub(channel)
                                .withDeadlineAfter(RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                                .readClock(request));
    }

    /// Calls a node's health service, which every release has.
    public CompletableFuture<Status> ping(NodeId node) {
        return call(
                        node,
                        channel ->
                                HealthGrpc.newFutureStub(channel)
                                        .withDeadlineAfter(1, TimeUnit.SECONDS)
                                        .check(HealthCheckRequest.getDefaultInstance()))
                .handle((_, failure) ->
                        failure == null ? Status.OK : Status.fromThrowable(failure));
    }

    private synchronized ManagedChannel connection(String address) {
        @Nullable ManagedChannel known = connections.get(address);
        if (known == null) {
            known =
                    Dialer.channel(address, credentials, NettyChannelBuilder::forTarget)
                            .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                            .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                            .directExecutor()
                            .build();
            connections.put(address, known);
            if (connections.size() > CONNECTIONS_MAX) {
                connections.pollFirstEntry().getValue().shutdown();
            }
        }
        return known;
    }

    @Override
    public synchronized void close() {
        connections.values().forEach(ManagedChannel::shutdownNow);
    }
}
