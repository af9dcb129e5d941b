package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// A sweeper that deletes records referring to items outside the replica's range. Blocks on disk
/// I/O.
final class StraySweeps {
    private static final int KEYS_PER_WRITE_MAX = 4000;

    private StraySweeps() {}

    static void sweep(Replica replica, BackgroundPacer pacer) {
        PartitionState state = replica.state();
        boolean due =
                !state.tables().rules().isEmpty()
                        && StrayEntries.mayGo(state)
                        && replica.store().get(StrayEntries.MARK, Tier.DISK)
                                instanceof Lookup.Found;
        if (!due) {
            return;
        }
        boolean isClean = true;
        for (KeyRange place : StrayEntries.places(state.range())) {
            isClean = isClean && clean(replica, state, place, pacer.begin(Priority.NORMAL));
        }
        if (isClean) {
            var _ = replica.removeStrays(List.of(StrayEntries.MARK), state.epoch());
        }
    }

    /// @return false if the partition has changed meanwhile, or the node is stopping
    private static boolean clean(
            Replica replica, PartitionState state, KeyRange all, BackgroundPacer.Task task) {
        KeyRange place = all;
        List<Bytes> strays;
        do {
            strays = found(replica.store(), place, key -> !StrayEntries.isOf(state.range(), key));
            if (!replica.removeStrays(strays, state.epoch()) || !task.pause()) {
                return false;
            }
            if (!strays.isEmpty()) {
                place = new KeyRange(strays.getLast(), place.end());
            }
        } while (strays.size() == KEYS_PER_WRITE_MAX);
        return true;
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
                    return found.size() < KEYS_PER_WRITE_MAX;
                });
        return found;
    }

    /// Rarely true, because a sweep has usually run since the last split.
    static boolean mayHoldAny(PartitionStore store, PartitionState state) {
        return !state.pendingSplits().isEmpty()
                || store.get(StrayEntries.MARK, Tier.DISK) instanceof Lookup.Found;
    }

    /// Clears a neighbour's range before a merge. Leftovers of a split or an earlier attempt would
    /// otherwise be mistaken for merged records and kept.
    static void clear(PartitionStore store, KeyRange neighbour) {
        for (KeyRange place : StrayEntries.places(neighbour)) {
            List<Bytes> strays;
            do {
                strays = found(store, place, key -> StrayEntries.isOf(neighbour, key));
                store.write(strays.stream().<Mutation>map(Mutation.Delete::new).toList());
            } while (strays.size() == KEYS_PER_WRITE_MAX);
        }
    }
}
