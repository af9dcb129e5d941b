package io.kvasir.chaos.simulation.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.proto.Errors;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import io.kvasir.testkit.Seeds;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests of the limits on responses, between a real routing core and real nodes.
class ResponseLimitsTest {
    private static final int LARGE = 20_000;
    private static final WriteOptions RETURNING =
            WriteOptions.DEFAULT.withReturnValues(ReturnValues.ALL_OLD);

    private final QuietTable run = new QuietTable();
    private final CountedAllowance memory = new CountedAllowance(1024);

    private void write(int items, int bytes) {
        for (int i = 0; i < items; i++) {
            run.write(i, bytes);
            run.runFor(Duration.ofMillis(100));
        }
    }

    private Item key(int number) {
        return run.table.keyAttributes("item" + number);
    }

    private GetItem get(int number) {
        return new GetItem(run.table.name, key(number), ReadOptions.STRONG);
    }

    private Scan scan() {
        return new Scan(run.table.name, Optional.empty(), 0, 1, PageOptions.DEFAULT);
    }

    /// @return the reply, or the code of the failure
    private Object send(DataRequest<?> request) {
        SimulatedRouter router = run.clients.router();
        var result =
                router.<Object>call(deadline ->
                        router.core
                                .data()
                                .execute(
                                        request,
                                        Caller.anonymous("", deadline).withAllowance(memory))
                                .handle((reply, thrown) ->
                                        thrown != null
                                                ? Errors.of(Errors.cause(thrown)).code()
                                                : reply
                                                                instanceof
                                                                TransactionOutcome.Failed(
                                                                        RequestFailure failure)
                                                        ? failure.code()
                                                        : reply));
        while (!result.isDone()) {
            run.runFor(Duration.ofMillis(100));
        }
        return result.join().orElseThrow();
    }

    @Test
    void nodesReturnNothingForWhichThereIsNoMemoryAndApplyNoSuchWrite() {
        write(2, LARGE);
        memory.isRefused = bytes -> bytes >= LARGE;
        DeleteItem delete =
                new DeleteItem(run.table.name, key(0), RETURNING.withClientRequestToken("token"));
        WriteOptions failing =
                WriteOptions.DEFAULT
                        .withCondition("attribute_not_exists(padding)")
                        .withReturnItemOnConditionFailure(true);
        TransactWrite transaction =
                new TransactWrite(
                        List.of(
                                new TransactWrite.Action.Delete(
                                        new DeleteItem(run.table.name, key(1), RETURNING))),
                        "token");

        assertThat(
                        List.<DataRequest<?>>of(
                                get(0),
                                scan(),
                                new TransactGet(List.of(get(0), get(1))),
                                delete,
                                new DeleteItem(run.table.name, key(0), failing),
                                transaction))
                .allSatisfy(request -> assertThat(send(request)).isEqualTo(ErrorCode.THROTTLED));
        assertThat(memory.receivedBytes).isZero();

        memory.isRefused = _ -> false;
        assertThat(((Page) send(scan())).items()).hasSize(2);
        assertThat(((WriteReply) send(delete)).attributes().orElseThrow().bytes().size())
                .isGreaterThan(LARGE);
        assertThat(memory.unreservedBytes).isZero();
        assertThat(
                        ((TransactionOutcome.Committed) send(transaction))
                                .actions()
                                .getFirst()
                                .returned()
                                .orElseThrow()
                                .bytes()
                                .size())
                .isGreaterThan(LARGE);
        assertThat(((Page) send(scan())).items()).isEmpty();
    }

    /// Most results exceed their first limit, and some then find no memory.
    @Test
    @Tag("long")
    void everyCheckerHoldsWhileMemoryForResponsesIsScarce() {
        Seeds.each(
                2,
                seed -> {
                    FeatureRun scenario =
                            new FeatureRun(
                                    seed,
                                    new Mix(
                                            List.of(EnumSet.allOf(Feature.class)),
                                            EnumSet.of(
                                                    SimulatedFault.LOST_MESSAGES,
                                                    SimulatedFault.ELECTIONS)));
                    CountedAllowance scarce = new CountedAllowance(16);
                    scarce.isRefused = bytes -> bytes > 16 && scenario.chance(0.05);
                    scenario.allowance = scarce;
                    assertThat(scenario.run().failures()).isEmpty();
                    assertThat(scarce.refusals).isPositive();
                });
    }

    @Test
    void batchFetchesOnlyTheItemsThatItReturns() {
        write(20, LARGE);
        var keys =
                new BatchGet.KeysOfTable(
                        run.table.name,
                        IntStream.range(0, 20).mapToObj(this::key).toList(),
                        ReadOptions.STRONG);

        var reply = (BatchGetReply) send(new BatchGet(List.of(keys), 6 * LARGE));

        assertThat(reply.tables().getFirst().items()).hasSize(5);
        assertThat(reply.unprocessed().getFirst().keys()).hasSize(15);
        assertThat(memory.receivedBytes).isBetween(5L * LARGE, 6L * LARGE);
        assertThat(memory.unreservedBytes).isZero();
    }

    @Test
    void canceledTransactionReturnsItemsOnlyUpToItsSizeLimit() {
        write(13, 390_000);
        WriteOptions failing =
                WriteOptions.DEFAULT
                        .withCondition("attribute_not_exists(padding)")
                        .withReturnItemOnConditionFailure(true);
        List<TransactWrite.Action> checks =
                IntStream.range(0, 13)
                        .<TransactWrite.Action>mapToObj(i ->
                                new TransactWrite.Action.Check(run.table.name, key(i), failing))
                        .toList();

        var canceled = (TransactionOutcome.Canceled) send(new TransactWrite(checks, ""));

        assertThat(canceled.reasons())
                .allMatch(reason -> reason.code().equals(Optional.of(ErrorCode.CONDITION_FAILED)))
                .filteredOn(reason -> reason.item().isPresent())
                .hasSize(11);
    }

    @Test
    void eachItemOfAReadTransactionHasItsOwnProjection() {
        write(2, LARGE);
        GetItem projected =
                new GetItem(
                        run.table.name, key(0), ReadOptions.STRONG, "padding", Substitutions.NONE);

        var reply = (TransactGetReply) send(new TransactGet(List.of(projected, get(1))));

        assertThat(reply.items())
                .map(found -> found.item().orElseThrow().item().attributes().size() == 1)
                .containsExactly(true, false);
    }
}
