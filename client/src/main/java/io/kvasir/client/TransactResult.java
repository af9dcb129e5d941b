package io.kvasir.client;

import io.kvasir.model.item.Item;
import java.util.List;
import java.util.Optional;

/// The result of a committed transaction. Transactions do not advance sessions: use a strong read
/// to see their writes.
///
/// @param items one entry for each read, in order, which is empty if the item does not exist. If a
///   write requested return values, one entry for each action, or none at all if they are
///   unavailable: after a retry of a committed transaction, also an automatic one, or above 4 MB
public record TransactResult(List<Optional<Item>> items, ReplyInfo info) {
    public TransactResult {
        items = List.copyOf(items);
    }
}
