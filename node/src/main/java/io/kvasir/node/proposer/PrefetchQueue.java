package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.node.proposer.Submission.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The operations that wait while other threads load their records into the cache, so that the
/// proposer does not wait for the disk. They return in their order, and later operations on the
/// same items wait behind them. Confined to the proposer's loop.
final class PrefetchQueue {
    private final Executor threads;
    private final Consumer<Bytes> load;
    private final Runnable onLoaded;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    /// The number of operations on each item that were added and are not released yet.
    private final Map<Bytes, Integer> items = new HashMap<>();

    private record Waiting(Operation operation, AtomicInteger missing) {}

    /// @param load reads a store key from the disk
    /// @param onLoaded runs on any thread, and must make the loop call `takeLoaded`
    PrefetchQueue(Executor threads, Consumer<Bytes> load, Runnable onLoaded) {
        this.threads = threads;
        this.load = load;
        this.onLoaded = onLoaded;
    }

    /// Whether an earlier operation on one of its items must be evaluated first.
    boolean isBehindAnother(Operation operation) {
        return !items.isEmpty() && !Collections.disjoint(items.keySet(), operation.command.keys());
    }

    int size() {
        return waiting.size();
    }

    /// @param storeKeys the records to load, in parallel
    void add(Operation operation, Collection<Bytes> storeKeys) {
        operation.isPrefetching = true;
        operation.command.keys().forEach(key -> items.merge(key, 1, Integer::sum));
        AtomicInteger missing = new AtomicInteger(storeKeys.size() + 1);
        waiting.add(new Waiting(operation, missing));
        for (Bytes key : storeKeys) {
            try {
                threads.execute(() -> load(key, missing));
            } catch (RejectedExecutionException stopping) {
                arrived(missing);
            }
        }
        arrived(missing);
    }

    private void load(Bytes key, AtomicInteger missing) {
        try {
            load.accept(key);
        } catch (RuntimeException e) {
            // The evaluation reads the record again, and handles the failure.
        } finally {
            arrived(missing);
        }
    }

    private void arrived(AtomicInteger missing) {
        if (missing.decrementAndGet() == 0) {
            onLoaded.run();
        }
    }

    /// Removes the leading operations whose records are loaded. `release` must follow for each.
    List<Operation> takeLoaded() {
        List<Operation> loaded = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.getFirst().missing.get() == 0) {
            loaded.add(waiting.removeFirst().operation);
        }
        return loaded;
    }

    /// Lets later operations on the same items proceed, because it is this operation's turn.
    void release(Operation operation) {
        if (operation.isPrefetching) {
            operation.isPrefetching = false;
            for (Bytes key : operation.command.keys()) {
                items.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    /// Removes all operations, loaded or not.
    List<Operation> drain() {
        List<Operation> all = waiting.stream().map(Waiting::operation).toList();
        waiting.clear();
        items.clear();
        return all;
    }
}
