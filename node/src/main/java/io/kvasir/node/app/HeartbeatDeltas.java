package io.kvasir.node.app;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/// An encoder that omits from a heartbeat the tables that have not changed since the last
/// acknowledged one, its baseline. Not thread-safe.
final class HeartbeatDeltas {
    private long baseline;
    private Map<PartitionId, ReplicaSample> acknowledged = Map.of();

    /// Sends a heartbeat with the replicas, and repeats it in full if the control plane lacks its
    /// baseline, as after an election.
    Optional<HeartbeatResponse> exchange(
            HeartbeatRequest.Builder report,
            SequencedMap<PartitionId, ReplicaSample> replicas,
            Function<HeartbeatRequest.Builder, Optional<HeartbeatResponse>> send) {
        // A heartbeat with an inventory is sent in full, because disaster recovery reads it without
        // any earlier ones.
        if (report.hasInventory()) {
            baseline = 0;
        }
        Optional<HeartbeatResponse> response = send.apply(encoded(report, replicas));
        if (response.filter(HeartbeatResponse::getBaselineUnknown).isPresent()) {
            baseline = 0;
            response = send.apply(encoded(report, replicas));
        }
        if (response.isPresent()) {
            baseline = response.get().getBaseline();
            acknowledged = replicas;
        }
        return response;
    }

    private HeartbeatRequest.Builder encoded(
            HeartbeatRequest.Builder report, SequencedMap<PartitionId, ReplicaSample> replicas) {
        Map<PartitionId, ReplicaSample> known = baseline == 0 ? Map.of() : acknowledged;
        report.setBaseline(baseline).clearReplicas();
        replicas.forEach((partition, sample) ->
                report.addReplicas(
                        sample.since(known.getOrDefault(partition, ReplicaSample.NONE))));
        return report;
    }
}
