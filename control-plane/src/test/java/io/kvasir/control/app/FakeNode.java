package io.kvasir.control.app;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import io.kvasir.proto.internal.v1.TableRulesOrder;
import io.kvasir.proto.internal.v1.TableRulesReport;
import io.kvasir.proto.v1.Node;
import io.kvasir.routing.ControlPlaneCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/// A fake node that only sends heartbeats. It reports assignments and drops as done at once. It
/// leads the partitions that prefer it, and those where it is the first running member and the
/// preferred node is down. Its reported load grows with the partition id.
final class FakeNode implements AutoCloseable {
    static final double UNITS = 100;
    static final double CPU_LOAD = 0.25;
    private static final long DISK_BYTES = 1L << 34;
    private static final Duration PERIOD = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ControlPlaneCalls control;
    private final Node self;
    private final Thread thread;
    private final ConcurrentHashMap<Long, List<String>> groups = new ConcurrentHashMap<>();
    private final Set<String> running;
    private final AtomicReference<HeartbeatResponse> orders =
            new AtomicReference<>(HeartbeatResponse.getDefaultInstance());
    private volatile boolean appliesRules;

    /// @param running all nodes that run, as `id.storage`
    FakeNode(List<String> control, String id, String storage, Set<String> running) {
        this.running = running;
        this.control = new ControlPlaneCalls(control);
        this.self =
                Node.newBuilder()
                        .setId(id)
                        .setStorageId(storage)
                        .setStorageAddress(id + ":1")
                        .setRaftAddress(id + ":2")
                        .build();
        running.add(name());
        this.thread = Thread.ofVirtual().start(this::run);
    }

    HeartbeatResponse orders() {
        return orders.get();
    }

    /// From now on the partitions that it leads confirm table rules.
    void applyRules() {
        appliesRules = true;
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                beat();
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void beat() {
        try {
            HeartbeatRequest report = report();
            orders.set(control.repeat(ControlPlaneGrpc.getHeartbeatMethod(), report, TIMEOUT));
        } catch (RequestFailedException rejected) {
            orders.set(HeartbeatResponse.getDefaultInstance());
        }
    }

    private HeartbeatRequest report() {
        HeartbeatRequest.Builder report =
                HeartbeatRequest.newBuilder()
                        .setNode(self)
                        .setDiskBytes(DISK_BYTES)
                        .setDiskFreeBytes(DISK_BYTES / 4)
                        .setCpuLoad(CPU_LOAD)
                        .setLevel(Level.OF_BUILD.value())
                        .setCluster(orders.get().getCluster());
        for (Assignment assignment : orders.get().getAssignmentsList()) {
            boolean leads = leader(assignment).equals(Optional.of(name()));
            ReplicaReport.Builder replica =
                    ReplicaReport.newBuilder()
                            .setPartition(assignment.getPartition().getId())
                            .setEpoch(assignment.getPartition().getEpoch())
                            .setTerm(1)
                            .setRole(leads ? ReplicaRole.LEADER : ReplicaRole.FOLLOWER)
                            .addAllDroppedKeyspaces(assignment.getDropKeyspacesList());
            if (leads) {
                replica.addAllMembers(members(assignment))
                        .addAllCaughtUp(
                                members(assignment).stream().filter(running::contains).toList())
                        .setStoredBytes(assignment.getPartition().getId() << 20)
                        .setReadUnits(assignment.getPartition().getId() * UNITS)
                        .setWriteUnits(assignment.getPartition().getId() * UNITS / 2)
                        .setRange(assignment.getPartition().getRange());
                if (appliesRules) {
                    assignment.getRulesList().forEach(order -> replica.addRules(applied(order)));
                }
            }
            report.addReplicas(replica);
        }
        return report.build();
    }

    private static TableRulesReport applied(TableRulesOrder order) {
        return TableRulesReport.newBuilder()
                .setKeyspace(order.getKeyspace())
                .setVersion(order.getRules().getVersion())
                .setSettled(true)
                .build();
    }

    private Optional<String> leader(Assignment assignment) {
        String preferred = assignment.getPreferredLeader() + ".";
        List<String> candidates = members(assignment).stream().filter(running::contains).toList();
        return candidates.stream()
                .filter(each -> each.startsWith(preferred))
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    /// The initial members at first, then the last assigned configuration.
    private List<String> members(Assignment assignment) {
        List<String> said = List.copyOf(assignment.getMembersList());
        return groups.compute(
                assignment.getPartition().getId(),
                (partition, known) ->
                        !said.isEmpty()
                                ? said
                                : known != null
                                        ? known
                                        : assignment.getPartition().getReplicasList());
    }

    private String name() {
        return self.getId() + "." + self.getStorageId();
    }

    @Override
    public void close() {
        running.remove(name());
        thread.interrupt();
        control.close();
    }
}
