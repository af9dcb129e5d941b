package io.kvasir.node.partition.command;

import io.kvasir.model.Bytes;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.managed.BulkBatch;
import java.util.List;
import java.util.Optional;

/// A single-item write, as a leader evaluates it.
///
/// @param key the item's global key
/// @param token makes a retry return the first outcome
/// @param condition must hold for the current item, or the write fails
/// @param itemOnConditionFailure whether to return the current item if the condition fails
/// @param blind whether the caller does not need the current item's size
/// @param withExpired whether an expired item is visible until it is deleted, regardless of the
///   table's setting
/// @param returnedBytesMax the write is rejected if it would return more; 0 for no limit
public record WriteCommand(
        Bytes key,
        Optional<RequestToken> token,
        Change change,
        Optional<BoundCondition> condition,
        ReturnedAttributes returned,
        boolean itemOnConditionFailure,
        boolean blind,
        boolean withExpired,
        int returnedBytesMax)
        implements LeaderCommand {

    /// Creates a write that may return attributes of any size.
    public WriteCommand(
            Bytes key,
            Optional<RequestToken> token,
            Change change,
            Optional<BoundCondition> condition,
            ReturnedAttributes returned,
            boolean itemOnConditionFailure,
            boolean blind,
            boolean withExpired) {
        this(
                key,
                token,
                change,
                condition,
                returned,
                itemOnConditionFailure,
                blind,
                withExpired,
                0);
    }

    /// Creates a write that is not blind and does not see expired items.
    public WriteCommand(
            Bytes key,
            Optional<RequestToken> token,
            Change change,
            Optional<BoundCondition> condition,
            ReturnedAttributes returned,
            boolean itemOnConditionFailure) {
        this(key, token, change, condition, returned, itemOnConditionFailure, false, false);
    }

    /// Creates a write that does not see expired items.
    public WriteCommand(
            Bytes key,
            Optional<RequestToken> token,
            Change change,
            Optional<BoundCondition> condition,
            ReturnedAttributes returned,
            boolean itemOnConditionFailure,
            boolean blind) {
        this(key, token, change, condition, returned, itemOnConditionFailure, blind, false);
    }

    /// Whether the result is independent of the current item.
    public boolean needsNoItem() {
        return blind
                && change instanceof Change.Put
                && condition.isEmpty()
                && (returned == ReturnedAttributes.NONE);
    }

    @Override
    public List<Bytes> keys() {
        return List.of(key);
    }

    public sealed interface Change {
        /// @param attributes a serialized `kvasir.v1.Item`, stored without parsing
        /// @param sizeBytes the size by DynamoDB's rules
        record Put(Bytes attributes, int sizeBytes) implements Change {}

        /// @param key the key attributes, in case the update creates the item
        /// @param batch present if a bulk update sends the write
        record Update(BoundUpdate update, Item key, Optional<BulkBatch> batch) implements Change {
            public Update(BoundUpdate update, Item key) {
                this(update, key, Optional.empty());
            }
        }

        record Delete() implements Change {}
    }

    /// @param fingerprint a hash of the request, to distinguish a retry from another request with
    ///   the same token
    public record RequestToken(String text, long fingerprint) {}

    public enum ReturnedAttributes {
        NONE,
        ALL_OLD,
        UPDATED_OLD,
        ALL_NEW,
        UPDATED_NEW
    }
}
