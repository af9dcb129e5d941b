package io.kvasir.formats.source;

import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.List;

/// A secondary index of the target table, or one that an input file defines.
///
/// @param projected the non-key attributes in the index; ignored if `projectsAll` is true
public record IndexDefinition(
        String name,
        List<KeyAttribute> partitionKey,
        List<KeyAttribute> sortKey,
        boolean projectsAll,
        List<String> projected) {
    public IndexDefinition {
        partitionKey = List.copyOf(partitionKey);
        sortKey = List.copyOf(sortKey);
        projected = List.copyOf(projected);
    }
}
