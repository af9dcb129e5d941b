package io.kvasir.routing.request;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.TableName;
import io.kvasir.model.vector.PackedVector;
import java.util.List;

/// A request for the items of a vector index that are nearest to a vector.
///
/// @param topK the number of items to return
/// @param condition on the index's partition key and filter attributes; empty for none
/// @param projection an expression; empty for all projected attributes except the vector
public record SearchVectors(
        TableName table,
        String index,
        PackedVector vector,
        int topK,
        String condition,
        String projection,
        Substitutions substitutions,
        ReadOptions options)
        implements ReadRequest<SearchReply> {
    public SearchVectors {
        if (topK < 1 || topK > Limits.SEARCH_RESULTS_MAX) {
            throw new InvalidArgumentException(
                    "Provided TopK value '%d' is out of valid range. The value must be between 1 and %d inclusive"
                            .formatted(topK, Limits.SEARCH_RESULTS_MAX));
        }
    }

    @Override
    public List<TableName> tables() {
        return List.of(table);
    }
}
