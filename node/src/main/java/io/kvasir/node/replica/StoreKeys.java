package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lookups of the keys at the ends of a range. They block on disk I/O.
final class StoreKeys {
    private StoreKeys() {}

    static Optional<Bytes> first(StoreReader store, KeyRange range) {
        return next(store, range, Direction.FORWARD);
    }

    static Optional<Bytes> last(StoreReader store, KeyRange range) {
        return next(store, range, Direction.BACKWARD);
    }

    private static Optional<Bytes> next(StoreReader store, KeyRange range, Direction direction) {
        List<Bytes> found = new ArrayList<>(1);
        store.scan(
                range,
                direction,
                Tier.ONCE,
                (key, _) -> {
                    found.add(key);
                    return false;
                });
        return found.stream().findFirst();
    }
}
