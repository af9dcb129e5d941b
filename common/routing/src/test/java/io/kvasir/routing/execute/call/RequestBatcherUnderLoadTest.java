package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests of the latency that batching adds for callers, in simulated time.
class RequestBatcherUnderLoadTest {
    private static final Deadline LATER = Deadline.after(1, TimeUnit.HOURS);
    private static final long CALL_NANOS = 1_000_000;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final Partition PARTITION =
            new Partition(
                    new PartitionId(1), new Epoch(1), KeyRange.ALL, List.of(), Optional.empty());
    private static final WriteRequest WRITE =
            WriteRequest.newBuilder()
                    .addOperations(WriteOperation.newBuilder().setPut(Put.getDefaultInstance()))
                    .build();

    private record Event(long nanos, Runnable happens) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos));
    private final SplittableRandom random = new SplittableRandom(5);
    private long nowNanos = 1;
    private final RequestBatcher<WriteRequest, WriteResponse> batcher =
            new RequestBatcher<>(new WriteMerger(), this::call, this::after, () -> nowNanos);
    private long calls;
    private long responses;

    @Test
    void closedLoopCallersShareAllCallsEvenIfSomeAreLate() {
        int callers = 32;
        for (int i = 0; i < callers; i++) {
            after(random.nextLong(CALL_NANOS), this::requestForever);
        }

        run();

        assertThat((double) responses / calls).isGreaterThan(0.8 * callers);
    }

    private void requestForever() {
        var _ =
                request()
                        .thenRun(() -> {
                            boolean late = random.nextInt(20) == 0;
                            after(
                                    random.nextLong(100_000, late ? CALL_NANOS : 300_000),
                                    this::requestForever);
                        });
    }

    private CompletableFuture<Attempt<WriteResponse>> request() {
        return batcher.send(PARTITION, WRITE, LATER).whenComplete((_, _) -> responses++);
    }

    private CompletableFuture<Attempt<WriteResponse>> call(
            Partition partition, WriteRequest request, Deadline deadline) {
        calls++;
        CompletableFuture<Attempt<WriteResponse>> reply = new CompletableFuture<>();
        WriteResponse.Builder response = WriteResponse.newBuilder();
        request.getOperationsList()
                .forEach(_ -> response.addResults(WriteResult.getDefaultInstance()));
        after(CALL_NANOS, () -> reply.complete(new Attempt.Responded<>(response.build())));
        return reply;
    }

    private void after(long nanos, Runnable happens) {
        events.add(new Event(nowNanos + nanos, happens));
    }

    private void run() {
        while (nowNanos < SECOND_NANOS) {
            Event next = events.remove();
            nowNanos = next.nanos();
            next.happens().run();
        }
    }
}
