package io.kvasir.chaos.workload;

import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The keys in use. A key is replaced before its history becomes too expensive to check, by length
/// or by the number of operations with unknown outcome.
final class KeyPool {
    static final int OPERATIONS_MAX = 500;
    static final int UNKNOWN_MAX = 6;

    /// One key from its first use to its last.
    static final class Incarnation {
        private final ItemPlace place;
        private final boolean counter;
        private int operations;
        private int unknown;
        private @Nullable String lastSeen;

        private Incarnation(ItemPlace place, boolean counter) {
            this.place = place;
            this.counter = counter;
        }

        ItemPlace place() {
            return place;
        }

        boolean isCounter() {
            return counter;
        }

        /// The value that a client last read or wrote, as a guess of the current one; null for no
        /// item.
        synchronized @Nullable String lastSeen() {
            return lastSeen;
        }

        /// Records the outcome of an operation on this key.
        synchronized void learn(Action action, Result result) {
            switch (result) {
                case Result.Seen(String value, _, _) -> {
                    if (action.isStrong()) {
                        lastSeen = value;
                    }
                }
                case Result.Written _ -> lastSeen = valueOf(action);
                case Result.Unknown _ -> unknown += action.isRead() ? 0 : 1;
                case Result.Added _, Result.ConditionFailed _, Result.Rejected _ -> {}
            }
        }

        private static @Nullable String valueOf(Action action) {
            return switch (action) {
                case Action.Put(String value) -> value;
                case Action.PutIf(_, String value) -> value;
                case Action.Delete _, Action.DeleteIf _, Action.Add _, Action.Read _ -> null;
            };
        }

        private synchronized boolean use() {
            return operations++ < OPERATIONS_MAX && unknown < UNKNOWN_MAX;
        }
    }

    private final List<String> tables;
    private final List<Incarnation> incarnations = new ArrayList<>();
    private final List<ItemPlace> all = new ArrayList<>();
    private int made;

    /// @param keysPerTable the keys in use at a time; every fourth is a counter
    KeyPool(List<String> tables, int keysPerTable) {
        this.tables = List.copyOf(tables);
        for (int i = 0; i < tables.size() * keysPerTable; i++) {
            incarnations.add(born(i));
        }
    }

    private Incarnation born(int slot) {
        String table = tables.get(slot % tables.size());
        boolean counter = slot / tables.size() % 4 == 3;
        ItemPlace place =
                new ItemPlace(table, (counter ? "count-" : "text-") + slot + "-" + made++);
        all.add(place);
        return new Incarnation(place, counter);
    }

    /// Picks a key for one operation.
    synchronized Incarnation pick(RandomGenerator random) {
        // The minimum of two draws makes the first keys hot.
        int slot =
                Math.min(random.nextInt(incarnations.size()), random.nextInt(incarnations.size()));
        Incarnation incarnation = incarnations.get(slot);
        if (!incarnation.use()) {
            incarnation = born(slot);
            incarnation.use();
            incarnations.set(slot, incarnation);
        }
        return incarnation;
    }

    /// Every key ever used.
    synchronized List<ItemPlace> all() {
        return List.copyOf(all);
    }
}
