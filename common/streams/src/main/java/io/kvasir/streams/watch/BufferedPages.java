package io.kvasir.streams.watch;

import io.kvasir.streams.Change;
import io.kvasir.streams.ChangePage;

/// A budget for the pages that all watches have read, and whose clients are not ready for them.
/// Thread-safe.
final class BufferedPages {
    private static final int HEAP_PART = 32;

    /// About the heap that a change's objects take.
    private static final int CHANGE_OVERHEAD_BYTES = 256;

    private final long bytesMax;
    private long bytes;

    BufferedPages(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    static BufferedPages ofHeap() {
        return new BufferedPages(Runtime.getRuntime().maxMemory() / HEAP_PART);
    }

    /// @param isAwaited the page will be sent at once, so it is counted even if it does not fit
    /// @return whether the page is counted
    boolean add(ChangePage page, boolean isAwaited) {
        long size = bytes(page);
        synchronized (this) {
            boolean fits = isAwaited || bytes + size <= bytesMax;
            bytes += fits ? size : 0;
            return fits;
        }
    }

    void remove(ChangePage page) {
        long size = bytes(page);
        synchronized (this) {
            bytes -= size;
        }
    }

    private static long bytes(ChangePage page) {
        long size = 0;
        for (Change change : page.changes()) {
            size += change.sizeBytes() + CHANGE_OVERHEAD_BYTES;
        }
        return size;
    }
}
