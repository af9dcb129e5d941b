package io.kvasir.sdk.reference;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.Item;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The observable response to one operation.
public sealed interface Response {
    /// The response to a get or a write: the returned item or attributes, if any.
    record One(Optional<Item> item) implements Response {}

    /// The response to a query: the items in order and, if `limit` was set, whether more follow.
    record Page(List<Item> items, int scanned, boolean more) implements Response {}

    /// The response to an index query: the items in order, grouped by sort key because the order of
    /// items with equal keys is undefined.
    record Runs(List<Set<Item>> runs) implements Response {
        /// @param ordered the items in index order
        public static Runs of(List<Item> ordered, String sortKey) {
            List<Set<Item>> runs = new ArrayList<>();
            Item before = Item.EMPTY;
            for (Item item : ordered) {
                if (!Objects.equals(item.get(sortKey), before.get(sortKey))) {
                    runs.add(new HashSet<>());
                }
                runs.getLast().add(item);
                before = item;
            }
            return new Runs(runs);
        }
    }

    /// The response to a scan or batch get. Its order is undefined, so the items are sorted by key.
    record Many(List<Item> items) implements Response {}

    /// The response to a transactional get: one result per key, in request order.
    record Each(List<Optional<Item>> items) implements Response {}

    /// @param message empty if any text is acceptable
    /// @param item the current item, if the request asked for it
    record Rejected(ErrorCode code, String message, Optional<Item> item) implements Response {}

    /// A canceled transaction, with a reason for each action: NONE, CONDITION_FAILED or
    /// INVALID_ARGUMENT.
    record Canceled(List<Optional<ErrorCode>> reasons) implements Response {}
}
