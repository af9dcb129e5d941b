package io.kvasir.control.health;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableSize;
import java.util.Map;

/// The rules of a table that a replica has applied.
///
/// @param settled all that they entail for items that were there before is done
/// @param indexLagsMs by keyspace, how far global indexes are behind the partition; those that show
///   all of it are left out
/// @param localSizes by number, what the partition has in local indexes; where that is nothing they
///   are left out
/// @param backfilledBytes by keyspace, how much of the partition's items the backfills of global
///   indexes have gone through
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

    /// Where no index is behind, and local ones have nothing.
    public RulesReport(KeyspaceId keyspace, long version, boolean settled) {
        this(keyspace, version, settled, Map.of(), Map.of(), Map.of());
    }
}
