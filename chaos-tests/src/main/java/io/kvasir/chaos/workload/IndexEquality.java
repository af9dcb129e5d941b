package io.kvasir.chaos.workload;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.Scan;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.index.IndexView;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A comparison of each index with the contents expected from its table, after writes have stopped.
/// The indexes get some time to converge.
final class IndexEquality {
    static final String CHECKER = "index-equality";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int PAGE_ITEMS = 2_000;

    private final String table;
    private final KvasirClient client;
    private final Recorder recorder;

    IndexEquality(String table, KvasirClient client, Recorder recorder) {
        this.table = table;
        this.client = client;
        this.recorder = recorder;
    }

    /// @param index created if it does not exist
    /// @return whether it could be read
    boolean read(TableIndex index) throws InterruptedException {
        long end = Recorder.now() + TIMEOUT.toNanos();
        while (true) {
            boolean isLast = Recorder.now() - end > 0;
            try {
                Recorder.Compared found = look(index);
                if (found.wrong().isEmpty() || isLast) {
                    recorder.compared(CHECKER, found.readings(), found.wrong());
                    return true;
                }
            } catch (KvasirException e) {
                if (isLast) {
                    return false;
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    private Recorder.Compared look(TableIndex wanted) {
        TableDescription described = client.describeTable(table);
        Optional<TableIndex> index =
                described.indexes().stream()
                        .filter(each -> each.name().equals(wanted.name()))
                        .findFirst();
        if (index.isEmpty()) {
            described = client.createIndex(table, wanted);
        }
        if (index.isEmpty() || index.get().state() != TableIndex.State.ACTIVE) {
            return new Recorder.Compared(
                    1, List.of("index %s is not active: %s".formatted(wanted.name(), described)));
        }
        List<Item> items = client.pages(Scan.of(table).strong().limit(PAGE_ITEMS)).items().toList();
        Scan scan = Scan.of(table).index(wanted.name()).limit(PAGE_ITEMS);
        boolean isLocal = wanted.scope() == TableIndex.Scope.LOCAL;
        List<Item> shown = client.pages(isLocal ? scan.strong() : scan).items().toList();
        return new Recorder.Compared(
                items.size(), differences(new IndexView(described, index.get()), items, shown));
    }

    /// The differences between an index and its expected contents.
    ///
    /// @param shown the full contents of the index
    static List<String> differences(IndexView view, List<Item> items, List<Item> shown) {
        String name = "index " + view.index().name();
        Map<Item, Item> missing = new LinkedHashMap<>();
        items.forEach(item -> view.of(item).ifPresent(entry -> missing.put(view.key(item), entry)));
        Map<Item, Item> expected = new LinkedHashMap<>(missing);
        List<String> wrong = new ArrayList<>();
        for (Item entry : shown) {
            Item key = view.key(entry);
            boolean isFirst = missing.remove(key) != null;
            if (!entry.equals(expected.get(key))) {
                wrong.add("%s shows %s for %s".formatted(name, entry, expected.get(key)));
            } else if (!isFirst) {
                wrong.add("%s shows %s twice".formatted(name, entry));
            }
        }
        missing.values().forEach(entry -> wrong.add("%s lacks %s".formatted(name, entry)));
        return wrong;
    }
}
