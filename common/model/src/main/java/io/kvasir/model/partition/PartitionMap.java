package io.kvasir.model.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable map of the partitions that exactly cover the key space, sorted by range for binary
/// search.
public final class PartitionMap {
    private final List<Partition> partitions;

    private PartitionMap(List<Partition> partitions) {
        this.partitions = partitions;
    }

    /// @throws InvalidArgumentException if the ranges leave a gap or overlap
    public static PartitionMap of(Collection<Partition> partitions) {
        List<Partition> sorted = new ArrayList<>(partitions);
        sorted.sort(Comparator.comparing(partition -> partition.range().start()));
        @Nullable Bytes next = Bytes.EMPTY;
        for (Partition partition : sorted) {
            if (next == null || !partition.range().start().equals(next)) {
                throw new InvalidArgumentException(
                        "the partition map does not tile the key space: partition "
                                + partition.id()
                                + " begins at "
                                + GlobalKey.shown(partition.range().start())
                                + ", but the previous partition ends at "
                                + (next == null
                                        ? "the end of the key space"
                                        : GlobalKey.shown(next)));
            }
            next = partition.range().end();
        }
        if (next != null) {
            throw new InvalidArgumentException(
                    "the partition map does not tile the key space: its last partition ends at "
                            + GlobalKey.shown(next));
        }
        return new PartitionMap(List.copyOf(sorted));
    }

    public List<Partition> partitions() {
        return partitions;
    }

    /// Returns the partition that holds `key`.
    public Partition at(Bytes key) {
        return partitions.get(indexOf(key));
    }

    private int indexOf(Bytes key) {
        int low = 0;
        int high = partitions.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (partitions.get(middle).range().start().compareTo(key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// Returns the partitions that overlap `range`, in order.
    public List<Partition> overlapping(KeyRange range) {
        int from = indexOf(range.start());
        int to = from;
        while (to < partitions.size() && partitions.get(to).range().overlaps(range)) {
            to++;
        }
        return partitions.subList(from, to);
    }
}
