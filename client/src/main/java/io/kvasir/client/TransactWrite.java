package io.kvasir.client;

import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A request to write and check distinct items atomically. Immutable: each method returns a
/// modified copy.
///
/// ```java
/// client.transactWrite(
///         TransactWrite.of()
///                 .put(PutItem.into("Orders", order).onlyIfAbsent("Id"))
///                 .update(UpdateItem.in("Stock", key).add("Count", AttributeValue.of(-1))));
/// ```
///
/// @param actions 1 to 100 actions, whose return values are in [TransactResult#items()]
/// @param clientRequestToken the idempotency token; if empty, the client generates one unless it
///   was built without tokens
/// @param timeout empty for the client's default
public record TransactWrite(
        List<Action> actions, Optional<String> clientRequestToken, Optional<Duration> timeout) {
    /// A write or a condition check within a transaction.
    public sealed interface Action {
        record Put(PutItem request) implements Action {}

        record Update(UpdateItem request) implements Action {}

        record Delete(DeleteItem request) implements Action {}

        /// A condition check.
        ///
        /// @param returnItem whether the cancellation reason includes the current item
        record Check(String table, Item key, Expression condition, boolean returnItem)
                implements Action {}
    }

    public TransactWrite {
        actions = List.copyOf(actions);
    }

    public static TransactWrite of(Action... actions) {
        return new TransactWrite(List.of(actions), Optional.empty(), Optional.empty());
    }

    public TransactWrite put(PutItem request) {
        return with(new Action.Put(request));
    }

    public TransactWrite update(UpdateItem request) {
        return with(new Action.Update(request));
    }

    public TransactWrite delete(DeleteItem request) {
        return with(new Action.Delete(request));
    }

    /// Adds a condition on an item that the transaction does not modify.
    public TransactWrite check(String table, Item key, Expression condition) {
        return with(new Action.Check(table, key, condition, false));
    }

    public TransactWrite with(Action action) {
        List<Action> more = new ArrayList<>(actions);
        more.add(action);
        return new TransactWrite(more, clientRequestToken, timeout);
    }

    /// Sets the idempotency token, 1 to 36 bytes. Within 10 minutes, the same transaction with the
    /// same token is applied once, whichever process sends it.
    public TransactWrite token(String token) {
        return new TransactWrite(actions, Optional.of(token), timeout);
    }

    public TransactWrite timeout(Duration duration) {
        return new TransactWrite(actions, clientRequestToken, Optional.of(duration));
    }
}
