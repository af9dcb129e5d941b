package io.kvasir.chaos.workload;

import io.kvasir.client.BatchWrite;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.client.TableIndex;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyType;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/// A writer that uses one item collection as a queue, and a concurrent reader of its ends. Some
/// items are put back among the deleted ones, which reads skip.
final class QueueClient {
    private static final String CHECKER = "queue-reads";
    private static final AttributeValue QUEUE = AttributeValue.of("queue");
    private static final TableIndex LOCAL = TableIndex.local("local", "n", KeyType.N);
    private static final TableIndex GLOBAL =
            TableIndex.global("global", "k", KeyType.S).andSortKey("n", KeyType.N);
    private static final int INITIAL_TOMBSTONES = 600;
    private static final int LENGTH_MAX = 100;
    private static final int BATCH_ITEMS_MAX = 25;
    private static final Duration WRITE_PAUSE = Duration.ofMillis(200);

    private final String table;
    private final KvasirClient client;
    private final Recorder recorder;
    private final QueueModel model = new QueueModel();

    /// The positions that the writer has yet to delete.
    private final NavigableSet<Long> queued = new TreeSet<>();

    private long tail;

    /// @param client owned by the caller
    QueueClient(String table, KvasirClient client, Recorder recorder) {
        this.table = table;
        this.client = client;
        this.recorder = recorder;
    }

    /// Creates the table. Called before the first fault.
    void open() {
        recorder.compared(CHECKER, 0, List.of());
        client.createTable(table, CollectionClient.SCHEMA, List.of(LOCAL, GLOBAL));
        append(INITIAL_TOMBSTONES);
        send(List.copyOf(queued), false);
    }

    void write(RandomGenerator random) throws InterruptedException {
        int count = 1 + random.nextInt(BATCH_ITEMS_MAX);
        if (random.nextInt(5) == 0) {
            send(List.of(tail - 1 - random.nextInt(INITIAL_TOMBSTONES)), true);
        } else if (queued.isEmpty() || (queued.size() < LENGTH_MAX && random.nextBoolean())) {
            append(count);
        } else {
            send(queued.stream().limit(count).toList(), false);
        }
        read(random);
        Thread.sleep(WRITE_PAUSE);
    }

    private void append(int count) {
        send(LongStream.range(tail, tail + count).boxed().toList(), true);
        tail += count;
    }

    private void send(List<Long> positions, boolean put) {
        SequencedMap<BatchWrite.Write, Long> writes = new LinkedHashMap<>();
        for (long position : positions) {
            AttributeValue number = AttributeValue.of(position);
            Item key = Item.of("k", QUEUE).with("s", number);
            writes.put(
                    put
                            ? new BatchWrite.Put(table, key.with("n", number))
                            : new BatchWrite.Delete(table, key),
                    position);
            model.begin(position);
            queued.add(position);
        }
        try {
            for (var each :
                    client.batchWrite(BatchWrite.of(List.copyOf(writes.keySet()))).unprocessed()) {
                failed(Objects.requireNonNull(writes.remove(each.write())), each.reason());
            }
            writes.values().forEach(position -> model.acknowledge(position, put, Recorder.now()));
            if (!put) {
                queued.removeAll(writes.values());
            }
        } catch (KvasirException e) {
            positions.forEach(position -> failed(position, e));
        }
    }

    private void failed(long position, KvasirException e) {
        recorder.failed(CHECKER, e.code(), e.reason());
        if (e.isOutcomeUnknown()) {
            model.markUnknown(position);
        }
    }

    void read(RandomGenerator random) {
        int limit = random.nextBoolean() ? 1 : 10;
        boolean descending = random.nextBoolean();
        Query ascending = Query.of(table, "k", QUEUE).limit(limit);
        Query query = descending ? ascending.descending() : ascending;
        switch (random.nextInt(8)) {
            case 0 -> check("scan", false, () -> client.scan(Scan.of(table).strong().limit(limit)));
            case 1 ->
                    check(
                            "GSI query",
                            descending,
                            () -> client.query(query.index(GLOBAL.name()).strong()));
            case 2, 3 ->
                    check(
                            "LSI query",
                            descending,
                            () -> client.query(query.index(LOCAL.name()).strong()));
            case 4, 5 -> check("eventual query", descending, () -> client.query(query));
            default -> check("strong query", descending, () -> client.query(query.strong()));
        }
    }

    private void check(String kind, boolean descending, Supplier<PageResult> read) {
        long invoked = Recorder.now();
        try {
            PageResult page = read.get();
            List<Long> positions = page.items().stream().map(ItemPlace::counted).toList();
            List<String> wrong =
                    model.differences(
                            positions,
                            descending,
                            page.next().isEmpty(),
                            invoked - page.info().staleness().toNanos());
            recorder.compared(
                    CHECKER,
                    1,
                    wrong.isEmpty()
                            ? List.of()
                            : List.of(
                                    "%s%s returned %s: %s"
                                            .formatted(
                                                    descending ? "descending " : "",
                                                    kind,
                                                    positions,
                                                    wrong)));
            recorder.event("router", kind + " of a queue", table, invoked, Recorder.Ending.DONE);
        } catch (KvasirException e) {
            recorder.failed(CHECKER, e.code(), e.reason());
            recorder.event(
                    "router", kind + " of a queue", table, invoked, Recorder.Ending.REJECTED);
        }
    }
}
