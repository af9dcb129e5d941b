package io.kvasir.chaos.workload;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// A client that transfers money between accounts in several partitions and reads all accounts
/// atomically. The total must never change.
final class BankClient implements ClientStep {
    static final int ACCOUNTS = 8;
    static final long OPENING = 100;
    private static final int AMOUNT_MAX = 20;
    private static final int BURST_ONE_IN = 16;
    private static final int BURST_TRANSFERS = 8;

    private final List<String> tables;
    private final DataPlane data;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final long timeoutMillis;

    BankClient(
            List<String> tables,
            DataPlane data,
            RandomGenerator random,
            Recorder recorder,
            long timeoutMillis) {
        this.tables = List.copyOf(tables);
        this.data = data;
        this.random = random;
        this.recorder = recorder;
        this.timeoutMillis = timeoutMillis;
    }

    private ItemPlace account(int number) {
        return account(tables, number);
    }

    static ItemPlace account(List<String> tables, int number) {
        return new ItemPlace(tables.get(number % tables.size()), "account-" + number);
    }

    /// Creates the accounts. Called before the first fault.
    void open() {
        for (int i = 0; i < ACCOUNTS; i++) {
            ItemPlace place = account(i);
            var _ =
                    DataPlane.await(
                            data.put(
                                    new PutItem(
                                            new TableName(place.table()),
                                            EncodedItem.of(
                                                    place.keyItem()
                                                            .with(
                                                                    ItemPlace.COUNT,
                                                                    AttributeValue.of(OPENING))),
                                            WriteOptions.DEFAULT.withClientRequestToken(
                                                    "open-" + i)),
                                    Caller.anonymous(
                                            "verify", Deadline.after(30, TimeUnit.SECONDS))));
        }
    }

    @Override
    public void run() {
        if (random.nextInt(BURST_ONE_IN) == 0) {
            burst();
        } else if (random.nextInt(3) == 0) {
            readAll();
        } else {
            transfer(drawTransfer());
        }
    }

    /// Runs transfers that contend for the same locks, and a read among them.
    private void burst() {
        List<CompletableFuture<Void>> transfers = new ArrayList<>();
        for (int i = 0; i < BURST_TRANSFERS; i++) {
            List<TransactWrite.Action> actions = drawTransfer();
            transfers.add(
                    CompletableFuture.runAsync(
                            () -> transfer(actions), Thread::startVirtualThread));
        }
        readAll();
        transfers.forEach(CompletableFuture::join);
    }

    private List<TransactWrite.Action> drawTransfer() {
        int from = random.nextInt(ACCOUNTS);
        int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        long amount = 1L + random.nextInt(AMOUNT_MAX);
        return List.of(
                adding(account(from), -amount, "#n >= :least", amount),
                adding(account(to), amount, "#n >= :least", 0));
    }

    private void transfer(List<TransactWrite.Action> actions) {
        long invoked = Recorder.now();
        recorder.event("direct", "transfer", "", invoked, moved(actions));
    }

    private Recorder.Ending moved(List<TransactWrite.Action> actions) {
        try {
            return switch (DataPlane.await(
                    data.transactWrite(new TransactWrite(actions, ""), caller()))) {
                case TransactionOutcome.Committed _ -> Recorder.Ending.DONE;
                case TransactionOutcome.Canceled _ -> Recorder.Ending.DECLINED;
                case TransactionOutcome.Failed(RequestFailure failure) -> ending(failure);
            };
        } catch (RequestFailedException e) {
            return ending(e.failure());
        }
    }

    private Recorder.Ending ending(RequestFailure failure) {
        recorder.failed("direct", failure.code(), failure.message());
        return switch (failure.code().effect()) {
            case NONE -> Recorder.Ending.REJECTED;
            case UNKNOWN -> Recorder.Ending.UNKNOWN;
        };
    }

    static TransactWrite.Action adding(ItemPlace place, long amount, String condition, long least) {
        return new TransactWrite.Action.Update(
                new UpdateItem(
                        new TableName(place.table()),
                        place.keyItem(),
                        "ADD #n :amount",
                        WriteOptions.DEFAULT.withCondition(
                                condition,
                                new Substitutions(
                                        Map.of("#n", ItemPlace.COUNT),
                                        Map.of(
                                                ":amount", AttributeValue.of(amount),
                                                ":least", AttributeValue.of(least))))));
    }

    /// Reads all accounts in one transaction.
    ///
    /// @return whether the read succeeded
    boolean readAll() {
        List<GetItem> gets = new ArrayList<>();
        for (int i = 0; i < ACCOUNTS; i++) {
            ItemPlace place = account(i);
            gets.add(
                    new GetItem(new TableName(place.table()), place.keyItem(), ReadOptions.STRONG));
        }
        long invoked = Recorder.now();
        try {
            List<Long> amounts =
                    DataPlane.await(data.transactGet(new TransactGet(gets), caller()))
                            .items()
                            .stream()
                            .map(found -> amount(found.item()))
                            .toList();
            recorder.balances(new Recorder.Balances(invoked, Recorder.now(), amounts));
            recorder.event("direct", "bank read", "", invoked, Recorder.Ending.DONE);
            return true;
        } catch (RequestFailedException e) {
            recorder.failed("direct", e.failure().code(), e.failure().message());
            recorder.event("direct", "bank read", "", invoked, Recorder.Ending.REJECTED);
            return false;
        }
    }

    private static long amount(Optional<EncodedItem> item) {
        return item.map(EncodedItem::item).map(ItemPlace::counted).orElse(0L);
    }

    private Caller caller() {
        return Caller.anonymous("verify", Deadline.after(timeoutMillis, TimeUnit.MILLISECONDS));
    }
}
