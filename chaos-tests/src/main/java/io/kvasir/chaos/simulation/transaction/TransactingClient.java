package io.kvasir.chaos.simulation.transaction;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Expression;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.Update;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.transaction.Protocol;
import io.kvasir.routing.transaction.SnapshotReads;
import io.kvasir.routing.transaction.SnapshotReads.Snapshot;
import io.kvasir.routing.transaction.Transaction;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.ListTransaction.Ending;
import io.kvasir.testkit.history.ListTransaction.Step;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// A client that appends to lists and reads them, one request at a time, and records the results.
/// If the outcome of a transaction with a token is unknown, it retries through another router.
final class TransactingClient {
    private static final long DEADLINE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long WATCH_NANOS = Duration.ofMillis(200).toNanos();
    private static final int CALLS_MAX = 4;
    private static final String APPEND = "SET #v = list_append(if_not_exists(#v, :none), :new)";

    private final TransactionScenario scenario;
    private final Simulation simulation;
    private final Supplier<SimulatedRouter> routers;
    private final int number;
    private int left;

    /// @param routers supplies the router for each call
    TransactingClient(
            TransactionScenario scenario,
            Simulation simulation,
            Supplier<SimulatedRouter> routers,
            int number,
            int operations) {
        this.scenario = scenario;
        this.simulation = simulation;
        this.routers = routers;
        this.number = number;
        this.left = operations;
    }

    boolean isDone() {
        return left == 0;
    }

    void next() {
        if (left == 0) {
            return;
        }
        double which = scenario.random().nextDouble();
        if (which < 0.6) {
            transact(some(2 + scenario.random().nextInt(3)), scenario.chance(0.8));
        } else if (which < 0.7) {
            read(some(2 + scenario.random().nextInt(2)), TransactingClient::snapshot);
        } else if (which < 0.9) {
            read(some(scenario.chance(0.3) ? 1 : scenario.keys.size()), TransactingClient::batch);
        } else {
            write(some(1).getFirst());
        }
    }

    private List<Bytes> some(int count) {
        List<Bytes> rest = new ArrayList<>(scenario.keys);
        List<Bytes> some = new ArrayList<>();
        while (some.size() < count) {
            some.add(rest.remove(scenario.random().nextInt(rest.size())));
        }
        return some;
    }

    private void ended(long id, List<Step> steps, long invokedNanos, Ending ending) {
        record(id, steps, invokedNanos, ending);
        proceed();
    }

    private void record(long id, List<Step> steps, long invokedNanos, Ending ending) {
        simulation.trace("transaction " + id + " " + ending);
        scenario.history.add(
                new ListTransaction(
                        id, number, steps, invokedNanos, simulation.nanoTime(), ending));
    }

    private void proceed() {
        left--;
        simulation.scheduleNanos(
                scenario.random().nextLong(Duration.ofMillis(20).toNanos()), this::next);
    }

    void transact(List<Bytes> items, boolean withToken) {
        long id = scenario.nextId();
        List<StepPart> parts = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (Bytes key : items) {
            steps.add(new Step.Append(name(key), id));
            parts.add(
                    new StepPart(
                            key,
                            Optional.of(
                                    TransactAction.newBuilder()
                                            .setOperation(append(key, id))
                                            .build()),
                            1000));
        }
        Transaction transaction =
                new Transaction(parts, withToken ? Optional.of("t" + id) : Optional.empty(), id);
        simulation.trace("transaction " + id + " on " + steps);
        call(transaction, id, steps, simulation.nanoTime(), 1, false);
    }

    /// @param doubted whether an earlier call may have had an effect
    private void call(
            Transaction transaction,
            long id,
            List<Step> steps,
            long invokedNanos,
            int calls,
            boolean doubted) {
        SimulatedRouter router = routers.get();
        boolean[] over = {false};
        Consumer<Ending> settle =
                ending -> {
                    if (over[0]) {
                        return;
                    }
                    over[0] = true;
                    boolean again =
                            ending == Ending.UNKNOWN
                                    && transaction.token().isPresent()
                                    && calls < CALLS_MAX;
                    if (again) {
                        simulation.scheduleNanos(
                                scenario.random().nextLong(Duration.ofSeconds(1).toNanos()),
                                () -> call(transaction, id, steps, invokedNanos, calls + 1, true));
                    } else {
                        ended(id, steps, invokedNanos, ending);
                    }
                };
        router.run(
                router.coordinator.write(transaction),
                simulation.nanoTime() + DEADLINE_NANOS,
                outcome -> settle.accept(ending(outcome, doubted)));
        watch(router, over, () -> settle.accept(Ending.UNKNOWN));
    }

    private void watch(SimulatedRouter router, boolean[] over, Runnable dead) {
        simulation.scheduleNanos(
                WATCH_NANOS,
                () -> {
                    if (over[0]) {
                        return;
                    }
                    if (router.isDead()) {
                        dead.run();
                    } else {
                        watch(router, over, dead);
                    }
                });
    }

    /// A cancellation is final regardless of earlier calls with the same token; other failures say
    /// nothing about those calls.
    private static Ending ending(TransactionOutcome outcome, boolean doubted) {
        return switch (outcome) {
            case TransactionOutcome.Committed _ -> Ending.COMMITTED;
            case TransactionOutcome.Canceled _ -> Ending.ABORTED;
            case TransactionOutcome.Failed failed ->
                    doubted || failed.failure().code().effect() == ErrorCode.Effect.UNKNOWN
                            ? Ending.UNKNOWN
                            : Ending.ABORTED;
        };
    }

    private WriteOperation append(Bytes key, long value) {
        AttributeValue added = new AttributeValue.ListValue(List.of(AttributeValue.of(value)));
        Expression.Builder expression =
                Expression.newBuilder()
                        .setText(APPEND)
                        .putNames("#v", "v")
                        .putValues(
                                ":none", ItemCodec.toWire(new AttributeValue.ListValue(List.of())))
                        .putValues(":new", ItemCodec.toWire(added));
        WriteOperation.Builder operation =
                WriteOperation.newBuilder()
                        .setKey(ItemCodec.toWire(key))
                        .setUpdate(Update.newBuilder().setExpression(expression));
        if (scenario.chance(0.2)) {
            // A condition that becomes false as the list grows, or one that becomes true.
            operation.setCondition(
                    Expression.newBuilder()
                            .setText(
                                    scenario.chance(0.5)
                                            ? "attribute_not_exists(#v) OR size(#v) < :most"
                                            : "size(#v) >= :most")
                            .putNames("#v", "v")
                            .putValues(
                                    ":most",
                                    ItemCodec.toWire(
                                            AttributeValue.of(1L + scenario.random().nextInt(6)))));
        }
        return operation.build();
    }

    private void write(Bytes key) {
        long id = scenario.nextId();
        long invokedNanos = simulation.nanoTime();
        List<Step> steps = List.of(new Step.Append(name(key), id));
        routers.get().write(append(key, id), ending -> ended(id, steps, invokedNanos, ending));
    }

    /// @param protocol yields the results in groups, each read at a single point in time
    private void read(
            List<Bytes> items, Function<List<KeyRead>, Protocol<List<List<Step>>>> protocol) {
        long invokedNanos = simulation.nanoTime();
        List<KeyRead> reads =
                items.stream()
                        .map(key -> new KeyRead(key, ReadOptions.STRONG, Optional.empty()))
                        .toList();
        SimulatedRouter router = routers.get();
        boolean[] over = {false};
        Consumer<List<List<Step>>> settle =
                groups -> {
                    if (!over[0]) {
                        over[0] = true;
                        groups.forEach(steps ->
                                record(scenario.nextId(), steps, invokedNanos, Ending.COMMITTED));
                        proceed();
                    }
                };
        router.run(protocol.apply(reads), simulation.nanoTime() + DEADLINE_NANOS, settle);
        watch(router, over, () -> settle.accept(List.of()));
    }

    private static Protocol<List<List<Step>>> snapshot(List<KeyRead> reads) {
        return SnapshotReads.read(reads)
                .then(snapshot ->
                        new Protocol.Done<>(
                                snapshot instanceof Snapshot.Taken taken
                                        ? List.of(steps(reads, taken.items()))
                                        : List.of()));
    }

    /// Reads each item by itself, so some may fail while others are served.
    private static Protocol<List<List<Step>>> batch(List<KeyRead> reads) {
        return new Protocol.Read<>(
                reads,
                outcomes ->
                        new Protocol.Done<>(
                                steps(reads, outcomes).stream().map(List::of).toList()));
    }

    private static List<Step> steps(List<KeyRead> reads, List<? extends ReadOutcome> outcomes) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < reads.size(); i++) {
            if (outcomes.get(i) instanceof ReadOutcome.Done done) {
                List<Long> list =
                        done.item().getFound()
                                ? values(ItemCodec.fromBytes(done.item().getItem()))
                                : List.of();
                steps.add(new Step.ReadList(name(reads.get(i).key()), list));
            }
        }
        return steps;
    }

    static List<Long> values(Item item) {
        return item.get("v") instanceof AttributeValue.ListValue all
                ? all.elements().stream()
                        .map(each -> ((AttributeValue.NumberValue) each).value().toString())
                        .map(Long::parseLong)
                        .toList()
                : List.of();
    }

    static String name(Bytes key) {
        return key.toString();
    }
}
