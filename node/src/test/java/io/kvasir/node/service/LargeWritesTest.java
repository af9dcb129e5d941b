package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.runtime.limit.MemoryLimit;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LargeWritesTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final LargeWrites writes = new LargeWrites(pool::add, new MemoryLimit(250_000));

    private static WriteOperation put(int bytes) {
        return WriteOperation.newBuilder()
                .setPut(Put.newBuilder().setItem(ByteString.copyFrom(new byte[bytes])))
                .build();
    }

    private CompletableFuture<String> start(List<WriteOperation> operations) {
        return writes.start(operations, () -> CompletableFuture.completedFuture("done"));
    }

    @Test
    void movesOnlyLargeOperationsToThePool() {
        WriteOperation.Builder update = WriteOperation.newBuilder();
        update.getUpdateBuilder()
                .getExpressionBuilder()
                .putValues(":v", ItemCodec.toWire(AttributeValue.of("x".repeat(100_000))));

        assertThat(start(Collections.nCopies(200, put(1000)))).isCompleted();
        for (WriteOperation large : List.of(put(100_000), update.build())) {
            CompletableFuture<String> response = start(List.of(put(1), large));
            assertThat(response).isNotDone();
            pool.remove().run();
            assertThat(response).isCompletedWithValue("done");
        }
    }

    @Test
    void boundsItsQueueAndFreesItAfterAFailure() {
        List<WriteOperation> large = List.of(put(200_000));
        CompletableFuture<String> failing =
                writes.start(
                        large,
                        () -> {
                            throw new InvalidArgumentException("invalid");
                        });
        assertThat(start(large)).isCompleted();

        pool.remove().run();

        assertThat(failing).isCompletedExceptionally();
        assertThat(start(large)).isNotDone();
    }

    @Test
    void movesManyMediumOperationsToThePool() {
        var _ =
                new LargeWrites(pool::add, new MemoryLimit(LargeWrites.QUEUED_BYTES_MAX))
                        .start(Collections.nCopies(60, put(60_000)), CompletableFuture::new);

        assertThat(pool).hasSize(1);
    }
}
