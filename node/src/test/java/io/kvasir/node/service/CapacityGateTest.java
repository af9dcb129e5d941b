package io.kvasir.node.service;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.proto.internal.v1.CapacityShare;
import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.IndexScope;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of admission and charging. A limited keyspace gets 1 unit per second and starts with 10.
class CapacityGateTest {
    private static final int LIMITED = 1;
    private static final int FREE = 2;
    private static final int INDEX = 3;
    private static final CapacityShare ONE =
            CapacityShare.newBuilder().setLimit(1).setRate(1).setEnforced(true).build();
    private static final WriteResult SMALL = WriteResult.newBuilder().setNewSizeBytes(1).build();

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final List<WriteOperation> submitted = new ArrayList<>();
    private long nanos;
    private int earlyReports;
    private final CapacityMeters meters =
            new CapacityMeters(registry, () -> nanos, () -> earlyReports++);
    private final CapacityGate gate = new CapacityGate(meters);

    @BeforeEach
    void assignShares() {
        meters.accept(
                List.of(
                        named(LIMITED, "limited").setRead(ONE).setWrite(ONE).build(),
                        named(FREE, "free").build()));
    }

    private static KeyspaceShares.Builder named(int keyspace, String table) {
        return KeyspaceShares.newBuilder().setKeyspace(keyspace).setTable(table);
    }

    private void advance(Duration time) {
        nanos += time.toNanos();
    }

    private static ByteString key(int keyspace) {
        return ByteString.copyFrom(new byte[] {0, 0, 0, (byte) keyspace, 7});
    }

    private static WriteOperation operation(int keyspace) {
        return WriteOperation.newBuilder().setKey(key(keyspace)).setBlind(true).build();
    }

    private static WriteRequest writes(int... keyspaces) {
        return WriteRequest.newBuilder()
                .addAllOperations(
                        IntStream.of(keyspaces).mapToObj(CapacityGateTest::operation).toList())
                .build();
    }

    /// @param result the outcome of each admitted write
    private List<WriteResult> write(WriteResult result, int... keyspaces) {
        return gate.write(
                        writes(keyspaces),
                        admitted -> {
                            submitted.addAll(admitted.getOperationsList());
                            return completedFuture(
                                    WriteResponse.newBuilder()
                                            .addAllResults(
                                                    Collections.nCopies(
                                                            admitted.getOperationsCount(), result))
                                            .build());
                        })
                .join()
                .getResultsList();
    }

    /// Spends the whole write bucket of the limited table.
    private long writesLeft() {
        int[] many = IntStream.generate(() -> LIMITED).limit(400).toArray();
        return write(SMALL, many).stream().filter(each -> !each.hasError()).count();
    }

    /// Each item's version is its keyspace.
    private List<StoredItem> read(ReadAdmission admission, int... keyspaces) {
        ReadRequest.Builder request =
                ReadRequest.newBuilder().setConsistency(Consistency.STRONG).setAdmission(admission);
        IntStream.of(keyspaces).forEach(each -> request.getKeysBuilder().addKeys(key(each)));
        return gate.read(
                        request.build(),
                        admitted -> {
                            ReadResponse.Builder response = ReadResponse.newBuilder();
                            admitted.getKeys()
                                    .getKeysList()
                                    .forEach(key ->
                                            response.addItemsBuilder().setVersion(key.byteAt(3)));
                            return completedFuture(response.build());
                        })
                .join()
                .getItemsList();
    }

    private void page(ReadAdmission admission, long bytes) {
        ReadRequest.Builder request =
                ReadRequest.newBuilder().setConsistency(Consistency.STRONG).setAdmission(admission);
        request.getRangeBuilder().setStart(key(LIMITED));
        gate.read(
                        request.build(),
                        _ ->
                                completedFuture(
                                        ReadResponse.newBuilder().setScannedBytes(bytes).build()))
                .join();
    }

    private void prepare(String attempt, int... keyspaces) {
        TransactRequest.Builder request = TransactRequest.newBuilder();
        request.getTransactionBuilder().setAttempt(ByteString.copyFromUtf8(attempt));
        TransactResponse.Builder response = TransactResponse.newBuilder();
        for (int keyspace : keyspaces) {
            request.getPrepareBuilder().addActionsBuilder().setOperation(operation(keyspace));
            response.addActionsBuilder().setNewSizeBytes(3 * 1024);
        }
        gate.transact(request.build(), () -> completedFuture(response.build())).join();
    }

    private double metric(String name, String... tags) {
        return registry.find(name).tags(tags).functionCounters().stream()
                .mapToDouble(FunctionCounter::count)
                .sum();
    }

    @Test
    void throttlesOnlyTheWritesOfTheLimitedTable() {
        assertThat(writesLeft()).isEqualTo(10);
        submitted.clear();

        List<WriteResult> results = write(SMALL, LIMITED, FREE, LIMITED);

        assertThat(results).extracting(WriteResult::hasError).containsExactly(true, false, true);
        assertThat(results.getFirst().getError().getRetryAfterMs()).isEqualTo(1000);
        assertThat(submitted).containsExactly(operation(FREE));
        advance(Duration.ofSeconds(1));
        assertThat(writesLeft()).isEqualTo(1);
    }

    @Test
    void enforcedPutReadsTheItemThatItReplaces() {
        write(SMALL, LIMITED, FREE);
        assertThat(submitted).extracting(WriteOperation::getBlind).containsExactly(false, true);
    }

    @Test
    void chargesFailedConditionsButNotUnevaluatedWrites() {
        write(failed(ErrorCode.CONDITION_FAILED).setOldSizeBytes(2048).build(), LIMITED);
        write(failed(ErrorCode.TRANSACTION_CONFLICT).build(), LIMITED);
        write(failed(ErrorCode.THROTTLED).build(), LIMITED);
        var moved = new RejectedException(ErrorCode.WRONG_PARTITION, "");
        assertThat(gate.write(writes(LIMITED), _ -> CompletableFuture.failedFuture(moved)))
                .isCompletedExceptionally();

        assertThat(metric("kvasir.table.throttled", "cause", "overload")).isEqualTo(1);
        assertThat(writesLeft()).isEqualTo(8);
    }

    private static WriteResult.Builder failed(ErrorCode code) {
        return WriteResult.newBuilder().setError(StorageErrors.of(code, ""));
    }

    @Test
    void globalIndexAtItsLimitThrottlesWritesToItsTable() {
        meters.accept(
                List.of(
                        named(LIMITED, "limited").setWrite(ONE).addLimitedIndexes(INDEX).build(),
                        named(INDEX, "limited").setIndex("global").setWrite(ONE).build()));
        WriteResult.Builder costly = SMALL.toBuilder();
        costly.addIndexUnitsBuilder().setIndex("global").setScope(IndexScope.GLOBAL).setUnits(10);
        costly.addIndexUnitsBuilder().setIndex("local").setScope(IndexScope.LOCAL).setUnits(2);
        write(costly.build(), LIMITED);

        assertThat(write(SMALL, LIMITED).getFirst().getError().getThrottling().getKeyspace())
                .isEqualTo(INDEX);
        assertThat(metric("kvasir.table.throttled", "index", "global")).isEqualTo(1);
        assignShares();
        assertThat(writesLeft()).isEqualTo(7);
    }

    @Test
    void largePageLeavesBoundedDebt() {
        page(ReadAdmission.WHOLE_REQUEST, 1 << 20);
        advance(Duration.ofSeconds(30));
        assertThatThrownBy(() -> page(ReadAdmission.WHOLE_REQUEST, 0))
                .isInstanceOf(RejectedException.class);
        advance(Duration.ofSeconds(1));
        page(ReadAdmission.WHOLE_REQUEST, 0);
        assertThat(metric("kvasir.table.consumed.units", "kind", "read")).isEqualTo(257);
    }

    @Test
    void throttlesKeysOneByOne() {
        page(ReadAdmission.WHOLE_REQUEST, 9 * 4096);

        List<StoredItem> items = read(ReadAdmission.EACH_KEY, LIMITED, LIMITED, FREE);

        assertThat(items).extracting(StoredItem::hasThrottled).containsExactly(false, true, false);
        assertThat(items).extracting(StoredItem::getVersion).containsExactly(1L, 0L, 2L);
    }

    @Test
    void snapshotThatEmptiesTheBucketCompletes() {
        page(ReadAdmission.WHOLE_REQUEST, 9 * 4096);

        assertThat(read(ReadAdmission.EACH_TABLE, LIMITED, LIMITED))
                .noneMatch(StoredItem::hasThrottled);
        assertThat(read(ReadAdmission.CONTINUATION, LIMITED, LIMITED))
                .noneMatch(StoredItem::hasThrottled);
        assertThat(read(ReadAdmission.EACH_TABLE, LIMITED, LIMITED))
                .allMatch(StoredItem::hasThrottled);
    }

    @Test
    void olderCallerNeverGetsThrottledKeys() {
        page(ReadAdmission.WHOLE_REQUEST, 1 << 20);

        assertThat(read(ReadAdmission.WHOLE_REQUEST, LIMITED, FREE))
                .extracting(StoredItem::getVersion)
                .containsExactly(1L, 2L);
        assertThatThrownBy(() -> read(ReadAdmission.WHOLE_REQUEST, LIMITED, LIMITED))
                .hasMessageContaining("on-demand maximum of 1 read units");
    }

    @Test
    void admittedTransactionIsNeverThrottledLater() {
        prepare("first", LIMITED, LIMITED);
        assertThatThrownBy(() -> prepare("second", FREE, LIMITED))
                .isInstanceOf(RejectedException.class);

        prepare("first", LIMITED);
        TransactRequest.Builder resolve = TransactRequest.newBuilder();
        resolve.getResolveBuilder().addLocksBuilder().setKey(key(LIMITED));
        assertThat(
                        gate.transact(
                                resolve.build(),
                                () -> completedFuture(TransactResponse.getDefaultInstance())))
                .isCompleted();
        assertThat(metric("kvasir.table.consumed.units")).isEqualTo(18);
    }

    @Test
    void newKeyspaceHasNoLimitAndRequestsOneHeartbeat() {
        advance(Duration.ofSeconds(1));
        assertThat(write(SMALL, 9, 9)).noneMatch(WriteResult::hasError);
        assertThat(earlyReports).isEqualTo(1);
    }

    @Test
    void metricsFollowTheTableThatHasTheName() {
        write(SMALL, FREE, FREE);
        meters.accept(List.of(named(9, "free").build()));
        write(SMALL, 9);
        meters.accept(List.of(named(FREE, "").build()));
        assertThat(metric("kvasir.table.consumed.units", "table", "free")).isEqualTo(1);

        meters.accept(List.of(named(9, "").build(), named(LIMITED, "").build()));
        assertThat(registry.getMeters()).isEmpty();
        assertThat(meters.report()).isEmpty();
    }

    @Test
    void metricsAndIdleReportsAreBounded() {
        meters.accept(IntStream.range(10, 650).mapToObj(i -> named(i, "t" + i).build()).toList());

        assertThat(registry.getMeters()).hasSize(500 * 8);
        assertThat(meters.report()).hasSize(32);
        assertThat(IntStream.range(0, 21).boxed().flatMap(_ -> meters.report().stream()).distinct())
                .hasSize(642);
    }

    private static ReadRequest.Builder shared(Integer... callers) {
        return ReadRequest.newBuilder()
                .setConsistency(Consistency.STRONG)
                .setAdmission(ReadAdmission.EACH_KEY)
                .addAllCallers(List.of(callers));
    }

    @Test
    void admitsAndChargesEachCallerOfASharedKey() {
        ReadRequest.Builder request = shared(25, 3, 7);
        request.getKeysBuilder().addAllKeys(List.of(key(LIMITED), key(LIMITED), key(FREE)));
        StoredItem item = StoredItem.newBuilder().setFound(true).setSizeBytes(5000).build();

        ReadResponse response =
                gate.read(
                                request.build(),
                                admitted -> {
                                    assertThat(admitted.getCallersList()).containsExactly(10, 7);
                                    var items = ReadResponse.newBuilder().addItems(item);
                                    return completedFuture(items.addItems(item).build());
                                })
                        .join();

        assertThat(response.getItemsList())
                .extracting(StoredItem::hasThrottled)
                .containsExactly(false, true, false);
        assertThat(response.getPartialThrottlesCount()).isEqualTo(1);
        assertThat(response.getPartialThrottles(0).getPosition()).isZero();
        assertThat(response.getPartialThrottles(0).getAdmitted()).isEqualTo(10);
        assertThat(metric("kvasir.table.consumed.units", "table", "limited")).isEqualTo(20);
        assertThat(metric("kvasir.table.consumed.units", "table", "free")).isEqualTo(14);
        assertThat(metric("kvasir.table.throttled", "table", "limited")).isEqualTo(18);
    }

    @Test
    void admitsAndChargesEachCallerOfASharedRange() {
        ReadRequest.Builder request = shared(25).setAdmission(ReadAdmission.WHOLE_REQUEST);
        request.getRangeBuilder().setStart(key(LIMITED));
        ReadResponse page =
                ReadResponse.newBuilder()
                        .addItems(StoredItem.getDefaultInstance())
                        .setScannedBytes(5000)
                        .build();

        ReadResponse response = gate.read(request.build(), _ -> completedFuture(page)).join();

        assertThat(response.getItemsList()).isEqualTo(page.getItemsList());
        assertThat(response.getPartialThrottles(0).getAdmitted()).isEqualTo(10);
        assertThat(metric("kvasir.table.consumed.units")).isEqualTo(20);
        assertThatThrownBy(() -> gate.read(request.build(), _ -> completedFuture(page)).join())
                .isInstanceOf(RejectedException.class);
        assertThat(metric("kvasir.table.throttled")).isEqualTo(40);
    }

    @Test
    void rejectsInvalidCallerCounts() {
        for (var request : List.of(shared(0), shared(1, 1), shared(1001), shared(-1))) {
            request.getKeysBuilder().addKeys(key(FREE));

            assertThatThrownBy(() -> gate.read(request.build(), _ -> null).join())
                    .hasMessageContaining("it must have 1 positive counts");
        }
    }
}
