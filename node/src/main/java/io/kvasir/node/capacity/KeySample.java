package io.kvasir.node.capacity;

import com.google.protobuf.ByteString;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.proto.internal.v1.KeyCount;
import io.kvasir.proto.internal.v1.KeyCounts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// A uniform sample (Vitter's algorithm R) of the keys of all requests since the last report.
final class KeySample {
    static final int SIZE = 1024;

    /// The most keys in a report. It is enough for every key with at least 5% of the requests.
    static final int REPORTED_MAX = 20;

    /// Rarer keys are not reported: their counts are mostly sampling noise.
    private static final double SHARE_MIN = 0.005;

    private final RandomGenerator random;
    private List<Entry> entries = new ArrayList<>();
    private long requests;

    /// @param key an item's global key, or the start of a query
    /// @param prefixBytes the length of the item collection's prefix in the key
    private record Entry(ByteString key, int prefixBytes, boolean isItem) {}

    KeySample(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /// Counts a request for one item.
    void addItem(ByteString key) {
        int prefixBytes = prefixBytes(key);
        if (prefixBytes > 0) {
            add(new Entry(key, prefixBytes, true));
        }
    }

    /// Counts a range read if it stays within one partition key, as a query does and a scan does
    /// not.
    void addRange(ByteString start, ByteString end) {
        int prefixBytes = prefixBytes(start);
        // The end of a whole collection is its prefix with the last byte incremented.
        if (prefixBytes > 0 && end.startsWith(start.substring(0, prefixBytes - 1))) {
            add(new Entry(start, prefixBytes, false));
        }
    }

    private synchronized void add(Entry entry) {
        requests++;
        if (entries.size() < SIZE) {
            entries.add(entry);
            return;
        }
        long slot = random.nextLong(requests);
        if (slot < SIZE) {
            entries.set((int) slot, entry);
        }
    }

    /// Returns the most frequent keys with estimated counts, and starts a new sample.
    KeyCounts drain() {
        List<Entry> sampled;
        long total;
        synchronized (this) {
            if (requests == 0) {
                return KeyCounts.getDefaultInstance();
            }
            sampled = entries;
            total = requests;
            entries = new ArrayList<>();
            requests = 0;
        }
        Map<ByteString, Integer> items = new LinkedHashMap<>();
        Map<ByteString, Integer> partitionKeys = new LinkedHashMap<>();
        for (Entry entry : sampled) {
            partitionKeys.merge(entry.key.substring(0, entry.prefixBytes), 1, Integer::sum);
            if (entry.isItem) {
                items.merge(entry.key, 1, Integer::sum);
            }
        }
        return KeyCounts.newBuilder()
                .setRequests(total)
                .addAllItems(mostFrequent(items, sampled.size(), total))
                .addAllPartitionKeys(mostFrequent(partitionKeys, sampled.size(), total))
                .build();
    }

    private static List<KeyCount> mostFrequent(
            Map<ByteString, Integer> counts, int sampled, long total) {
        return counts.entrySet().stream()
                .filter(count -> count.getValue() >= SHARE_MIN * sampled)
                .sorted(Map.Entry.<ByteString, Integer>comparingByValue().reversed())
                .limit(REPORTED_MAX)
                .map(count ->
                        KeyCount.newBuilder()
                                .setKey(count.getKey())
                                .setRequests(count.getValue() * total / sampled)
                                .build())
                .toList();
    }

    private static int prefixBytes(ByteString key) {
        return GlobalKey.itemCollectionBytes(key.asReadOnlyByteBuffer());
    }
}
