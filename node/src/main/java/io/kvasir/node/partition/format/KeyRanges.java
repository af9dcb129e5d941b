package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Calculations on ranges of global keys.
public final class KeyRanges {
    private KeyRanges() {}

    /// Returns the complement of a range: the keys before it and the keys after it, if any.
    public static List<KeyRange> beyond(KeyRange range) {
        List<KeyRange> others = new ArrayList<>();
        if (!range.start().isEmpty()) {
            others.add(new KeyRange(Bytes.EMPTY, range.start()));
        }
        Bytes end = range.end();
        if (end != null) {
            others.add(new KeyRange(end, null));
        }
        return others;
    }

    /// Returns the keys of all tables that have no key in a range.
    public static List<KeyRange> foreignTables(KeyRange range) {
        Bytes start = range.start();
        Bytes end = range.end();
        return beyond(
                new KeyRange(
                        cutsTable(start) ? start.first(GlobalKey.KEYSPACE_BYTES) : start,
                        end != null && cutsTable(end)
                                ? end.first(GlobalKey.KEYSPACE_BYTES).prefixEnd()
                                : end));
    }

    /// Returns the tables, at most two, that have keys both inside and outside a range.
    public static List<KeyspaceId> sharedTables(KeyRange range) {
        return Stream.concat(Stream.of(range.start()), Stream.ofNullable(range.end()))
                .filter(KeyRanges::cutsTable)
                .map(GlobalKey::keyspaceOf)
                .distinct()
                .toList();
    }

    private static boolean cutsTable(Bytes boundary) {
        return boundary.length() > GlobalKey.KEYSPACE_BYTES;
    }

    /// Estimates the share, 0 to 1, of a table's bytes in `range` that lies at or after the split
    /// key.
    ///
    /// @param bytes estimates the size of a range of global keys
    public static double shareBehind(KeyRange range, Bytes at, ToLongFunction<KeyRange> bytes) {
        if (at.length() < GlobalKey.KEYSPACE_BYTES) {
            return 0;
        }
        KeyRange owned = range.intersection(GlobalKey.keyspaceRange(GlobalKey.keyspaceOf(at)));
        KeyRange behind = owned == null ? null : owned.intersection(new KeyRange(at, null));
        if (owned == null || behind == null) {
            return 0;
        }
        long all = bytes.applyAsLong(owned);
        return all <= 0 ? 0.5 : Math.clamp((double) bytes.applyAsLong(behind) / all, 0, 1);
    }
}
