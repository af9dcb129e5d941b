package io.kvasir.proto;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// A small, bounded pool of the arrays in which encoders assemble a result before they know its
/// size. It is not thread-local, because each blocking request has a virtual thread of its own.
///
/// An array holds the bytes of its previous user. One that is never given back is just garbage.
public final class ScratchBuffers {
    private static final int FIRST_BYTES = 1024;
    private static final int KEPT_BYTES_MAX = 256 * 1024;
    private static final int SLOTS = Math.min(4 * Runtime.getRuntime().availableProcessors(), 32);

    private static final AtomicReferenceArray<byte @Nullable []> FREE =
            new AtomicReferenceArray<>(SLOTS);

    private ScratchBuffers() {}

    public static byte[] take() {
        return take(0);
    }

    public static byte[] take(int bytesMin) {
        byte[] free = FREE.getAndSet(slot(), null);
        return free == null || free.length < bytesMin
                ? new byte[Math.max(FIRST_BYTES, 2 * bytesMin)]
                : free;
    }

    /// @param buffer any array that the caller no longer uses
    public static void giveBack(byte[] buffer) {
        if (buffer.length <= KEPT_BYTES_MAX) {
            FREE.setRelease(slot(), buffer);
        }
    }

    private static int slot() {
        return (int) (Thread.currentThread().threadId() % SLOTS);
    }
}
