package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BinarySet;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberSet;
import io.kvasir.model.item.AttributeValue.StringSet;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A generator of items, and of variants that are equal to them or almost so.
record RandomItems(RandomGenerator random) {
    private static final List<String> NAMES = List.of("a", "b", "ä", "", "doc");
    private static final List<String> TEXTS = List.of("", "1", "x", "é", "😀", "y".repeat(200));
    private static final int DEPTH_MAX = 3;

    /// Returns an item with the key `pk`, and mostly with the string `by` and the vector `v`. Its
    /// `text` and `zeros` can each make it so large that its numbers are stored with exponents.
    Item item() {
        Item item =
                new Item(entries(DEPTH_MAX))
                        .with("pk", AttributeValue.of("p"))
                        .with("by", AttributeValue.of(pick(TEXTS)))
                        .with("v", new ListValue(List.of(component(), component())));
        if (random.nextInt(8) == 0) {
            item = item.with("text", AttributeValue.of("t".repeat(random.nextInt(120, 140) << 10)));
        }
        if (random.nextInt(8) == 0) {
            AttributeValue number = AttributeValue.of(Decimal.parse("1E125"));
            int count = random.nextInt(900, 1100);
            item = item.with("zeros", new ListValue(Collections.nCopies(count, number)));
        }
        return item;
    }

    /// Some are different numbers that round to the same float.
    private AttributeValue component() {
        return AttributeValue.of(Decimal.parse(pick(List.of("1000", "1000.00000001", "0.001"))));
    }

    /// Returns an item in another order, which often also differs in one or two places.
    Item variant(Item item) {
        SequencedMap<String, AttributeValue> attributes = varied(item.attributes());
        attributes.put("pk", AttributeValue.of("p"));
        return switch (random.nextInt(8)) {
            case 0 -> new Item(attributes).without("text");
            case 1 ->
                    new Item(attributes)
                            .with("v", new ListValue(List.of(component(), component())));
            default -> new Item(attributes);
        };
    }

    private AttributeValue varied(AttributeValue value) {
        if (isRare()) {
            return value(0);
        }
        return switch (value) {
            case ListValue(var elements) when elements.size() < 10 -> {
                List<AttributeValue> list = new ArrayList<>(elements);
                list.replaceAll(this::varied);
                yield new ListValue(isRare() ? list.reversed() : resized(list, () -> value(0)));
            }
            case MapValue(var entries) -> new MapValue(varied(entries));
            case StringSet(var set) -> AttributeValue.setOfStrings(varied(set, () -> pick(TEXTS)));
            case NumberSet(var set) -> AttributeValue.setOfNumbers(varied(set, this::number));
            case BinarySet(var set) -> AttributeValue.setOfBinaries(varied(set, this::binary));
            default -> value;
        };
    }

    private SequencedMap<String, AttributeValue> varied(SequencedMap<String, AttributeValue> map) {
        SequencedMap<String, AttributeValue> varied = new LinkedHashMap<>();
        for (String name : resized(reordered(map.keySet()), () -> pick(NAMES))) {
            varied.put(name, map.containsKey(name) ? varied(map.get(name)) : value(0));
        }
        return varied;
    }

    private <T> List<T> varied(Collection<T> set, Supplier<T> element) {
        return resized(reordered(set), element).stream().distinct().toList();
    }

    private <T> List<T> reordered(Collection<T> elements) {
        List<T> list = new ArrayList<>(elements);
        if (random.nextInt(3) == 0) {
            Collections.shuffle(list, random);
        }
        return list;
    }

    private <T> List<T> resized(List<T> list, Supplier<T> element) {
        if (isRare()) {
            list.add(element.get());
        }
        if (isRare() && list.size() > 1) {
            list.remove(random.nextInt(list.size()));
        }
        return list;
    }

    private boolean isRare() {
        return random.nextInt(30) == 0;
    }

    private SequencedMap<String, AttributeValue> entries(int depth) {
        SequencedMap<String, AttributeValue> entries = new LinkedHashMap<>();
        some(0, () -> pick(NAMES)).forEach(name -> entries.put(name, value(depth)));
        return entries;
    }

    private AttributeValue value(int depth) {
        return switch (random.nextInt(depth == 0 ? 8 : 14)) {
            case 0 -> AttributeValue.of(pick(TEXTS));
            case 1 -> AttributeValue.of(number());
            case 2 -> AttributeValue.of(binary());
            case 3 -> AttributeValue.of(random.nextBoolean());
            case 4 -> new AttributeValue.NullValue();
            case 5 -> AttributeValue.setOfStrings(some(1, () -> pick(TEXTS)));
            case 6 -> AttributeValue.setOfNumbers(some(1, this::number));
            case 7 -> AttributeValue.setOfBinaries(some(1, this::binary));
            case 8, 9, 10 -> new ListValue(some(0, () -> value(depth - 1)));
            default -> new MapValue(entries(depth - 1));
        };
    }

    private Decimal number() {
        long digits = random.nextLong() >> random.nextInt(Long.SIZE);
        int scale = random.nextBoolean() ? random.nextInt(-5, 6) : random.nextInt(-100, 130);
        return new Decimal(BigDecimal.valueOf(digits, scale));
    }

    private Bytes binary() {
        return Bytes.utf8(pick(TEXTS));
    }

    private <T> List<T> some(int countMin, Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(countMin, 5)).distinct().toList();
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
