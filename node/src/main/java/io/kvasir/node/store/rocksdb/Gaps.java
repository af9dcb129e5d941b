package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An immutable, bounded set of gaps: disjoint key ranges without records. Losing a gap costs only
/// time. All ranges must have an end.
final class Gaps {
    static final int COUNT_MAX = 512;
    static final Gaps NONE = new Gaps(List.of(), 0);

    /// After this many splits only the outermost parts of a gap remain. Otherwise refilling a
    /// drained queue would leave a gap between every two items.
    private static final int SPLITS_MAX = 3;

    /// In key order.
    private final List<Gap> gaps;

    private final long changes;

    /// @param added orders the gaps for eviction
    /// @param first whether this is the lowest part of the range that was added
    /// @param last whether it is the highest part
    private record Gap(KeyRange keys, long added, int splits, boolean first, boolean last) {}

    private Gaps(List<Gap> gaps, long changes) {
        this.gaps = gaps;
        this.changes = changes;
    }

    /// Returns the first gap that a scan of the range meets, or null.
    @Nullable KeyRange first(KeyRange range, boolean backward) {
        int index = backward ? indexPast(range) - 1 : indexAt(range.start());
        return overlaps(index, range) ? gaps.get(index).keys : null;
    }

    /// Adds a range, merged with the gaps that it overlaps.
    Gaps with(KeyRange range) {
        int from = indexAt(range.start());
        int to = indexPast(range);
        KeyRange merged = range;
        if (from < to) {
            KeyRange lowest = gaps.get(from).keys;
            if (lowest.contains(range)) {
                return this;
            }
            merged =
                    new KeyRange(
                            Collections.min(List.of(range.start(), lowest.start())),
                            Collections.max(List.of(end(range), end(gaps.get(to - 1).keys))));
        }
        return replaced(from, to, List.of(new Gap(merged, changes, 0, true, true)));
    }

    /// Splits the gap that contains the key.
    Gaps without(Bytes key) {
        int index = indexAt(key);
        if (index == gaps.size() || !gaps.get(index).keys.contains(key)) {
            return this;
        }
        Gap gap = gaps.get(index);
        boolean keepsBoth = gap.splits < SPLITS_MAX;
        int splits = Math.min(gap.splits + 1, SPLITS_MAX);
        List<Gap> parts = new ArrayList<>();
        KeyRange below = gap.keys.behind(key, true);
        if (below != null && (keepsBoth || gap.first)) {
            parts.add(new Gap(below, gap.added, splits, gap.first, false));
        }
        KeyRange above = gap.keys.behind(key, false);
        if (above != null && (keepsBoth || gap.last)) {
            parts.add(new Gap(above, gap.added, splits, false, gap.last));
        }
        return replaced(index, index + 1, parts);
    }

    /// Drops the gaps that overlap the range.
    Gaps without(KeyRange range) {
        return new Gaps(gaps.stream().filter(gap -> !gap.keys.overlaps(range)).toList(), changes);
    }

    private Gaps replaced(int from, int to, List<Gap> replacement) {
        List<Gap> next = new ArrayList<>(gaps);
        next.subList(from, to).clear();
        next.addAll(from, replacement);
        if (next.size() > COUNT_MAX) {
            next.remove(Collections.min(next, Comparator.comparingLong(Gap::added)));
        }
        return new Gaps(next, changes + 1);
    }

    /// The index of the first gap that contains the key or lies above it.
    private int indexAt(Bytes key) {
        int low = 0;
        int high = gaps.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (end(gaps.get(middle).keys).compareTo(key) > 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /// The index of the first gap that lies entirely above the range.
    private int indexPast(KeyRange range) {
        int index = indexAt(end(range));
        return overlaps(index, range) ? index + 1 : index;
    }

    private boolean overlaps(int index, KeyRange range) {
        return index >= 0 && index < gaps.size() && gaps.get(index).keys.overlaps(range);
    }

    static Bytes end(KeyRange range) {
        return Objects.requireNonNull(range.end());
    }
}
