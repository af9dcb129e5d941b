package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// The `ChangeRing`s of one replica, by keyspace. A replica that no cache polls has none, and its
/// writes cost nothing extra.
public final class ChangeRings {
    private final Map<Integer, ChangeRing> rings = new ConcurrentHashMap<>();
    private final LongSupplier visibleIndex;

    /// @param visibleIndex must reach an entry's index before that entry is recorded here
    ChangeRings(LongSupplier visibleIndex) {
        this.visibleIndex = visibleIndex;
    }

    /// Starts to record a keyspace's changes. Nobody may poll the ring before this returns.
    void attach(KeyspaceId keyspace, ChangeRing ring) {
        rings.put(keyspace.value(), ring);
        // Register the ring before reading the index. An entry that is applied concurrently is then
        // either recorded, or at or below the index up to which the ring reports changes as
        // missing.
        ring.forgetUpTo(visibleIndex.getAsLong());
    }

    /// Stops recording into the ring, whose polls are incomplete from now on.
    void detach(KeyspaceId keyspace, ChangeRing ring) {
        ring.forgetUpTo(Long.MAX_VALUE);
        rings.remove(keyspace.value(), ring);
    }

    /// Whether the ring records this replica's changes.
    boolean isAttached(KeyspaceId keyspace, ChangeRing ring) {
        return ring.equals(rings.get(keyspace.value()));
    }

    /// Records the mutations of an entry, before it counts as applied.
    void record(long index, List<Mutation> mutations) {
        if (rings.isEmpty()) {
            return;
        }
        for (Mutation mutation : mutations) {
            switch (mutation) {
                case Mutation.Put(Bytes key, _) -> record(index, key);
                case Mutation.Delete(Bytes key, _) -> record(index, key);
                case Mutation.DeleteRange(Bytes start, Bytes end) ->
                        recordRange(index, new KeyRange(start, end));
            }
        }
    }

    private void record(long index, Bytes key) {
        if (!Space.ITEM.holds(key)
                || key.length() <= GlobalKey.KEYSPACE_BYTES + GlobalKey.HASH_BYTES) {
            return;
        }
        int keyspace = Space.keyspace(key);
        ChangeRing ring = rings.get(keyspace);
        if (ring != null) {
            ring.add(index, key);
            if (ring.isAbandoned()) {
                detach(new KeyspaceId(keyspace), ring);
            }
        }
    }

    private void recordRange(long index, KeyRange deleted) {
        rings.forEach((keyspace, ring) -> {
            if (Space.ITEM
                    .range(GlobalKey.keyspaceRange(new KeyspaceId(keyspace)))
                    .overlaps(deleted)) {
                ring.forgetUpTo(index);
            }
        });
    }

    /// Records that a snapshot replaces the store, before it counts as applied.
    void recordSnapshot(long index) {
        rings.values().forEach(ring -> ring.forgetUpTo(index));
    }
}
