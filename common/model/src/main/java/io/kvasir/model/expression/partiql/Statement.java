package io.kvasir.model.expression.partiql;

import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.OperandRules;
import io.kvasir.model.expression.UpdateAction;
import io.kvasir.model.expression.partiql.StatementErrors.Wording;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.ItemOrder;
import java.util.List;
import java.util.Optional;

/// One parsed PartiQL statement with its parameters bound.
public sealed interface Statement {
    /// Returns the name of the target table.
    String table();

    /// Parses a statement, and rejects an invalid one in DynamoDB's words.
    ///
    /// @param parameters the values of the `?` placeholders, in order
    /// @throws InvalidArgumentException if the statement is malformed, or has more `?` than
    ///   parameters
    static Statement parse(String text, List<AttributeValue> parameters) {
        return new StatementParser(text, Wording.DYNAMODB, parameters, OperandRules::check)
                .statement();
    }

    /// Like [#parse], with errors that name the token, its line and column, and the remedy.
    static Statement parseExplained(String text, List<AttributeValue> parameters) {
        return new StatementParser(text, Wording.EXPLAINED, parameters, OperandRules::check)
                .statement();
    }

    /// Like [#parse], without checking the types of operands. It shows where the parameters are
    /// used while their values are still unknown.
    static Statement parseUnchecked(String text, List<AttributeValue> parameters) {
        return new StatementParser(text, Wording.DYNAMODB, parameters, condition -> {}).statement();
    }

    /// A SELECT statement.
    ///
    /// @param index the index to read instead of the table
    /// @param columns the select list; empty for `*`
    record Select(
            String table,
            Optional<String> index,
            List<Column> columns,
            Optional<Condition> where,
            List<Order> orders)
            implements Statement {
        public Select {
            columns = List.copyOf(columns);
            orders = List.copyOf(orders);
        }

        /// Returns the selected columns of an item, each under its own name.
        public Item project(Item item) {
            return Column.project(columns, item);
        }

        /// Plans the reads and filters of this statement.
        ///
        /// @param order the table's order, or the index's if the statement names one
        public SelectPlan plan(ItemOrder order) {
            return SelectPlan.of(this, order);
        }
    }

    /// A key attribute to sort by.
    record Order(String attribute, boolean descending) {}

    /// An INSERT of an item that must not exist yet.
    record Insert(String table, Item item) implements Statement {}

    record Update(
            String table,
            List<UpdateAction> actions,
            Optional<Condition> where,
            Returning returning)
            implements Statement {
        public Update {
            actions = List.copyOf(actions);
        }

        /// @throws InvalidArgumentException if the condition does not identify one item
        public KeyedCondition keyed(KeySchema schema) {
            return KeyedCondition.of(where, schema);
        }
    }

    record Delete(String table, Optional<Condition> where, Returning returning)
            implements Statement {
        /// @throws InvalidArgumentException if the condition does not identify one item
        public KeyedCondition keyed(KeySchema schema) {
            return KeyedCondition.of(where, schema);
        }
    }

    /// A condition check in a transaction: an item must meet the condition of `select`.
    record Exists(Select select) implements Statement {
        @Override
        public String table() {
            return select.table();
        }

        /// @throws InvalidArgumentException if the condition does not identify one item
        public KeyedCondition keyed(KeySchema schema) {
            return KeyedCondition.of(select.where(), schema);
        }
    }
}
