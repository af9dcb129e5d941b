package io.kvasir.chaos.demo;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A series of incompressible, write-once items, and a check of a scan against those that were
/// acknowledged. An item's content derives from its number. Thread-safe.
final class NumberedItems {
    static final String KEY = "id";
    private static final int DIFFERENCES_MAX = 10;

    private final String prefix;
    private final int itemBytes;
    private final BitSet acknowledged = new BitSet();
    private final BitSet seen = new BitSet();
    private final BitSet wrong = new BitSet();

    NumberedItems(String prefix, int itemBytes) {
        this.prefix = prefix;
        this.itemBytes = itemBytes;
    }

    Item item(int number) {
        byte[] filling = new byte[itemBytes];
        new SplittableRandom(((long) prefix.hashCode() << Integer.SIZE) + number)
                .nextBytes(filling);
        return Item.of(KEY, AttributeValue.of(prefix + number))
                .with("filling", AttributeValue.of(Bytes.ofOwned(filling)));
    }

    /// The first `count` numbers, in the order in which a table stores their items.
    int[] inKeyOrder(int count) {
        return IntStream.range(0, count)
                .boxed()
                .sorted(Comparator.comparing(this::storedKey))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private Bytes storedKey(int number) {
        return GlobalKey.itemCollection(new KeyspaceId(0), Bytes.utf8(prefix + number));
    }

    synchronized void acknowledge(int number) {
        acknowledged.set(number);
    }

    synchronized int acknowledged() {
        return acknowledged.cardinality();
    }

    /// Takes an item of the scan, unless it belongs to another series.
    void scanned(Item item) {
        if (item.get(KEY) instanceof AttributeValue.StringValue key
                && key.value().startsWith(prefix)) {
            int number = Integer.parseInt(key.value().substring(prefix.length()));
            boolean intact = item.equals(item(number));
            synchronized (this) {
                wrong.set(number, !intact || seen.get(number));
                seen.set(number);
            }
        }
    }

    /// The first items that the scan omitted, repeated or changed.
    synchronized List<String> differences() {
        return Stream.concat(
                        acknowledged.stream()
                                .filter(number -> !seen.get(number))
                                .mapToObj(number -> prefix + number + " is missing"),
                        wrong.stream()
                                .mapToObj(number -> prefix + number + " is changed or repeated"))
                .limit(DIFFERENCES_MAX)
                .toList();
    }
}
