package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.StoreException;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreReader.Visitor;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
    private static final KeysRead TWO =
            KeysRead.newBuilder()
                    .addKeys(ItemCodec.toWire(Bytes.utf8("a")))
                    .addKeys(ItemCodec.toWire(Bytes.utf8("b")))
                    .build();

    private static final IncomingCall CALLER =
            new IncomingCall(null, Runnable::run, System::nanoTime);

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final DiskReads reads = new DiskReads(thread, thread);
    private final ReadAhead ahead = new ReadAhead(reads);
    private final SlowDisk disk = new SlowDisk();

    /// A store that caches only the keys read before.
    private static final class SlowDisk implements StoreReader {
        final Set<Bytes> cached = ConcurrentHashMap.newKeySet();
        final CountDownLatch responses = new CountDownLatch(1);
        volatile boolean broken;

        @Override
        public Lookup get(Bytes key, Tier tier) {
            if (tier == Tier.CACHE) {
                return cached.contains(key) ? Lookup.Absent.INSTANCE : Lookup.NotCached.INSTANCE;
            }
            try {
                assertThat(responses.await(10, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (broken) {
                throw new StoreException("the disk is broken", null);
            }
            cached.add(key);
            return Lookup.Absent.INSTANCE;
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            throw new UnsupportedOperationException();
        }
    }

    @AfterEach
    void close() {
        thread.shutdown();
    }

    @Test
    void loadsItemsIntoCache() {
        CompletableFuture<Boolean> loaded = ahead.load(disk, TWO, CALLER);
        assertThat(loaded).isNotDone();
        disk.responses.countDown();
        assertThat(loaded.join()).isTrue();
        assertThat(disk.cached).hasSize(2);
        assertThat(ahead.load(disk, TWO, CALLER))
                .as("again, on this thread")
                .isCompletedWithValue(true);
    }

    @Test
    void leavesFailuresToTheRead() {
        disk.broken = true;
        disk.responses.countDown();
        assertThat(ahead.load(disk, TWO, CALLER).join()).isFalse();
    }
}
