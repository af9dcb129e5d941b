package io.kvasir.chaos.workload;

import io.grpc.Deadline;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.TableChange;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Result;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// A client that increments a counter in each of two tables far above their enforced limits, singly
/// and in transactions. It checks that a throttled write never takes effect, and that a throttled
/// read is not mistaken for a missing item.
final class ThrottleClient implements ClientStep {
    private static final String CHECKER = "throttles";

    private static final Capacity LIMIT = new Capacity.OnDemand(2, 2);

    private final List<Counter> counters;
    private final DataPlane data;
    private final DirectPath path;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final ClientSession session = new ClientSession();

    /// A counter and the bounds of its value.
    private static final class Counter {
        final ItemPlace place;
        long acknowledged;
        long unknown;

        Counter(String table) {
            place = new ItemPlace(table, "counter");
        }
    }

    ThrottleClient(String prefix, DataPlane data, RandomGenerator random, Recorder recorder) {
        this.counters = List.of(new Counter(prefix + "1"), new Counter(prefix + "2"));
        this.data = data;
        this.path = new DirectPath(data, Workload.TIMEOUT.toMillis(), recorder);
        this.random = random;
        this.recorder = recorder;
    }

    List<String> tables() {
        return counters.stream().map(counter -> counter.place.table()).toList();
    }

    /// Sets the limits of the tables, which must exist, and creates the counters.
    void open(KvasirClient client) {
        recorder.compared(CHECKER, 0, List.of());
        for (Counter counter : counters) {
            client.updateTable(
                    counter.place.table(),
                    TableChange.builder()
                            .capacity(LIMIT)
                            .putTags(Map.of("kvasir:capacity", "maximums"))
                            .build());
            increment(counter);
        }
    }

    @Override
    public void run() {
        Counter counter = counters.get(random.nextInt(counters.size()));
        switch (random.nextInt(3)) {
            case 0 -> increment(counter);
            case 1 -> incrementAll();
            default -> read(counter);
        }
    }

    private void increment(Counter counter) {
        Result result = perform(counter, new Action.Add(1));
        if (result instanceof Result.Added added) {
            counter.acknowledged++;
            check(counter, added.value());
        } else if (result instanceof Result.Unknown) {
            counter.unknown++;
        }
    }

    private void incrementAll() {
        List<TransactWrite.Action> actions =
                counters.stream()
                        .map(each -> BankClient.adding(each.place, 1, "#n >= :least", 0))
                        .toList();
        Caller caller =
                Caller.anonymous(
                        "verify",
                        Deadline.after(Workload.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        try {
            switch (DataPlane.await(data.transactWrite(new TransactWrite(actions, ""), caller))) {
                case TransactionOutcome.Committed _ ->
                        counters.forEach(each -> each.acknowledged++);
                case TransactionOutcome.Canceled _ -> {}
                case TransactionOutcome.Failed(RequestFailure failure) -> failed(failure);
            }
        } catch (RequestFailedException e) {
            failed(e.failure());
        }
    }

    private void failed(RequestFailure failure) {
        recorder.failed(path.name(), failure.code(), failure.message());
        if (failure.code().effect() == ErrorCode.Effect.UNKNOWN) {
            counters.forEach(each -> each.unknown++);
        }
    }

    private void read(Counter counter) {
        if (perform(counter, new Action.Read(Action.Consistency.STRONG))
                instanceof Result.Seen seen) {
            String value = seen.value();
            check(counter, value == null ? 0 : Long.parseLong(value));
        }
    }

    private Result perform(Counter counter, Action action) {
        return path.perform(counter.place, action, session, Optional.empty());
    }

    private void check(Counter counter, long value) {
        boolean holds =
                value >= counter.acknowledged && value <= counter.acknowledged + counter.unknown;
        recorder.compared(
                CHECKER,
                1,
                holds
                        ? List.of()
                        : List.of(
                                "the counter of %s is %d after %d acknowledged increments and %d with an unknown outcome"
                                        .formatted(
                                                counter.place.table(),
                                                value,
                                                counter.acknowledged,
                                                counter.unknown)));
    }
}
