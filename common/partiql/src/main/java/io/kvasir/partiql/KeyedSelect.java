package io.kvasir.partiql;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.partiql.KeyedCondition;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.ReadOptions;
import java.util.List;
import java.util.Optional;

/// A SELECT of one item by its whole key.
public final class KeyedSelect {
    private final Statement.Select select;
    private final GetItem request;
    private final Optional<BoundCondition> rest;

    /// @throws InvalidArgumentException if the statement does not name one item, or calls functions
    ///   on its attributes, which DynamoDB also rejects
    public KeyedSelect(Statement.Select select, Table table, ReadOptions read) {
        SelectRun.requireIndex(select, table);
        if (select.index().isPresent()) {
            throw new InvalidArgumentException(
                    "This SELECT cannot read an index; specify one item by the table's primary key");
        }
        KeyedCondition keyed = new Statement.Exists(select).keyed(table.keySchema());
        if (keyed.rest().map(KeyedSelect::callsFunction).orElse(false)) {
            throw new InvalidArgumentException(
                    "A read of one item by its key cannot use functions in its WHERE clause");
        }
        this.select = select;
        this.request = new GetItem(table.name(), keyed.key(), read);
        this.rest = keyed.rest().map(condition -> new BoundCondition(condition, List.of()));
    }

    private static boolean callsFunction(Condition condition) {
        return switch (condition) {
            case Condition.Test test -> true;
            case Condition.And(List<Condition> terms) ->
                    terms.stream().anyMatch(KeyedSelect::callsFunction);
            case Condition.Or(List<Condition> terms) ->
                    terms.stream().anyMatch(KeyedSelect::callsFunction);
            case Condition.Not(Condition term) -> callsFunction(term);
            case Condition.Comparison comparison -> false;
            case Condition.Between between -> false;
            case Condition.In in -> false;
        };
    }

    /// A read of the whole item. The statement's other conditions are evaluated locally.
    public GetItem request() {
        return request;
    }

    /// Applies the statement's conditions and projection to the item that was found. Nothing stays
    /// decoded, because a batch keeps all its results, and a decoded item can take many times the
    /// memory of its bytes.
    public Optional<EncodedItem> result(Optional<EncodedItem> found) {
        if (rest.isEmpty() && select.columns().isEmpty()) {
            return found;
        }
        return found.map(item -> ItemCodec.fromBytes(item.bytes()))
                .filter(item -> rest.isEmpty() || rest.get().test(item))
                .map(item -> EncodedItem.of(ItemCodec.toBytes(select.project(item))));
    }
}
