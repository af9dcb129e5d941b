package io.kvasir.streams;

import io.grpc.Deadline;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A registry of shard tails. Readers at the end of a shard share one poll, and its results are
/// cached briefly for readers slightly behind. Many readers thus cost about as much as one.
public final class Tails {
    /// The size limit of all cached changes.
    static final int BYTES_MAX = 32 * 1024 * 1024;

    static final int TAIL_BYTES_MAX = 4 * 1024 * 1024;
    static final int TAIL_BYTES_MIN = 64 * 1024;

    private final BiFunction<ReadChanges, Deadline, CompletableFuture<ChangePage>> nodes;
    private final LongSupplier nanoTime;
    private final ConcurrentHashMap<Id, Tail> tails = new ConcurrentHashMap<>();

    private record Id(String table, int stream, String shard) {}

    /// @param nodes reads from the partitions that hold a shard
    public Tails(
            BiFunction<ReadChanges, Deadline, CompletableFuture<ChangePage>> nodes,
            LongSupplier nanoTime) {
        this.nodes = nodes;
        this.nanoTime = nanoTime;
    }

    /// Reads a page from the cache, else from the nodes, else waits for the next changes.
    public CompletableFuture<ChangePage> read(ReadChanges request, Deadline deadline) {
        return read(request, deadline, nodes);
    }

    /// @param own reads the pages that no other reader shares
    CompletableFuture<ChangePage> read(
            ReadChanges request,
            Deadline deadline,
            BiFunction<ReadChanges, Deadline, CompletableFuture<ChangePage>> own) {
        Id id = new Id(request.table().id(), request.stream().number(), request.shard().id());
        @Nullable Tail tail = tails.get(id);
        if (tail != null) {
            @Nullable ChangePage kept = tail.kept(request);
            if (kept != null) {
                return CompletableFuture.completedFuture(kept);
            }
        }
        long waitNanos =
                Math.min(
                        request.maxWait().toNanos(),
                        deadline.timeRemaining(TimeUnit.NANOSECONDS) * 9 / 10);
        if (waitNanos <= 0) {
            return own.apply(request, deadline);
        }
        if (tail != null) {
            @Nullable CompletableFuture<ChangePage> next = tail.await(request, waitNanos);
            if (next != null) {
                return next;
            }
        }
        return own.apply(request.withoutWait(), deadline)
                .thenCompose(page ->
                        page.changes().isEmpty() && page.next().isPresent()
                                ? await(
                                        id,
                                        request,
                                        page.next().get(),
                                        waitNanos,
                                        () -> own.apply(request, deadline))
                                : CompletableFuture.completedFuture(page));
    }

    /// @param reached the position of the next change; none lies between the request's and this
    private CompletableFuture<ChangePage> await(
            Id id,
            ReadChanges request,
            Position reached,
            long waitNanos,
            Supplier<CompletableFuture<ChangePage>> atNodes) {
        Tail tail =
                tails.computeIfAbsent(
                        id,
                        absent ->
                                new Tail(
                                        request,
                                        reached,
                                        nodes,
                                        this::bytesMax,
                                        ended -> tails.remove(id, ended),
                                        nanoTime));
        tail.reach(request.after(), reached);
        @Nullable CompletableFuture<ChangePage> next = tail.await(request, waitNanos);
        // The tail has already evicted the changes after this position, so the empty page came from
        // a lagging replica. Wait at the nodes instead: that replica will receive those changes
        // too.
        return next != null ? next : atNodes.get();
    }

    private int bytesMax() {
        return Math.clamp(BYTES_MAX / Math.max(1, tails.size()), TAIL_BYTES_MIN, TAIL_BYTES_MAX);
    }
}
