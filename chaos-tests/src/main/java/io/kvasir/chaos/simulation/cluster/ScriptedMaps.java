package io.kvasir.chaos.simulation.cluster;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.WatchMapRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The map stream of a [ScriptedControlPlane].
final class ScriptedMaps extends ClusterGrpc.ClusterImplBase {
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final SimulatedHost host;
    private final Supplier<Optional<List<Partition>>> partitions;
    private final Supplier<List<Table>> tables;
    private final MapUpdate.Builder map = MapUpdate.newBuilder().setFull(true).setVersion(1);

    /// Starts with the initial partition.
    ///
    /// @param partitions supplies the next map; empty to keep the last
    ScriptedMaps(
            SimulatedNodes nodes,
            String name,
            Supplier<Optional<List<Partition>>> partitions,
            Supplier<List<Table>> tables) {
        this.host = nodes.network.start(name);
        this.partitions = partitions;
        this.tables = tables;
        nodes.names.forEach(node -> map.addNodes(ClusterCodec.toWire(nodes.node(node))));
        map.addPartitions(ClusterCodec.toWire(nodes.whole()));
    }

    void start() {
        host.serve(bindService().getMethods());
    }

    @Override
    public void watchMap(WatchMapRequest request, StreamObserver<MapUpdate> updates) {
        var stream = (ServerCallStreamObserver<MapUpdate>) updates;
        stream.setOnCancelHandler(() -> {});
        send(stream, 0);
    }

    private void send(ServerCallStreamObserver<MapUpdate> stream, long sentVersion) {
        if (stream.isCancelled()) {
            return;
        }
        partitions
                .get()
                .map(all -> all.stream().map(ClusterCodec::toWire).toList())
                .filter(all -> !all.equals(map.getPartitionsList()))
                .ifPresent(all ->
                        map.clearPartitions()
                                .addAllPartitions(all)
                                .setVersion(map.getVersion() + 1));
        if (!tables.get().equals(map.getTablesList())) {
            map.clearTables().addAllTables(tables.get()).setVersion(map.getVersion() + 1);
        }
        long version = map.getVersion();
        if (version > sentVersion) {
            stream.onNext(map.build());
        }
        host.after(host.random().nextLong(PAUSE_NANOS_MAX), () -> send(stream, version));
    }
}
