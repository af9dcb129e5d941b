package io.kvasir.routing.request;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.ItemSize;
import io.soabase.recordbuilder.core.RecordBuilder;

/// The options of a single-item write.
///
/// @param condition an expression that the current item must meet; empty for none
/// @param substitutions for the condition and the update expression
/// @param returnItemOnConditionFailure return the current item with CONDITION_FAILED
/// @param clientRequestToken makes a retry return the first outcome; if empty, a write with an
///   unknown outcome is never resent
/// @param exactCapacity always count the table's indexes in the capacity units, and for a put the
///   replaced item
/// @param collectionBytes report the size of the item collection, if the table has local indexes
@RecordBuilder
public record WriteOptions(
        String condition,
        Substitutions substitutions,
        ReturnValues returnValues,
        boolean returnItemOnConditionFailure,
        String clientRequestToken,
        boolean exactCapacity,
        boolean collectionBytes)
        implements WriteOptionsBuilder.With {
    public static final WriteOptions DEFAULT =
            new WriteOptions("", Substitutions.NONE, ReturnValues.NONE, false, "", true, false);

    /// Without the size of the item collection.
    public WriteOptions(
            String condition,
            Substitutions substitutions,
            ReturnValues returnValues,
            boolean returnItemOnConditionFailure,
            String clientRequestToken,
            boolean exactCapacity) {
        this(
                condition,
                substitutions,
                returnValues,
                returnItemOnConditionFailure,
                clientRequestToken,
                exactCapacity,
                false);
    }

    public WriteOptions {
        int bytes = ItemSize.utf8Length(clientRequestToken);
        if (bytes > Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "client_request_token has "
                            + bytes
                            + " bytes; the limit is "
                            + Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX);
        }
    }

    public WriteOptions withCondition(String text, Substitutions placeholders) {
        return withCondition(text).withSubstitutions(placeholders);
    }
}
