package io.kvasir.bench.servers;

import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.ServerProcess.Role;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/// The nodes' compaction backlog. Compactions are rate-limited and continue long after a load.
public final class Compactions {
    private static final long POLL_MILLIS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Compactions() {}

    /// Waits until the nodes have nothing left to compact.
    ///
    /// @throws IllegalStateException if that takes more than ten minutes
    public static void awaitDone(LocalCluster cluster, Consumer<String> progress)
            throws InterruptedException {
        awaitDone(() -> bytesLeft(cluster), TIMEOUT, progress);
    }

    static void awaitDone(DoubleSupplier bytesLeft, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        long start = System.nanoTime();
        while (bytesLeft.getAsDouble() > 0) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new IllegalStateException("compactions were not done within " + timeout);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        progress.accept(
                String.format(
                        Locale.ROOT,
                        "compacted after waiting %.1f s",
                        (System.nanoTime() - start) / 1e9));
    }

    /// Returns RocksDB's estimate of the pending compaction bytes.
    private static double bytesLeft(LocalCluster cluster) {
        return cluster.servers(Role.NODE).stream()
                .mapToDouble(node -> node.metric("kvasir_rocksdb_compaction_pending_bytes"))
                .sum();
    }
}
