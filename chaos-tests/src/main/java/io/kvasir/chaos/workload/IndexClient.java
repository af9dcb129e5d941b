package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.BatchWriteResult;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.Session;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.UpdateItem;
import io.kvasir.engines.index.IndexView;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/// A client that writes, moves and deletes items in a table with two GSIs, an LSI and a vector
/// index, and reads the indexes in between. One GSI is added after the table has items, and is
/// occasionally dropped and recreated.
final class IndexClient implements ClientStep {
    static final KeySchema SCHEMA = KeySchema.of("k", KeyType.S, "s", KeyType.N);

    /// A sparse, keys-only index: not every item has a group.
    static final TableIndex SPARSE =
            TableIndex.global("sparse", "g", KeyType.S).andSortKey("n", KeyType.N).showingOnly();

    /// Projects all attributes.
    static final TableIndex LATE = TableIndex.global("late", "n", KeyType.N);

    static final TableIndex LOCAL = TableIndex.local("local", "n", KeyType.N).showingOnly("g");

    /// More than one backfill batch.
    private static final int ITEMS = 4_000;

    private static final int ITEMS_PER_LOAD = 500;

    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(60);
    private static final int COLLECTIONS = 200;
    private static final int GROUPS = 12;
    private static final int NUMBERS = 40;
    private static final int STEPS_PER_READ = 4;
    private static final int STEPS_WITHOUT_LATE = 60;
    private static final int STEPS_WITH_LATE = 500;

    private final String table;
    private final Switchable<KvasirClient> client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final KnownItems known = new KnownItems();
    private final Session session = Session.start();
    private final IndexReads reads;
    private final VectorSearches searches;
    private int steps;

    /// @param client closed with this object
    IndexClient(
            String table,
            Switchable<KvasirClient> client,
            RandomGenerator random,
            Recorder recorder) {
        this.table = table;
        this.client = client;
        this.random = random;
        this.recorder = recorder;
        reads = new IndexReads(table, client, known, session, recorder);
        searches = new VectorSearches(table, random, recorder);
    }

    /// Creates the table and its items. Called before the first fault.
    void open() {
        List<TableIndex> indexes = List.of(SPARSE, LOCAL, VectorSearches.INDEX);
        recorder.compared(VectorSearches.CHECKER, 0, List.of());
        client.get().createTable(table, SCHEMA, indexes);
        List<CompletableFuture<BatchWriteResult>> loads = new ArrayList<>();
        for (int from = 0; from < ITEMS; from += ITEMS_PER_LOAD) {
            List<BatchWrite.Write> items = new ArrayList<>();
            for (int i = from; i < from + ITEMS_PER_LOAD; i++) {
                Item item = item(i);
                items.add(new BatchWrite.Put(table, item));
                known.wrote(key(i), Optional.of(item), Recorder.now(), false);
            }
            loads.add(client.get().async().batchWrite(BatchWrite.of(items).timeout(LOAD_TIMEOUT)));
        }
        for (CompletableFuture<BatchWriteResult> load : loads) {
            if (!load.join().unprocessed().isEmpty()) {
                throw new IllegalStateException(
                        "not all items of %s were written: %s"
                                .formatted(table, load.join().unprocessed().getFirst()));
            }
        }
        recorder.compared(IndexEquality.CHECKER, 0, List.of());
        recorder.compared(IndexReads.CHECKER, 0, List.of());
    }

    @Override
    public void run() {
        int round = ++steps % (STEPS_WITHOUT_LATE + STEPS_WITH_LATE);
        if (round == STEPS_WITHOUT_LATE) {
            attempt("new index", () -> client.get().createIndex(table, LATE));
        } else if (round == 0) {
            attempt("index removed", () -> client.get().deleteIndex(table, LATE.name()));
        } else if (steps % STEPS_PER_READ == 0) {
            read();
        } else {
            write();
        }
    }

    private void read() {
        AttributeValue collection = collection(random.nextInt(COLLECTIONS));
        switch (random.nextInt(7)) {
            case 0, 1 -> attempt("strong index read", () -> reads.strong(SPARSE, group()));
            case 2 -> attempt("index read", () -> reads.inSession(SPARSE, group()));
            case 3 -> attempt("strong index read", () -> reads.strong(LOCAL, collection));
            case 5, 6 -> search(client.get(), group());
            // Rejected while the index is absent or not yet active.
            default -> attempt("strong index read", () -> reads.strong(LATE, count()));
        }
    }

    private void search(KvasirClient reader, AttributeValue group) {
        IndexView view = new IndexView(SCHEMA, LATE);
        attempt(
                "vector search",
                () ->
                        searches.compare(
                                reader,
                                group,
                                count(),
                                known.with("g", group),
                                item -> known.isSure(view.key(item))));
    }

    private void write() {
        int number = random.nextInt(ITEMS);
        Item key = key(number);
        UpdateItem update = UpdateItem.in(table, key).in(session);
        switch (random.nextInt(11)) {
            case 0, 1 -> put(key, item(number));
            case 2 ->
                    write(
                            "delete",
                            List.of(key),
                            () -> client.get().delete(DeleteItem.from(table, key).in(session)),
                            invoked -> known.wrote(key, Optional.empty(), invoked, true));
            case 3, 4 -> {
                AttributeValue group = group();
                AttributeValue count = count();
                write(
                        "move",
                        List.of(key),
                        () -> client.get().update(update.set("g", group).set("n", count)),
                        _ -> known.updated(key, item -> item.with("g", group).with("n", count)));
            }
            case 5 -> remove(key, update, "g");
            case 6 -> remove(key, update, "n");
            case 7 -> {
                AttributeValue value = count();
                write(
                        "update",
                        List.of(key),
                        () -> client.get().update(update.set("v", value)),
                        _ -> known.updated(key, item -> item.with("v", value)));
            }
            case 8 -> {
                AttributeValue vector = AttributeValue.ofVector(searches.vector());
                write(
                        "update",
                        List.of(key),
                        () -> client.get().update(update.set(VectorSearches.ATTRIBUTE, vector)),
                        _ ->
                                known.updated(
                                        key, item -> item.with(VectorSearches.ATTRIBUTE, vector)));
            }
            default -> transact(number);
        }
    }

    private void put(Item key, Item item) {
        write(
                "put",
                List.of(key),
                () -> client.get().put(PutItem.into(table, item).in(session)),
                invoked -> known.wrote(key, Optional.of(item), invoked, true));
    }

    private void remove(Item key, UpdateItem update, String attribute) {
        write(
                "move",
                List.of(key),
                () -> client.get().update(update.remove(attribute)),
                _ -> known.reduced(key, attribute));
    }

    /// Adds one item to the indexes and removes another from them.
    private void transact(int number) {
        Item item = item(number);
        Item key = key(number);
        Item other = key((number + 1 + random.nextInt(ITEMS - 1)) % ITEMS);
        write(
                "transaction",
                List.of(key, other),
                () ->
                        client.get()
                                .transactWrite(
                                        TransactWrite.of()
                                                .put(PutItem.into(table, item))
                                                .delete(DeleteItem.from(table, other))),
                invoked -> {
                    known.wrote(key, Optional.of(item), invoked, false);
                    known.wrote(other, Optional.empty(), invoked, false);
                });
    }

    /// @param done called with the write's start time once it is acknowledged
    private void write(String kind, List<Item> keys, Runnable call, LongConsumer done) {
        long invoked = Recorder.now();
        switch (attempt(kind, call)) {
            case DONE -> done.accept(invoked);
            case UNKNOWN -> keys.forEach(key -> known.lostSight(key, Recorder.now()));
            case DECLINED, REJECTED -> {}
        }
    }

    private Recorder.Ending attempt(String kind, Runnable call) {
        long invoked = Recorder.now();
        Recorder.Ending ending = Recorder.Ending.DONE;
        try {
            call.run();
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
            ending = e.isOutcomeUnknown() ? Recorder.Ending.UNKNOWN : Recorder.Ending.REJECTED;
        }
        recorder.event("router", kind + " in an indexed table", table, invoked, ending);
        return ending;
    }

    private Item item(int number) {
        Item item =
                key(number)
                        .with("v", count())
                        .with(VectorSearches.ATTRIBUTE, AttributeValue.ofVector(searches.vector()));
        item = random.nextInt(4) == 0 ? item : item.with("g", group());
        return random.nextInt(8) == 0 ? item : item.with("n", count());
    }

    private AttributeValue group() {
        return group(random.nextInt(GROUPS));
    }

    private static AttributeValue group(int number) {
        return AttributeValue.of("group-" + number);
    }

    private AttributeValue count() {
        return AttributeValue.of(random.nextInt(NUMBERS));
    }

    private static Item key(int number) {
        return Item.of("k", collection(number)).with("s", AttributeValue.of(number));
    }

    private static AttributeValue collection(int number) {
        return AttributeValue.of("collection-" + number % COLLECTIONS);
    }

    /// Compares all indexes with the table after writes have stopped.
    ///
    /// @param reader owned by the caller
    /// @return whether all reads succeeded
    boolean readAll(KvasirClient reader) throws InterruptedException {
        IndexEquality equality = new IndexEquality(table, reader, recorder);
        boolean all = true;
        for (TableIndex index : List.of(SPARSE, LOCAL, LATE)) {
            all &= equality.read(index);
        }
        for (int group = 0; group < GROUPS; group++) {
            search(reader, group(group));
        }
        return all;
    }

    void close() {
        client.close();
    }
}
