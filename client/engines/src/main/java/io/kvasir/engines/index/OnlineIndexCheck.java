package io.kvasir.engines.index;

import io.kvasir.client.BatchGet;
import io.kvasir.client.DeadlineExceededException;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.OutcomeUnknownException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Scan;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.client.ThrottledException;
import io.kvasir.client.UnavailableException;
import io.kvasir.model.Limits;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// An online consistency check of a secondary index. Looks up each item in the index and each entry
/// in the table. Both scans are strong, so they cover every earlier write. Mismatches are rechecked
/// with strong reads, which wait for the index to catch up.
///
/// The strong reads include expired items and entries. An expired entry whose item is gone is never
/// deleted, and the DynamoDB endpoint returns it.
///
/// It can also repair a global index. It then names the keys of the mismatches to the cluster,
/// which sends those items to the index again, and rechecks them. It never writes an entry itself,
/// so what it has read cannot overwrite a concurrent write.
public final class OnlineIndexCheck {
    /// The check stops after this many differences that it has not repaired.
    public static final int DIFFERENCES_MAX = 1_000;

    private static final int SEGMENTS = 4;
    private static final int REQUESTS_MAX = 64;
    private static final int PAGE_ITEMS = 1_000;
    private static final int SUSPECTS_MAX = 1_000;
    private static final int CHANGES_MAX = 20;
    private static final Duration PAUSE = Duration.ofMillis(500);

    /// An item that is unchanged for this many reads did not change while its entry was read.
    private static final int STABLE_READS = 3;

    private final KvasirClient client;
    private final TableDescription table;
    private final IndexView view;
    private final IndexEntries entries;
    private final Duration timeout;
    private final Semaphore requests = new Semaphore(REQUESTS_MAX);
    private final AtomicLong read = new AtomicLong();
    private final List<Suspect> suspects = new ArrayList<>();

    /// A set, because both scans find an entry whose key is right and whose attributes are wrong.
    private final Set<Difference> differences = new LinkedHashSet<>();

    private long unsettled;
    private long repaired;
    private boolean repairs;

    /// A mismatch from the first pass.
    ///
    /// @param shown an entry that is not a projection of its item; empty if an item's entry was
    ///   missing
    private record Suspect(Item key, Optional<Item> shown) {}

    /// A mismatch that a recheck did not resolve.
    ///
    /// @param difference empty if the item kept changing
    private record Mismatch(Suspect suspect, Optional<Difference> difference) {}

    /// A mismatch that persists although the item no longer changes.
    ///
    /// @param key the item's key
    /// @param expected the entry that the index should have
    /// @param shown the entries found for the item
    public record Difference(Item key, Optional<Item> expected, List<Item> shown) {
        public Difference {
            shown = List.copyOf(shown);
        }
    }

    /// The result of a check.
    ///
    /// @param read the number of items and entries read
    /// @param differences at most slightly more than `DIFFERENCES_MAX`
    /// @param unsettled the number of mismatched items that kept changing, so could not be judged
    /// @param repaired the number of further differences, which were repaired
    public record Result(long read, List<Difference> differences, long unsettled, long repaired) {
        public Result {
            differences = List.copyOf(differences);
        }
    }

    /// @param client not closed by this class
    /// @param timeout how long to wait for a lagging index
    public OnlineIndexCheck(
            KvasirClient client, TableDescription table, TableIndex index, Duration timeout) {
        this.client = client;
        this.table = table;
        this.view = new IndexView(table, index);
        this.entries = new IndexEntries(client, table, view);
        this.timeout = timeout;
    }

    /// The number of items and entries read so far.
    public long read() {
        return read.get();
    }

    /// Checks the index, and repairs it if it is global. Call this or [#run] at most once.
    public Result runAndRepair() {
        synchronized (this) {
            repairs = view.index().scope() == TableIndex.Scope.GLOBAL;
        }
        return run();
    }

    /// Checks the index. Call this or [#runAndRepair] at most once.
    public Result run() {
        Scan scan = Scan.of(table.name()).limit(PAGE_ITEMS).strongWithExpired();
        walk(scan, this::findEntries);
        walk(scan.index(view.index().name()), this::findItems);
        return finish();
    }

    private synchronized Result finish() {
        settle();
        return new Result(read(), List.copyOf(differences), unsettled, repaired);
    }

    private void walk(Scan scan, Consumer<List<Item>> look) {
        each(
                IntStream.range(0, SEGMENTS).mapToObj(i -> scan.segment(i, SEGMENTS)).toList(),
                segment -> {
                    Optional<Scan> next = Optional.of(segment);
                    while (next.isPresent() && !isOver()) {
                        Scan request = next.get();
                        PageResult page = whenCaughtUp(() -> client.scan(request));
                        look.accept(page.items());
                        read.addAndGet(page.items().size());
                        next = page.next().map(segment::startingAt);
                    }
                });
    }

    private synchronized boolean isOver() {
        return differences.size() >= DIFFERENCES_MAX;
    }

    private void findEntries(List<Item> items) {
        each(
                items,
                item -> {
                    Optional<Item> entry = view.of(item);
                    if (entry.isPresent()
                            && !throttled(() -> entries.at(entry.get(), false)).equals(entry)) {
                        suspect(new Suspect(view.key(item), Optional.empty()));
                    }
                });
    }

    private void findItems(List<Item> shown) {
        for (int i = 0; i < shown.size(); i += Limits.BATCH_GET_KEYS_MAX) {
            List<Item> some =
                    shown.subList(i, Math.min(i + Limits.BATCH_GET_KEYS_MAX, shown.size()));
            List<Item> keys = some.stream().map(view::key).distinct().toList();
            Map<Item, Item> items = new HashMap<>();
            throttled(() -> client.batchGet(BatchGet.from(table.name(), keys).strongWithExpired()))
                    .items()
                    .getOrDefault(table.name(), List.of())
                    .forEach(item -> items.put(view.key(item), item));
            for (Item entry : some) {
                Item item = items.get(view.key(entry));
                if (item == null || !view.of(item).equals(Optional.of(entry))) {
                    suspect(new Suspect(view.key(entry), Optional.of(entry)));
                }
            }
        }
    }

    private synchronized void suspect(Suspect suspect) {
        suspects.add(suspect);
        if (suspects.size() >= SUSPECTS_MAX) {
            settle();
        }
    }

    private synchronized void settle() {
        List<Mismatch> found = recheck(List.copyOf(suspects));
        suspects.clear();
        List<Mismatch> left = repairs ? repair(found) : found;
        left.forEach(mismatch -> mismatch.difference.ifPresent(differences::add));
        unsettled += left.stream().filter(mismatch -> mismatch.difference.isEmpty()).count();
    }

    private List<Mismatch> recheck(List<Suspect> all) {
        List<Mismatch> found = Collections.synchronizedList(new ArrayList<>());
        each(all, suspect -> settled(suspect).ifPresent(found::add));
        return found;
    }

    /// Items that keep changing are repaired too: their writes may never touch the index.
    ///
    /// @return the mismatches that remain
    private synchronized List<Mismatch> repair(List<Mismatch> found) {
        List<Suspect> all = found.stream().map(Mismatch::suspect).toList();
        List<Item> keys =
                all.stream().map(each -> each.shown.map(view::keys).orElse(each.key)).toList();
        each(
                keys.stream().gather(Gatherers.windowFixed(Limits.INDEX_REPAIRS_MAX)).toList(),
                some -> whenCaughtUp(() -> send(some)));
        List<Mismatch> left = recheck(all);
        Set<Suspect> unresolved = left.stream().map(Mismatch::suspect).collect(Collectors.toSet());
        repaired +=
                found.stream()
                        .filter(each -> !unresolved.contains(each.suspect))
                        .map(each -> Map.entry(each.suspect.key, each.difference))
                        .distinct()
                        .count();
        return left;
    }

    private List<Item> send(List<Item> keys) {
        client.admin().repairIndex(table.name(), view.index().name(), keys);
        return keys;
    }

    /// Rechecks a mismatch until it resolves or the item is stable.
    ///
    /// @return empty if the index turns out correct
    private Optional<Mismatch> settled(Suspect suspect) throws InterruptedException {
        Optional<Item> before = Optional.empty();
        int changes = 0;
        Optional<Difference> seen = Optional.empty();
        for (int looks = 0; ; looks++) {
            Optional<Item> item =
                    throttled(() ->
                            client.get(GetItem.from(table.name(), suspect.key).strongWithExpired())
                                    .item());
            if (!item.equals(before)) {
                before = item;
                looks = 0;
                if (++changes > CHANGES_MAX) {
                    return Optional.of(new Mismatch(suspect, Optional.empty()));
                }
            } else if (looks >= STABLE_READS) {
                return Optional.of(new Mismatch(suspect, seen));
            }
            Optional<Item> expected = item.flatMap(view::of);
            List<Item> shown = new ArrayList<>();
            if (expected.isPresent()) {
                entry(expected.get()).ifPresent(shown::add);
            }
            if (suspect.shown.isPresent()) {
                entry(suspect.shown.get())
                        .filter(entry -> !shown.contains(entry))
                        .ifPresent(shown::add);
            }
            if (shown.equals(expected.stream().toList())) {
                return Optional.empty();
            }
            seen = Optional.of(new Difference(suspect.key, expected, shown));
            Thread.sleep(PAUSE);
        }
    }

    private Optional<Item> entry(Item entry) throws InterruptedException {
        return whenCaughtUp(() -> entries.at(entry, true));
    }

    /// Runs a strong read or a repair, retrying while the index lags or a partition is unavailable.
    private <T> T whenCaughtUp(Supplier<T> request) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return throttled(request);
            } catch (UnavailableException
                    | DeadlineExceededException
                    | OutcomeUnknownException
                    | ThrottledException e) {
                if (System.nanoTime() - start > timeout.toNanos()) {
                    throw e;
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    private <T> T throttled(Supplier<T> request) {
        requests.acquireUninterruptibly();
        try {
            return request.get();
        } finally {
            requests.release();
        }
    }

    private interface Probe<T> {
        void at(T one) throws InterruptedException;
    }

    /// Processes all elements concurrently.
    private static <T> void each(List<T> all, Probe<T> look) {
        ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            List<Future<?>> looks = new ArrayList<>();
            for (T one : all) {
                looks.add(
                        workers.submit(() -> {
                            look.at(one);
                            return null;
                        }));
            }
            for (Future<?> each : looks) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failed
                    ? failed
                    : new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        } finally {
            // After a failure, cancel the remaining tasks.
            workers.shutdownNow();
        }
    }
}
