package io.kvasir.control.service;

import io.kvasir.control.log.CommandLog;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LevelUpgrade;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.recovery.ClusterRecovery;
import io.kvasir.control.recovery.QuorumRecovery;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.proto.v1.RecoverPartitionsResponse;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The handlers of disaster recovery requests. They run one at a time.
final class RecoveryCalls {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryCalls.class);

    private final LiveCluster cluster;
    private final LeaderGate gate;
    private final CommandLog commands;
    private final LastHeartbeats heartbeats;

    RecoveryCalls(
            LiveCluster cluster, LeaderGate gate, CommandLog commands, LastHeartbeats heartbeats) {
        this.cluster = cluster;
        this.gate = gate;
        this.commands = commands;
        this.heartbeats = heartbeats;
    }

    synchronized RecoverClusterResponse recoverCluster(RecoverClusterRequest request)
            throws InterruptedException {
        ClusterSnapshot snapshot = cluster.snapshot();
        if (!snapshot.state().isRecoverable()) {
            return intact(snapshot.state(), request.getMap().getCluster());
        }
        requireReports(snapshot);
        ClusterRecovery plan =
                ClusterRecovery.plan(request, heartbeats.recent(snapshot), snapshot.now());
        if (!request.getApply() || (plan.findings().getRisksCount() > 0 && !request.getForce())) {
            return plan.findings();
        }
        for (Command command : plan.commands()) {
            cluster.forgetReports();
            Calls.run(commands, gate, command);
        }
        LOG.warn(
                "Recovered cluster {}; accepted risks: {}",
                plan.finish().cluster(),
                plan.findings().getRisksList());
        return plan.findings().toBuilder().setRecovered(true).build();
    }

    private static RecoverClusterResponse intact(ClusterState state, long wanted) {
        ClusterId own =
                state.id()
                        .filter(id -> wanted == 0 || id.value() == wanted)
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.PRECONDITION_FAILED,
                                        "the control plane manages another cluster than the map's; only an empty one can be recovered"));
        return RecoverClusterResponse.newBuilder()
                .setClusterId(own.toString())
                .setNodes(state.nodes().size())
                .setPartitions(state.partitions().size())
                .setTables(state.tables().size())
                .addNotes("the control plane already has its state; nothing was changed")
                .setRecovered(true)
                .build();
    }

    synchronized RecoverPartitionsResponse recoverPartitions(RecoverPartitionsRequest request)
            throws InterruptedException {
        if (cluster.snapshot().state().isRecovering()) {
            throw ClusterGuard.recovering();
        }
        requireReports(cluster.snapshot());
        for (Command command : planner(cluster.snapshot()).committedChanges()) {
            Calls.run(commands, gate, command);
        }
        ClusterSnapshot snapshot = cluster.snapshot();
        QuorumRecovery planner = planner(snapshot);
        RecoverPartitionsResponse.Builder response = RecoverPartitionsResponse.newBuilder();
        if (request.getConfirmedCount() > 0) {
            List<Command> replacements =
                    request.getConfirmedList().stream()
                            .map(each -> confirmed(snapshot, planner, each))
                            .toList();
            for (Command command : replacements) {
                Calls.run(commands, gate, command);
                LOG.warn("Replaced a partition that had lost its quorum: {}", command);
            }
            return response.addAllPartitions(request.getConfirmedList()).build();
        }
        Set<PartitionEntry> named =
                request.getPartitionsList().stream()
                        .map(id -> OperatorCalls.entry(snapshot, id))
                        .collect(Collectors.toSet());
        // In key order, because the left side of a merge must be replaced first.
        for (PartitionEntry entry : snapshot.state().inKeyOrder()) {
            if (named.isEmpty() ? planner.obstacle(entry).isEmpty() : named.contains(entry)) {
                response.addPartitions(planner.propose(entry).description());
            }
        }
        return response.build();
    }

    private static Command confirmed(
            ClusterSnapshot snapshot, QuorumRecovery planner, PartitionRecovery confirmed) {
        PartitionEntry entry = OperatorCalls.entry(snapshot, confirmed.getPartition());
        QuorumRecovery.Proposal proposal = planner.propose(entry);
        if (proposal.description().getSurveying()) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "a damaged replica of "
                            + entry.id()
                            + " is still being read; review the recovery again");
        }
        if (!proposal.description().getSurvivor().equals(confirmed.getSurvivor())
                || !proposal.description().getSalvage().equals(confirmed.getSalvage())) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "the best replica of "
                            + entry.id()
                            + " has changed; review the recovery again");
        }
        return proposal.command();
    }

    private QuorumRecovery planner(ClusterSnapshot snapshot) {
        long own = snapshot.state().id().map(ClusterId::value).orElse(0L);
        return new QuorumRecovery(
                snapshot,
                heartbeats.recent(snapshot).stream()
                        .filter(each -> each.getCluster() == own)
                        .toList());
    }

    private static void requireReports(ClusterSnapshot snapshot) {
        if (snapshot.observed().isRecent(snapshot.nowNanos(), snapshot.silenceMax())) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "the control plane's leader is new, and is waiting for the nodes' reports");
        }
        if (snapshot.isBeginning()) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "the empty control plane is still starting: "
                            + LevelUpgrade.of(snapshot).waitsFor());
        }
    }
}
