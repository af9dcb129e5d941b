package io.kvasir.routing.execute;

import static io.kvasir.model.error.ErrorCode.INTERNAL;
import static io.kvasir.model.error.ErrorCode.OUTCOME_UNKNOWN;
import static io.kvasir.model.error.ErrorCode.PERMISSION_DENIED;
import static io.kvasir.model.error.ErrorCode.REJECTED;
import static io.kvasir.model.error.ErrorCode.THROTTLED;
import static io.kvasir.model.error.ErrorCode.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.BulkScanRequest;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import io.kvasir.proto.internal.v1.ChangedKeysRequest;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.LoadRequest;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.bulk.LeadingPartRun;
import io.kvasir.routing.execute.bulk.LoadRun;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.execute.index.BarrierRounds;
import io.kvasir.routing.execute.index.IndexBarrier;
import io.kvasir.routing.execute.page.RangeReads;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.execute.step.TransactionSteps;
import io.kvasir.routing.execute.stream.StreamCalls;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.testkit.cluster.FakeCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that every kind of request follows the same retry rules.
@Timeout(120)
class RetryLoopTest {
    private static final KeyRange KEYS = GlobalKey.keyspaceRange(FakeCluster.TABLE.keyspace());
    private static final Bytes KEY = KEYS.start();
    private static final Duration MINUTE = Duration.ofMinutes(1);

    enum Request {
        KEY_READ,
        WRITE_WITH_TOKEN,
        TRANSACTION_STEP,
        PAGE,
        SHARDS,
        CHANGES,
        CHANGED_KEYS,
        INDEX_BARRIER,
        BULK_SCAN,
        LOAD
    }

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final MapCache cache = new MapCache(RoutingEvents.NONE);
    private final List<ErrorCode> retries = new CopyOnWriteArrayList<>();
    private final Deadline deadline = Deadline.after(1, TimeUnit.MINUTES);
    private Runnable onRetry = () -> {};
    private FakeCluster cluster;
    private ScriptedNode node;
    private StorageNodes nodes;
    private Execution execution;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster(1);
        node = new ScriptedNode(timer);
        nodes = new StorageNodes(node, System::nanoTime);
        execution =
                new Execution(
                        cache,
                        nodes,
                        "",
                        new Backoff(Duration.ofMillis(1), Duration.ofMillis(2)),
                        new AttemptTimeouts(MINUTE, MINUTE, MINUTE),
                        timer,
                        new RoutingEvents() {
                            @Override
                            public void retried(ErrorCode reason) {
                                retries.add(reason);
                                onRetry.run();
                            }
                        },
                        System::nanoTime,
                        () -> ThreadLocalRandom.current().nextLong());
    }

    @AfterEach
    void stop() {
        nodes.close();
        node.close();
        cluster.close();
        timer.shutdownNow();
    }

    private void failWith(ErrorCode... script) {
        cache.update(cluster.update(1));
        node.failWith(script);
    }

    @ParameterizedTest
    @EnumSource
    void retriesInternalErrorsThreeTimes(Request request) {
        failWith(INTERNAL, INTERNAL, INTERNAL, INTERNAL, INTERNAL, PERMISSION_DENIED);

        ErrorCode failure = failureOf(request);

        assertThat(node.calls()).isEqualTo(4);
        assertThat(failure).isEqualTo(INTERNAL);
    }

    @ParameterizedTest
    @EnumSource
    void retriesAndCountsTransientErrorsUntilAPermanentOne(Request request) {
        failWith(REJECTED, REJECTED, REJECTED, REJECTED, UNAVAILABLE, PERMISSION_DENIED);

        assertThat(failureOf(request)).isEqualTo(PERMISSION_DENIED);
        assertThat(retries).containsExactly(REJECTED, REJECTED, REJECTED, REJECTED, UNAVAILABLE);
    }

    @ParameterizedTest
    @EnumSource
    void onlyStepsAndBulkRequestsAreRetriedWhenThrottled(Request request) {
        failWith(THROTTLED, PERMISSION_DENIED);
        boolean retried =
                List.of(Request.TRANSACTION_STEP, Request.BULK_SCAN, Request.LOAD)
                        .contains(request);

        assertThat(failureOf(request)).isEqualTo(retried ? PERMISSION_DENIED : THROTTLED);
    }

    @ParameterizedTest
    @EnumSource
    void waitsForThePartitionMap(Request request) {
        onRetry = () -> failWith(PERMISSION_DENIED);

        assertThat(failureOf(request)).isEqualTo(PERMISSION_DENIED);
        assertThat(retries).containsExactly(UNAVAILABLE);
    }

    @ParameterizedTest
    @EnumSource
    void failsAsUnavailableWhenTheCoreClosesBeforeARetry(Request request) {
        failWith(REJECTED);
        onRetry = timer::shutdown;

        assertThat(failureOf(request)).isEqualTo(UNAVAILABLE);
        assertThat(node.calls()).isOne();
    }

    @Test
    void writeWithoutATokenIsNotResentAfterAnInternalError() {
        failWith(INTERNAL);

        assertThat(write("")).isEqualTo(INTERNAL);
        assertThat(node.calls()).isOne();
    }

    @Test
    void writeStaysUnknownIfItsRetryIsRejected() {
        failWith(INTERNAL, THROTTLED);

        assertThat(write("token")).isEqualTo(OUTCOME_UNKNOWN);
    }

    @Test
    void writeStaysUnknownIfItsRetriesAreCutShort() {
        failWith(INTERNAL, REJECTED);
        onRetry =
                () -> {
                    if (retries.contains(REJECTED)) {
                        timer.shutdown();
                    }
                };

        assertThat(write("token")).isEqualTo(OUTCOME_UNKNOWN);
    }

    @Test
    void writeIsUnknownAfterABugThatThrowsARejection() {
        failWith(REJECTED);
        onRetry =
                () -> {
                    throw new RequestFailedException(ErrorCode.INVALID_ARGUMENT, "a bug");
                };

        assertThat(write("")).isEqualTo(INTERNAL);
    }

    @Test
    void stepStaysInDoubtIfItsRetryIsRejected() {
        failWith(INTERNAL, PERMISSION_DENIED);

        assertThat(step().inDoubt()).isTrue();
    }

    private ErrorCode failureOf(Request request) {
        StreamCalls streams = new StreamCalls(execution);
        return switch (request) {
            case KEY_READ -> read();
            case WRITE_WITH_TOKEN -> write("token");
            case TRANSACTION_STEP -> step().failure().code();
            case PAGE -> code(page());
            case SHARDS ->
                    code(streams.shards(KEYS, ListShardsRequest.getDefaultInstance(), deadline));
            case CHANGES ->
                    code(
                            streams.changes(
                                    KEYS,
                                    ReadChangesRequest.getDefaultInstance(),
                                    Allowance.UNLIMITED,
                                    deadline));
            case CHANGED_KEYS ->
                    code(
                            streams.changedKeys(
                                    KEYS, _ -> ChangedKeysRequest.getDefaultInstance(), deadline));
            case INDEX_BARRIER -> code(barrier());
            case BULK_SCAN -> code(bulkScan());
            case LOAD -> code(load());
        };
    }

    private static ErrorCode code(CompletableFuture<?> failing) {
        return failing.handle((_, thrown) -> Errors.of(Errors.cause(thrown)).code()).join();
    }

    private ErrorCode read() {
        KeyRead read = new KeyRead(KEY, ReadOptions.STRONG, Optional.empty());
        ReadOutcome outcome = execution.read(List.of(read), deadline).join().getFirst();
        return ((ReadOutcome.Failed) outcome).failure().code();
    }

    private ErrorCode write(String token) {
        var operation = WriteOperation.newBuilder().setKey(ItemCodec.toWire(KEY));
        KeyWrite write = new KeyWrite(KEY, operation.setClientRequestToken(token).build());
        KeyWriteOutcome outcome = execution.write(List.of(write), deadline).join().getFirst();
        return ((KeyWriteOutcome.Failed) outcome).failure().code();
    }

    private StepOutcome.Failed step() {
        Step step =
                new Step.Finish(TransactionId.newBuilder().setHome(ItemCodec.toWire(KEY)).build());
        return (StepOutcome.Failed)
                new TransactionSteps(execution).send(step, deadline).join().getFirst();
    }

    private CompletableFuture<?> page() {
        var scan =
                new RangeScan(
                        KEYS,
                        false,
                        0,
                        1024,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        ReadOptions.STRONG);
        return new RangeReads(execution).read(scan, deadline);
    }

    private CompletableFuture<?> barrier() {
        var barrier =
                new IndexBarrier("index", FakeCluster.INDEX.keyspace(), KEYS, Optional.empty());
        return new BarrierRounds(execution).pass(barrier, deadline);
    }

    private CompletableFuture<?> bulkScan() {
        var call =
                new LeadingPartRun.Call<>(
                        StorageGrpc.getBulkScanMethod(),
                        _ -> BulkScanRequest.getDefaultInstance(),
                        BulkScanResponse::getError,
                        Duration.ZERO);
        return new LeadingPartRun<>(execution, call, KEYS, deadline).run();
    }

    private CompletableFuture<?> load() {
        ItemRecord record = ItemRecord.newBuilder().setKey(ItemCodec.toWire(KEY)).build();
        return LoadRun.run(execution, LoadRequest.getDefaultInstance(), List.of(record), deadline);
    }
}
