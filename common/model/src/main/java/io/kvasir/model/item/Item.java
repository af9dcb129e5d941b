package io.kvasir.model.item;

import io.kvasir.model.collection.FrozenMap;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// An immutable item or key: attribute names and values, in insertion order.
///
/// ```java
/// Item key = Item.of("Id", AttributeValue.of("ada"));
/// Item user = key.with("Born", AttributeValue.of(1815));
/// ```
public record Item(SequencedMap<String, AttributeValue> attributes) {
    public static final Item EMPTY = new Item(FrozenMap.empty());

    public Item {
        attributes = FrozenMap.copyOf(attributes);
    }

    public static Item of(String name, AttributeValue value) {
        return new Item(new FrozenMap.Builder<AttributeValue>(1).put(name, value).build());
    }

    /// Returns the value of an attribute, or null if the item lacks it.
    public @Nullable AttributeValue get(String name) {
        return attributes.get(name);
    }

    public boolean isEmpty() {
        return attributes.isEmpty();
    }

    /// Returns a copy with one attribute added or replaced.
    public Item with(String name, AttributeValue value) {
        var changed = new FrozenMap.Builder<AttributeValue>(attributes.size() + 1);
        attributes.forEach(changed::put);
        return new Item(changed.put(name, value).build());
    }

    /// Returns a copy without one attribute.
    public Item without(String name) {
        LinkedHashMap<String, AttributeValue> changed = new LinkedHashMap<>(attributes);
        changed.remove(name);
        return new Item(changed);
    }
}
