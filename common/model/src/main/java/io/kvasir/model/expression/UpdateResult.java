package io.kvasir.model.expression;

import io.kvasir.model.item.Item;
import java.util.List;

/// An item after an update.
///
/// @param item the item, or the part of it that the update was applied to
/// @param itemBytes the whole item's size by DynamoDB's rules
/// @param touched the update's target paths, whether or not their values changed
public record UpdateResult(Item item, long itemBytes, List<Path> touched) {
    public UpdateResult {
        touched = List.copyOf(touched);
    }

    /// Returns the new values at the touched paths, for UPDATED_NEW. `item` must be the whole item,
    /// because a removal shifts list elements that a partial one lacks.
    public Item updatedNew() {
        return Projection.of(touched).project(item);
    }

    /// Returns the old values at the touched paths, for UPDATED_OLD.
    ///
    /// @param old the item before the update; `Item.EMPTY` if there was none
    public Item updatedOld(Item old) {
        return Projection.of(touched).project(old);
    }
}
