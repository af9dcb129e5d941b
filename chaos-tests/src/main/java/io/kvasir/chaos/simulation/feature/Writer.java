package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.feature.Write.Kind;
import io.kvasir.chaos.simulation.feature.WriteCheck.Call;
import io.kvasir.chaos.simulation.feature.WriteCheck.Outcome;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.Item;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.WriteReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One random write request of a client, with its retries: a single write, a batch or a
/// transaction.
final class Writer {
    private static final int CALLS_MAX = 3;
    private static final int BATCH_MAX = 8;
    private static final int ACTIONS_MAX = 5;
    private static final Duration RETRY_PAUSE_MAX = Duration.ofMillis(600);

    private final FeatureRun run;
    private final Clients clients;
    private final WriteCheck check;
    private final Session session;
    private final Consumer<Write> done;
    private final Moment begun;
    private final boolean withExpired;
    private final String token;
    private int calls;

    /// Whether an earlier call may have had an effect.
    private boolean isInDoubt;

    /// @param done gets one of the writes, whatever the outcome
    Writer(FeatureRun run, Session session, Consumer<Write> done) {
        this.run = run;
        this.clients = run.clients;
        this.check = clients.writes;
        this.session = session;
        this.done = done;
        this.begun = run.now();
        this.withExpired = run.chance(0.2);
        this.token = run.chance(0.6) ? "token" + clients.nextId() : "";
    }

    void start() {
        double which = run.random().nextDouble();
        List<SimulatedTable> transactional =
                run.tables.stream().filter(table -> table.has(Feature.TRANSACTIONS)).toList();
        if (which < 0.4 && !transactional.isEmpty()) {
            transact(actions(transactional));
        } else if (which > 0.9) {
            writeBatch(distinct(run.tables, BATCH_MAX, List.of(Kind.PUT, Kind.PUT, Kind.DELETE)));
        } else {
            Write write =
                    any(
                            run.tables,
                            List.of(Kind.PUT, Kind.PUT, Kind.UPDATE, Kind.UPDATE, Kind.DELETE));
            write = withOptions(run.chance(0.1) ? write.bare() : write, 0.3);
            write(write, write.request(token, run.chance(0.5)));
        }
    }

    private Write any(List<SimulatedTable> tables, List<Kind> kinds) {
        SimulatedTable table = run.any(tables);
        return Write.random(
                run,
                table,
                table.anyItem(run.random()),
                run.any(kinds),
                clients.nextId(),
                withExpired);
    }

    private List<Write> distinct(List<SimulatedTable> tables, int max, List<Kind> kinds) {
        Set<Bytes> keys = new HashSet<>();
        return Stream.generate(() -> any(tables, kinds))
                .limit(run.random().nextInt(2, max + 1))
                .filter(write -> keys.add(write.key()))
                .toList();
    }

    /// Includes a put or an update, by whose value the history shows whether it has committed.
    private List<Write> actions(List<SimulatedTable> tables) {
        List<Write> actions;
        do {
            actions =
                    distinct(
                            tables,
                            ACTIONS_MAX,
                            List.of(Kind.PUT, Kind.UPDATE, Kind.UPDATE, Kind.DELETE, Kind.CHECK));
        } while (actions.stream()
                .noneMatch(each -> each.kind() == Kind.PUT || each.kind() == Kind.UPDATE));
        return actions.stream().map(each -> withOptions(each, 0.1)).toList();
    }

    private Write withOptions(Write write, double conditional) {
        return write.with(
                write.kind() == Kind.CHECK || run.chance(conditional)
                        ? Condition.random(run.random())
                        : Condition.NONE,
                write.kind() == Kind.CHECK || run.chance(0.5)
                        ? ReturnValues.NONE
                        : write.kind() == Kind.UPDATE
                                ? run.any(List.of(ReturnValues.values()))
                                : ReturnValues.ALL_OLD);
    }

    private void write(Write write, DataRequest<WriteReply> request) {
        session.send(
                clients.router(),
                request,
                withExpired,
                reply -> {
                    Optional<Item> returned = reply.attributes().map(EncodedItem::item);
                    session.advance(reply.info());
                    record(check.call(write, begun, Outcome.SUCCEEDED, returned::equals));
                    done.accept(write);
                    repeat(request, again -> again.attributes().equals(reply.attributes()));
                },
                failure -> {
                    check.addFailure(List.of(write), begun, failure.code(), failure.item());
                    // A token stores a failed condition, so no earlier call can succeed later.
                    if (failure.code() == ErrorCode.CONDITION_FAILED) {
                        done.accept(write);
                        repeat(request, _ -> false);
                    } else if (!retries(failure, () -> write(write, request))) {
                        record(check.call(write, begun, outcome(), _ -> true));
                        done.accept(write);
                    }
                });
    }

    private void record(Call call) {
        check.add(call);
        Bytes key = call.write().key();
        if (call.outcome() == Outcome.SUCCEEDED && call.write().kind() != Kind.DELETE) {
            clients.later(() ->
                    run.history.of(key).stream()
                            .filter(call::explains)
                            .findFirst()
                            .ifPresent(state -> session.saw(key, state)));
        }
    }

    /// Sends a request with a token again after a pause, if its outcome is unknown.
    private boolean retries(RequestFailure failure, Runnable again) {
        isInDoubt |= failure.code().effect() == ErrorCode.Effect.UNKNOWN;
        run.findings.require(
                "errors",
                failure.code() != ErrorCode.TOKEN_MISMATCH,
                "a retry is taken for another request",
                () -> List.of(token));
        boolean retries = isInDoubt && !token.isEmpty() && ++calls < CALLS_MAX;
        if (retries) {
            afterPause(again);
        }
        return retries;
    }

    private void afterPause(Runnable action) {
        run.simulation().scheduleNanos(run.random().nextLong(RETRY_PAUSE_MAX.toNanos()), action);
    }

    private Outcome outcome() {
        return isInDoubt ? Outcome.UNKNOWN : Outcome.REJECTED;
    }

    /// Sometimes repeats a request that has ended. Its token must prevent any further effect.
    private <R> void repeat(DataRequest<R> request, Predicate<R> isAsBefore) {
        if (!token.isEmpty() && run.chance(0.25)) {
            afterPause(() ->
                    session.send(
                            clients.router(),
                            request,
                            withExpired,
                            reply ->
                                    run.findings.require(
                                            "writes",
                                            isAsBefore.test(reply),
                                            "a repeated request has another outcome",
                                            () -> List.of(request, reply)),
                            _ -> {}));
        }
    }

    private void writeBatch(List<Write> writes) {
        List<BatchWrite.Entry> entries =
                writes.stream()
                        .map(write ->
                                new BatchWrite.Entry(
                                        write.table().name,
                                        write.kind() == Kind.PUT
                                                ? new BatchWrite.Write.Put(
                                                        EncodedItem.of(write.attributes()))
                                                : new BatchWrite.Write.Delete(
                                                        write.table().keyAttributes(write.name())),
                                        run.chance(0.5) ? "token" + clients.nextId() : ""))
                        .toList();
        BatchWrite request = new BatchWrite(entries, run.chance(0.5));
        session.send(
                clients.router(),
                request,
                withExpired,
                reply -> {
                    session.advance(reply.info());
                    List<Write> succeeded = new ArrayList<>(writes);
                    for (BatchWriteReply.Unprocessed each : reply.unprocessed()) {
                        succeeded.remove(writes.get(each.index()));
                        failed(
                                List.of(writes.get(each.index())),
                                session.expected(request, each.failure()));
                    }
                    succeeded.forEach(write ->
                            record(check.call(write, begun, Outcome.SUCCEEDED, _ -> true)));
                    done.accept(run.any(writes));
                },
                failure -> {
                    failed(writes, failure);
                    done.accept(run.any(writes));
                });
    }

    private void failed(List<Write> writes, RequestFailure failure) {
        check.addFailure(writes, begun, failure.code(), failure.item());
        if (failure.code().effect() == ErrorCode.Effect.UNKNOWN) {
            writes.forEach(write -> record(check.call(write, begun, Outcome.UNKNOWN, _ -> true)));
        }
    }

    private void transact(List<Write> actions) {
        TransactWrite request =
                new TransactWrite(
                        actions.stream().map(each -> each.action("", false)).toList(), token);
        Consumer<RequestFailure> failed =
                failure -> {
                    check.addFailure(actions, begun, failure.code(), failure.item());
                    if (!retries(failure, () -> transact(actions))) {
                        ended(actions, outcome(), List.of());
                    }
                };
        session.send(
                clients.router(),
                request,
                withExpired,
                outcome -> {
                    switch (outcome) {
                        case TransactionOutcome.Committed(var results) -> {
                            ended(actions, Outcome.SUCCEEDED, results);
                            repeat(
                                    request,
                                    again -> !(again instanceof TransactionOutcome.Canceled));
                        }
                        case TransactionOutcome.Canceled(var reasons) -> canceled(actions, reasons);
                        case TransactionOutcome.Failed(var failure) ->
                                failed.accept(session.expected(request, failure));
                    }
                },
                failed);
    }

    /// A cancellation also holds for the earlier calls with its token.
    private void canceled(List<Write> actions, List<CancellationReason> reasons) {
        for (int i = 0; i < actions.size(); i++) {
            CancellationReason reason = reasons.get(i);
            if (reason.code().isPresent()) {
                check.addFailure(
                        List.of(actions.get(i)), begun, reason.code().get(), reason.item());
            }
        }
        ended(actions, Outcome.REJECTED, List.of());
    }

    /// @param results empty if there are none
    private void ended(
            List<Write> actions, Outcome outcome, List<TransactionOutcome.ActionResult> results) {
        run.simulation().count("transaction " + outcome);
        List<Call> all = new ArrayList<>();
        for (int i = 0; i < actions.size(); i++) {
            Optional<EncodedItem> returned =
                    results.isEmpty() ? Optional.empty() : results.get(i).returned();
            all.add(
                    check.call(
                            actions.get(i),
                            begun,
                            outcome,
                            expected ->
                                    returned.isEmpty()
                                            || returned.get()
                                                    .item()
                                                    .equals(expected.orElse(Item.EMPTY))));
        }
        check.addTransaction(all);
        done.accept(run.any(actions));
    }
}
