package io.kvasir.chaos.simulation.cluster;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.internal.v1.PartitionRef;

/// The address of a partition's leader, as a router's map holds it.
public record Route(String node, PartitionId partition, Epoch epoch, KeyRange range) {
    public static Route to(Replica leader) {
        return new Route(
                leader.leadership().leader().orElseThrow().node().value(),
                leader.partition(),
                leader.state().epoch(),
                leader.state().range());
    }

    public PartitionRef ref() {
        return PartitionRef.newBuilder().setId(partition.value()).setEpoch(epoch.value()).build();
    }
}
