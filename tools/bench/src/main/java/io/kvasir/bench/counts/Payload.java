package io.kvasir.bench.counts;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// The attributes of an item, apart from its keys.
enum Payload {
    /// One string of 1 KB.
    SMALL,
    /// One string of 64 KB.
    LARGE,
    /// A list of 100 maps, 5 KB in all.
    DOCUMENT,
    /// 60 attributes of various types, with text outside ASCII. It shows whether a gain is general,
    /// so do not tune the code to it.
    MIXED;

    Item attributes(RandomGenerator random) {
        return switch (this) {
            case SMALL -> Item.of("v", AttributeValue.of(text(random, 1000)));
            case LARGE -> Item.of("v", AttributeValue.of(text(random, 64_000)));
            case DOCUMENT ->
                    Item.of(
                            "v",
                            new ListValue(
                                    IntStream.range(0, 100).mapToObj(_ -> line(random)).toList()));
            case MIXED -> mixed(random);
        };
    }

    private static AttributeValue line(RandomGenerator random) {
        return new MapValue(
                Item.of("product", AttributeValue.of(text(random, 20)))
                        .with("count", AttributeValue.of(random.nextInt(10)))
                        .with("price", price(random))
                        .attributes());
    }

    private static Item mixed(RandomGenerator random) {
        Item item = Item.EMPTY;
        for (int i = 0; i < 10; i++) {
            item =
                    item.with(
                                    "name" + i,
                                    AttributeValue.of("Grüße, 世界 \"" + text(random, 12) + "\"\n"))
                            .with("price" + i, price(random))
                            .with("time" + i, AttributeValue.of(random.nextLong()))
                            .with("flag" + i, AttributeValue.of(random.nextBoolean()))
                            .with(
                                    "tags" + i,
                                    AttributeValue.setOfStrings(
                                            List.of(text(random, 5), text(random, 6))))
                            .with("line" + i, line(random));
        }
        return item;
    }

    private static AttributeValue price(RandomGenerator random) {
        return AttributeValue.of(Decimal.parse(random.nextInt(1000) + ".95"));
    }

    private static String text(RandomGenerator random, int length) {
        return new String(random.ints(length, 'a', 'z' + 1).toArray(), 0, length);
    }
}
