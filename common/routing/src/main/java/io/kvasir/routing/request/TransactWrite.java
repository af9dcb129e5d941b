package io.kvasir.routing.request;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import java.util.List;

/// A request for atomic writes and checks of distinct items.
///
/// @param clientRequestToken makes retries within 10 minutes idempotent; empty for none
public record TransactWrite(List<Action> actions, String clientRequestToken)
        implements WriteRequest<TransactionOutcome> {
    /// One action. Tokens of the single requests are ignored.
    public sealed interface Action {
        record Put(PutItem request) implements Action {}

        record Update(UpdateItem request) implements Action {}

        record Delete(DeleteItem request) implements Action {}

        /// @param options with the condition that the item must meet
        record Check(TableName table, Item key, WriteOptions options) implements Action {}

        default TableName table() {
            return switch (this) {
                case Put put -> put.request().table();
                case Update update -> update.request().table();
                case Delete delete -> delete.request().table();
                case Check check -> check.table();
            };
        }

        default WriteOptions options() {
            return switch (this) {
                case Put put -> put.request().options();
                case Update update -> update.request().options();
                case Delete delete -> delete.request().options();
                case Check check -> check.options();
            };
        }

        default boolean returnsValues() {
            return options().returnValues() != ReturnValues.NONE;
        }

        /// Returns the global key of the action's item.
        ///
        /// @throws io.kvasir.model.error.InvalidArgumentException if the key does not fit the table
        default Bytes globalKey(Table table) {
            return switch (this) {
                case Put put -> ItemKeys.ofItem(table, put.request().item()::get);
                case Update update -> ItemKeys.ofKey(table, update.request().key());
                case Delete delete -> ItemKeys.ofKey(table, delete.request().key());
                case Check check -> ItemKeys.ofKey(table, check.key());
            };
        }
    }

    public TransactWrite {
        actions = List.copyOf(actions);
    }

    @Override
    public List<TableName> tables() {
        return DataRequest.tablesOf(actions, Action::table);
    }
}
