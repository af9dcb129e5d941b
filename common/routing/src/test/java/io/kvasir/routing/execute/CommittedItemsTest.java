package io.kvasir.routing.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.LockedKey;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.routing.rpc.TimeSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CommittedItemsTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final ByteString FIRST = ByteString.copyFromUtf8("1");
    private static final ByteString SECOND = ByteString.copyFromUtf8("2");

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final CommittedItems committed = new CommittedItems(timer, TimeSource.SYSTEM);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void readsWaitOnlyForTheirOwnKeys() {
        committed.learn(record(TransactRecord.State.COMMITTED, FIRST, A, B));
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
        committed.learn(record(TransactRecord.State.COMMITTED, FIRST, A));
        committed.learn(record(TransactRecord.State.COMMITTED, SECOND, A));
        committed.resolved(A, FIRST);
        assertThat(inPlace(KeyRange.ALL)).isNotCompleted();
    }

    @Test
    void undecidedAndFinishedTransactionsBlockNoRead() {
        committed.learn(record(TransactRecord.State.PENDING, FIRST, A));
        committed.learn(record(TransactRecord.State.ABORTED, FIRST, A));
        committed.learn(
                record(TransactRecord.State.COMMITTED, FIRST, A).toBuilder()
                        .setFinished(true)
                        .build());
        assertThat(committed.isEmpty()).isTrue();
    }

    @Test
    void silentPartitionDelaysReadsByAtMostHalfTheirTime() throws Exception {
        committed.learn(record(TransactRecord.State.COMMITTED, FIRST, A));
        Deadline deadline = Deadline.after(400, TimeUnit.MILLISECONDS);
        committed.inPlace(List.of(KeyRange.ALL), deadline).get(60, TimeUnit.SECONDS);
        assertThat(committed.isEmpty()).as("given up for this read alone").isFalse();
        inPlace(KeyRange.ALL).get(60, TimeUnit.SECONDS);
        assertThat(committed.isEmpty()).as("given up for all").isTrue();
    }

    private CompletableFuture<Void> inPlace(KeyRange range) {
        return committed.inPlace(List.of(range), Deadline.after(10, TimeUnit.MINUTES));
    }

    private static TransactRecord record(
            TransactRecord.State state, ByteString attempt, Bytes... keys) {
        TransactRecord.Builder record =
                TransactRecord.newBuilder().setState(state).setAttempt(attempt);
        for (Bytes key : keys) {
            record.addLocks(LockedKey.newBuilder().setKey(ItemCodec.toWire(key)));
        }
        return record.build();
    }
}
