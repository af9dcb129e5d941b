package io.kvasir.routing.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.routing.rpc.BatchScope;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.WriteManyCall.Ended;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// A request is identified by its partition id, which its response carries as the applied index.
class NodeBatcherTest {
    private record Call(
            List<Long> partitions,
            Deadline deadline,
            Context context,
            Consumer<List<Ended>> listener) {
        void respond(long partition) {
            WriteResponse response = WriteResponse.newBuilder().setAppliedIndex(partition).build();
            end(partition, new CallResult.Responded<>(response));
        }

        void end(long partition, CallResult<WriteResponse> result) {
            listener.accept(List.of(new Ended(partitions.indexOf(partition), result)));
        }
    }

    private final Deadline later = Deadline.after(1, TimeUnit.HOURS);
    private final List<Call> calls = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final Map<Long, CompletableFuture<CallResult<WriteResponse>>> results = new HashMap<>();
    private final NodeBatcher batcher = new NodeBatcher(new Node(), (_, task) -> timers.add(task));
    private boolean takesMany = true;

    @Test
    void sendsAFewWritesImmediatelyAndBatchesTheRest() {
        send(1, 2, 3, 4, 5, 6, 7);
        assertThat(sent()).containsExactly(List.of(1L), List.of(2L), List.of(3L), List.of(4L));

        calls.getFirst().respond(1);
        assertThat(sent()).hasSize(5).last().isEqualTo(List.of(5L, 6L, 7L));
    }

    @Test
    void completesEachWriteWhenItsResponseArrives() {
        BatchScope.run(() -> send(1, 2, 3));
        assertThat(sent()).containsExactly(List.of(1L, 2L, 3L));

        calls.getFirst().respond(3);
        assertThat(respond(3)).isEqualTo(3);
        assertThat(results.get(1L)).isNotDone();
    }

    @Test
    void returningCallerJoinsTheWaitingBatch() {
        BatchScope.run(() -> send(1, 2));
        var _ = results.get(2L).thenRun(() -> send(4));
        send(3);
        calls.getFirst().respond(1);
        assertThat(sent()).hasSize(1);

        calls.getFirst().respond(2);
        assertThat(sent()).containsExactly(List.of(1L, 2L), List.of(3L, 4L));
    }

    @Test
    void aSlowPartitionHoldsUpOthersOnceAndBriefly() {
        BatchScope.run(() -> send(1, 2));
        calls.getFirst().respond(2);
        send(3);
        assertThat(sent()).hasSize(1);

        timers.forEach(Runnable::run);
        calls.getLast().respond(3);
        send(4);
        assertThat(sent()).containsExactly(List.of(1L, 2L), List.of(3L), List.of(4L));

        calls.getFirst().respond(1);
        assertThat(respond(1)).isEqualTo(1);
        send(5, 6, 7, 8);
        assertThat(sent()).as("the late answer has made no room").hasSize(6);
    }

    @Test
    void aRequestThatWaitsForALockHoldsUpNothing() {
        BatchScope.run(() -> send(1, 2));
        send(3, 4);
        calls.getFirst().respond(2);
        calls.getFirst()
                .end(
                        1,
                        new CallResult.Responded<>(
                                WriteResponse.newBuilder().setWaiting(true).build()));
        assertThat(results.get(1L)).isNotDone();

        send(5);
        calls.getFirst().respond(1);
        assertThat(respond(1)).isEqualTo(1);
        assertThat(sent()).containsExactly(List.of(1L, 2L), List.of(3L, 4L));
    }

    @Test
    void cleanUpOfTransactionsHoldsUpNothing() {
        WriteRequest.Builder resolve = request(1);
        resolve.getStepBuilder().getResolveBuilder();
        BatchScope.run(() -> {
            var _ = batcher.send(resolve.build(), later);
            send(2);
        });
        send(3);
        assertThat(sent()).containsExactly(List.of(1L, 2L), List.of(3L));
    }

    @Test
    void ignoresAStaleTimer() {
        BatchScope.run(() -> send(1, 2));
        send(3, 4);
        calls.getFirst().respond(1);
        calls.getFirst().respond(2);
        send(5);

        timers.getFirst().run();
        assertThat(sent()).containsExactly(List.of(1L, 2L), List.of(3L, 4L));
    }

    @Test
    void boundsTheQueue() {
        BatchScope.run(() -> send(-1, -2));
        send(LongStream.rangeClosed(1, NodeBatcher.CALL_REQUESTS + 1).toArray());
        assertThat(sent()).hasSize(2);
        assertThat(sent().getLast()).hasSize(NodeBatcher.CALL_REQUESTS);
    }

    @Test
    void sendsALargeRequestImmediately() {
        BatchScope.run(() -> send(1, 2));
        ByteString large = ByteString.copyFrom(new byte[NodeBatcher.LARGE_BYTES]);
        var _ =
                batcher.send(
                        request(3).addOperations(WriteOperation.newBuilder().setKey(large)).build(),
                        later);
        assertThat(sent()).containsExactly(List.of(1L, 2L), List.of(3L));
    }

    @Test
    void batchesOnlySimilarUnexpiredDeadlines() {
        Deadline aLittleLater = later.offset(100, TimeUnit.MILLISECONDS);
        Deadline passed = Deadline.after(-1, TimeUnit.MILLISECONDS);
        BatchScope.run(() -> {
            send(1, aLittleLater);
            send(2, later.offset(1, TimeUnit.SECONDS));
            send(3, later);
            send(4, passed);
            send(5, passed.offset(200, TimeUnit.MILLISECONDS));
        });
        assertThat(sent()).containsExactly(List.of(4L), List.of(5L), List.of(3L, 1L), List.of(2L));
        assertThat(calls.get(2).deadline()).isEqualTo(aLittleLater);
    }

    @Test
    void fallsBackToSingleWritesWithoutWriteMany() {
        BatchScope.run(() -> send(1, 2));
        takesMany = false;
        CallResult<WriteResponse> unknown =
                new CallResult.Failed<>(Status.UNIMPLEMENTED.asRuntimeException(), true);
        calls.getFirst().end(1, unknown);
        calls.getFirst().end(2, unknown);
        send(3);
        assertThat(sent()).containsExactly(List.of(1L, 2L), List.of(1L), List.of(2L), List.of(3L));

        calls.get(1).respond(1);
        assertThat(respond(1)).isEqualTo(1);
    }

    @Test
    void aCallThatFailsOtherwiseIsNotSentAgain() {
        BatchScope.run(() -> send(1, 2));
        CallResult<WriteResponse> lost =
                new CallResult.Failed<>(Status.UNAVAILABLE.asRuntimeException(), true);
        calls.getFirst().end(1, lost);
        assertThat(results.get(1L)).isCompletedWithValue(lost);
        assertThat(sent()).hasSize(1);
    }

    @Test
    void callSurvivesCancellationOfTheTriggeringCaller() {
        try (Context.CancellableContext caller = Context.current().withCancellation()) {
            caller.run(() -> BatchScope.run(() -> send(1, 2)));
        }
        assertThat(calls.getFirst().context().isCancelled()).isFalse();
    }

    private void send(long... partitions) {
        for (long partition : partitions) {
            send(partition, later);
        }
    }

    private void send(long partition, Deadline deadline) {
        results.put(partition, batcher.send(request(partition).build(), deadline));
    }

    private static WriteRequest.Builder request(long partition) {
        return WriteRequest.newBuilder().setPartition(PartitionRef.newBuilder().setId(partition));
    }

    private List<List<Long>> sent() {
        return calls.stream().map(Call::partitions).toList();
    }

    private long respond(long partition) {
        var responded = (CallResult.Responded<WriteResponse>) results.get(partition).resultNow();
        return responded.reply().getAppliedIndex();
    }

    private final class Node implements WriteTarget {
        @Override
        public CompletableFuture<CallResult<WriteResponse>> write(
                WriteRequest request, Deadline deadline) {
            CompletableFuture<CallResult<WriteResponse>> result = new CompletableFuture<>();
            writeMany(
                    List.of(request),
                    deadline,
                    ended -> result.complete(ended.getFirst().result()));
            return result;
        }

        @Override
        public void writeMany(
                List<WriteRequest> requests, Deadline deadline, Consumer<List<Ended>> listener) {
            List<Long> partitions =
                    requests.stream().map(each -> each.getPartition().getId()).toList();
            calls.add(new Call(partitions, deadline, Context.current(), listener));
        }

        @Override
        public boolean takesMany() {
            return takesMany;
        }
    }
}
