package io.kvasir.control.observed;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableSize;
import java.util.Map;

/// The table rules that a replica has applied.
///
/// @param settled all work that the rules require for existing items is done
/// @param indexLagsMs lag of each global index, by keyspace; up-to-date indexes are omitted
/// @param localSizes size of each local index, by number; empty indexes are omitted
/// @param backfilledBytes bytes of items that each global index's backfill has scanned, by keyspace
public record RulesReport(
        KeyspaceId keyspace,
        long version,
        boolean settled,
        Map<Integer, Long> indexLagsMs,
        Map<Integer, TableSize> localSizes,
        Map<Integer, Long> backfilledBytes) {
    public RulesReport {
        indexLagsMs = Map.copyOf(indexLagsMs);
        localSizes = Map.copyOf(localSizes);
        backfilledBytes = Map.copyOf(backfilledBytes);
    }

    /// A report with no index lag and no local index data.
    public RulesReport(KeyspaceId keyspace, long version, boolean settled) {
        this(keyspace, version, settled, Map.of(), Map.of(), Map.of());
    }
}
