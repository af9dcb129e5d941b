package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.LogProgress;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.Transition;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.LogSalvage;
import java.util.Objects;
import java.util.Optional;

/// An applier of a partition's log to a copy of its store. An entry normally takes effect only
/// directly after the one that it was evaluated on; here it also does if that one is missing.
final class LogReplay implements LogSalvage.Reader {
    private final PartitionStore store;
    private PartitionState state;

    /// The last gap holds entries of this term, with numbers in this closed range.
    private long gapTerm = -1;

    private long gapFrom;
    private long gapTo;

    LogReplay(PartitionStore store) {
        this.store = store;
        this.state = Objects.requireNonNull(PartitionStateMachine.load(store));
    }

    PartitionState state() {
        return state;
    }

    @Override
    public void accept(LogPosition position, Bytes bytes, boolean resumes) {
        Entry entry = Entry.decode(bytes);
        if (resumes) {
            gapTerm = entry.term();
            gapFrom = state.numberWithin(gapTerm);
            gapTo = entry.after();
        }
        if (entry.term() == gapTerm && entry.after() >= gapFrom && entry.after() <= gapTo) {
            state =
                    state.in(entry.epoch(), state.range())
                            .withMerging(Optional.empty())
                            .withProgress(
                                    new LogProgress(
                                            state.applied(),
                                            gapTerm,
                                            entry.after(),
                                            state.hybridTime()));
        }
        Transition next =
                Transition.apply(state, position, bytes, range -> Splits.locksWithin(store, range));
        store.write(next.mutations());
        state = next.state();
    }
}
