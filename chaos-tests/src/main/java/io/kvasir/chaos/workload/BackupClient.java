package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.Consistency;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Restore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A client that restores the bank's tables, alternately from a new backup and to a random moment,
/// and checks the restored accounts. Faults may delay a backup or a restore, but not fail it.
final class BackupClient implements AutoCloseable {
    private static final String BACKUPS = "backup-restores";
    private static final String POINTS = "point-in-time-restores";
    private static final Duration POLL = Duration.ofMillis(500);
    private static final long PAUSE_SECONDS = 10;
    private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(3);

    private final List<String> tables;
    private final Switchable<KvasirClient> client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final Thread thread = Thread.ofVirtual().name("workload-backups").unstarted(this::run);
    private int round;
    private volatile String waitingFor = "";

    BackupClient(
            List<String> tables,
            Switchable<KvasirClient> client,
            RandomGenerator random,
            Recorder recorder) {
        this.tables = List.copyOf(tables);
        this.client = client;
        this.random = random;
        this.recorder = recorder;
    }

    void start() {
        recorder.compared(BACKUPS, 0, List.of());
        recorder.compared(POINTS, 0, List.of());
        thread.start();
    }

    /// Waits for the current restore, and for one of each kind. Called after the last fault.
    void finish() throws InterruptedException {
        finishing.countDown();
        if (thread.isAlive() && !thread.join(FINISH_TIMEOUT)) {
            thread.interrupt();
            thread.join();
        }
    }

    private void run() {
        try {
            for (String table : tables) {
                retry(
                        "recovery of " + table,
                        () -> client.get().backups().enableRecovery(table, 1));
            }
            do {
                round++;
                if (checker().equals(BACKUPS)) {
                    restoreBackup();
                } else {
                    restoreMoment();
                }
                deleteCopies();
            } while (round < 2 || !finishing.await(PAUSE_SECONDS, TimeUnit.SECONDS));
            // Archiving writes, and replicas can be compared only at rest.
            for (String table : tables) {
                retry("the end of recovery", () -> client.get().backups().disableRecovery(table));
            }
        } catch (InterruptedException e) {
            violated("timed out after the last fault, waiting for " + waitingFor);
        } catch (RuntimeException e) {
            violated(waitingFor + ": " + e);
        }
    }

    String waitingFor() {
        return waitingFor;
    }

    private String checker() {
        return round % 2 == 1 ? BACKUPS : POINTS;
    }

    private void violated(String reason) {
        recorder.compared(checker(), 0, List.of(reason));
    }

    private String copyOf(String table) {
        return table + "-restored-" + round;
    }

    /// Markers show that the backup holds the moment of the call: any other has the right sum too.
    private void restoreBackup() throws InterruptedException {
        String marked = tables.get(random.nextInt(tables.size()));
        ItemPlace before = new ItemPlace(marked, "before-backup-" + round);
        ItemPlace after = new ItemPlace(marked, "after-backup-" + round);
        retry("a marker", () -> client.get().put(PutItem.into(marked, before.keyItem())));
        List<Backup> backups =
                retry(
                        "a backup",
                        () -> client.get().backups().create(tables.toArray(String[]::new)));
        retry("a marker", () -> client.get().put(PutItem.into(marked, after.keyItem())));
        for (Backup backup : backups) {
            Backup ended =
                    await(
                            "backup " + backup.getId(),
                            () -> client.get().backups().describe(backup.getId()),
                            each -> each.getState() != Backup.State.CREATING);
            if (ended.getState() != Backup.State.AVAILABLE) {
                throw new IllegalStateException(ended.getState() + ": " + ended.getError());
            }
            String copy = copyOf(backup.getTable().getName());
            change(
                    "a restore of " + backup.getId(),
                    ErrorCode.TABLE_ALREADY_EXISTS,
                    () -> client.get().backups().restore(backup.getId(), copy));
        }
        String source = "the backups " + backups.stream().map(Backup::getId).toList();
        checkAccounts(source);
        if (restored(before).isEmpty()) {
            violated(source + " lack a write that preceded them: " + before);
        }
        if (restored(after).isPresent()) {
            violated(source + " hold a write that followed them: " + after);
        }
        for (Backup backup : backups) {
            change(
                    "the deletion of " + backup.getId(),
                    ErrorCode.BACKUP_NOT_FOUND,
                    () -> client.get().backups().delete(backup.getId()));
        }
    }

    private void restoreMoment() throws InterruptedException {
        long earliestMs = 0;
        for (String table : tables) {
            RecoveryStatus status =
                    await(
                            "the first scan of " + table,
                            () -> client.get().backups().describeRecovery(table),
                            each -> each.getWindowsCount() > 0);
            earliestMs = Math.max(earliestMs, status.getWindowsList().getLast().getFromMs());
        }
        long latestMs = Math.max(earliestMs, System.currentTimeMillis());
        Instant time = Instant.ofEpochMilli(random.nextLong(earliestMs, latestMs + 1));
        for (String table : tables) {
            change(
                    "a restore of " + table + " to " + time,
                    ErrorCode.TABLE_ALREADY_EXISTS,
                    () -> client.get().backups().restore(table, time, copyOf(table)));
        }
        checkAccounts("the tables at " + time);
    }

    private void checkAccounts(String source) throws InterruptedException {
        for (String table : tables) {
            Restore ended =
                    await(
                            "the restore of " + copyOf(table),
                            () -> client.get().backups().describeRestore(copyOf(table)),
                            each -> each.getState() != Restore.State.RUNNING);
            if (ended.getState() != Restore.State.COMPLETED) {
                throw new IllegalStateException(ended.getState() + ": " + ended.getError());
            }
        }
        List<Long> balances = new ArrayList<>();
        for (int i = 0; i < BankClient.ACCOUNTS; i++) {
            restored(BankClient.account(tables, i))
                    .map(ItemPlace::counted)
                    .ifPresent(balances::add);
        }
        recorder.compared(
                checker(),
                1,
                isIntact(balances)
                        ? List.of()
                        : List.of(source + " have wrong balances: " + balances));
    }

    static boolean isIntact(List<Long> balances) {
        return balances.size() == BankClient.ACCOUNTS
                && balances.stream().allMatch(balance -> balance >= 0)
                && balances.stream().mapToLong(Long::longValue).sum()
                        == BankClient.ACCOUNTS * BankClient.OPENING;
    }

    private Optional<Item> restored(ItemPlace place) throws InterruptedException {
        GetItem get =
                GetItem.from(copyOf(place.table()), place.keyItem())
                        .consistency(Consistency.STRONG);
        return retry("a read of " + copyOf(place.table()), () -> client.get().get(get).item());
    }

    private void deleteCopies() throws InterruptedException {
        for (String table : tables) {
            change(
                    "the deletion of " + copyOf(table),
                    ErrorCode.TABLE_NOT_FOUND,
                    () -> client.get().deleteTable(copyOf(table)));
        }
    }

    /// @param done the error that shows that an earlier attempt took effect
    private void change(String what, ErrorCode done, Runnable call) throws InterruptedException {
        retry(
                what,
                () -> {
                    try {
                        call.run();
                    } catch (KvasirException e) {
                        if (e.code() != done) {
                            throw e;
                        }
                    }
                    return true;
                });
    }

    private <T> T retry(String what, Supplier<T> call) throws InterruptedException {
        return await(what, call, _ -> true);
    }

    /// Repeats a call until its result is the wanted one, or until [#finish] gives up.
    private <T> T await(String what, Supplier<T> call, Predicate<T> wanted)
            throws InterruptedException {
        waitingFor = what;
        while (true) {
            try {
                T result = call.get();
                if (wanted.test(result)) {
                    return result;
                }
                waitingFor = what + ": " + String.valueOf(result).replaceAll("\\s+", " ");
            } catch (KvasirException e) {
                recorder.failed("backups", e.code(), e.reason());
                waitingFor = what + ": " + e.getMessage();
            }
            Thread.sleep(POLL);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        client.close();
    }
}
