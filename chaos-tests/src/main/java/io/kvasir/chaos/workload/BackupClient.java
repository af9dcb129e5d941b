package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.Consistency;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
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
import java.util.random.RandomGenerator;

/// A client that restores the bank's tables, alternately from a new backup and to a random moment,
/// and checks the restored accounts. Faults may delay a backup or a restore, but not fail it.
final class BackupClient implements AutoCloseable {
    private static final String BACKUPS = "backup-restores";
    private static final String POINTS = "point-in-time-restores";
    private static final String EXPORTS = "exports-imports";
    private static final long PAUSE_SECONDS = 10;
    private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(3);

    private final List<String> tables;
    private final Switchable<KvasirClient> client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final Thread thread = Thread.ofVirtual().name("workload-backups").unstarted(this::run);
    private final Polling polling;
    private Optional<ExportClient> exports = Optional.empty();
    private Optional<ScheduleClient> schedule = Optional.empty();
    private String checker = BACKUPS;
    private int round;

    BackupClient(
            List<String> tables,
            Switchable<KvasirClient> client,
            RandomGenerator random,
            Recorder recorder) {
        this.tables = List.copyOf(tables);
        this.client = client;
        this.random = random;
        this.recorder = recorder;
        this.polling = new Polling(recorder);
    }

    /// Also exports and imports each moment that is restored. Called before [#start].
    void exportThrough(DynamoDbCaller caller) {
        exports = Optional.of(new ExportClient(caller, polling));
        recorder.compared(EXPORTS, 0, List.of());
    }

    /// Also checks a backup schedule, which needs `cluster-config`. Called before [#start].
    void useSchedule() {
        schedule = Optional.of(new ScheduleClient(tables, client, polling, recorder));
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
                polling.retry(
                        "recovery of " + table,
                        () -> client.get().backups().enableRecovery(table, 1));
            }
            if (schedule.isPresent()) {
                checker = ScheduleClient.CHECKER;
                schedule.get().start();
            }
            do {
                checker = ++round % 2 == 1 ? BACKUPS : POINTS;
                if (checker.equals(BACKUPS)) {
                    restoreBackup();
                } else {
                    restoreMoment();
                }
                for (String table : tables) {
                    delete(copyOf(table));
                }
                if (schedule.isPresent()) {
                    checker = ScheduleClient.CHECKER;
                    schedule.get().step();
                }
            } while (round < 2 || !finishing.await(PAUSE_SECONDS, TimeUnit.SECONDS));
            if (schedule.isPresent()) {
                restoreScheduled(schedule.get().finish());
            }
            // Archiving writes, and replicas can be compared only at rest.
            for (String table : tables) {
                polling.retry(
                        "the end of recovery", () -> client.get().backups().disableRecovery(table));
            }
        } catch (InterruptedException e) {
            violated("timed out after the last fault, waiting for " + waitingFor());
        } catch (RuntimeException e) {
            violated(waitingFor() + ": " + e);
        }
    }

    String waitingFor() {
        return polling.waitingFor();
    }

    private void violated(String reason) {
        recorder.compared(checker, 0, List.of(reason));
    }

    private String copyOf(String table) {
        return table + "-restored-" + round;
    }

    /// Markers show that the backup holds the moment of the call: any other has the right sum too.
    private void restoreBackup() throws InterruptedException {
        String marked = tables.get(random.nextInt(tables.size()));
        ItemPlace before = new ItemPlace(marked, "before-backup-" + round);
        ItemPlace after = new ItemPlace(marked, "after-backup-" + round);
        polling.retry("a marker", () -> client.get().put(PutItem.into(marked, before.keyItem())));
        List<Backup> backups =
                polling.retry(
                        "a backup",
                        () -> client.get().backups().create(tables.toArray(String[]::new)));
        polling.retry("a marker", () -> client.get().put(PutItem.into(marked, after.keyItem())));
        for (Backup backup : backups) {
            Backup ended =
                    polling.await(
                            "backup " + backup.getId(),
                            () -> client.get().backups().describe(backup.getId()),
                            each -> each.getState() != Backup.State.CREATING);
            if (ended.getState() != Backup.State.AVAILABLE) {
                throw new IllegalStateException(ended.getState() + ": " + ended.getError());
            }
            String copy = copyOf(backup.getTable().getName());
            polling.change(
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
            polling.change(
                    "the deletion of " + backup.getId(),
                    ErrorCode.BACKUP_NOT_FOUND,
                    () -> client.get().backups().delete(backup.getId()));
        }
    }

    private void restoreScheduled(List<Backup> backups) throws InterruptedException {
        round++;
        for (Backup backup : backups) {
            String copy = copyOf(backup.getTable().getName());
            polling.change(
                    "a restore of " + backup.getId(),
                    ErrorCode.TABLE_ALREADY_EXISTS,
                    () -> client.get().backups().restore(backup.getId(), copy));
        }
        checkAccounts("the scheduled backups " + backups.stream().map(Backup::getId).toList());
        for (String table : tables) {
            delete(copyOf(table));
        }
    }

    private void restoreMoment() throws InterruptedException {
        long earliestMs = 0;
        for (String table : tables) {
            RecoveryStatus status =
                    polling.await(
                            "the first scan of " + table,
                            () -> client.get().backups().describeRecovery(table),
                            each -> each.getWindowsCount() > 0);
            earliestMs = Math.max(earliestMs, status.getWindowsList().getLast().getFromMs());
        }
        long latestMs = Math.max(earliestMs, System.currentTimeMillis());
        Instant time = Instant.ofEpochMilli(random.nextLong(earliestMs, latestMs + 1));
        for (String table : tables) {
            polling.change(
                    "a restore of " + table + " to " + time,
                    ErrorCode.TABLE_ALREADY_EXISTS,
                    () -> client.get().backups().restore(table, time, copyOf(table)));
        }
        checkAccounts("the tables at " + time);
        if (exports.isPresent()) {
            checker = EXPORTS;
            for (String table : tables) {
                compareImport(exports.get(), table, time);
            }
        }
    }

    /// The imported table must equal the restored one, whose accounts were checked.
    private void compareImport(ExportClient exporter, String table, Instant time)
            throws InterruptedException {
        String imported = table + "-imported-" + round;
        List<Long> counts = exporter.copy(table, time, imported);
        List<String> wrong =
                ExportClient.differences(items(copyOf(table)), items(imported), counts);
        recorder.compared(
                EXPORTS,
                1,
                wrong.stream().map(each -> imported + ", of " + time + ", " + each).toList());
        delete(imported);
    }

    private List<Item> items(String table) throws InterruptedException {
        return polling.retry("a scan of " + table, () -> StreamClient.items(table, client.get()));
    }

    private void checkAccounts(String source) throws InterruptedException {
        for (String table : tables) {
            Restore ended =
                    polling.await(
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
                checker,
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
        return polling.retry(
                "a read of " + copyOf(place.table()), () -> client.get().get(get).item());
    }

    private void delete(String table) throws InterruptedException {
        polling.change(
                "the deletion of " + table,
                ErrorCode.TABLE_NOT_FOUND,
                () -> client.get().deleteTable(table));
    }

    @Override
    public void close() {
        thread.interrupt();
        client.close();
    }
}
