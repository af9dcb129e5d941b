package io.kvasir.bench.counts;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.fill.Writers;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// The tables of one [Payload]: a plain one, one with a GSI, and one with a stream. Their items
/// have the partition key `k`, the sort key `p` and the counter `n`.
///
/// @param attributes what all items have in common
record Tables(Payload payload, Item attributes) {
    static final String INDEX = "by-group";
    private static final int COLLECTIONS = 32;
    private static final int WRITERS = 8;

    Tables(Payload payload) {
        this(payload, payload.attributes(new SplittableRandom(1)));
    }

    String plain() {
        return "Counts" + payload;
    }

    String indexed() {
        return plain() + "Indexed";
    }

    String streamed() {
        return plain() + "Streamed";
    }

    void create(KvasirClient client) throws Exception {
        KeySchema schema = KeySchema.of("k", KeyType.S, "p", KeyType.N);
        client.createTable(plain(), schema);
        client.createTable(indexed(), schema, List.of(TableIndex.global(INDEX, "g", KeyType.S)));
        client.createTable(
                streamed(),
                schema,
                List.of(),
                Optional.of(new StreamSettings(StreamView.NEW_AND_OLD_IMAGES)));
        Writers.each(
                0,
                COLLECTIONS,
                WRITERS,
                number -> {
                    for (int place = 0; place < Operation.PAGE_ITEMS; place++) {
                        Item item = item(key(collection(number), place), 0);
                        for (String table : List.of(plain(), indexed(), streamed())) {
                            client.put(PutItem.into(table, item));
                        }
                    }
                });
    }

    /// The keys of consecutive items in a random collection.
    static List<Item> keys(RandomGenerator random, int count) {
        AttributeValue collection = collection(random);
        int first = random.nextInt(Operation.PAGE_ITEMS - count + 1);
        return IntStream.range(first, first + count)
                .mapToObj(place -> key(collection, place))
                .toList();
    }

    static Item key(RandomGenerator random) {
        return keys(random, 1).getFirst();
    }

    /// A key that has no item.
    static Item newKey(RandomGenerator random) {
        return key(AttributeValue.of("new-" + random.nextLong()), 0);
    }

    static AttributeValue collection(RandomGenerator random) {
        return collection(random.nextLong(COLLECTIONS));
    }

    /// An item that differs from the stored one, so that no write can be skipped.
    Item item(Item key, RandomGenerator random) {
        return item(key, random.nextInt());
    }

    private Item item(Item key, int counter) {
        var all = new LinkedHashMap<>(key.attributes());
        all.put("g", key.attributes().firstEntry().getValue());
        all.put("n", AttributeValue.of(counter));
        all.putAll(attributes.attributes());
        return new Item(all);
    }

    private static AttributeValue collection(long number) {
        return AttributeValue.of("collection-" + number);
    }

    private static Item key(AttributeValue collection, int place) {
        return Item.of("k", collection).with("p", AttributeValue.of(place));
    }
}
