package io.kvasir.client;

import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Conversions between the client's [TableIndex] and the model's [Index].
final class Indexes {
    private Indexes() {}

    /// @param table the table's partition key, which local indexes share
    static Index of(TableIndex index, List<KeyAttribute> table) {
        boolean isLocal = index.scope() == TableIndex.Scope.LOCAL;
        Index plain =
                new Index(
                        index.name(),
                        isLocal ? Index.Scope.LOCAL : Index.Scope.GLOBAL,
                        0,
                        new KeyspaceId(0),
                        isLocal && index.partitionKey().isEmpty() ? table : index.partitionKey(),
                        index.sortKey(),
                        projection(index),
                        Capacity.OnDemand.UNLIMITED,
                        Index.State.CREATING);
        return index.vector().map(plain::with).orElse(plain);
    }

    private static IndexProjection projection(TableIndex index) {
        if (index.showsAll()) {
            return IndexProjection.ALL;
        }
        return index.shows().isEmpty()
                ? IndexProjection.KEYS_ONLY
                : IndexProjection.include(index.shows());
    }

    static Map<String, IndexSettings> settings(List<Index> indexes) {
        Map<String, IndexSettings> settings = new LinkedHashMap<>();
        for (Index index : indexes) {
            if (index.isGlobal()) {
                settings.put(index.name(), new IndexSettings(index.capacity(), index.throughput()));
            }
        }
        return settings;
    }

    static TableIndex of(Index index) {
        return new TableIndex(
                index.name(),
                index.isGlobal() ? TableIndex.Scope.GLOBAL : TableIndex.Scope.LOCAL,
                index.partitionKey(),
                index.sortKey(),
                index.projection().kind() == IndexProjection.Kind.ALL,
                index.projection().attributes(),
                switch (index.state()) {
                    case CREATING -> TableIndex.State.CREATING;
                    case ACTIVE -> TableIndex.State.ACTIVE;
                    case DELETING -> TableIndex.State.DELETING;
                },
                index.vector());
    }
}
