package io.kvasir.chaos.cluster;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// A simulated high-latency, congested link. It releases the packets in a namespace's netfilter
/// queue in order, each after its own delay, and needs no network emulation kernel module.
final class PacketDelay implements AutoCloseable {
    private static final long JOIN_MILLIS_MAX = 10_000;
    private static final long READY_SECONDS_MAX = 10;
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long IDLE_NANOS = 20 * NANOS_PER_MS;

    private final byte queueNumber;
    private final Deque<DelayedPacket> delayed = new ArrayDeque<>();
    private final Thread thread;
    private volatile boolean closing;

    private record DelayedPacket(int packet, long dueNanos) {}

    /// Returns once the queue accepts packets.
    ///
    /// @param namespace the file of a network namespace
    /// @throws java.util.concurrent.CompletionException if the queue cannot be opened
    PacketDelay(Path namespace, byte queueNumber, DelayRange range) {
        this.queueNumber = queueNumber;
        CompletableFuture<Void> ready = new CompletableFuture<>();
        // A platform thread: it enters the namespace and never leaves it.
        thread =
                Thread.ofPlatform()
                        .name("packet-delay")
                        .daemon()
                        .start(() -> run(namespace, range, ready));
        ready.orTimeout(READY_SECONDS_MAX, TimeUnit.SECONDS).join();
    }

    private void run(Path namespace, DelayRange range, CompletableFuture<Void> ready) {
        try (NetfilterQueue queue = new NetfilterQueue(namespace, queueNumber)) {
            ready.complete(null);
            while (!closing || !delayed.isEmpty()) {
                DelayedPacket first = delayed.peekFirst();
                long waitNanos = first == null ? IDLE_NANOS : first.dueNanos() - System.nanoTime();
                queue.take(waitNanos, packet -> hold(packet, range));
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

    private void hold(int packet, DelayRange range) {
        long min = range.millisMin() * NANOS_PER_MS;
        long max = range.millisMax() * NANOS_PER_MS;
        long nanos = ThreadLocalRandom.current().nextLong(min, max + 1);
        delayed.addLast(new DelayedPacket(packet, System.nanoTime() + nanos));
    }

    /// Releases all packets. The rule that feeds the queue must be removed first.
    @Override
    public void close() {
        closing = true;
        Uninterruptibles.joinUninterruptibly(thread, JOIN_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
}
