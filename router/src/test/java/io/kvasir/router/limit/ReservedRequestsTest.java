package io.kvasir.router.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.router.limit.ResponseBudget.Reservation;
import io.kvasir.routing.Caller;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.limit.PartAllowance;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.WriteOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReservedRequestsTest {
    private static final int MB = 1 << 20;
    private static final int BUDGET = 64 * MB;
    private static final int LARGE = 400_000;
    private static final TableName TABLE = new TableName("Table");
    private static final Item KEY = Item.of("id", AttributeValue.of("a"));
    private static final GetItem GET = new GetItem(TABLE, KEY, ReadOptions.EVENTUAL);
    private static final DeleteItem DELETE =
            new DeleteItem(TABLE, KEY, WriteOptions.DEFAULT.withReturnValues(ReturnValues.ALL_OLD));

    private long nanos;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> timeouts = new ArrayList<>();
    private final UnsentResponses unsent = new UnsentResponses(BUDGET, () -> nanos);
    private final ResponseBudget budget =
            new ResponseBudget(unsent, (delay, task) -> (delay == 0 ? tasks : timeouts).add(task));
    private final ReservedRequests requests = new ReservedRequests(budget);

    /// The code with which the nodes fail a request that has found no memory.
    private ErrorCode refusal = ErrorCode.THROTTLED;

    /// An API request, whose nodes respond when the tasks run.
    private final class Request {
        final Reservation reservation;
        final CompletableFuture<?> reply;
        int attempts;
        int roundTrips;
        long heldBytes;

        Request(DataRequest<?> request, int items, int itemBytes) {
            this(budget.open(), request, items, itemBytes);
        }

        Request(Reservation reservation, DataRequest<?> request, int items, int itemBytes) {
            this.reservation = reservation;
            Caller caller =
                    Caller.anonymous("test", Deadline.after(1, TimeUnit.HOURS))
                            .withAllowance(reservation);
            this.reply =
                    requests.run(request, caller, by -> start(by.allowance(), items, itemBytes));
        }

        private <T> CompletableFuture<T> start(Allowance allowance, int items, int itemBytes) {
            attempts++;
            CompletableFuture<T> result = new CompletableFuture<>();
            send(
                    Stream.generate(() -> new PartAllowance(allowance)).limit(items).toList(),
                    itemBytes,
                    result);
            return result;
        }

        private void send(List<PartAllowance> parts, int itemBytes, CompletableFuture<?> result) {
            if (!parts.stream().map(PartAllowance::take).toList().stream()
                    .allMatch(Optional::isEmpty)) {
                result.completeExceptionally(new RequestFailedException(refusal, "no memory"));
                return;
            }
            roundTrips++;
            tasks.add(() -> {
                if (itemBytes > parts.getFirst().bytesMax()) {
                    parts.forEach(part -> part.omitted(itemBytes));
                    send(parts, itemBytes, result);
                } else {
                    parts.forEach(part -> part.received(itemBytes));
                    heldBytes = (long) parts.size() * itemBytes;
                    result.complete(null);
                }
            });
        }

        RequestFailure failure() {
            return Errors.of(Errors.cause(reply.exceptionNow()));
        }

        void close() {
            heldBytes = 0;
            reservation.close();
        }
    }

    private static BatchGet batch(int keys) {
        return new BatchGet(
                List.of(
                        new BatchGet.KeysOfTable(
                                TABLE, Collections.nCopies(keys, KEY), ReadOptions.EVENTUAL)));
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private List<Request> start(int count, DataRequest<?> request, int items, int itemBytes) {
        return Stream.generate(() -> new Request(request, items, itemBytes)).limit(count).toList();
    }

    /// Ends the requests as they get their replies, and returns the most bytes held at once.
    private long finish(List<Request> all) {
        long peak = 0;
        for (List<Request> left = new ArrayList<>(all); !left.isEmpty(); ) {
            runTasks();
            peak = Math.max(peak, left.stream().mapToLong(request -> request.heldBytes).sum());
            List<Request> done = left.stream().filter(request -> request.reply.isDone()).toList();
            assertThat(done).as("progress").isNotEmpty();
            done.forEach(Request::close);
            left.removeAll(done);
        }
        assertThat(all).noneMatch(request -> request.reply.isCompletedExceptionally());
        assertThat(budget.bytes()).isZero();
        return peak;
    }

    private UnsentResponses.Reservation fill() {
        return unsent.add(BUDGET, () -> {});
    }

    @Test
    void smallItemsReserveLittleAndTakeOneRoundTrip() {
        List<Request> gets = start(5000, GET, 1, 1000);
        assertThat(budget.bytes()).isZero();
        List<Request> batches = start(2000, batch(10), 10, 200);

        assertThat(budget.waiting()).isZero();
        finish(batches);
        assertThat(gets).allMatch(get -> get.roundTrips == 1);
        assertThat(batches).allMatch(batch -> batch.roundTrips == 1);
    }

    @Test
    void suddenLargeItemsStayWithinTheBudgetAndAllAreServed() {
        finish(start(100, batch(40), 40, 200));

        assertThat(finish(start(100, batch(40), 40, LARGE))).isLessThan(BUDGET);
        assertThat(finish(start(1000, GET, 1, LARGE))).isLessThan(BUDGET);
        assertThat(finish(start(1000, DELETE, 1, LARGE))).isLessThan(BUDGET);
    }

    @Test
    void sizesAreLearnedAndForgotten() {
        finish(start(1, GET, 1, LARGE));
        List<Request> next = start(1, GET, 1, LARGE);
        finish(next);
        assertThat(next.getFirst().roundTrips).isOne();

        finish(start(200, GET, 1, 100));
        start(1, GET, 1, 100);
        assertThat(budget.bytes()).isZero();
    }

    @Test
    void responseBeyondTheBudgetIsServedAlone() {
        assertThat(finish(start(3, batch(100), 100, MB))).isEqualTo(100 * MB);
    }

    @Test
    void waitsWithoutHoldingMemoryAndIsThenThrottled() {
        fill();
        Request large = new Request(batch(40), 40, LARGE);
        runTasks();
        assertThat(large.reply).isNotDone();
        assertThat(budget.bytes()).isZero();

        timeouts.forEach(Runnable::run);

        assertThat(large.failure().throttling())
                .map(Throttling::cause)
                .contains(Throttling.Cause.ROUTER_MEMORY);
        assertThat(budget.waiting()).isZero();
    }

    @Test
    void smallRequestsPassLargeOnesThatWaitForClientsToRead() {
        finish(start(1, GET, 1, LARGE));
        finish(start(1, batch(100), 100, LARGE));
        UnsentResponses.Reservation unread = fill();
        Request large = new Request(GET, 1, LARGE);
        runTasks();

        finish(List.of(new Request(GET, 1, 100), new Request(batch(100), 100, 100)));
        assertThat(large.reply).isNotDone();

        unread.release();
        finish(List.of(large));
    }

    @Test
    void waitingRequestDisconnectsStalledClients() {
        fill();
        nanos += TimeUnit.SECONDS.toNanos(6);

        finish(start(1, GET, 1, LARGE));

        assertThat(unsent.dropped()).isOne();
    }

    @Test
    void writeWithAnUnknownOutcomeIsNeitherRepeatedNorThrottled() {
        fill();
        refusal = ErrorCode.OUTCOME_UNKNOWN;
        Request write = new Request(DELETE, 1, LARGE);

        runTasks();

        assertThat(write.failure().code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(write.attempts).isOne();
    }

    @Test
    void statementsOfABatchWaitTogetherButNotOnceOneHoldsMemory() {
        UnsentResponses.Reservation unread = fill();
        Reservation shared = budget.open();
        List<Request> statements =
                Stream.generate(() -> new Request(shared, GET, 1, LARGE)).limit(25).toList();
        runTasks();
        assertThat(budget.waiting()).isOne();

        unread.release();
        runTasks();
        assertThat(statements).allSatisfy(statement -> assertThat(statement.reply).isCompleted());

        fill();
        Request further = new Request(shared, GET, 1, LARGE);
        runTasks();
        assertThat(further.failure().code()).isEqualTo(ErrorCode.THROTTLED);
    }

    @Test
    void requestThatRetriesKeepsNoPrediction() {
        finish(start(1, GET, 1, LARGE));
        Caller caller = Caller.anonymous("test", Deadline.after(1, TimeUnit.HOURS));

        var _ =
                requests.run(
                        GET,
                        caller,
                        by -> {
                            PartAllowance part = new PartAllowance(by.allowance());
                            assertThat(part.take()).isEmpty();
                            assertThat(budget.bytes()).isGreaterThan(LARGE);
                            part.failed();
                            return new CompletableFuture<>();
                        });

        assertThat(budget.bytes()).isZero();
    }

    @Test
    void queueOfLargeRequestsIsBounded() {
        fill();
        List<Request> all = start(ResponseBudget.LARGE_WAITING_MAX + 1, GET, 1, LARGE);

        runTasks();

        assertThat(all)
                .filteredOn(request -> request.reply.isDone())
                .containsExactly(all.getLast());
    }
}
