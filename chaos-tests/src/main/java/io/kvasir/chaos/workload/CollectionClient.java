package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.testkit.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// A client that adds items to a collection, never removes any, and reads the whole collection page
/// by page. Every read must contain all earlier items, once and in order. Sort keys are numbers,
/// including negative ones.
final class CollectionClient implements ClientStep {
    static final String KEY = "k";
    static final String SORT = "s";
    static final KeySchema SCHEMA = KeySchema.of(KEY, KeyType.S, SORT, KeyType.N);
    private static final int INSERTS_MAX = 150;
    private static final int COLLECTIONS_PER_SCAN = 20;
    private static final int KEY_SPREAD = 1_000_000;

    private final String table;
    private final Switchable<KvasirClient> client;
    private final RandomGenerator random;
    private final Recorder recorder;
    private int generation;
    private int inserts;

    CollectionClient(
            String table,
            Switchable<KvasirClient> client,
            RandomGenerator random,
            Recorder recorder) {
        this.table = table;
        this.client = client;
        this.random = random;
        this.recorder = recorder;
    }

    @Override
    public void run() {
        if (inserts >= INSERTS_MAX) {
            generation++;
            inserts = 0;
        }
        switch (random.nextInt(12)) {
            case 0 -> query(true);
            case 1 -> query(false);
            case 2 -> scan();
            default -> insert();
        }
    }

    private String collection() {
        return name(generation);
    }

    private static String name(int generation) {
        return "collection-" + generation;
    }

    private void insert() {
        String collection = collection();
        long key = (long) random.nextInt(2 * KEY_SPREAD) - KEY_SPREAD;
        Item item = Item.of(KEY, AttributeValue.of(collection)).with(SORT, AttributeValue.of(key));
        inserts++;
        long invoked = Recorder.now();
        Recorder.Ending ending;
        try {
            client.get().put(PutItem.into(table, item));
            ending = Recorder.Ending.DONE;
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
            ending = e.isOutcomeUnknown() ? Recorder.Ending.UNKNOWN : Recorder.Ending.REJECTED;
        }
        recorder.event("router", "insert", table, invoked, ending);
        if (ending != Recorder.Ending.REJECTED) {
            recorder.insert(
                    new Recorder.Insert(
                            collection,
                            key,
                            invoked,
                            ending == Recorder.Ending.DONE ? Recorder.now() : Operation.OPEN));
        }
    }

    private void query(boolean strong) {
        var _ = query(collection(), strong);
    }

    private boolean query(String collection, boolean strong) {
        Query query = Query.of(table, KEY, AttributeValue.of(collection));
        return read(
                collection,
                strong ? "strong query" : "eventual query",
                () -> client.get().pages((strong ? query.strong() : query).limit(page())));
    }

    /// Scans become rarer as the table grows, so that their load stays constant in a long run.
    private void scan() {
        if (random.nextInt(1 + generation / COLLECTIONS_PER_SCAN) > 0) {
            return;
        }
        var _ =
                read(
                        collection(),
                        "strong scan",
                        () -> client.get().pages(Scan.of(table).strong().limit(10 * page())));
    }

    private int page() {
        return 5 + random.nextInt(40);
    }

    private interface Reading {
        Iterable<PageResult> pages();
    }

    /// @return whether all pages were read
    private boolean read(String collection, String kind, Reading reading) {
        long invoked = Recorder.now();
        try {
            List<Long> keys = new ArrayList<>();
            long staleness = 0;
            for (PageResult page : reading.pages()) {
                for (Item item : page.items()) {
                    sortKey(collection, item).ifPresent(keys::add);
                }
                staleness = Math.max(staleness, page.info().staleness().toMillis());
            }
            long completed = Recorder.now();
            recorder.page(
                    new Recorder.PageRead(collection, kind, invoked, completed, staleness, keys));
            recorder.event("router", kind, table, invoked, Recorder.Ending.DONE);
            return true;
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
            recorder.event("router", kind, table, invoked, Recorder.Ending.REJECTED);
            return false;
        }
    }

    private static Optional<Long> sortKey(String collection, Item item) {
        boolean ours = AttributeValue.of(collection).equals(item.get(KEY));
        return ours && item.get(SORT) instanceof AttributeValue.NumberValue(Decimal number)
                ? Optional.of(number.value().longValueExact())
                : Optional.empty();
    }

    /// All collections used so far.
    List<String> all() {
        return IntStream.rangeClosed(0, generation).mapToObj(CollectionClient::name).toList();
    }

    /// Performs the final strong read.
    ///
    /// @return whether all pages were read
    boolean read(String collection) {
        return query(collection, true);
    }

    void close() {
        client.close();
    }
}
