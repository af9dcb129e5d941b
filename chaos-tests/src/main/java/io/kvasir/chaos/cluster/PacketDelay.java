package io.kvasir.chaos.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A simulated high-latency, congested link. It releases the packets in a namespace's netfilter
/// queue in order, each after its own delay, and needs no network emulation kernel module.
final class PacketDelay implements AutoCloseable {
    private static final long JOIN_MILLIS_MAX = 10_000;
    private static final long READY_SECONDS_MAX = 10;
    private static final long NANOS_PER_MS = 1_000_000;

    private final byte queueNumber;
    private final Thread thread;
    private volatile boolean closing;

    private record DelayedPacket(int packet, long dueNanos) {}

    /// Returns once the queue accepts packets.
    ///
    /// @param namespace the file of a network namespace
    /// @throws IllegalStateException if the queue cannot be opened
    PacketDelay(Path namespace, byte queueNumber, int millisMin, int millisMax) {
        this.queueNumber = queueNumber;
        CompletableFuture<Void> ready = new CompletableFuture<>();
        // A platform thread: it enters the namespace and never leaves it.
        thread =
                Thread.ofPlatform()
                        .name("packet-delay")
                        .daemon()
                        .start(() -> run(namespace, millisMin, millisMax, ready));
        try {
            ready.get(READY_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (java.util.concurrent.ExecutionException
                | java.util.concurrent.TimeoutException e) {
            throw new IllegalStateException("packets cannot be delayed", e);
        }
    }

    private void run(Path namespace, int millisMin, int millisMax, CompletableFuture<Void> ready) {
        SplittableRandom random = new SplittableRandom();
        Deque<DelayedPacket> delayed = new ArrayDeque<>();
        try (NetfilterQueue queue = new NetfilterQueue(namespace, queueNumber)) {
            ready.complete(null);
            while (!closing || !delayed.isEmpty()) {
                queue.take(packet -> {
                    long millis = random.nextInt(millisMin, millisMax + 1);
                    delayed.addLast(
                            new DelayedPacket(packet, System.nanoTime() + millis * NANOS_PER_MS));
                });
                long now = System.nanoTime();
                while (!delayed.isEmpty()
                        && (closing || delayed.getFirst().dueNanos() - now <= 0)) {
                    queue.letGo(delayed.removeFirst().packet());
                }
            }
        } catch (IOException | RuntimeException e) {
            ready.completeExceptionally(e);
        }
    }

    /// Releases all packets. The rule that feeds the queue must be removed first.
    @Override
    public void close() {
        closing = true;
        try {
            thread.join(JOIN_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
