package io.kvasir.sdk.reference;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import java.util.Optional;

/// A structured request. Both the request sent to the system under test and the reference response
/// derive from it.
public sealed interface Request {
    /// A request that addresses a single item and may change it.
    sealed interface Write extends Request {
        String table();

        Optional<Condition> condition();
    }

    record Get(String table, Item key, boolean strong) implements Request {}

    record Put(
            String table,
            Item item,
            Optional<Condition> condition,
            Returned returned,
            boolean itemOnFailure)
            implements Write {}

    record Delete(
            String table,
            Item key,
            Optional<Condition> condition,
            Returned returned,
            boolean itemOnFailure)
            implements Write {}

    record Modify(
            String table,
            Item key,
            Update update,
            Optional<Condition> condition,
            Returned returned,
            boolean itemOnFailure)
            implements Write {}

    record Query(
            String table,
            AttributeValue partitionKey,
            Optional<SortCondition> sort,
            Optional<Condition> filter,
            boolean forward,
            int limit)
            implements Request {}

    /// A query of a secondary index.
    ///
    /// @param pageItems the page size, or 0 for the server's default
    record IndexQuery(
            String table,
            ReferenceIndex index,
            AttributeValue partitionKey,
            Optional<SortCondition> sort,
            Optional<Condition> filter,
            boolean forward,
            int pageItems)
            implements Request {}

    record Scan(String table, Optional<Condition> filter, int segments) implements Request {}

    record BatchGet(String table, List<Item> keys) implements Request {}

    record BatchWrite(String table, List<Item> puts, List<Item> deletes) implements Request {}

    record TransactGet(String table, List<Item> keys) implements Request {}

    /// An atomic group of puts, deletes, updates and condition checks on distinct items.
    record TransactWrite(List<Write> writes) implements Request {}

    /// A condition check, valid only inside a `TransactWrite`.
    record Check(String table, Item key, Optional<Condition> condition) implements Write {}

    /// The `ReturnValues` option of a write.
    enum Returned {
        NONE,
        ALL_OLD,
        UPDATED_OLD,
        ALL_NEW,
        UPDATED_NEW
    }

    /// A condition on the sort key of a query.
    sealed interface SortCondition {
        record Compare(Condition.Comparison comparison, AttributeValue value)
                implements SortCondition {}

        record Between(AttributeValue low, AttributeValue high) implements SortCondition {}

        record BeginsWith(AttributeValue prefix) implements SortCondition {}
    }
}
