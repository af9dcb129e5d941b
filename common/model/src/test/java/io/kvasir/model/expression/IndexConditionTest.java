package io.kvasir.model.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.RandomRuns;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.expression.KeyCondition.Predicate;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.PlainTable;
import io.kvasir.model.table.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class IndexConditionTest {
    private static final Table TABLE =
            PlainTable.of(KeySchema.of("pk", KeyType.S, "sk", KeyType.N));

    private static final List<KeyType> TYPES = List.of(KeyType.S, KeyType.N, KeyType.B);

    /// Generates values with shared prefixes and suffixes, and with terminator bytes.
    private static AttributeValue value(KeyType type, RandomGenerator random) {
        return switch (type) {
            case S ->
                    AttributeValue.of(
                            List.of("a", "a\0", "a\0\1", "ab", "b", "\0").get(random.nextInt(6)));
            case N -> AttributeValue.of(random.nextInt(5) - 2);
            case B ->
                    AttributeValue.of(
                            Bytes.ofHex(
                                    List.of("00", "0001", "00ff", "ff", "ffff")
                                            .get(random.nextInt(5))));
        };
    }

    private static List<KeyAttribute> keys(String name, int count, RandomGenerator random) {
        List<KeyAttribute> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            keys.add(new KeyAttribute(name + i, TYPES.get(random.nextInt(3))));
        }
        return keys;
    }

    private static Predicate last(KeyAttribute key, RandomGenerator random) {
        AttributeValue operand = value(key.type(), random);
        AttributeValue other = value(key.type(), random);
        return switch (key.type() == KeyType.N ? random.nextInt(2) : random.nextInt(3)) {
            case 2 -> new Predicate.BeginsWith(operand);
            case 1 ->
                    Values.compare(operand, other) <= 0
                            ? new Predicate.Between(operand, other)
                            : new Predicate.Between(other, operand);
            default ->
                    new Predicate.Compare(
                            List.of(
                                            Comparator.EQUAL,
                                            Comparator.LESS,
                                            Comparator.LESS_OR_EQUAL,
                                            Comparator.GREATER,
                                            Comparator.GREATER_OR_EQUAL)
                                    .get(random.nextInt(5)),
                            operand);
        };
    }

    private static KeyCondition condition(ItemOrder order, RandomGenerator random) {
        LinkedHashMap<String, Predicate> predicates = new LinkedHashMap<>();
        for (KeyAttribute key : order.partitionKey()) {
            predicates.put(
                    key.name(), new Predicate.Compare(Comparator.EQUAL, value(key.type(), random)));
        }
        int sorted = random.nextInt(order.sortKey().size() + 1);
        for (int i = 0; i < sorted; i++) {
            KeyAttribute key = order.sortKey().get(i);
            predicates.put(
                    key.name(),
                    i == sorted - 1
                            ? last(key, random)
                            : new Predicate.Compare(Comparator.EQUAL, value(key.type(), random)));
        }
        return new KeyCondition(predicates);
    }

    private static Item item(ItemOrder order, RandomGenerator random) {
        Item item = Item.of("pk", value(KeyType.S, random)).with("sk", value(KeyType.N, random));
        for (List<KeyAttribute> keys : List.of(order.partitionKey(), order.sortKey())) {
            for (KeyAttribute key : keys) {
                item = item.with(key.name(), value(key.type(), random));
            }
        }
        return item;
    }

    @Test
    @Tag("long")
    void rangeContainsExactlyMatchingEntries() {
        RandomRuns.each(
                IndexConditionTest.class,
                3000,
                random -> {
                    Index index =
                            random.nextInt(4) == 0
                                    ? PlainTable.local(
                                            TABLE, "local", keys("l", 1, random).getFirst())
                                    : PlainTable.global(
                                            "global",
                                            keys("p", 1 + random.nextInt(4), random),
                                            keys("s", random.nextInt(5), random));
                    ItemOrder order = new ItemOrder(TABLE, Optional.of(index));
                    KeyCondition condition = condition(order, random);
                    KeyRange range = condition.range(order);
                    for (int i = 0; i < 20; i++) {
                        Item item = item(order, random);
                        Bytes key = order.key(item);
                        assertThat(range.contains(key))
                                .as("%s on %s", condition, item)
                                .isEqualTo(condition.matches(item.attributes()));
                        assertThat(order.attributes(key)).isEqualTo(item);
                    }
                });
    }
}
