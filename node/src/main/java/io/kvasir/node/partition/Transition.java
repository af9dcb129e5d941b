package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.store.Mutation;
import io.kvasir.replication.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// The deterministic effect of a committed log entry on a replica.
///
/// @param state the state after the entry
/// @param mutations the store mutations, ending with the new position; must be written atomically
/// @param ignored the reason why the entry has no effect; empty if it takes effect
public record Transition(PartitionState state, List<Mutation> mutations, Optional<String> ignored) {
    /// Decodes and applies an entry.
    public static Transition apply(
            PartitionState state,
            LogPosition position,
            Bytes bytes,
            ToLongFunction<KeyRange> locksWithin) {
        return apply(state, position, Entry.decode(bytes), locksWithin);
    }

    /// Applies an entry. It takes effect only on the state that it was evaluated on: in the same
    /// term and epoch, and directly after the same predecessor.
    ///
    /// @param locksWithin counts the store's locks in a range, before the entry
    public static Transition apply(
            PartitionState state,
            LogPosition position,
            Entry entry,
            ToLongFunction<KeyRange> locksWithin) {
        if (entry.term() != position.term() && !Safeguard.TERM_CHECK.isOff()) {
            return ignored(
                    state,
                    position,
                    "evaluated in term " + entry.term() + ", appended in " + position.term());
        }
        if (entry.after() != state.numberWithin(entry.term()) && !Safeguard.ORDER_CHECK.isOff()) {
            return ignored(
                    state,
                    position,
                    "evaluated after entry "
                            + entry.after()
                            + " of term "
                            + entry.term()
                            + ", which is at "
                            + state.numberWithin(entry.term()));
        }
        if (!entry.epoch().equals(state.epoch()) && !Safeguard.EPOCH_CHECK.isOff()) {
            return ignored(
                    state,
                    position,
                    "evaluated under epoch "
                            + entry.epoch().value()
                            + ", which is "
                            + state.epoch().value());
        }
        if (state.isSealed() && !unseals(entry)) {
            return ignored(state, position, "the partition is sealed for a merge");
        }
        PartitionState next = state.after(position, entry, locksWithin);
        List<Mutation> mutations = new ArrayList<>(entry.mutations().size() + 1);
        mutations.addAll(entry.mutations());
        // A split manifest contains its log position, which was unknown when the entry was built.
        mutations.addAll(next.splitMutations(state));
        mutations.add(next.appliedMutation());
        return new Transition(next, mutations, Optional.empty());
    }

    private static boolean unseals(Entry entry) {
        return entry.mutations().contains(new Mutation.Delete(PartitionState.MERGE));
    }

    /// Advances past a log position that holds no `Entry`.
    public static Transition skip(PartitionState state, LogPosition position) {
        PartitionState next = state.after(position);
        return new Transition(next, List.of(next.appliedMutation()), Optional.empty());
    }

    private static Transition ignored(PartitionState state, LogPosition position, String reason) {
        PartitionState next = state.after(position);
        return new Transition(next, List.of(next.appliedMutation()), Optional.of(reason));
    }
}
