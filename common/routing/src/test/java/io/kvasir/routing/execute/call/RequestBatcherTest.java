package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestBatcherTest {
    private static final Deadline LATER = Deadline.after(1, TimeUnit.HOURS);

    private record Sent(
            Partition partition,
            WriteRequest request,
            Deadline deadline,
            CompletableFuture<Attempt<WriteResponse>> reply) {}

    private final List<Sent> sent = new ArrayList<>();
    private final Queue<Runnable> timer = new ArrayDeque<>();
    private final List<Long> waits = new ArrayList<>();
    private final List<Runnable> looks = new ArrayList<>();
    private long nowNanos = 1;
    private final RequestBatcher<WriteRequest, WriteResponse> batcher =
            new RequestBatcher<>(
                    new WriteMerger(),
                    (partition, request, deadline) -> {
                        Sent one =
                                new Sent(partition, request, deadline, new CompletableFuture<>());
                        sent.add(one);
                        return one.reply();
                    },
                    this::after,
                    () -> nowNanos);

    @Test
    void batchesRequestsBehindCallsInFlightWithSeparateOutcomes() {
        List<CompletableFuture<Attempt<WriteResponse>>> replies =
                IntStream.range(0, 9).mapToObj(i -> send(partition(1), i)).toList();
        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX);

        respond(sent.getFirst());
        runTimer();

        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX + 1);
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
    void limitsConcurrentCallsForUnmergeableRequests() {
        BatchScope.run(() -> {
            for (int i = 1; i <= RequestBatcher.ALONE_MAX + 1; i++) {
                var _ = batcher.send(partition(1), request(i), Deadline.after(i, TimeUnit.HOURS));
            }
        });
        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX);

        respond(sent.getFirst());

        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX + 1);
    }

    /// Otherwise callers would form two groups that wait for each other forever.
    @Test
    void returningCallersJoinTheWaitingBatch() {
        shareOneCall();
        sendAll(20, 24);
        nowNanos += 8_000;
        respond(sent.getLast());
        assertThat(sent).as("the two that were answered may ask again").hasSize(5);

        sendAll(30, 31);
        assertThat(sent).hasSize(5);
        sendAll(31, 32);

        assertThat(sent).as("no timer is waited for").hasSize(6);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(6);
        runTimer();
        assertThat(sent).as("the timer comes too late").hasSize(6);
    }

    @Test
    void immediatelyReturningCallersNeedNoTimer() {
        sendAll(0, RequestBatcher.ALONE_MAX);
        for (int i = 10; i < 12; i++) {
            int again = 2 * i;
            var _ = send(partition(1), i).thenAccept(_ -> sendAll(again, again + 1));
        }
        respond(sent.getFirst());
        sendAll(30, 34);

        respond(sent.getLast());

        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX + 2);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(6);
        assertThat(timer).isEmpty();
    }

    @Test
    void lingersForThePreviousReturnTime() {
        shareOneCall();
        nowNanos += 8_000;
        respond(sent.getLast());
        assertThat(waits).as("not known yet: as long as the call").containsExactly(8_000L);
        nowNanos += 2_000;
        sendAll(20, 22);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(2);

        nowNanos += 8_000;
        respond(sent.getLast());

        assertThat(waits.getLast()).as("and a quarter more").isEqualTo(2_500);
    }

    @Test
    void lingersOnlyOnceForSlowCallers() {
        shareOneCall();
        sendAll(20, 24);
        nowNanos += 8_000_000;
        respond(sent.getLast());
        runTimer();
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(4);
        assertThat(waits).hasSize(1);
        nowNanos += 8_000_000;
        sendAll(30, 32);

        respond(sent.getLast());

        assertThat(waits).as("two came back later than is waited for").hasSize(1);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(2);
    }

    @Test
    void doesNotLingerAfterASingleRequest() {
        sendAll(0, RequestBatcher.ALONE_MAX + 2);
        respond(sent.getFirst());
        nowNanos += 8_000;
        respond(sent.getLast());
        runTimer();
        assertThat(waits).as("the two that shared a call are away").hasSize(1);

        respond(sent.get(1));
        sendAll(30, 31);

        assertThat(waits).hasSize(1);
        assertThat(sent.getLast().request()).isEqualTo(request(30));
    }

    @Test
    void capsTheLingerAfterASlowCall() {
        shareOneCall();
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        respond(sent.getLast());
        assertThat(waits.getLast()).isLessThanOrEqualTo(RequestBatcher.LINGER_NANOS_MAX);
        nowNanos += 4_000_000;
        sendAll(20, 22);
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        respond(sent.getLast());
        assertThat(waits.getLast()).isEqualTo(RequestBatcher.LINGER_NANOS_MAX);
        runTimer();
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        sendAll(30, 36);
        var _ = send(partition(1), 9);

        assertThat(sent)
                .as("nobody is expected: each by itself")
                .hasSize(6 + RequestBatcher.ALONE_MAX);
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
    void sendsImmediatelyWhenTheTimerIsClosing() {
        List<Sent> closing = new ArrayList<>();
        RequestBatcher<WriteRequest, WriteResponse> closed =
                new RequestBatcher<>(
                        new WriteMerger(),
                        (partition, request, deadline) -> {
                            closing.add(
                                    new Sent(
                                            partition,
                                            request,
                                            deadline,
                                            new CompletableFuture<>()));
                            return closing.getLast().reply();
                        },
                        (nanos, task) -> {
                            throw new RejectedExecutionException();
                        },
                        () -> nowNanos);
        for (int i = 0; i < 7; i++) {
            var _ = closed.send(partition(1), request(i), LATER);
        }
        respond(closing.getFirst());
        var _ = closed.send(partition(1), request(8), LATER);

        respond(closing.getLast());

        assertThat(closing.getLast().request().getOperationsCount()).isEqualTo(1);
    }

    @Test
    void partitionsDoNotWaitForEachOther() {
        sendAll(0, 6);

        var _ = send(partition(2), 3);

        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX + 1);
        assertThat(sent.getLast().partition().id()).isEqualTo(new PartitionId(2));
    }

    @Test
    void failureReachesTheWholeBatchAndTheNextProceeds() {
        var replies = IntStream.range(0, 6).mapToObj(i -> send(partition(1), i)).toList();
        respond(sent.get(0));
        runTimer();
        Sent together = sent.getLast();
        Attempt<WriteResponse> rejected =
                new Attempt.Failed<>(RequestFailure.of(ErrorCode.NOT_LEADER, "gone"), true);

        together.reply().complete(rejected);

        assertThat(replies.get(4)).isCompletedWithValue(rejected);
        assertThat(replies.get(5)).isCompletedWithValue(rejected);
        runTimer();
        var _ = send(partition(1), 9);
        assertThat(sent.getLast().request()).isEqualTo(request(9));
    }

    /// Otherwise a short deadline would cut off a request with a long one, or be exceeded by it.
    @Test
    void doesNotBatchDifferentDeadlines() {
        sendAll(0, RequestBatcher.ALONE_MAX);
        Deadline soon = Deadline.after(10, TimeUnit.MINUTES);
        var _ = batcher.send(partition(1), request(2), soon);
        var _ = batcher.send(partition(1), request(3), soon);
        var _ = batcher.send(partition(1), request(4), LATER);

        respond(sent.get(0));
        runTimer();
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(2);
        assertThat(sent.getLast().deadline()).isEqualTo(soon);

        respond(sent.getLast());
        runTimer();
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(1);
        assertThat(sent.getLast().deadline()).isEqualTo(LATER);
    }

    /// Otherwise all writes to a partition would wait for a silent leader after a failover.
    @Test
    void silentNodeDelaysOnlyRequestsSentToIt() {
        sendAll(0, RequestBatcher.ALONE_MAX + 3);
        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX);
        passSilently();
        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX + 1);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(3);

        respond(sent.getLast());
        runTimer();
        sendAll(10, 12);
        assertThat(sent).as("as if nothing were in flight").hasSize(RequestBatcher.ALONE_MAX + 3);
        List.copyOf(sent).subList(0, RequestBatcher.ALONE_MAX).forEach(RequestBatcherTest::respond);
        sendAll(20, 23);
        assertThat(sent)
                .as("those that end late are not counted twice")
                .hasSize(2 * RequestBatcher.ALONE_MAX + 1);
    }

    /// Completing thousands of them recursively would overflow the stack and block the lane
    /// forever.
    @Test
    void failsExpiredRequestsWithoutSending() {
        sendAll(0, RequestBatcher.ALONE_MAX);
        Deadline past = Deadline.after(-1, TimeUnit.SECONDS);
        var late =
                IntStream.range(0, RequestBatcher.WAITING_MAX - 1)
                        .mapToObj(i -> batcher.send(partition(1), request(i), past))
                        .toList();
        var inTime = send(partition(1), 7);

        respond(sent.getFirst());
        runTimer();

        assertThat(late)
                .allSatisfy(reply ->
                        assertThat(((Attempt.Failed<WriteResponse>) reply.join()).failure().code())
                                .isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX + 1);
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
                        new WriteMerger(),
                        (partition, request, deadline) -> {
                            if (first.size() == RequestBatcher.ALONE_MAX) {
                                return CompletableFuture.completedFuture(rejected);
                            }
                            first.add(new CompletableFuture<>());
                            return first.getLast();
                        },
                        this::after,
                        () -> nowNanos);
        List<CompletableFuture<Attempt<WriteResponse>>> replies = new ArrayList<>();
        for (int i = 0; i < RequestBatcher.WAITING_MAX; i++) {
            // An hour apart: each is a call of its own.
            Deadline deadline = Deadline.after(i + 1, TimeUnit.HOURS);
            replies.add(failing.send(partition(1), request(i), deadline));
        }

        first.getFirst().complete(rejected);

        assertThat(replies.subList(RequestBatcher.ALONE_MAX, replies.size()))
                .allSatisfy(reply -> assertThat(reply).isCompletedWithValue(rejected));
    }

    @Test
    void boundsTheQueue() {
        for (int i = 0; i < RequestBatcher.ALONE_MAX + RequestBatcher.WAITING_MAX; i++) {
            assertThat(send(partition(1), i)).isNotDone();
        }

        var rejected = (Attempt.Failed<WriteResponse>) send(partition(1), 0).join();

        assertThat(rejected.failure().throttling().map(Throttling::cause))
                .contains(Throttling.Cause.PARTITION_QUEUE);
    }

    @Test
    void sendsAtOnceWhileAnotherTableFillsItsLaneToThePartition() {
        for (int i = 0; i < RequestBatcher.ALONE_MAX + RequestBatcher.WAITING_MAX; i++) {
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
                        new WriteMerger(),
                        (partition, request, deadline) -> {
                            contexts.add(Context.current());
                            return new CompletableFuture<>();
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
                        new WriteMerger(),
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
        assertThat(merger.merged(requests).getKeys().getKeysList())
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

    /// Leaves one call with two requests in flight, and no other.
    private void shareOneCall() {
        sendAll(0, RequestBatcher.ALONE_MAX + 2);
        List.copyOf(sent).forEach(RequestBatcherTest::respond);
        assertThat(sent).hasSize(RequestBatcher.ALONE_MAX + 1);
        assertThat(sent.getLast().request().getOperationsCount()).isEqualTo(2);
    }

    private void runTimer() {
        while (!timer.isEmpty()) {
            timer.remove().run();
        }
    }

    private void after(long nanos, Runnable task) {
        if (nanos == RequestBatcher.SILENT_NANOS) {
            looks.add(task);
        } else {
            waits.add(nanos);
            timer.add(task);
        }
    }

    /// Advances time until the check for silent nodes runs.
    private void passSilently() {
        nowNanos += RequestBatcher.SILENT_NANOS;
        List<Runnable> due = List.copyOf(looks);
        looks.clear();
        due.forEach(Runnable::run);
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
