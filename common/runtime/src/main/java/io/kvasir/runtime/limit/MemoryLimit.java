package io.kvasir.runtime.limit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// A shared memory budget for large messages. A request counts from before it is read until it is
/// handled, and a response from its creation until it is sent.
public final class MemoryLimit {
    /// Smaller messages are not counted: the limit on in-flight requests bounds them.
    private static final int LARGE_BYTES = 64 * 1024;

    private static final int LARGE_BATCH_BYTES = 512 * 1024;

    /// A message is in memory several times: as received, decoded and forwarded.
    private static final int HEAP_SHARE = 8;

    private record Waiting(long bytes, Runnable taken) {}

    private final long bytesMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long bytes;

    public MemoryLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// A budget of an eighth of the heap.
    ///
    /// @param messageBytesMax the size of the largest message, which always fits
    public static MemoryLimit ofHeap(int messageBytesMax) {
        return new MemoryLimit(
                Math.max(messageBytesMax, Runtime.getRuntime().maxMemory() / HEAP_SHARE));
    }

    public static boolean isLarge(long bytes) {
        return bytes > LARGE_BYTES;
    }

    /// Whether a batch of requests takes too long to decode on a network thread. The total has a
    /// higher threshold, which spares the usual batches of small items a change of threads.
    public static boolean isLargeBatch(long largestBytes, long totalBytes) {
        return isLarge(largestBytes) || totalBytes > LARGE_BATCH_BYTES;
    }

    public synchronized long bytes() {
        return bytes;
    }

    public long bytesMax() {
        return bytesMax;
    }

    /// @return whether the bytes were reserved; the caller must then release them with `giveBack`
    public boolean take(long wanted) {
        return !isLarge(wanted) || takeNow(wanted);
    }

    /// Reserves the bytes now, or queues the request.
    ///
    /// @param later runs when a queued request is granted, on any thread; must not block
    /// @return whether the bytes were reserved immediately
    public boolean take(long wanted, Runnable later) {
        if (!isLarge(wanted)) {
            return true;
        }
        synchronized (this) {
            boolean taken = takeNow(wanted);
            if (!taken) {
                waiting.add(new Waiting(wanted, later));
            }
            return taken;
        }
    }

    /// Never overtakes a queued request.
    private synchronized boolean takeNow(long wanted) {
        if (!waiting.isEmpty() || bytes + wanted > bytesMax) {
            return false;
        }
        bytes += wanted;
        return true;
    }

    public void giveBack(long taken) {
        if (!isLarge(taken)) {
            return;
        }
        List<Runnable> next = new ArrayList<>();
        synchronized (this) {
            bytes -= taken;
            while (!waiting.isEmpty() && bytes + waiting.peek().bytes() <= bytesMax) {
                bytes += waiting.peek().bytes();
                next.add(waiting.remove().taken());
            }
        }
        next.forEach(Runnable::run);
    }
}
