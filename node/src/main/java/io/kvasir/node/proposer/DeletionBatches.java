package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The grouping of a sweep's deletions into log entries.
public final class DeletionBatches {
    public static final int KEYS_MAX = 1000;
    public static final int BYTES_MAX = 256 << 10;
    private static final int DELETION_OVERHEAD_BYTES = 32;
    private static final long WAIT_SECONDS_MAX = 5;

    private DeletionBatches() {}

    /// Groups keys into batches whose deletions fit in one log entry.
    public static List<List<Bytes>> of(List<Bytes> keys) {
        return of(keys, KEYS_MAX);
    }

    public static List<List<Bytes>> of(List<Bytes> keys, int keysMax) {
        List<List<Bytes>> entries = new ArrayList<>();
        int begin = 0;
        int bytes = 0;
        for (int i = 0; i < keys.size(); i++) {
            int more = keys.get(i).length() + DELETION_OVERHEAD_BYTES;
            if (i - begin == keysMax || bytes + more > BYTES_MAX) {
                entries.add(List.copyOf(keys.subList(begin, i)));
                begin = i;
                bytes = 0;
            }
            bytes += more;
        }
        if (begin < keys.size()) {
            entries.add(List.copyOf(keys.subList(begin, keys.size())));
        }
        return entries;
    }

    /// Waits a few seconds for a proposal, and returns whether it took effect.
    public static boolean isDone(CompletableFuture<Boolean> deleted) {
        return deleted.completeOnTimeout(false, WAIT_SECONDS_MAX, TimeUnit.SECONDS).join();
    }
}
