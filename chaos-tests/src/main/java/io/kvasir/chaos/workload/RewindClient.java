package io.kvasir.chaos.workload;

import com.google.common.collect.Sets;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Rewind;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.UndoRewindRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A client that spoils a table, rewinds one tenant's items and undoes that, and writes while both
/// jobs run. It is the table's only writer, so it knows what each item must be afterwards. Faults
/// may delay a job, but never fail it.
final class RewindClient implements AutoCloseable {

    static final String CHECKER = "rewinds";

    private static final int KEYS = 150;
    private static final int WRITES_BESIDE_A_JOB = 40;
    private static final int UNITS_PER_SECOND = 15;
    private static final long WRITE_PAUSE_MILLIS = 50;
    private static final long PAUSE_SECONDS = 10;
    private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(3);
    private static final String TENANT = "tenant";
    private static final AttributeValue REWOUND = AttributeValue.of("a");

    private final String table;
    private final boolean hasRecovery;
    private final KvasirClient client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final Polling polling;
    private final Thread thread = Thread.ofVirtual().name("workload-rewind").unstarted(this::run);
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final Map<Integer, Item> model = new TreeMap<>();
    private long requests;

    /// @param hasRecovery whether to rewind to a time, or else to a backup
    RewindClient(
            String table,
            boolean hasRecovery,
            KvasirClient client,
            RandomGenerator random,
            Recorder recorder) {
        this.table = table;
        this.hasRecovery = hasRecovery;
        this.client = client;
        this.random = random;
        this.recorder = recorder;
        this.polling = new Polling(recorder);
    }

    void start() {
        recorder.compared(CHECKER, 0, List.of());
        thread.start();
    }

    /// Waits for the current round. Called after the last fault.
    void finish() throws InterruptedException {
        finishing.countDown();
        if (thread.isAlive() && !thread.join(FINISH_TIMEOUT)) {
            thread.interrupt();
            thread.join();
        }
    }

    private void run() {
        try {
            if (hasRecovery) {
                polling.retry(
                        "recovery of " + table, () -> client.backups().enableRecovery(table, 1));
                polling.await(
                        "a base of " + table,
                        () -> client.backups().describeRecovery(table),
                        status -> status.getWindowsCount() > 0);
            }
            do {
                round();
            } while (!finishing.await(PAUSE_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException | RuntimeException e) {
            recorder.compared(
                    CHECKER, 0, List.of("while waiting for " + polling.waitingFor() + ": " + e));
        }
    }

    private void round() throws InterruptedException {
        write(KEYS, 0);
        Map<Integer, Item> good = new TreeMap<>(model);
        String id =
                polling.retry("a backup", () -> client.backups().create(table)).getFirst().getId();
        Backup backup =
                polling.await(
                        "backup " + id,
                        () -> client.backups().describe(id),
                        each -> each.getState() != Backup.State.CREATING);
        write(KEYS, 0);
        Map<Integer, Item> bad = new TreeMap<>(model);
        Set<Integer> selected =
                IntStream.range(0, KEYS)
                        .boxed()
                        .filter(key ->
                                !Objects.equals(good.get(key), bad.get(key))
                                        && (isRewound(good.get(key)) || isRewound(bad.get(key))))
                        .collect(Collectors.toCollection(TreeSet::new));
        Rewind tenant = Rewind.matching(table, Expression.equalTo(TENANT, REWOUND));
        Rewind rewind =
                hasRecovery
                        ? tenant.to(Instant.ofEpochMilli(backup.getTimeMs()))
                        : tenant.toBackup(id);
        check(ended(started(rewind.dryRun())), selected.size(), Set.of());

        String job = started(rewind.maxWriteUnits(UNITS_PER_SECOND));
        Set<Integer> written = writeAround(/* split= */ true);
        Sets.difference(selected, written)
                .forEach(key -> model.compute(key, (_, _) -> good.get(key)));
        BulkOperation rewound = ended(job);
        check(rewound, selected.size(), Sets.intersection(selected, written));
        undo(rewound, selected, written, good, bad);
        for (String used : List.of(id, rewound.getRewind().getBackupId())) {
            if (!used.isEmpty()) {
                polling.change(
                        "the deletion of " + used,
                        ErrorCode.BACKUP_NOT_FOUND,
                        () -> client.backups().delete(used));
            }
        }
    }

    /// @param earlier the keys that were written beside the rewind
    private void undo(
            BulkOperation rewound,
            Set<Integer> selected,
            Set<Integer> earlier,
            Map<Integer, Item> good,
            Map<Integer, Item> bad)
            throws InterruptedException {
        Set<Integer> written = new TreeSet<>(earlier);
        written.addAll(write(WRITES_BESIDE_A_JOB / 2, 0));
        // If the rewind has deleted an item, a later deletion may leave no trace, and the undo may
        // then
        // put the item back.
        Set<Integer> open =
                new TreeSet<>(
                        Sets.filter(
                                Sets.intersection(selected, written),
                                key -> !good.containsKey(key) && !model.containsKey(key)));
        open.removeAll(skipped(rewound));
        UndoRewindRequest request =
                UndoRewindRequest.newBuilder()
                        .setTable(table)
                        .setId(rewound.getId())
                        .setMaxWriteUnits(UNITS_PER_SECOND)
                        .setClientRequestToken(token())
                        .build();
        String job = polling.retry("an undo", () -> client.bulk().undoRewind(request)).getId();
        Set<Integer> beside = writeAround(/* split= */ false);
        written.addAll(beside);
        BulkOperation undone = ended(job);
        Sets.difference(selected, written)
                .forEach(key -> model.compute(key, (_, _) -> bad.get(key)));
        List<Item> found = items();
        Sets.difference(open, beside).stream()
                .filter(key -> found.contains(bad.get(key)))
                .forEach(key -> model.put(key, bad.get(key)));
        check(undone, rewound.getChangedItems(), written);
    }

    private static boolean isRewound(@Nullable Item item) {
        return item != null && REWOUND.equals(item.get(TENANT));
    }

    /// Writes before and after asking for a split or a merge, which must not lose what the
    /// partition knows of those writes.
    private Set<Integer> writeAround(boolean split) throws InterruptedException {
        Set<Integer> keys = write(WRITES_BESIDE_A_JOB / 2, 0);
        BulkUpdateClient.reshape(client, table, split);
        keys.addAll(write(WRITES_BESIDE_A_JOB / 2, WRITE_PAUSE_MILLIS));
        return keys;
    }

    /// Puts or deletes random items, and returns their keys.
    private Set<Integer> write(int count, long pauseMillis) throws InterruptedException {
        Set<Integer> keys = new TreeSet<>();
        for (int key : random.ints(count, 0, KEYS).toArray()) {
            ItemPlace place = new ItemPlace(table, Integer.toString(key));
            String token = token();
            if (random.nextInt(3) == 0) {
                polling.retry(
                        "a delete",
                        () -> client.delete(DeleteItem.from(table, place.keyItem()).token(token)));
                model.remove(key);
            } else {
                Item item =
                        place.holding(token)
                                .with(
                                        TENANT,
                                        random.nextBoolean() ? REWOUND : AttributeValue.of("b"));
                polling.retry("a put", () -> client.put(PutItem.into(table, item).token(token)));
                model.put(key, item);
            }
            keys.add(key);
            Thread.sleep(pauseMillis);
        }
        return keys;
    }

    private String token() {
        return table + "-" + ++requests;
    }

    private String started(Rewind request) throws InterruptedException {
        Rewind once = request.token(token());
        return polling.retry("a rewind", () -> client.bulk().rewind(once)).getId();
    }

    private BulkOperation ended(String id) throws InterruptedException {
        return polling.await(
                "operation " + id,
                () -> client.bulk().describe(id),
                each -> each.getEndTimeMs() > 0);
    }

    private static Set<Integer> skipped(BulkOperation job) {
        return job.getRewind().getSkippedKeysList().stream()
                .map(key -> Integer.valueOf(key.getAttributesOrThrow(ItemPlace.KEY).getS()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private List<Item> items() throws InterruptedException {
        return polling.retry("a scan of " + table, () -> StreamClient.items(table, client));
    }

    /// @param steps the items that the job must either change or report as skipped
    /// @param skippable the keys that it may skip
    private void check(BulkOperation job, long steps, Set<Integer> skippable)
            throws InterruptedException {
        List<String> wrong =
                new ArrayList<>(
                        ExportClient.differences(List.copyOf(model.values()), items(), List.of()));
        Set<Integer> skipped = skipped(job);
        if (!job.getError().isEmpty()
                || job.getChangedItems() + job.getSkippedItems() != steps
                || skipped.size() != job.getSkippedItems()
                || !skippable.containsAll(skipped)) {
            wrong.addFirst(
                    "should count %d items, and skip only some of %s: %s"
                            .formatted(steps, skippable, job.toString().replaceAll("\\s+", " ")));
        }
        recorder.compared(
                CHECKER,
                1,
                wrong.stream().map(each -> table + " after " + job.getId() + " " + each).toList());
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
