package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// A sweeper that runs a [StrayPass] once in each epoch of a replica. Blocks on disk I/O;
/// single-threaded.
final class StraySweeps {
    private final Map<PartitionId, StrayPass> passes = new ConcurrentHashMap<>();
    private final BackgroundPacer pacer;

    StraySweeps(BackgroundPacer pacer) {
        this.pacer = pacer;
    }

    void forget(PartitionId partition) {
        passes.remove(partition);
    }

    /// @return whether another step can follow at once
    boolean step(Replica replica, Compactor compactor) {
        PartitionState state = replica.state();
        // An empty replica does not know its range yet, and a damaged one is kept for salvage.
        if (state.applied().index() == 0
                || replica.quarantine().isPresent()
                || !StrayEntries.mayGo(state)
                || StrayEntries.isClean(replica.store(), state)) {
            forget(replica.partition());
            return false;
        }
        StrayPass pass = passes.get(replica.partition());
        if (pass == null || !pass.isFor(replica, state)) {
            pass = new StrayPass(replica, state, StrayPass.SLICE_BYTES_MAX);
            passes.put(replica.partition(), pass);
        }
        return pass.step(pacer.begin(Priority.NORMAL), compactor);
    }

    private static List<Bytes> found(
            PartitionStore store, KeyRange place, Predicate<Bytes> isStray) {
        List<Bytes> found = new ArrayList<>();
        store.scan(
                place,
                Direction.FORWARD,
                Tier.BULK,
                (key, value) -> {
                    if (isStray.test(key)) {
                        found.add(key);
                    }
                    return found.size() < StrayPass.KEYS_PER_WRITE_MAX;
                });
        return found;
    }

    /// Whether the store may contain strays. That is rare, because a sweep has usually cleaned it
    /// since the last split.
    static boolean mayHoldAny(PartitionStore store, PartitionState state) {
        return !StrayEntries.mayGo(state) || !StrayEntries.isClean(store, state);
    }

    /// Clears a neighbour's range before a merge. Leftovers of a split or an earlier attempt would
    /// otherwise be mistaken for merged records and kept.
    static void clear(PartitionStore store, KeyRange neighbour) {
        for (KeyRange place : StrayEntries.places(neighbour)) {
            List<Bytes> strays;
            do {
                strays = found(store, place, key -> StrayEntries.isOf(neighbour, key));
                store.write(strays.stream().<Mutation>map(Mutation.Delete::new).toList());
            } while (strays.size() == StrayPass.KEYS_PER_WRITE_MAX);
        }
    }
}
