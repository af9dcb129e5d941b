package io.kvasir.bench.store;

import io.kvasir.bench.application.CartLine;
import io.kvasir.bench.workload.Shape;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.UpdateItem;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/// The Kvasir tables of the document workloads, one per shape.
final class DocumentTables {
    private static final String KEY = "k";
    private static final String COUNTER = "n";

    /// Enough that neighbouring items rarely compress each other.
    private static final int VALUES_EACH = 32;

    private final KvasirClient client;
    private final Map<Shape, List<AttributeValue>> values = new ConcurrentHashMap<>();

    DocumentTables(KvasirClient client) {
        this.client = client;
    }

    static String table(Shape shape) {
        return "Bench-" + shape.name().toLowerCase(Locale.ROOT);
    }

    void create(Shape shape) {
        KvasirStore.create(client, table(shape), KeySchema.of(KEY, KeyType.S));
    }

    void perform(StoreOperation.Shaped operation) {
        switch (operation) {
            case StoreOperation.PutShaped(Shape shape, long key, int counter) -> {
                AttributeValue value =
                        values.computeIfAbsent(shape, DocumentTables::valuesOf)
                                .get(Math.floorMod(counter, VALUES_EACH));
                Item item = key(key).with(COUNTER, AttributeValue.of(counter)).with("v", value);
                client.put(PutItem.into(table(shape), item));
            }
            case StoreOperation.Add(Shape shape, long key) -> client.update(add(shape, key));
            case StoreOperation.AddToBoth(long first, long second) ->
                    client.transactWrite(
                            TransactWrite.of()
                                    .update(add(Shape.TINY, first))
                                    .update(add(Shape.TINY, second)));
        }
    }

    /// Without the condition, an update of a missing item would succeed, and cheaply.
    private static UpdateItem add(Shape shape, long key) {
        return UpdateItem.in(table(shape), key(key))
                .add(COUNTER, AttributeValue.of(1))
                .onlyIf(Expression.exists(COUNTER));
    }

    private static Item key(long key) {
        return Item.of(KEY, AttributeValue.of(Keys.inHalfByParity(key)));
    }

    private static List<AttributeValue> valuesOf(Shape shape) {
        return IntStream.range(0, VALUES_EACH).mapToObj(seed -> value(shape, seed)).toList();
    }

    private static AttributeValue value(Shape shape, int seed) {
        if (shape.isNested()) {
            return KvasirApplications.list(CartLine.of(seed, shape.maps()));
        }
        byte[] bytes = new byte[shape.bytes()];
        new SplittableRandom(seed).nextBytes(bytes);
        return AttributeValue.of(Bytes.ofOwned(bytes));
    }
}
