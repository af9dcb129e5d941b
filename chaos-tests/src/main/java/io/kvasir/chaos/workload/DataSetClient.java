package io.kvasir.chaos.workload;

import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Scan;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.StreamSupport;

/// A client that loads a data set before the first fault, reads items from it during the run, and
/// reads all of it at the end.
final class DataSetClient implements ClientStep {
    private static final String CHECKER = "data-set";
    private static final int PAGE_ITEMS = 2_000;

    private final String table;
    private final DataSet data;
    private final Switchable<KvasirClient> client;
    private final RandomGenerator random;
    private final Recorder recorder;

    DataSetClient(
            String table,
            DataSet data,
            Switchable<KvasirClient> client,
            RandomGenerator random,
            Recorder recorder) {
        this.table = table;
        this.data = data;
        this.client = client;
        this.random = random;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    /// Fails if an item cannot be written at the first attempt.
    void load() throws InterruptedException {
        new ItemBatches(client.get(), table, number -> data.item((int) number), Duration.ZERO)
                .put(data.items());
    }

    @Override
    public void run() {
        int number = random.nextInt(data.items());
        GetItem get = GetItem.from(table, DataSet.key(number));
        GetItem request = random.nextBoolean() ? get.strong() : get;
        var _ =
                compare(
                        "read of the data set",
                        1,
                        () -> {
                            Optional<Item> read = client.get().get(request).item();
                            return read.equals(Optional.of(data.item(number)))
                                    ? List.of()
                                    : List.of("item %d was read as %s".formatted(number, read));
                        });
    }

    /// Reads and verifies the whole data set.
    ///
    /// @return whether all of it could be read
    boolean readAll() {
        return compare(
                "scan of the data set",
                data.items(),
                () -> {
                    Iterable<PageResult> pages =
                            client.get().pages(Scan.of(table).strong().limit(PAGE_ITEMS));
                    return data.differences(() ->
                            StreamSupport.stream(pages.spliterator(), /* parallel= */ false)
                                    .flatMap(page -> page.items().stream())
                                    .iterator());
                });
    }

    private boolean compare(String kind, int items, Supplier<List<String>> reading) {
        long invoked = Recorder.now();
        try {
            recorder.compared(CHECKER, items, reading.get());
            recorder.event("router", kind, table, invoked, Recorder.Ending.DONE);
            return true;
        } catch (KvasirException e) {
            recorder.failed("router", e.code(), e.reason());
            recorder.event("router", kind, table, invoked, Recorder.Ending.REJECTED);
            return false;
        }
    }

    void close() {
        client.close();
    }
}
