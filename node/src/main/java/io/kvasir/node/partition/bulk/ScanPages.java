package io.kvasir.node.partition.bulk;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// The reader of bulk scan pages, which bypasses the block cache.
public final class ScanPages {
    private static final int BYTES_MAX = 1 << 20;

    private final NavigableMap<Bytes, KeyState> found = new TreeMap<>();
    private KeyRange covered;
    private long bytes;

    private ScanPages(KeyRange range) {
        covered = range;
    }

    /// @param snapshot a store that does not change during the call
    /// @param above only records with higher versions are returned
    public static BulkScanResponse read(
            StoreReader snapshot, KeyRange range, long above, boolean tombstones) {
        ScanPages reader = new ScanPages(range);
        reader.scan(
                snapshot, Space.ITEM, (key, value) -> KeyState.of(StoredItem.decode(key, value)));
        if (tombstones) {
            reader.scan(
                    snapshot,
                    Space.TOMBSTONE,
                    (key, value) -> KeyState.deleted(Tombstones.decode(key, value)));
        }
        BulkScanResponse.Builder page = BulkScanResponse.newBuilder();
        reader.found.forEach((key, state) -> {
            if (state.stamp().version() > above && reader.covered.contains(key)) {
                page.addRecords(state.toWire(key));
            }
        });
        if (!reader.covered.equals(range)) {
            page.setNext(ItemCodec.toWire(Objects.requireNonNull(reader.covered.end())));
        }
        return page.build();
    }

    /// Adds a space's records for keys that have none yet, and shortens the page if there are many.
    private void scan(
            StoreReader snapshot, Space space, BiFunction<Bytes, Bytes, KeyState> decode) {
        bytes = 0;
        snapshot.scan(
                space.range(covered),
                Direction.FORWARD,
                Tier.ONCE,
                (key, value) -> {
                    if (bytes >= BYTES_MAX) {
                        covered = new KeyRange(covered.start(), Space.inner(key));
                        return false;
                    }
                    bytes += key.length() + value.length();
                    found.putIfAbsent(Space.inner(key), decode.apply(key, value));
                    return true;
                });
    }
}
