package io.kvasir.bench.workload;

import io.kvasir.model.Bytes;
import java.util.List;

/// One operation on a store. Keys are numbers, which each store encodes in its own way.
public sealed interface StoreOperation {
    /// The consistency of a read.
    enum Freshness {
        /// Linearizable.
        STRONG,
        /// Possibly stale, from any replica.
        EVENTUAL
    }

    /// A write that creates or replaces an item.
    record Put(long key, Bytes value) implements StoreOperation {}

    record Get(long key, Freshness freshness) implements StoreOperation {}

    /// A read of an item followed by a write that replaces it.
    record ReadThenPut(long key, Bytes value, Freshness freshness) implements StoreOperation {}

    /// A write that creates an item in a collection; `place` is its sort key.
    record PutIn(long collection, long place, Bytes value) implements StoreOperation {}

    /// A range read of a collection in ascending order, starting at `place`.
    record ItemsFrom(long collection, long place, int count) implements StoreOperation {}

    /// The last items of a collection, descending.
    record Newest(long collection, int count) implements StoreOperation {}

    /// A conditional increment of a counter. The condition, an upper bound, always holds.
    record Count(long counter) implements StoreOperation {}

    /// An atomic write of several items.
    record PutAll(List<Long> keys, Bytes value) implements StoreOperation {}

    /// A transaction that decrements one item's balance and increments another's. Its condition, a
    /// bound on the first balance, always holds.
    record Transfer(long from, long to) implements StoreOperation {}

    /// One action of an application's user, which may take several requests.
    sealed interface UserAction extends StoreOperation {}

    record RenewSession(long session) implements UserAction {}

    /// @param readsBack whether to check the write with additional reads
    record ChangeCart(long cart, int line, boolean readsBack) implements UserAction {
        public static final int LINES = 100;
    }

    record Post(long feed) implements UserAction {}

    /// @param readsBack whether to wait until the index has the order
    record PlaceOrder(long product, long customer, boolean readsBack) implements UserAction {}

    /// An operation on the table that holds the items of one [Shape].
    sealed interface Shaped extends StoreOperation {}

    record PutShaped(Shape shape, long key, int counter) implements Shaped {}

    /// An increment of an existing item's counter.
    record Add(Shape shape, long key) implements Shaped {}

    /// A transaction that increments two tiny items, one in each half of the hash range.
    ///
    /// @param first an even key
    /// @param second an odd key
    record AddToBoth(long first, long second) implements Shaped {}

    /// An operation on a table that has a feature.
    sealed interface Featured extends StoreOperation {
        Feature feature();
    }

    /// A write that creates or replaces an item.
    ///
    /// @param place the item's sort key in a local index
    record PutWith(Feature feature, long key, long place, Bytes value) implements Featured {}

    /// An update of only the value attribute of an item.
    record UpdateWith(Feature feature, long key, Bytes value) implements Featured {}

    /// A write that completes when a default read of the table's global index returns the item.
    ///
    /// @param place unique among the writes of this key
    record PutUntilShown(long key, long place, Bytes value) implements Featured {
        @Override
        public Feature feature() {
            return Feature.GLOBAL_INDEX;
        }
    }

    /// A write of a new item that completes when a reader of the table's stream receives it.
    record PutUntilRead(long key, long place, Bytes value) implements Featured {
        @Override
        public Feature feature() {
            return Feature.STREAM_OF_KEYS;
        }
    }
}
