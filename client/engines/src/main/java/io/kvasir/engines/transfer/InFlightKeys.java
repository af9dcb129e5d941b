package io.kvasir.engines.transfer;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys of writes in flight. Two records with the same key must not be in flight together,
/// because the later one in the file must win.
final class InFlightKeys {
    private final KeySchema schema;
    private final Set<List<AttributeValue>> keys = new HashSet<>();

    InFlightKeys(KeySchema schema) {
        this.schema = schema;
    }

    /// The key of an item.
    ///
    /// @throws InvalidArgumentException naming the key attribute that is missing
    List<AttributeValue> keyOf(Item item) {
        List<AttributeValue> key = new ArrayList<>(2);
        key.add(required(item, schema.partitionKey()));
        schema.sortKey().ifPresent(attribute -> key.add(required(item, attribute)));
        return key;
    }

    private static AttributeValue required(Item item, KeyAttribute attribute) {
        @Nullable AttributeValue value = item.get(attribute.name());
        if (value == null) {
            throw new InvalidArgumentException(
                    "the key attribute "
                            + attribute.name()
                            + " is missing; the record has: "
                            + (item.attributes().isEmpty()
                                    ? "no attributes"
                                    : String.join(", ", item.attributes().keySet())));
        }
        return value;
    }

    /// Waits until none of the keys is in flight, then acquires them all.
    synchronized void acquire(Collection<List<AttributeValue>> acquired)
            throws InterruptedException {
        while (acquired.stream().anyMatch(keys::contains)) {
            wait();
        }
        keys.addAll(acquired);
    }

    synchronized void release(Collection<List<AttributeValue>> released) {
        released.forEach(keys::remove);
        notifyAll();
    }
}
