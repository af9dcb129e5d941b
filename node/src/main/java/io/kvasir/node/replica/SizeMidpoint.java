package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A search for the key that splits a range's stored bytes roughly in half.
public final class SizeMidpoint {
    /// Ranges up to this size are scanned; larger ones use the store's size estimates.
    static final long SCANNED_BYTES_MAX = 8L << 20;

    private static final int SAMPLES_MAX = 4096;
    private static final int HALVINGS_MAX = 512;
    private static final int NEAR_ENOUGH = 32;

    private SizeMidpoint() {}

    /// @return a stored key that is not the first in the range; empty if there is none
    public static Optional<Bytes> of(PartitionStore store, KeyRange range) {
        Bytes first = edge(store, Space.ITEM.range(range), Direction.FORWARD);
        Bytes last = edge(store, Space.ITEM.range(range), Direction.BACKWARD);
        if (first == null || last == null || first.compareTo(last) >= 0) {
            return Optional.empty();
        }
        KeyRange items = new KeyRange(first, last.successor());
        long bytes = store.storedBytes(items);
        Optional<Bytes> found =
                bytes > SCANNED_BYTES_MAX
                        ? Optional.of(estimated(store, first, last, bytes))
                        : counted(store, items);
        return found.map(Space::inner);
    }

    /// Scans the range, halving the sampling rate whenever the sample is full.
    private static Optional<Bytes> counted(PartitionStore store, KeyRange items) {
        List<Bytes> keys = new ArrayList<>();
        List<Long> below = new ArrayList<>();
        long[] counts = {0, 0, 1};
        store.scan(
                items,
                Direction.FORWARD,
                Tier.BULK,
                (key, value) -> {
                    if (counts[0]++ % counts[2] == 0) {
                        keys.add(key);
                        below.add(counts[1]);
                    }
                    counts[1] += key.length() + value.length();
                    if (keys.size() == SAMPLES_MAX) {
                        thin(keys);
                        thin(below);
                        counts[2] *= 2;
                    }
                    return true;
                });
        for (int i = 1; i < keys.size(); i++) {
            if (below.get(i) >= counts[1] / 2 || i == keys.size() - 1) {
                return Optional.of(keys.get(i));
            }
        }
        return Optional.empty();
    }

    private static <T> void thin(List<T> samples) {
        List<T> kept = new ArrayList<>();
        for (int i = 0; i < samples.size(); i += 2) {
            kept.add(samples.get(i));
        }
        samples.clear();
        samples.addAll(kept);
    }

    /// Bisects until about half of the bytes lie below. The bounds are always stored keys, so the
    /// number of steps does not depend on the length of a common prefix.
    private static Bytes estimated(PartitionStore store, Bytes first, Bytes last, long bytes) {
        Bytes low = first;
        Bytes high = last;
        Bytes cut = last;
        for (int i = 0; i < HALVINGS_MAX && low.compareTo(high) < 0; i++) {
            Bytes middle = between(low, high);
            cut =
                    Objects.requireNonNullElse(
                            edge(store, new KeyRange(middle, high.successor()), Direction.FORWARD),
                            high);
            long below = store.storedBytes(new KeyRange(first, cut));
            if (Math.abs(below - bytes / 2) <= bytes / NEAR_ENOUGH) {
                break;
            }
            if (below < bytes / 2) {
                low = cut;
            } else {
                high =
                        Objects.requireNonNullElse(
                                edge(store, new KeyRange(low, middle), Direction.BACKWARD), low);
            }
        }
        return cut;
    }

    /// A key above `low` and at most `high`, halfway at the first byte in which they differ.
    private static Bytes between(Bytes low, Bytes high) {
        int at = Arrays.mismatch(low.array(), high.array());
        byte[] middle = Arrays.copyOf(high.array(), at + 1);
        int lower = at < low.length() ? Byte.toUnsignedInt(low.array()[at]) : -1;
        middle[at] = (byte) ((lower + Byte.toUnsignedInt(middle[at]) + 1) / 2);
        return Bytes.ofOwned(middle);
    }

    /// The first stored key in a direction.
    private static @Nullable Bytes edge(PartitionStore store, KeyRange items, Direction direction) {
        List<Bytes> found = new ArrayList<>();
        store.scan(
                items,
                direction,
                Tier.DISK,
                (key, value) -> {
                    found.add(key);
                    return false;
                });
        return found.isEmpty() ? null : found.getFirst();
    }
}
