package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An immutable, bounded set of gaps: disjoint key ranges that hold no records except the few that
/// they list. Losing a gap costs only time. All ranges must have an end.
final class Gaps {
    static final int COUNT_MAX = 512;

    /// The limit for the listed keys of all gaps together.
    static final int LISTED_MAX = 1024;

    static final Gaps NONE = new Gaps(List.of(), 0, 0);

    /// In key order.
    private final List<Gap> gaps;

    private final int listedCount;
    private final long changes;

    /// @param listed the keys that may have a record, in order
    /// @param added orders the gaps for eviction
    /// @param first whether this is the lowest part of the range that was added
    /// @param last whether it is the highest part
    private record Gap(KeyRange keys, List<Bytes> listed, long added, boolean first, boolean last) {
        /// The number of listed keys below a key.
        int rank(Bytes key) {
            int found = Collections.binarySearch(listed, key);
            return found < 0 ? -found - 1 : found;
        }

        /// The empty parts at the ends of the range that was added. Keeping inner parts too would
        /// leave useless gaps all over a queue that is refilled.
        List<Gap> ends() {
            List<Gap> parts = new ArrayList<>();
            KeyRange below = keys.behind(listed.getFirst(), true);
            if (below != null && first) {
                parts.add(new Gap(below, List.of(), added, true, false));
            }
            KeyRange above = keys.behind(listed.getLast(), false);
            if (above != null && last) {
                parts.add(new Gap(above, List.of(), added, false, true));
            }
            return parts;
        }
    }

    private Gaps(List<Gap> gaps, int listedCount, long changes) {
        this.gaps = gaps;
        this.listedCount = listedCount;
        this.changes = changes;
    }

    /// Returns the first gap that a scan of the range meets, or null.
    @Nullable KeyRange first(KeyRange range, boolean backward) {
        int index = backward ? indexPast(range) - 1 : indexAt(range.start());
        return overlaps(index, range) ? gaps.get(index).keys : null;
    }

    /// The keys that may have a record, in order.
    ///
    /// @param part a range within one gap
    List<Bytes> listed(KeyRange part) {
        Gap gap = gaps.get(indexAt(part.start()));
        return gap.listed.subList(gap.rank(part.start()), gap.rank(end(part)));
    }

    boolean listsAny() {
        return listedCount > 0;
    }

    /// Whether one gap shows that the range has no records.
    boolean isEmpty(KeyRange range) {
        KeyRange gap = first(range, false);
        return gap != null && gap.contains(range) && listed(range).isEmpty();
    }

    /// Adds a range without records, merged with the gaps that it overlaps.
    Gaps with(KeyRange range) {
        int from = indexAt(range.start());
        int to = indexPast(range);
        KeyRange merged = range;
        List<Bytes> listed = new ArrayList<>();
        if (from < to) {
            Gap lowest = gaps.get(from);
            Gap highest = gaps.get(to - 1);
            merged =
                    new KeyRange(
                            Collections.min(List.of(range.start(), lowest.keys.start())),
                            Collections.max(List.of(end(range), end(highest.keys))));
            listed.addAll(lowest.listed.subList(0, lowest.rank(range.start())));
            listed.addAll(highest.listed.subList(highest.rank(end(range)), highest.listed.size()));
        }
        return replaced(from, to, List.of(new Gap(merged, listed, changes, true, true)));
    }

    /// Lists a key, if it lies in a gap.
    Gaps withRecord(Bytes key) {
        return listing(key, true);
    }

    Gaps withoutRecord(Bytes key) {
        return listing(key, false);
    }

    private Gaps listing(Bytes key, boolean exists) {
        int index = indexAt(key);
        if (index == gaps.size() || !gaps.get(index).keys.contains(key)) {
            return this;
        }
        Gap gap = gaps.get(index);
        int found = Collections.binarySearch(gap.listed, key);
        if ((found >= 0) == exists) {
            return this;
        }
        List<Bytes> listed = new ArrayList<>(gap.listed);
        if (exists) {
            listed.add(-found - 1, key);
        } else {
            listed.remove(found);
        }
        return replaced(
                index,
                index + 1,
                List.of(new Gap(gap.keys, listed, gap.added, gap.first, gap.last)));
    }

    /// Drops the gaps that overlap the range.
    Gaps without(KeyRange range) {
        List<Gap> rest = gaps.stream().filter(gap -> !gap.keys.overlaps(range)).toList();
        return new Gaps(rest, countListed(rest), changes);
    }

    private Gaps replaced(int from, int to, List<Gap> replacement) {
        List<Gap> next = new ArrayList<>(gaps);
        next.subList(from, to).clear();
        next.addAll(from, replacement);
        int count = listedCount - countListed(gaps.subList(from, to)) + countListed(replacement);
        return new Gaps(next, count, changes + 1).bounded();
    }

    private Gaps bounded() {
        if (listedCount > LISTED_MAX) {
            Gap fullest = Collections.max(gaps, Comparator.comparingInt(gap -> gap.listed.size()));
            int index = indexAt(fullest.keys.start());
            return replaced(index, index + 1, fullest.ends());
        }
        return gaps.size() > COUNT_MAX
                ? without(Collections.min(gaps, Comparator.comparingLong(Gap::added)).keys)
                : this;
    }

    private static int countListed(List<Gap> some) {
        int count = 0;
        for (Gap gap : some) {
            count += gap.listed.size();
        }
        return count;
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
