package io.kvasir.routing.execute.page;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.ItemCollections;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.PointedItem;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A merge of local index pointers from the partitions of an item range. It decides which part to
/// read next and which item comes next. Pointers are stored with their items, so only an item
/// collection that spans partitions has pointers in several parts.
public final class IndexParts {
    private final boolean backward;
    private final Function<KeyRange, Optional<Partition>> first;

    /// In read order. Each has buffered items or unread pointers.
    private final List<Part> parts = new ArrayList<>();

    /// An evaluated item that is not on the page yet.
    public record Found(
            Bytes pointer,
            int sizeBytes,
            int itemBytes,
            boolean passed,
            @Nullable ByteString item) {}

    /// The share of the range that one partition is assumed to hold.
    public static final class Part {
        private final Deque<Found> found = new ArrayDeque<>();
        private KeyRange keys;
        private @Nullable KeyRange pointers;

        private Part(KeyRange keys, KeyRange pointers) {
            this.keys = keys;
            this.pointers = pointers;
        }

        /// The key range of its items.
        public KeyRange keys() {
            return keys;
        }

        /// The unread pointers of a part that is due.
        public KeyRange pointers() {
            return Objects.requireNonNull(pointers);
        }
    }

    /// @param first finds the partition that holds the start of a range, according to the map
    public IndexParts(
            KeyRange keys,
            KeyRange pointers,
            boolean backward,
            Function<KeyRange, Optional<Partition>> first) {
        this.backward = backward;
        this.first = first;
        add(0, keys, pointers);
    }

    private void add(int at, KeyRange keys, KeyRange pointers) {
        KeyRange own = pointers.intersection(ItemCollections.around(keys));
        if (own != null) {
            parts.add(at, new Part(keys, own));
        }
    }

    /// The parts that must be read before the next item is known. Each lies in one partition.
    public List<Part> due() {
        List<Part> due = new ArrayList<>(0);
        int at = 0;
        while (at < parts.size()) {
            if (!isDue(at)) {
                at++;
            } else if (!splitAtPartitionEnd(at)) {
                due.add(parts.get(at++));
            }
        }
        return due;
    }

    private boolean isDue(int at) {
        Part part = parts.get(at);
        if (!part.found.isEmpty()) {
            return false;
        }
        Part next = nextPart();
        if (next != null) {
            return begins(part, next.found.getFirst().pointer());
        }
        return at == 0 || begins(part, horizon(parts.getFirst().pointers()));
    }

    /// Whether a part may have an item at or before this position.
    private boolean begins(Part part, @Nullable Bytes place) {
        KeyRange left = part.pointers();
        if (place == null) {
            return false;
        }
        return backward
                ? left.end() == null || left.end().compareTo(place) > 0
                : left.start().compareTo(place) <= 0;
    }

    /// The bound for the first reads, which go to all parts that share the first part's next
    /// collection.
    private @Nullable Bytes horizon(KeyRange left) {
        Bytes begin = backward ? left.end() : left.start();
        Bytes collection = begin == null ? null : ItemCollections.cutBy(begin);
        if (collection == null) {
            return begin;
        }
        return backward ? collection : collection.prefixEnd();
    }

    /// Splits a part at the end of the partition that holds its start.
    ///
    /// @return false if the part already lies in one partition
    private boolean splitAtPartitionEnd(int at) {
        Part part = parts.get(at);
        KeyRange own =
                first.apply(part.keys)
                        .map(partition -> partition.range().intersection(part.keys))
                        .orElse(part.keys);
        if (own.equals(part.keys)) {
            return false;
        }
        parts.remove(at);
        add(at, behind(part.keys, own), part.pointers());
        add(at, own, part.pointers());
        return true;
    }

    /// The remainder of `keys` after their first part.
    private KeyRange behind(KeyRange keys, KeyRange part) {
        return backward
                ? new KeyRange(keys.start(), part.start())
                : new KeyRange(Objects.requireNonNull(part.end()), keys.end());
    }

    /// Removes and returns the next item; null if none is left.
    public @Nullable Found next() {
        Part part = nextPart();
        if (part == null) {
            return null;
        }
        Found found = part.found.removeFirst();
        removeIfDone(part);
        return found;
    }

    private @Nullable Part nextPart() {
        Part next = null;
        for (Part part : parts) {
            if (!part.found.isEmpty() && (next == null || isBefore(part, next))) {
                next = part;
            }
        }
        return next;
    }

    private boolean isBefore(Part part, Part other) {
        int order = part.found.getFirst().pointer().compareTo(other.found.getFirst().pointer());
        return backward ? order > 0 : order < 0;
    }

    private void removeIfDone(Part part) {
        if (part.found.isEmpty() && part.pointers == null) {
            parts.remove(part);
        }
    }

    /// Whether these keys of a part are all that is left to read, so that no merge is needed.
    public boolean isAll(Part part, KeyRange keys) {
        return parts.size() == 1 && part.keys.equals(keys);
    }

    /// Adds a partition's response.
    ///
    /// @param keys the keys of the part that the partition held; fewer than requested after a split
    /// @param last the last pointer evaluated; null if all were read
    public void onResponse(Part part, KeyRange keys, ReadResponse reply, @Nullable Bytes last) {
        KeyRange requested = part.pointers();
        if (!keys.equals(part.keys)) {
            add(parts.indexOf(part) + 1, behind(part.keys, keys), requested);
            part.keys = keys;
        }
        part.pointers = last == null ? null : requested.behind(last, backward);
        int items = 0;
        for (PointedItem each : reply.getPointedList()) {
            boolean sent = each.getPassed() && reply.getItemsCount() > 0;
            part.found.addLast(
                    new Found(
                            ItemCodec.fromWire(each.getPointer()),
                            each.getSizeBytes(),
                            each.getItemBytes(),
                            each.getPassed(),
                            sent ? reply.getItems(items++).getItem() : null));
        }
        removeIfDone(part);
    }
}
