package io.kvasir.chaos.simulation.cluster;

import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.ReplicaExport;
import io.kvasir.replication.Member;
import io.kvasir.testkit.checker.ReplicaEquality;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.ReplicaChecksum;
import io.kvasir.testkit.history.ReplicaDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;

/// A replica comparison that runs after writes have stopped. It uses snapshots, as the comparison
/// in a real cluster does.
public final class ReplicaComparison {
    private ReplicaComparison() {}

    public static ReplicaChecksum checksum(String node, Replica replica) {
        ReplicaDigest digest = new ReplicaDigest();
        ReplicaExport.run(
                replica.store(),
                0,
                chunk -> {
                    digest.add(chunk);
                    return true;
                });
        return digest.done(replica.partition(), node);
    }

    /// Whether all replicas of each partition hold the same data.
    static Verdict equality(SimulatedNodes nodes, ScriptedControlPlane controlPlane) {
        if (!nodes.simulation.runUntil(
                () -> areAtOneIndex(nodes, controlPlane), SimulatedNodes.SOON)) {
            return new Verdict.Undecided("the replicas were never at one index");
        }
        List<ReplicaChecksum> checksums = new ArrayList<>();
        for (Replica leader : controlPlane.serving()) {
            replicas(nodes, leader)
                    .forEach((node, replica) -> checksums.add(checksum(node, replica)));
        }
        return new ReplicaEquality().check(History.of(List.of()).withChecksums(checksums));
    }

    private static boolean areAtOneIndex(SimulatedNodes nodes, ScriptedControlPlane controlPlane) {
        return controlPlane.serving().stream()
                .allMatch(leader ->
                        replicas(nodes, leader).values().stream()
                                        .map(replica -> replica.state().applied().index())
                                        .distinct()
                                        .count()
                                == 1);
    }

    /// The replicas of a leader's partition, by node.
    private static SequencedMap<String, Replica> replicas(SimulatedNodes nodes, Replica leader) {
        TreeMap<String, Replica> replicas = new TreeMap<>();
        for (Member member : leader.status().members()) {
            String node = member.replica().node().value();
            nodes.replicas(node)
                    .map(hosted -> hosted.get(leader.partition()))
                    .ifPresent(replica -> replicas.put(node, replica));
        }
        return replicas;
    }
}
