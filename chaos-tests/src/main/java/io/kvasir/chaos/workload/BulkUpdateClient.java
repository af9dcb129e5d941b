package io.kvasir.chaos.workload;

import io.kvasir.client.BulkUpdate;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.ReturnValues;
import io.kvasir.client.TableIndex;
import io.kvasir.client.UpdateItem;
import io.kvasir.client.WriteResult;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A client that runs two bulk updates on the same items at once, and compares the result with a
/// [BulkUpdateModel]. One scans the table. The other queries an index and raises its sort key, so
/// it meets each item twice. Meanwhile the client writes to the items, and has their partition
/// split and merged. Faults may delay a job, but neither fail it nor change its counts.
final class BulkUpdateClient implements AutoCloseable {
    static final String CHECKER = "bulk-updates";
    static final TableIndex INDEX =
            TableIndex.global("ranks", BulkUpdateModel.TEAM, KeyType.S)
                    .andSortKey(BulkUpdateModel.RANK, KeyType.N);

    private static final int ITEMS = 300;
    private static final int WRITES = 90;
    private static final long WRITE_PAUSE_MILLIS = 100;
    private static final int UNITS_PER_SECOND = 100;
    private static final long PAUSE_SECONDS = 20;
    private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(3);

    private final String table;
    private final KvasirClient client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final Polling polling;
    private final Thread thread =
            Thread.ofVirtual().name("workload-bulk-updates").unstarted(this::run);
    private final CountDownLatch finishing = new CountDownLatch(1);
    private int requests;

    /// @param table has [ItemPlace#SCHEMA] and [#INDEX]
    BulkUpdateClient(String table, KvasirClient client, RandomGenerator random, Recorder recorder) {
        this.table = table;
        this.client = client;
        this.random = random;
        this.recorder = recorder;
        this.polling = new Polling(recorder);
    }

    void start() {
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
            do {
                int level =
                        polling.retry("the cluster level", () -> client.admin().describe())
                                .getLevel();
                if (Level.ofWire(level).has(Level.BULK_UPDATES)) {
                    round();
                }
            } while (!finishing.await(PAUSE_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException | RuntimeException e) {
            recorder.compared(
                    CHECKER, 0, List.of("while waiting for " + polling.waitingFor() + ": " + e));
        }
    }

    private void round() throws InterruptedException {
        BulkUpdateModel model = new BulkUpdateModel(ITEMS);
        for (int number = 0; number < ITEMS; number++) {
            PutItem put = PutItem.into(table, BulkUpdateModel.initial(number)).token(token());
            polling.retry("a put", () -> client.put(put));
        }
        Expression isSelected = Expression.equalTo(BulkUpdateModel.TEAM, BulkUpdateModel.SELECTED);
        String scan =
                started(BulkUpdate.matching(table, isSelected, addition(BulkUpdateModel.SCANS, 1)));
        String query =
                started(
                        BulkUpdate.of(
                                Query.of(table, isSelected).index(INDEX.name()),
                                addition(BulkUpdateModel.RANK, ITEMS)));
        for (int write = 0; write < WRITES; write++) {
            if (write == WRITES / 6 || write == WRITES / 2) {
                reshape(client, table, write < WRITES / 2);
            }
            write(model, random.nextInt(ITEMS));
            Thread.sleep(WRITE_PAUSE_MILLIS);
        }
        BulkOperation scanned = ended(scan);
        BulkOperation queried = ended(query);
        List<Item> found =
                polling.retry("a scan of " + table, () -> StreamClient.items(table, client));
        List<String> wrong = new ArrayList<>(model.differences(found, scanned, queried));
        wrong.replaceAll(each -> "%s after %s and %s %s".formatted(table, scan, query, each));
        recorder.compared(CHECKER, 2, wrong);
    }

    private void write(BulkUpdateModel model, int number) throws InterruptedException {
        if (!model.isSelected(number)) {
            return;
        }
        Item key = BulkUpdateModel.key(number);
        UpdateItem update =
                UpdateItem.in(table, key).returning(ReturnValues.ALL_OLD).token(token());
        switch (random.nextInt(4)) {
            case 0 -> {
                DeleteItem delete =
                        DeleteItem.from(table, key).returning(ReturnValues.ALL_OLD).token(token());
                model.deleted(number, old(() -> client.delete(delete)));
            }
            case 1 ->
                    model.moved(
                            number,
                            old(() ->
                                    client.update(
                                            update.set(
                                                    BulkUpdateModel.TEAM, BulkUpdateModel.OTHER))));
            default ->
                    model.incremented(
                            number,
                            old(() ->
                                    client.update(
                                            update.add(
                                                    BulkUpdateModel.WRITES,
                                                    AttributeValue.of(1)))));
        }
    }

    private Item old(Supplier<WriteResult> write) throws InterruptedException {
        return polling.retry("a write", write).attributes().orElse(Item.EMPTY);
    }

    /// Asks for a split in the middle of the table, or for the merge that undoes it.
    static void reshape(KvasirClient client, String table, boolean splits) {
        try {
            KeyspaceId keyspace =
                    new KeyspaceId(client.admin().table(table).getTable().getKeyspace());
            Bytes middle = GlobalKey.segmentRange(keyspace, 1, 2).start();
            for (PartitionStatus status : client.admin().describe().getPartitionsList()) {
                Partition partition = status.getPartition();
                var range = ClusterCodec.fromWire(partition.getRange());
                if (splits && range.contains(middle) && !range.start().equals(middle)) {
                    client.admin().split(partition.getId(), Optional.of(middle));
                } else if (!splits && middle.equals(range.end())) {
                    client.admin().merge(partition.getId());
                }
            }
        } catch (KvasirException e) {
            // A fault or another operation is in the way, and a later round asks again.
        }
    }

    private static Expression addition(String attribute, int amount) {
        return Expression.of("ADD #sum :amount")
                .name("#sum", attribute)
                .value(":amount", AttributeValue.of(amount));
    }

    private String started(BulkUpdate update) throws InterruptedException {
        BulkUpdate request = update.maxWriteUnits(UNITS_PER_SECOND).token(table + "-" + token());
        return polling.retry("a bulk update", () -> client.bulk().update(request)).getId();
    }

    private BulkOperation ended(String id) throws InterruptedException {
        return polling.await(
                "bulk operation " + id,
                () -> client.bulk().describe(id),
                each -> each.getEndTimeMs() > 0);
    }

    private String token() {
        return "request-" + ++requests;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
