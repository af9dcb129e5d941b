package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Mutation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;
import org.rocksdb.OptionsUtil;
import org.rocksdb.RocksDBException;

final class BaseLevelSizeTest {
    private static final long MB = 1 << 20;
    private static final Duration BUSY = Duration.ofSeconds(5);

    private final BaseLevelSize size = new BaseLevelSize(256 * MB);
    private long nowNanos;

    /// Returns the changes of the target, in megabytes.
    private List<Long> flush(Duration interval, long... fileMegabytes) {
        List<Long> changes = new ArrayList<>();
        for (long megabytes : fileMegabytes) {
            nowNanos += interval.toNanos();
            size.afterFlush(megabytes * MB, nowNanos).ifPresent(bytes -> changes.add(bytes / MB));
        }
        return changes;
    }

    @Test
    void shrinksAfterThreeSmallFlushesAndGrowsAfterOneLargeFlush() {
        assertThat(flush(BUSY, 3, 3)).isEmpty();
        assertThat(flush(BUSY, 3)).containsExactly(32L);
        assertThat(flush(BUSY, 20)).containsExactly(256L);
    }

    @Test
    void staysWhileFlushesVaryALittle() {
        assertThat(flush(BUSY, 3, 3, 3, 1, 1, 1, 7, 7, 7, 0, 0, 0)).containsExactly(32L);
    }

    @Test
    void staysLargeWhileSomeFlushesAreLarge() {
        assertThat(flush(BUSY, 1, 1, 20, 1, 1, 20, 1, 1)).isEmpty();
    }

    @Test
    void staysWhileThePartitionFlushesRarely() {
        assertThat(flush(Duration.ofMinutes(5), 1, 1, 1, 1, 1, 1)).isEmpty();
    }

    @Test
    void appliesToThePartitionThatFlushes(@TempDir Path directory) throws Exception {
        try (RocksNodeStore stores =
                RocksNodeStore.open(directory, new RocksNodeStore.Config(16 * MB, 8 * MB, false))) {
            var busy = (RocksPartitionStore) stores.create(new PartitionId(1));
            stores.create(new PartitionId(2));

            for (int i = 0; i < 3; i++) {
                busy.write(List.of(new Mutation.Put(Bytes.utf8("key"), Bytes.utf8("value"))));
                busy.flushNow();
            }

            assertThat(savedOptions(directory))
                    .containsOnlyOnce("max_bytes_for_level_base=" + 16 * MB + "\n");
        }
    }

    private static String savedOptions(Path directory) throws RocksDBException, IOException {
        Path database = directory.resolve("db");
        String name = OptionsUtil.getLatestOptionsFileName(database.toString(), Env.getDefault());
        return Files.readString(database.resolve(name));
    }
}
