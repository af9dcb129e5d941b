package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.model.batch.BatchPacer;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.ResponseSizes;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.proto.v1.Consistency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestBatcherTest {
    private static final Deadline LATER = Deadline.after(1, TimeUnit.HOURS);
    private static final int FEW = BatchPacer.FEW_REQUESTS;
    private static final Attempt<?> TIMED_OUT =
            new Attempt.Failed<>(RequestFailure.of(ErrorCode.OUTCOME_UNKNOWN, "timed out"), false);

    private record Sent(
            Partition partition,
            WriteRequest request,
            Deadline deadline,
            CompletableFuture<Attempt<WriteResponse>> reply) {}

    private final List<Sent> sent = new ArrayList<>();
    private final Queue<Runnable> timer = new ArrayDeque<>();
    private long nowNanos = 1;
    private final Deadline.Ticker clock =
            new Deadline.Ticker() {
                @Override
                public long nanoTime() {
                    return nowNanos;
                }
            };
    private final RequestBatcher<WriteRequest, WriteResponse> batcher =
            new RequestBatcher<>(
                    merger(),
                    (partition, request, deadline) -> {
                        Sent one =
                                new Sent(partition, request, deadline, new CompletableFuture<>());
                        sent.add(one);
                        return call(one.reply());
                    },
                    this::after,
                    () -> nowNanos);

    @Test
    void batchesRequestsBehindCallsInFlightWithSeparateOutcomes() {
        List<CompletableFuture<Attempt<WriteResponse>>> replies =
                IntStream.range(0, 9).mapToObj(i -> send(partition(1), i)).toList();
        assertThat(sent).hasSize(FEW);

        respond(sent.getFirst());

        assertThat(sent).hasSize(FEW + 1);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(5);
        sent.subList(1, sent.size()).forEach(RequestBatcherTest::respond);
        for (int i = 0; i < replies.size(); i++) {
            assertThat(sizes(replies.get(i))).containsExactly(i);
        }
    }

    /// Like requests that a client sends in one message.
    @Test
    void batchesRequestsOfOneScopeOnAnIdleLane() {
        BatchScope.run(() -> {
            sendAll(0, 9);
            assertThat(sent).isEmpty();
        });

        assertThat(sent).hasSize(1);
        assertThat(sent.getFirst().request().getOperationsCount()).isEqualTo(9);
    }

    @Test
    void sendsFullCallsAtOnceUpToALimit() {
        BatchScope.run(() -> {
            for (int i = 0; i < RequestBatcher.FULL_CALLS_MAX + 2; i++) {
                var _ = batcher.send(partition(1), large(), LATER);
            }
        });
        assertThat(sent).hasSize(RequestBatcher.FULL_CALLS_MAX);

        respond(sent.getFirst());

        assertThat(sent).hasSize(RequestBatcher.FULL_CALLS_MAX + 1);
    }

    @Test
    void callersThatSendAgainAtOnceJoinTheWaitingRequests() {
        BatchScope.run(() -> {
            for (int i = 0; i < FEW; i++) {
                var _ = send(partition(1), i).thenAccept(_ -> sendAll(20, 21));
            }
        });
        sendAll(30, 32);

        respond(sent.getFirst());

        assertThat(sent).hasSize(2);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(FEW + 2);
    }

    @Test
    void aLoneCallerWaitsForNoTimer() {
        for (int i = 0; i < 3; i++) {
            var _ = send(partition(1), i);
            respond(sent.get(i));
        }
        assertThat(timer).isEmpty();
    }

    @Test
    void discardsIdleLanesButNoBusyOne() {
        sendAll(0, FEW + 1);
        for (int id = 2; id < 3 * RequestBatcher.LANES_KEPT; id++) {
            var _ = send(partition(id), 0);
            respond(sent.getLast());
        }
        int calls = sent.size();

        sendAll(0, 1);
        respond(sent.getFirst());

        assertThat(batcher.laneCount()).isLessThanOrEqualTo(RequestBatcher.LANES_KEPT + 1);
        assertThat(sent).hasSize(calls + 1);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(2);
    }

    @Test
    void eachMergedWriteKeepsItsLimit() {
        WriteRequest limited = request(1).toBuilder().addReturnedBytesMax(512).build();

        WriteRequest merged =
                merger().merged(List.of(request(0), limited, request(2)), new long[3]);

        assertThat(IntStream.range(0, 3).map(i -> ResponseSizes.returnedBytesMax(merged, i)))
                .containsExactly(0, 512, 0);
    }

    @Test
    void partitionsDoNotWaitForEachOther() {
        sendAll(0, 6);

        var _ = send(partition(2), 3);

        assertThat(sent).hasSize(FEW + 1);
        assertThat(sent.getLast().partition().id()).isEqualTo(new PartitionId(2));
    }

    @Test
    void failureReachesTheWholeBatchAndTheNextProceeds() {
        var replies = IntStream.range(0, 6).mapToObj(i -> send(partition(1), i)).toList();
        respond(sent.get(0));
        Sent together = sent.getLast();
        Attempt<WriteResponse> rejected =
                new Attempt.Failed<>(RequestFailure.of(ErrorCode.NOT_LEADER, "gone"), true);

        together.reply().complete(rejected);

        assertThat(replies.get(4)).isCompletedWithValue(rejected);
        assertThat(replies.get(5)).isCompletedWithValue(rejected);
        var _ = send(partition(1), 9);
        assertThat(sent.getLast().request()).isEqualTo(request(9));
    }

    @Test
    void requestsWithAnyDeadlinesShareACallAndTimeOutByThemselves() {
        List<CompletableFuture<Attempt<WriteResponse>>> replies = new ArrayList<>();
        BatchScope.run(() -> {
            for (int millis : List.of(1_500, 10_000, 100)) {
                Deadline deadline = Deadline.after(millis, TimeUnit.MILLISECONDS, clock);
                replies.add(batcher.send(partition(1), request(millis), deadline));
            }
        });
        assertThat(sent).hasSize(1);
        assertThat(sent.getFirst().deadline().timeRemaining(TimeUnit.MILLISECONDS))
                .isEqualTo(10_000);
        assertThat(sent.getFirst().request().getOperationsList())
                .extracting(WriteOperation::getDeadlineEarlierMicros)
                .containsExactly(8_500_000L, 0L, 9_900_000L);

        pass(100);
        assertThat(replies)
                .map(each -> (Object) each.getNow(null))
                .containsExactly(null, null, TIMED_OUT);
        pass(1_400);
        respond(sent.getFirst());

        assertThat((Object) replies.getFirst().resultNow()).isEqualTo(TIMED_OUT);
        assertThat(sizes(replies.get(1))).containsExactly(10_000);
    }

    /// Otherwise all writes to a partition would wait for a silent leader after a failover.
    @Test
    void silentNodeDelaysOnlyRequestsSentToIt() {
        BatchScope.run(() -> {
            for (int i = 0; i <= RequestBatcher.FULL_CALLS_MAX; i++) {
                var _ = batcher.send(partition(1), large(), LATER);
            }
        });
        pass(1_000);
        assertThat(sent).hasSize(RequestBatcher.FULL_CALLS_MAX + 1);

        respond(sent.getLast());
        sendAll(0, FEW + 1);
        assertThat(sent)
                .as("as if nothing were in flight")
                .hasSize(RequestBatcher.FULL_CALLS_MAX + 1 + FEW);
        respond(sent.getFirst());
        assertThat(sent)
                .as("a late end changes nothing")
                .hasSize(RequestBatcher.FULL_CALLS_MAX + 1 + FEW);
    }

    /// Completing thousands of them recursively would overflow the stack and block the lane
    /// forever.
    @Test
    void failsExpiredRequestsWithoutSending() {
        sendAll(0, FEW);
        Deadline soon = Deadline.after(1, TimeUnit.NANOSECONDS, clock);
        var late =
                IntStream.range(0, RequestBatcher.WAITING_MAX - 1)
                        .mapToObj(i -> batcher.send(partition(1), request(i), soon))
                        .toList();
        var inTime = batcher.send(partition(1), request(7), LATER);
        nowNanos++;

        respond(sent.getFirst());

        assertThat(late)
                .allSatisfy(reply ->
                        assertThat(((Attempt.Failed<WriteResponse>) reply.join()).failure().code())
                                .isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
        assertThat(sent).hasSize(FEW + 1);
        respond(sent.getLast());
        assertThat(inTime).isCompleted();
    }

    @Test
    void synchronousCompletionsUseBoundedStack() {
        List<CompletableFuture<Attempt<WriteResponse>>> first = new ArrayList<>();
        Attempt<WriteResponse> rejected =
                new Attempt.Failed<>(RequestFailure.of(ErrorCode.UNAVAILABLE, "no node"), false);
        RequestBatcher<WriteRequest, WriteResponse> failing =
                new RequestBatcher<>(
                        merger(),
                        (partition, request, deadline) -> {
                            if (first.size() == FEW) {
                                return call(CompletableFuture.completedFuture(rejected));
                            }
                            first.add(new CompletableFuture<>());
                            return call(first.getLast());
                        },
                        this::after,
                        () -> nowNanos);
        List<CompletableFuture<Attempt<WriteResponse>>> replies = new ArrayList<>();
        WriteRequest large = large();
        for (int i = 0; i < RequestBatcher.WAITING_MAX; i++) {
            replies.add(failing.send(partition(1), large, LATER));
        }

        first.getFirst().complete(rejected);

        assertThat(replies.subList(FEW, replies.size()))
                .allSatisfy(reply -> assertThat(reply).isCompletedWithValue(rejected));
    }

    @Test
    void boundsTheQueue() {
        for (int i = 0; i < FEW + RequestBatcher.WAITING_MAX; i++) {
            assertThat(send(partition(1), i)).isNotDone();
        }

        var rejected = (Attempt.Failed<WriteResponse>) send(partition(1), 0).join();

        assertThat(rejected.failure().throttling().map(Throttling::cause))
                .contains(Throttling.Cause.PARTITION_QUEUE);
    }

    @Test
    void sendsAtOnceWhileAnotherTableFillsItsLaneToThePartition() {
        for (int i = 0; i < FEW + RequestBatcher.WAITING_MAX; i++) {
            assertThat(batcher.send(partition(1), write("busy"), LATER)).isNotDone();
        }

        var quiet = batcher.send(partition(1), write("idle"), LATER);

        assertThat(sent.getLast().request()).isEqualTo(write("idle"));
        respond(sent.getLast());
        assertThat(quiet.resultNow()).isInstanceOf(Attempt.Responded.class);
    }

    /// @param keyspace four bytes
    private static WriteRequest write(String keyspace) {
        WriteRequest.Builder request = request(0).toBuilder();
        request.getOperationsBuilder(0).setKey(ByteString.copyFromUtf8(keyspace + "key"));
        return request.build();
    }

    /// A router sends from within its clients' calls, whose end cancels the calls started in them.
    @Test
    void sendsOutsideTheCallersContext() {
        List<Context> contexts = new ArrayList<>();
        RequestBatcher<WriteRequest, WriteResponse> watched =
                new RequestBatcher<>(
                        merger(),
                        (partition, request, deadline) -> {
                            contexts.add(Context.current());
                            return call(new CompletableFuture<>());
                        },
                        this::after,
                        () -> nowNanos);

        try (Context.CancellableContext call = Context.current().withCancellation()) {
            call.run(() -> {
                var _ = watched.send(partition(1), request(1), LATER);
            });
        }

        assertThat(contexts).containsExactly(Context.ROOT);
    }

    @Test
    void senderExceptionFailsTheBatchButNotTheLane() {
        List<Integer> calls = new ArrayList<>();
        RequestBatcher<WriteRequest, WriteResponse> broken =
                new RequestBatcher<>(
                        merger(),
                        (partition, request, deadline) -> {
                            calls.add(request.getOperationsCount());
                            throw new IllegalStateException("bug");
                        },
                        this::after,
                        () -> nowNanos);

        assertThat(broken.send(partition(1), request(1), LATER)).isCompletedExceptionally();
        assertThat(broken.send(partition(1), request(1), LATER)).isCompletedExceptionally();
        assertThat(calls).containsExactly(1, 1);
    }

    @Test
    void readsOfDifferentFreshnessOrProjectionAreOfDifferentKinds() {
        ReadMerger merger = new ReadMerger(unwritten -> false);
        ReadRequest eventual = read("a").build();
        ReadRequest projected = read("a").build().toBuilder().setKeys(projected("a", "x")).build();

        assertThat(merger.kind(eventual)).isEqualTo(merger.kind(read("b").build()));
        assertThat(merger.kind(eventual))
                .isNotEqualTo(merger.kind(read("a").setConsistency(Consistency.STRONG).build()))
                .isNotEqualTo(merger.kind(projected));
        assertThat(ReadMerger.isMergeable(read("a").setAppliedIndexMin(1).build())).isFalse();
    }

    @Test
    void eachReadGetsItsItemsAndTheLocksOnThem() {
        List<ReadRequest> requests = List.of(read("a", "b").build(), read("c").build());
        ReadMerger merger = new ReadMerger(unwritten -> false);
        assertThat(merger.merged(requests, new long[2]).getKeys().getKeysList())
                .extracting(ByteString::toStringUtf8)
                .containsExactly("a", "b", "c");
        ReadResponse reply =
                ReadResponse.newBuilder()
                        .addItems(StoredItem.newBuilder().setVersion(1))
                        .addItems(StoredItem.newBuilder().setVersion(2))
                        .addItems(StoredItem.newBuilder().setVersion(3))
                        .addLocks(Lock.newBuilder().setKey(ByteString.copyFromUtf8("c")))
                        .setAppliedIndex(7)
                        .setStalenessMs(8)
                        .setLastDeleteBefore(9)
                        .setLastDeleteAfter(10)
                        .build();

        List<ReadResponse> parts = merger.splitReply(requests, reply);

        assertThat(parts.getFirst())
                .isEqualTo(reply.toBuilder().removeItems(2).clearLocks().build());
        assertThat(parts.getLast())
                .isEqualTo(reply.toBuilder().removeItems(0).removeItems(0).build());
    }

    /// Advances the time, and fires all timers.
    private void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        for (int left = timer.size(); left > 0; left--) {
            timer.remove().run();
        }
    }

    private void after(long nanos, Runnable task) {
        timer.add(task);
    }

    /// A merger that knows that the nodes keep each write's deadline.
    static WriteMerger merger() {
        WriteMerger merger = new WriteMerger();
        merger.onResponse(WriteResponse.newBuilder().setLevel(Level.OF_BUILD.value()).build());
        return merger;
    }

    @SuppressWarnings("unchecked")
    static <R> RequestBatcher.Call<R> call(CompletableFuture<Attempt<R>> result) {
        return new RequestBatcher.Call<>(result, () -> (Attempt<R>) TIMED_OUT);
    }

    /// A request that shares no call with another such one.
    private static WriteRequest large() {
        WriteRequest.Builder request = request(0).toBuilder();
        request.getOperationsBuilder(0)
                .getPutBuilder()
                .setItem(ByteString.copyFrom(new byte[300_000]));
        return request.build();
    }

    private void sendAll(int from, int to) {
        for (int i = from; i < to; i++) {
            var _ = send(partition(1), i);
        }
    }

    private CompletableFuture<Attempt<WriteResponse>> send(Partition partition, int number) {
        return batcher.send(partition, request(number), LATER);
    }

    /// Each operation is answered with the size of its item.
    private static void respond(Sent one) {
        WriteResponse.Builder reply = WriteResponse.newBuilder().setAppliedIndex(5);
        for (WriteOperation operation : one.request().getOperationsList()) {
            reply.addResults(
                    WriteResult.newBuilder().setNewSizeBytes(operation.getPut().getSizeBytes()));
        }
        one.reply().complete(new Attempt.Responded<>(reply.build()));
    }

    private static List<Integer> sizes(CompletableFuture<Attempt<WriteResponse>> reply) {
        return ((Attempt.Responded<WriteResponse>) reply.join())
                .reply().getResultsList().stream().map(WriteResult::getNewSizeBytes).toList();
    }

    static WriteRequest request(int number) {
        return WriteRequest.newBuilder()
                .addOperations(
                        WriteOperation.newBuilder().setPut(Put.newBuilder().setSizeBytes(number)))
                .build();
    }

    private static ReadRequest.Builder read(String... keys) {
        return ReadRequest.newBuilder().setKeys(keys(keys));
    }

    private static KeysRead.Builder keys(String... keys) {
        KeysRead.Builder read = KeysRead.newBuilder();
        for (String key : keys) {
            read.addKeys(ByteString.copyFromUtf8(key));
        }
        return read;
    }

    private static KeysRead projected(String key, String expression) {
        KeysRead.Builder read = keys(key);
        read.getProjectionBuilder().setExpression(expression);
        return read.build();
    }

    static Partition partition(long id) {
        return new Partition(
                new PartitionId(id), new Epoch(1), KeyRange.ALL, List.of(), Optional.empty());
    }
}
