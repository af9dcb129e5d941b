package io.kvasir.routing.request;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/// The options that queries and scans share.
///
/// @param filter a condition on the items read; empty for none
/// @param projection an expression; empty for whole items
/// @param substitutions for all expressions of the request
/// @param limit the maximum number of items to evaluate, before the filter; 0 for as many as fit in
///   1 MB
/// @param exclusiveStartKey the `lastEvaluatedKey` of the previous page
/// @param countOnly return the count and no items
/// @param bytesMax the page ends with the item that takes the evaluated size to this limit
@RecordBuilder
public record PageOptions(
        String filter,
        String projection,
        Substitutions substitutions,
        int limit,
        Optional<Item> exclusiveStartKey,
        boolean countOnly,
        ReadOptions read,
        long bytesMax)
        implements PageOptionsBuilder.With {
    public static final PageOptions DEFAULT =
            new PageOptions(
                    "", "", Substitutions.NONE, 0, Optional.empty(), false, ReadOptions.EVENTUAL);

    public PageOptions {
        if (bytesMax < 1 || bytesMax > Limits.PAGE_BYTES_MAX) {
            throw new IllegalArgumentException("bytesMax is " + bytesMax);
        }
        if (limit < 0) {
            throw new InvalidArgumentException(
                    "limit is " + Integer.toUnsignedString(limit) + "; it must be 0 to 2147483647");
        }
    }

    /// Options with DynamoDB's page size.
    public PageOptions(
            String filter,
            String projection,
            Substitutions substitutions,
            int limit,
            Optional<Item> exclusiveStartKey,
            boolean countOnly,
            ReadOptions read) {
        this(
                filter,
                projection,
                substitutions,
                limit,
                exclusiveStartKey,
                countOnly,
                read,
                Limits.PAGE_BYTES_MAX);
    }

    public PageOptions startingAfter(Optional<Item> key) {
        return withExclusiveStartKey(key);
    }
}
