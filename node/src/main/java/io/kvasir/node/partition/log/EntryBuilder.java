package io.kvasir.node.partition.log;

import io.kvasir.node.store.Mutation;
import java.util.ArrayList;
import java.util.List;

/// A size-limited accumulator of the mutations of one log entry.
public final class EntryBuilder {
    private final int bytesMax;
    private final int bytesOfOneMax;
    private final List<Mutation> mutations = new ArrayList<>(0);
    private int bytes = Entry.HEADER_BYTES_MAX;

    /// @param bytesMax the maximum encoded size of an entry
    /// @param bytesOfOneMax the maximum encoded size of an entry with a single evaluation
    public EntryBuilder(int bytesMax, int bytesOfOneMax) {
        this.bytesMax = bytesMax;
        this.bytesOfOneMax = bytesOfOneMax;
    }

    /// @param reservedBytes space to leave for `addLast`
    /// @return false if the mutations do not fit, in which case none is added
    public boolean tryAdd(List<Mutation> more, int reservedBytes) {
        long added = Entry.encodedBytes(more);
        if (bytes + added + reservedBytes > (isEmpty() ? bytesOfOneMax : bytesMax)) {
            return false;
        }
        bytes += (int) added;
        mutations.addAll(more);
        return true;
    }

    /// Adds the mutations for which `tryAdd` reserved space.
    public void addLast(List<Mutation> more) {
        mutations.addAll(more);
    }

    /// An upper bound on the encoded size so far.
    public int bytes() {
        return bytes;
    }

    public int bytesOfOneMax() {
        return bytesOfOneMax;
    }

    public List<Mutation> mutations() {
        return mutations;
    }

    public boolean isEmpty() {
        return mutations.isEmpty();
    }
}
