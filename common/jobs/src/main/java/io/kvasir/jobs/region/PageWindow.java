package io.kvasir.jobs.region;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/// The number of pages that a cursor requests at once while it is behind. Used by one thread.
///
/// A cursor learns where its next page begins only from the last one. With one page of 1 MB per
/// request, the round trip to the other region would limit its speed. So it requests several:
///
/// - The number doubles after a quick step, and returns to one after a slow or failed one. A narrow
///   link therefore gets no request that it cannot complete in time.
/// - Each page takes one of the permits that all cursors for a region share, which bounds their
///   memory. A cursor waits for its first permit, and takes more only if nobody is waiting.
final class PageWindow {
    private static final long QUICK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Semaphore permits;
    private final LongSupplier nanos;
    private int wanted = 1;

    /// @param permits a fair semaphore
    PageWindow(Semaphore permits, LongSupplier nanos) {
        this.permits = permits;
        this.nanos = nanos;
    }

    /// @param step reads and applies up to the given number of pages
    <T> T run(IntFunction<T> step) throws InterruptedException {
        permits.acquire();
        int pages = 1;
        try {
            // Without a timeout, tryAcquire would overtake the waiting cursors.
            while (pages < wanted && permits.tryAcquire(0, TimeUnit.NANOSECONDS)) {
                pages++;
            }
            wanted = 1;
            long start = nanos.getAsLong();
            T result = step.apply(pages);
            if (nanos.getAsLong() - start < QUICK_NANOS) {
                wanted = Math.min(2 * pages, JoinedPages.PAGES_MAX);
            }
            return result;
        } finally {
            permits.release(pages);
        }
    }
}
