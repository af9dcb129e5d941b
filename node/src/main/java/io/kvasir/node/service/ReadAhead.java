package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.KeysRead;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A prefetcher that loads a read's keys into the cache while the read awaits admission
/// (ReadIndex), so the two waits overlap. Never serves results.
final class ReadAhead {
    /// Larger reads batch many callers, which already share the wait.
    private static final int KEYS_MAX = 4;

    private final DiskReads reads;

    ReadAhead(DiskReads reads) {
        this.reads = reads;
    }

    static boolean isWorthwhile(KeysRead read) {
        return read.getKeysCount() > 0 && read.getKeysCount() <= KEYS_MAX;
    }

    /// @return completes when the items are cached or loading fails; the read itself reports errors
    CompletableFuture<Boolean> load(StoreReader store, KeysRead read, IncomingCall caller) {
        try {
            return reads.run(
                            RequestKeyspaces.ofKeys(read),
                            read.getKeysCount(),
                            caller,
                            tier -> find(store, read, tier))
                    .exceptionally(_ -> false);
        } catch (RuntimeException failed) {
            return CompletableFuture.completedFuture(false);
        }
    }

    private static Optional<Boolean> find(StoreReader store, KeysRead read, Tier tier) {
        for (ByteString key : read.getKeysList()) {
            if (store.get(Space.ITEM.key(ItemCodec.fromWire(key)), tier)
                    instanceof Lookup.NotCached) {
                return Optional.empty();
            }
        }
        return Optional.of(true);
    }
}
