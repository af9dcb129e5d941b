package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;

/// The local record that keeps a replica quarantined across restarts, once a scrub has outvoted it.
/// Its checksums may all be valid, so no read would notice that its items are wrong.
///
/// The record names the replica. A salvage or a split can copy it to another partition's store,
/// where it means nothing. Snapshots are installed without it, because a replica that is rebuilt on
/// the same disk has the same name.
final class QuarantineMark {
    static final Bytes KEY = PartitionState.meta("quarantined");

    private QuarantineMark() {}

    static Mutation.Put of(PartitionId partition, ReplicaId replica) {
        Bytes value =
                Bytes.ofOwned(new byte[Checksum.BYTES])
                        .concat(Bytes.utf8(partition.value() + " " + replica));
        return new Mutation.Put(KEY, Checksum.seal(KEY, value.array()));
    }

    /// Whether the store has this replica's mark. Reads from disk.
    static boolean isIn(StoreReader store, PartitionId partition, ReplicaId replica) {
        return store.get(KEY, Tier.DISK) instanceof Lookup.Found(Bytes value)
                && value.equals(of(partition, replica).value());
    }
}
