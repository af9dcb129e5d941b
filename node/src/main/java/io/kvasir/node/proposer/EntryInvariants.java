package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.Descriptor;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.proposer.EntryChain.InFlight;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The checks of an entry before it is appended. They run only on the leader: a check of committed
/// entries would stop all replicas at once, and again at each start. None reads the store.
final class EntryInvariants {
    private EntryInvariants() {}

    /// @param others the number of earlier entries of its chain that are in flight
    /// @throws Invariant.Violation if the entry must not be appended
    static void check(InFlight proposal, int others) {
        boolean isExclusive = proposal.isExclusive();
        if (isExclusive ? others > 0 : proposal.chain().blocked) {
            throw Invariant.EXCLUSIVE_ENTRY.violated(
                    "entry %d (exclusive: %b) was evaluated with %d in flight"
                            .formatted(proposal.entry().number(), isExclusive, others));
        }
        checkVersion(proposal.state(), proposal.entry());
        checkMutations(proposal.state(), proposal.entry().mutations(), isExclusive);
    }

    /// Checks that versions do not decrease. The check is skipped if the last applied entry is of
    /// another term, because a deposed leader may already have applied its successor's higher
    /// versions.
    private static void checkVersion(PartitionState state, Entry entry) {
        if (state.applied().term() == entry.term() && entry.hybridTime() < state.hybridTime()) {
            throw Invariant.VERSION_ORDER.violated(
                    "version " + entry.hybridTime() + " follows " + state.hybridTime());
        }
    }

    private static void checkMutations(
            PartitionState state, List<Mutation> mutations, boolean isExclusive) {
        List<KeyRange> removals = new ArrayList<>(0);
        for (Mutation mutation : mutations) {
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) -> {
                    checkKey(state, key);
                    Descriptor next = Descriptor.of(key, value);
                    if (next != null) {
                        checkDescriptor(state.descriptor(), next, isExclusive);
                    }
                }
                case Mutation.Delete(Bytes key, _) -> checkKey(state, key);
                case Mutation.DeleteRange(Bytes start, Bytes end) -> {
                    if (start.compareTo(end) < 0) {
                        removals.add(new KeyRange(start, end));
                    }
                }
            }
        }
        if (!removals.isEmpty()) {
            checkRemovals(state, removals, new HashSet<>(mutations));
        }
    }

    private static void checkKey(PartitionState state, Bytes storeKey) {
        if (!Space.ITEM.holds(storeKey) && !Space.TXN.holds(storeKey)) {
            return;
        }
        boolean isOwned =
                Space.isWithin(state.range(), storeKey)
                        || (state.merging().orElse(null) instanceof Merging.Receiving receiving
                                && Space.isWithin(receiving.range(), storeKey));
        if (!isOwned) {
            throw Invariant.KEY_OWNERSHIP.violated(
                    "key "
                            + GlobalKey.shown(Space.inner(storeKey))
                            + " is outside "
                            + state.range());
        }
    }

    private static void checkDescriptor(Descriptor before, Descriptor next, boolean isExclusive) {
        if (!isExclusive
                || !next.partition().equals(before.partition())
                || !next.epoch().equals(before.epoch().next())) {
            throw Invariant.EPOCH_ORDER.violated(
                    "%s follows %s (exclusive: %b)".formatted(next, before, isExclusive));
        }
    }

    private static void checkRemovals(
            PartitionState state, List<KeyRange> removals, Set<Mutation> entry) {
        KeyRange items = Space.ITEM.range(state.range());
        for (KeyRange removal : removals) {
            boolean hasItems = removal.overlaps(items);
            Space space = hasItems ? Space.ITEM : Space.CHANGE;
            if ((hasItems || removal.overlaps(space.all())) && !dropsTable(entry, space, removal)) {
                throw Invariant.RANGE_DELETION.violated(
                        "%s records of %s would be deleted without their table, in %s"
                                .formatted(space, state.range(), removal));
            }
        }
    }

    /// Whether the store keys all belong to one table, which the entry marks as dropped.
    private static boolean dropsTable(Set<Mutation> entry, Space space, KeyRange removal) {
        if (removal.start().length() <= GlobalKey.KEYSPACE_BYTES) {
            return false;
        }
        KeyspaceId table = GlobalKey.keyspaceOf(Space.inner(removal.start()));
        return space.range(GlobalKey.keyspaceRange(table)).contains(removal)
                && entry.contains(PartitionState.droppedMutation(table));
    }
}
