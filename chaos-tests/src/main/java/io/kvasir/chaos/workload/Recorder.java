package io.kvasir.chaos.workload;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.Result;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

/// A thread-safe recorder of client operations. Its clock timestamps all histories.
public final class Recorder {
    private final AtomicLong ids = new AtomicLong();
    private final List<Event> events = new ArrayList<>();
    private final List<Operation> operations = new ArrayList<>();
    private final List<ListTransaction> transactions = new ArrayList<>();
    private final List<Balances> balances = new ArrayList<>();
    private final List<Insert> inserts = new ArrayList<>();
    private final List<PageRead> pages = new ArrayList<>();
    private final List<String> internalResponses = new ArrayList<>();
    private final List<Probe> probes = new ArrayList<>();
    private final List<TtlRead> ttlReads = new ArrayList<>();
    private final SequencedMap<String, Compared> compared = new LinkedHashMap<>();

    private final Map<String, Instant> firstDifferences = new HashMap<>();

    /// A completed operation, for the timeline.
    ///
    /// @param path the access path used
    /// @param kind such as `put` or `strong read`
    public record Event(
            String path, String kind, String table, long atNanos, long nanos, Ending ending) {}

    public enum Ending {
        DONE,
        /// A write's condition failed or a transaction was cancelled; this is a valid response.
        DECLINED,
        REJECTED,
        UNKNOWN
    }

    /// The balances of all accounts, read in one transaction.
    public record Balances(long invokedNanos, long completedNanos, List<Long> amounts) {
        public Balances {
            amounts = List.copyOf(amounts);
        }
    }

    /// An item added to a collection and never removed.
    ///
    /// @param completedNanos `Operation.OPEN` if the outcome is unknown
    public record Insert(String collection, long key, long invokedNanos, long completedNanos) {}

    /// A whole collection, read page by page.
    ///
    /// @param stalenessMs the largest bound that a page stated
    public record PageRead(
            String collection,
            String kind,
            long invokedNanos,
            long completedNanos,
            long stalenessMs,
            List<Long> keys) {
        public PageRead {
            keys = List.copyOf(keys);
        }
    }

    /// A write and a strong read of an item that is used only to measure availability.
    public record Probe(String table, long invokedNanos, long completedNanos, boolean served) {}

    /// A strong read of an item with a TTL.
    ///
    /// @param withExpired whether the read also returns expired items that are not yet deleted
    public record TtlRead(
            String item,
            long dueNanos,
            long invokedNanos,
            long completedNanos,
            boolean found,
            boolean withExpired) {
        /// The time after expiry within which an item must be deleted, not only hidden.
        public static final long DELETED_NANOS_MAX = 60_000_000_000L;
    }

    /// Reads of data that no other client changes, compared with the expected values.
    ///
    /// @param wrong the differences
    public record Compared(long readings, List<String> wrong) {
        public Compared {
            wrong = List.copyOf(wrong);
        }

        private Compared with(Compared more) {
            List<String> all = new ArrayList<>(wrong);
            all.addAll(more.wrong());
            return new Compared(readings + more.readings(), all);
        }
    }

    public static long now() {
        return System.nanoTime();
    }

    public long nextId() {
        return ids.incrementAndGet();
    }

    public synchronized void operation(
            String path,
            String table,
            int client,
            String key,
            Action action,
            long invoked,
            Result result) {
        long completed = now();
        operations.add(new Operation(nextId(), client, key, action, invoked, completed, result));
        events.add(
                new Event(
                        path, kind(action), table, completed, completed - invoked, ending(result)));
    }

    public synchronized void transaction(
            String path, String table, String kind, ListTransaction transaction) {
        transactions.add(transaction);
        event(
                path,
                kind,
                table,
                transaction.invokedNanos(),
                switch (transaction.ending()) {
                    case COMMITTED -> Ending.DONE;
                    case ABORTED -> Ending.DECLINED;
                    case UNKNOWN -> Ending.UNKNOWN;
                });
    }

    public synchronized void balances(Balances read) {
        balances.add(read);
    }

    public synchronized void insert(Insert insert) {
        inserts.add(insert);
    }

    public synchronized void page(PageRead read) {
        pages.add(read);
    }

    public synchronized void probe(Probe probe) {
        probes.add(probe);
    }

    /// Call with zero readings first, so that a checker that never gets any is noticed.
    public synchronized void compared(String checker, long readings, List<String> wrong) {
        if (!wrong.isEmpty()) {
            firstDifferences.putIfAbsent(checker, Instant.now());
        }
        compared.merge(checker, new Compared(readings, wrong), Compared::with);
    }

    /// Records an error response that a client received.
    ///
    /// @param path the access path of the request
    public synchronized void failed(String path, ErrorCode code, String message) {
        if (code == ErrorCode.INTERNAL) {
            internalResponses.add("a client (%s) received INTERNAL: %s".formatted(path, message));
        }
    }

    public synchronized void event(
            String path, String kind, String table, long invoked, Ending ending) {
        long completed = now();
        events.add(new Event(path, kind, table, completed, completed - invoked, ending));
    }

    /// The responses that report an internal server error.
    public synchronized List<String> internalResponses() {
        return List.copyOf(internalResponses);
    }

    /// Ordered by completion time.
    public synchronized List<Probe> probes() {
        return List.copyOf(probes);
    }

    synchronized void ttlRead(TtlRead read) {
        ttlReads.add(read);
    }

    public synchronized List<TtlRead> ttlReads() {
        return List.copyOf(ttlReads);
    }

    /// When each checker first recorded a difference, by the clock of the servers' logs.
    public synchronized Optional<Instant> firstDifference(String checker) {
        return Optional.ofNullable(firstDifferences.get(checker));
    }

    /// Keyed by checker name.
    public synchronized SequencedMap<String, Compared> compared() {
        return new LinkedHashMap<>(compared);
    }

    public synchronized List<Event> events() {
        return List.copyOf(events);
    }

    public synchronized List<Operation> operations() {
        return List.copyOf(operations);
    }

    public synchronized List<ListTransaction> transactions() {
        return List.copyOf(transactions);
    }

    public synchronized List<Balances> balances() {
        return List.copyOf(balances);
    }

    public synchronized List<Insert> inserts() {
        return List.copyOf(inserts);
    }

    public synchronized List<PageRead> pages() {
        return List.copyOf(pages);
    }

    private static String kind(Action action) {
        return switch (action) {
            case Action.Read(var consistency) ->
                    switch (consistency) {
                        case STRONG -> "strong read";
                        case SESSION -> "session read";
                        case EVENTUAL -> "eventual read";
                    };
            case Action.Put _ -> "put";
            case Action.PutIf _ -> "conditional put";
            case Action.Delete _ -> "delete";
            case Action.DeleteIf _ -> "conditional delete";
            case Action.Add _ -> "counter";
        };
    }

    private static Ending ending(Result result) {
        return switch (result) {
            case Result.Seen _, Result.Written _, Result.Added _ -> Ending.DONE;
            case Result.ConditionFailed _ -> Ending.DECLINED;
            case Result.Rejected _ -> Ending.REJECTED;
            case Result.Unknown _ -> Ending.UNKNOWN;
        };
    }
}
