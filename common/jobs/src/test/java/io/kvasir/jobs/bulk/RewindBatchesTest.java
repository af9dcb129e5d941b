package io.kvasir.jobs.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.Cursor;
import io.kvasir.proto.internal.v1.BulkState;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of the size and pace of a rewind's batches that select nothing.
class RewindBatchesTest {
    @ParameterizedTest
    @CsvSource({
        // item bytes, scans the table, units per second, keys in the batch, pause in seconds
        "100, false, 0, 20000, 0",
        "409600, false, 0, 82, 0",
        "409600, false, 10, 82, 0",
        "409600, true, 0, 82, 0",
        "409600, true, 10, 1, 10",
        "1024, true, 10, 40, 1"
    })
    void batchIsLimitedByBytesAndOnlyAScanIsPaced(
            int bytes, boolean scans, long units, int keys, int pauseSeconds) {
        BulkState.Builder state = BulkState.newBuilder();
        state.getRewindBuilder().getRequestBuilder().setDryRun(true).setMaxWriteUnits(units);
        if (!scans) {
            state.getRewindBuilder().getStartBuilder().setVersion(1);
        }
        var context = new BulkContext(null, null, null, null, null, null, () -> 0, null);
        var requests = new PacedRequests(context, null, state.build(), null);
        RewindStep kept = new RewindStep.Keep(ByteString.copyFrom(new byte[16]), bytes);
        Cursor<RewindStep> steps = Cursor.of(Stream.generate(() -> kept).iterator(), () -> {});

        try (var batches = new RewindBatches(state, requests, null, (_, _) -> steps, null)) {
            batches.plan(null, 16);
        }

        assertThat(state.getRead()).isEqualTo(keys);
        assertThat(requests.readPause())
                .isCloseTo(Duration.ofSeconds(pauseSeconds), Duration.ofMillis(1));
    }
}
