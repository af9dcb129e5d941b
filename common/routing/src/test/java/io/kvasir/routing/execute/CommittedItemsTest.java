package io.kvasir.routing.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.routing.rpc.TimeSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CommittedItemsTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final ByteString FIRST = ByteString.copyFromUtf8("1");
    private static final ByteString SECOND = ByteString.copyFromUtf8("2");

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private final CommittedItems committed = new CommittedItems(timer, TimeSource.SYSTEM);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void readsWaitOnlyForTheirOwnKeys() {
        committed.resolving(A, FIRST);
        committed.resolving(B, FIRST);
        CompletableFuture<Void> a = inPlace(new KeyRange(A, A.successor()));
        CompletableFuture<Void> all = inPlace(KeyRange.ALL);
        assertThat(inPlace(new KeyRange(Bytes.utf8("c"), null))).isCompleted();

        committed.resolved(A, FIRST);
        assertThat(a).isCompleted();
        assertThat(all).isNotCompleted();
        committed.resolved(B, FIRST);
        assertThat(all).isCompleted();
        assertThat(committed.isEmpty()).isTrue();
    }

    @Test
    void anEarlierTransactionsEndDoesNotHideALaterOne() {
        committed.resolving(A, FIRST);
        committed.resolving(A, SECOND);
        committed.resolved(A, FIRST);
        assertThat(inPlace(KeyRange.ALL)).isNotCompleted();
    }

    @Test
    void transactionsShareOneTimer() {
        committed.resolving(A, FIRST);
        committed.resolving(B, SECOND);
        assertThat(timer.getQueue()).hasSizeLessThan(2);
    }

    @Test
    void silentPartitionDelaysReadsByAtMostHalfTheirTime() throws Exception {
        committed.resolving(A, FIRST);
        Deadline deadline = Deadline.after(400, TimeUnit.MILLISECONDS);
        committed.inPlace(List.of(KeyRange.ALL), deadline).get(60, TimeUnit.SECONDS);
        assertThat(committed.isEmpty()).as("given up for this read alone").isFalse();
        committed.resolving(B, SECOND);
        inPlace(KeyRange.ALL).get(60, TimeUnit.SECONDS);
        assertThat(committed.isEmpty()).as("given up for all").isTrue();
    }

    private CompletableFuture<Void> inPlace(KeyRange range) {
        return committed.inPlace(List.of(range), Deadline.after(10, TimeUnit.MINUTES));
    }
}
