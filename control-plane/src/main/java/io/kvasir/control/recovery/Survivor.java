package io.kvasir.control.recovery;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.ReplicaDetail;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A replica that holds data, as its node reported it.
record Survivor(ReplicaId replica, ReplicaReport report) {

    static SortedMap<PartitionId, List<Survivor>> byPartition(List<HeartbeatRequest> heartbeats) {
        SortedMap<PartitionId, List<Survivor>> found = new TreeMap<>();
        for (HeartbeatRequest heartbeat : heartbeats) {
            Node node = ClusterCodec.fromWire(heartbeat.getNode());
            for (ReplicaReport report : heartbeat.getReplicasList()) {
                boolean isVoter =
                        report.getRole() != ReplicaRole.STOPPED
                                && report.getRole() != ReplicaRole.LEARNER;
                if (isVoter && report.getAppliedIndex() > 0) {
                    Survivor survivor =
                            new Survivor(new ReplicaId(node.id(), node.storageId()), report);
                    found.computeIfAbsent(survivor.partition(), _ -> new ArrayList<>())
                            .add(survivor);
                }
            }
        }
        return found;
    }

    /// The damaged replicas, except those that are known to hold nothing.
    static List<Survivor> damaged(List<HeartbeatRequest> heartbeats) {
        List<Survivor> found = new ArrayList<>();
        for (HeartbeatRequest heartbeat : heartbeats) {
            Node node = ClusterCodec.fromWire(heartbeat.getNode());
            heartbeat.getDamagedList().stream()
                    .map(report -> new Survivor(new ReplicaId(node.id(), node.storageId()), report))
                    .filter(each ->
                            each.isSurveying()
                                    || each.lastIndex() > 0
                                    || (each.report.getDamage().getRecords() > 0
                                            && !each.report.getDamage().getStoreLost()))
                    .forEach(found::add);
        }
        return found;
    }

    boolean isDamaged() {
        return report.hasDamage();
    }

    boolean isSurveying() {
        return isDamaged() && !report.getDamage().getSurveyed();
    }

    /// The extent of the damage; 0 only for a sound replica.
    long harm() {
        return isDamaged()
                ? 1 + report.getDamage().getRecords() + report.getDamage().getLogEntries()
                : 0;
    }

    long lastIndex() {
        return Math.max(detail().getLastIndex(), report.getAppliedIndex());
    }

    /// The replica with the newest committed state.
    static Survivor mostApplied(List<Survivor> replicas) {
        return Collections.max(
                replicas, Comparator.comparingLong(each -> each.report.getAppliedIndex()));
    }

    PartitionId partition() {
        return new PartitionId(report.getPartition());
    }

    Epoch epoch() {
        return new Epoch(report.getEpoch());
    }

    KeyRange range() {
        return ClusterCodec.fromWire(report.getRange());
    }

    ReplicaDetail detail() {
        return report.getDetail();
    }

    List<ReplicaId> members() {
        return detail().getMembersList().stream().map(ReplicaId::parse).toList();
    }

    /// Whether it is a leader that has committed in its term.
    boolean leads() {
        return report.getMembersCount() > 0;
    }
}
