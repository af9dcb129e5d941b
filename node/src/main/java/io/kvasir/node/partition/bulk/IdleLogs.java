package io.kvasir.node.partition.bulk;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;
import java.util.Map;

/// The checks that a table's change log ends at a position. They seek, and decode no record.
public final class IdleLogs {
    private IdleLogs() {}

    /// Whether the store has a change of the table after a position.
    ///
    /// @param orLock whether a lock counts too, because its transaction can commit below a cut
    public static boolean hasChange(
            StoreReader store, KeyspaceId table, long position, boolean orLock) {
        // Locks come first: the entry that releases one also writes its change record.
        if (orLock && hasAny(store, Space.TXN.range(GlobalKey.keyspaceRange(table)))) {
            return true;
        }
        // Take the version from the store. The replica's state is published later, and could still
        // lack an entry that has just released a lock.
        return new ChangeLogReader(store, table, PartitionState.storedVersion(store))
                .firstVersion(ChangeRecord.position(position + 1))
                .isPresent();
    }

    /// Whether the table is writable, and its log would have any change after a position. Check it
    /// after reading the store.
    public static boolean isRecording(PartitionState state, KeyspaceId table, long position) {
        return !state.isDropped(table)
                && LogPages.covers(state, table, position)
                && state.tables().bulk(table).writeMode() == WriteMode.WRITE_MODE_OPEN;
    }

    /// Returns the keyspaces of the tables whose markers the partition does not know.
    public static List<Integer> lackingMarkers(
            PartitionState state, Map<KeyspaceId, Long> markers) {
        return markers.entrySet().stream()
                .filter(each ->
                        !state.tables().bulk(each.getKey()).markers().knows(each.getValue()))
                .map(each -> each.getKey().value())
                .toList();
    }

    private static boolean hasAny(StoreReader store, KeyRange keys) {
        boolean[] isFound = {false};
        store.scan(
                keys,
                Direction.FORWARD,
                Tier.DISK,
                (_, _) -> {
                    isFound[0] = true;
                    return false;
                });
        return isFound[0];
    }
}
