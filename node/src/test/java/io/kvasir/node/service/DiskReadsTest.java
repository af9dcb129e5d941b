package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.v1.Throttling;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiskReadsTest {
    private static final int BUSY = 1;
    private static final int QUIET = 2;
    private static final IncomingCall NO_DEADLINE =
            new IncomingCall(null, Runnable::run, System::nanoTime);

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final DiskReads reads = new DiskReads(pool::add, pool::add);
    private final List<Integer> fromDisk = new ArrayList<>();

    @Test
    void readPassesAnotherTablesFullQueueOfScans() {
        List<CompletableFuture<Boolean>> scans =
                Stream.generate(() -> read(BUSY, DiskReads.PAGE, NO_DEADLINE))
                        .limit(DiskReads.WAITING_MAX)
                        .toList();
        assertThat(scans).noneMatch(CompletableFuture::isDone);

        CompletableFuture<Boolean> quiet = read(QUIET, DiskReads.PAGE, NO_DEADLINE);
        pool.forEach(Runnable::run);

        assertThat(quiet).isCompletedWithValue(true);
        assertThat(fromDisk).hasSize(DiskReads.WAITING_MAX).startsWith(BUSY, QUIET, BUSY);
        Throttling throttling = error(scans.getLast()).getThrottling();
        assertThat(throttling.getCause()).isEqualTo(Throttling.Cause.DISK_QUEUE);
        assertThat(throttling.getKeyspace()).isEqualTo(BUSY);
    }

    @Test
    void readByKeyDoesNotWaitForScans() {
        DiskReads separate = new DiskReads(Runnable::run, pool::add);
        Function<Tier, Optional<Tier>> cold = tier -> Optional.of(tier).filter(Tier.DISK::equals);

        assertThat(separate.run(BUSY, DiskReads.PAGE, NO_DEADLINE, cold)).isNotDone();
        assertThat(separate.run(BUSY, 100, NO_DEADLINE, cold)).isCompleted();
    }

    @Test
    void dropsExpiredReadWithoutUsingTheDisk() {
        IncomingCall late =
                new IncomingCall(
                        Deadline.after(-1, TimeUnit.SECONDS), Runnable::run, System::nanoTime);

        CompletableFuture<Boolean> read = read(BUSY, 1, late);
        pool.forEach(Runnable::run);

        assertThat(error(read).getCode()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED.number());
        assertThat(fromDisk).isEmpty();
    }

    @Test
    void failsReadsAfterClosing() {
        ExecutorService threads = Executors.newSingleThreadExecutor();
        threads.close();
        DiskReads closed = new DiskReads(threads, threads);

        assertThat(error(closed.run(BUSY, 1, NO_DEADLINE, _ -> Optional.empty())).getCode())
                .isEqualTo(ErrorCode.UNAVAILABLE.number());
    }

    private CompletableFuture<Boolean> read(int keyspace, int items, IncomingCall caller) {
        return reads.run(
                keyspace,
                items,
                caller,
                tier ->
                        tier == Tier.CACHE
                                ? Optional.empty()
                                : Optional.of(fromDisk.add(keyspace)));
    }

    private static StorageError error(CompletableFuture<?> read) {
        return ((RejectedException) read.exceptionNow()).error();
    }
}
