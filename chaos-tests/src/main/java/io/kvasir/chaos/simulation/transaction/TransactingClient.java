package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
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
import io.kvasir.routing.execute.KeyWrite;
import io.kvasir.routing.execute.KeyWriteOutcome;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.transaction.Transaction;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.ListTransaction.Ending;
import io.kvasir.testkit.history.ListTransaction.Step;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A client that appends to lists and reads them, one request at a time, and records the results.
/// If the outcome of a transaction with a token is unknown, it retries through another router.
final class TransactingClient {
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
            read(some(2 + scenario.random().nextInt(2)), true);
        } else if (which < 0.9) {
            read(some(scenario.chance(0.3) ? 1 : scenario.keys.size()), false);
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
        simulation.when(
                router.call(deadline -> router.core.transactions().write(transaction, deadline)),
                outcome -> {
                    Ending ending =
                            outcome.map(known -> ending(known, doubted)).orElse(Ending.UNKNOWN);
                    if (ending == Ending.UNKNOWN
                            && transaction.token().isPresent()
                            && calls < CALLS_MAX) {
                        simulation.scheduleNanos(
                                scenario.random().nextLong(Duration.ofSeconds(1).toNanos()),
                                () -> call(transaction, id, steps, invokedNanos, calls + 1, true));
                    } else {
                        ended(id, steps, invokedNanos, ending);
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
        simulation.when(
                write(routers.get(), append(key, id)),
                ending -> ended(id, steps, invokedNanos, ending));
    }

    /// Sends a write outside any transaction.
    static CompletableFuture<Ending> write(SimulatedRouter router, WriteOperation operation) {
        List<KeyWrite> write =
                List.of(new KeyWrite(ItemCodec.fromWire(operation.getKey()), operation));
        return router.call(deadline -> router.core.execution().write(write, deadline))
                .thenApply(outcomes ->
                        switch (outcomes.map(List::getFirst).orElse(null)) {
                            case KeyWriteOutcome.Done _ -> Ending.COMMITTED;
                            case KeyWriteOutcome.Failed(var failure)
                                    when failure.code().effect() != ErrorCode.Effect.UNKNOWN ->
                                    Ending.ABORTED;
                            case null, default -> Ending.UNKNOWN;
                        });
    }

    /// @param together whether to read at a single point in time, or each item by itself, so that
    ///   some may fail while others are served
    private void read(List<Bytes> items, boolean together) {
        long invokedNanos = simulation.nanoTime();
        List<KeyRead> reads =
                items.stream()
                        .map(key -> new KeyRead(key, ReadOptions.STRONG, Optional.empty()))
                        .toList();
        SimulatedRouter router = routers.get();
        router.call(
                deadline ->
                        together
                                ? router.core
                                        .transactions()
                                        .read(reads, deadline)
                                        .thenApply(taken -> List.of(steps(reads, taken)))
                                : router.core
                                        .execution()
                                        .read(reads, deadline)
                                        .thenApply(outcomes ->
                                                steps(reads, outcomes).stream()
                                                        .map(List::of)
                                                        .toList()),
                groups -> {
                    groups.forEach(steps ->
                            record(scenario.nextId(), steps, invokedNanos, Ending.COMMITTED));
                    proceed();
                },
                this::proceed);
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
