package io.kvasir.node.app;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.service.GrpcLeaderReadIndex;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.NodeDelays;
import io.kvasir.runtime.http.DiskSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/// The measurements of a node's process, disk and network that its heartbeats carry.
final class NodeDiagnostics {
    private final NodeRuntime runtime;
    private final DiskSpace disk;
    private final ClusterView cluster;
    private final ReplicaHost host;
    private final StorageServer server;
    private final DelayProbes probes;
    private final BooleanSupplier isStopping;
    private final Utilization diskLoad;

    NodeDiagnostics(
            NodeRuntime runtime,
            DiskSpace disk,
            ClusterView cluster,
            ReplicaHost host,
            StorageServer server,
            DelayProbes probes,
            BooleanSupplier isStopping) {
        this.runtime = runtime;
        this.disk = disk;
        this.cluster = cluster;
        this.host = host;
        this.server = server;
        this.probes = probes;
        this.isStopping = isStopping;
        this.diskLoad = new Utilization(host.lookups()::sample, System::nanoTime);
    }

    void addTo(HeartbeatRequest.Builder report) {
        report.setServer(runtime.inspection().server())
                .setSelfCheck(runtime.inspection().selfCheck())
                .setTls(runtime.tls().status())
                .setDiskBytes(disk.totalBytes())
                .setDiskFreeBytes(disk.freeBytes())
                .setDiskLoad(diskLoad.recent().orElse(0))
                .setDelays(delays())
                .addAllDamaged(host.salvager().reports())
                .addAllSlowRequests(server.slowRequests().recent());
        Utilization.CPU.recent().ifPresent(report::setCpuLoad);
    }

    NodeDelays delays() {
        Replicas replicas = host.replicas();
        return probes.report()
                .setRequestMicros(replicas.pacer().meanLatencyNanos() / 1000)
                .setBackgroundShare(replicas.pacer().reportedShare())
                .setCopying(
                        server.isSendingSnapshot()
                                || replicas.all().stream().anyMatch(each -> each.copiedBytes() > 0))
                .setStopping(isStopping.getAsBoolean())
                .setAvoided(
                        cluster.assignments().advice().avoided().contains(runtime.config().id()))
                .build();
    }

    void startProbes() {
        NodeThreads threads = runtime.threads();
        Path syncFile = runtime.directory().syncProbe();
        threads.every(threads.loop("pause-probe-"), DelayProbes.TICK, probes::tick);
        GrpcLeaderReadIndex second = cluster.newPeerClient();
        BackgroundPacer pacer = host.replicas().pacer();
        Runnable ping =
                () -> {
                    List<NodeId> watched =
                            cluster.assignments()
                                    .peers(runtime.config().id(), DelayProbes.PEERS_MAX);
                    if (pacer.hasClients() || probes.isIdlePingDue(watched)) {
                        probes.ping(watched, host.peers()::ping, second::ping);
                    }
                };
        ScheduledExecutorService pinging = threads.loop("ping-");
        var fast = new OnDemandLoop(pinging, DelayProbes.FAST_PING_PAUSE, threads.guarded(ping));
        threads.every(
                pinging,
                DelayProbes.PING_PAUSE,
                () -> {
                    ping.run();
                    pacer.onRoundTrip(probes.nearestNanos());
                    fast.runIf(probes.suspectsLoss());
                });
        threads.every(
                threads.loop("sync-probe-"), DelayProbes.SYNC_PAUSE, () -> probes.sync(syncFile));
    }
}
