package io.kvasir.node.app;

import io.grpc.ServerInterceptor;
import io.kvasir.model.cluster.Node;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.service.DiskReads;
import io.kvasir.node.service.ForwardedVotes;
import io.kvasir.node.service.RequestMetrics;
import io.kvasir.node.service.SlowRequestWatch;
import io.kvasir.node.service.StorageService;
import io.kvasir.node.service.TransferService;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.InProcessPort;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.trace.GrpcTracing;
import io.kvasir.runtime.trace.Tracing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A node's gRPC server, for the requests of routers and the snapshot transfers of other nodes.
final class StorageServer {
    private static final String STORAGE_PORT = "storage-port";
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int PAGE_THREADS = Math.max(4, 2 * CORES);

    private final NodeRuntime runtime;
    private final SlowRequests slowRequests;
    private final TransferService transfers;
    private final RpcServer rpc;
    private final Node node;

    /// Binds the storage port.
    ///
    /// @param inProcess serves the storage service to a router in this process
    StorageServer(
            NodeRuntime runtime,
            ClusterView cluster,
            ReplicaHost host,
            NetworkThreads network,
            Optional<InProcessPort> inProcess,
            MergeSteps mergeSteps) {
        this.runtime = runtime;
        NodeConfig config = runtime.config();
        slowRequests = new SlowRequests(config.id().value(), config.timing().slowRequest());
        transfers =
                runtime.own(
                        new TransferService(
                                host.replicas(),
                                cluster.membership().cluster(),
                                cluster.clock(),
                                config.copyBytesPerSecond(),
                                mergeSteps));
        StorageService storage = newService(cluster, host, network);
        var tracing =
                Tracing.start(config.tracing(), "node", config.id().value()).map(runtime::own);
        List<ServerInterceptor> interceptors = List.copyOf(GrpcTracing.of(tracing));
        List<ServerInterceptor> ofNetwork = new ArrayList<>(interceptors);
        ofNetwork.add(
                new ForwardedVotes(
                        session -> runtime.tls().members().flatMap(tls -> tls.member(session))));
        rpc =
                RpcServer.start(
                        network,
                        config.bind(),
                        runtime.port(STORAGE_PORT, config.storagePort()),
                        List.of(storage, transfers, runtime.inspection()),
                        ofNetwork,
                        StorageService.NEVER_BLOCKING,
                        Duration.ZERO,
                        runtime.tls().grpc());
        runtime.own(rpc);
        String address = config.host() + ":" + rpc.port();
        inProcess
                .map(port ->
                        port.serve(address, storage, interceptors, StorageService.NEVER_BLOCKING))
                .ifPresent(runtime::own);
        inProcess.ifPresent(port ->
                port.setVoter((partition, leader) ->
                        ForwardedVotes.cast(host.replicas(), partition, leader)));
        runtime.own(storage::closePipelines);
        runtime.directory().remember(STORAGE_PORT, rpc.port());
        node =
                new Node(
                        config.id(),
                        runtime.self().storage(),
                        address,
                        host.raftAddress(),
                        config.zone());
    }

    private StorageService newService(
            ClusterView cluster, ReplicaHost host, NetworkThreads network) {
        NodeThreads threads = runtime.threads();
        DiskReads reads =
                new DiskReads(host.lookups(), threads.elastic("store-read-", PAGE_THREADS));
        return new StorageService(
                host.replicas(),
                cluster.membership().cluster(),
                reads,
                threads.elastic("write-decode-", CORES),
                runtime.timing().stalenessMax(),
                runtime.config().timing().electionMin(),
                new RequestMetrics(runtime.registry()),
                new SlowRequestWatch(slowRequests, host::tableName, host.raftMetrics()::syncNanos),
                host.capacity(),
                MemoryLimit.ofHeap(RpcServer.MESSAGE_BYTES_MAX),
                host.indexes(),
                System::nanoTime,
                network::here,
                () -> network.later().orElseThrow());
    }

    /// Makes the gRPC health check pass.
    void markServing() {
        rpc.setServing(true);
    }

    /// Applies the settings that need no restart.
    void apply(NodeConfig changed) {
        slowRequests.setThreshold(changed.timing().slowRequest());
        transfers.setRate(changed.copyBytesPerSecond());
    }

    boolean isSendingSnapshot() {
        return transfers.isSending();
    }

    int port() {
        return rpc.port();
    }

    Node node() {
        return node;
    }

    SlowRequests slowRequests() {
        return slowRequests;
    }
}
