package io.kvasir.chaos.workload;

import io.kvasir.model.item.Item;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.Operation;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A checker that compares a complete stream with the clients' writes and the final items. Each
/// change must appear once, in order for its item, and build on the previous change; no change may
/// appear that no client made.
final class StreamOrder {
    static final String CHECKER = "stream-order";
    private static final int WRONG_MAX = 100;

    private final String table;
    private final Map<String, Writes> writes = new LinkedHashMap<>();
    private final Map<String, ItemHistory> histories = new LinkedHashMap<>();
    private final List<String> wrong = new ArrayList<>();
    private long changes;

    /// The clients' writes to one item. Values are unique, so each identifies its write.
    private static final class Writes {
        private final Map<String, Write> byValue = new LinkedHashMap<>();

        /// Additions with unknown outcome; the resulting value is known only from an
        /// acknowledgement.
        private int unknownAdditions;

        private int deletions;
    }

    private enum Effect {
        DONE,
        UNKNOWN,
        NONE
    }

    private record Write(Effect effect, long invoked, long completed) {}

    /// The changes of one item seen in the stream so far.
    private static final class ItemHistory {
        private BigInteger last = BigInteger.ZERO;
        private Optional<Item> item = Optional.empty();
        private final Set<String> values = new LinkedHashSet<>();
        private int unnamed;
        private int removed;
        private long invoked = Long.MIN_VALUE;
    }

    StreamOrder(String table, List<Operation> operations, List<ListTransaction> transactions) {
        this.table = table;
        for (Operation operation : operations) {
            item(operation.key()).ifPresent(name -> note(ofItem(name), operation));
        }
        for (ListTransaction transaction : transactions) {
            for (ListTransaction.Step step : transaction.steps()) {
                if (step instanceof ListTransaction.Step.Append(String key, long value)) {
                    item(key)
                            .ifPresent(name ->
                                    ofItem(name)
                                            .byValue
                                            .put(Long.toString(value), write(transaction)));
                }
            }
        }
    }

    private Optional<String> item(String key) {
        String prefix = table + "/";
        return key.startsWith(prefix)
                ? Optional.of(key.substring(prefix.length()))
                : Optional.empty();
    }

    private Writes ofItem(String name) {
        return writes.computeIfAbsent(name, absent -> new Writes());
    }

    private static void note(Writes item, Operation operation) {
        switch (operation.action()) {
            case Action.Read _ -> {}
            case Action.Put(String value) -> item.byValue.put(value, write(operation));
            case Action.PutIf(_, String value) -> item.byValue.put(value, write(operation));
            case Action.Delete _, Action.DeleteIf _ ->
                    item.deletions += operation.mayHaveWritten() ? 1 : 0;
            case Action.Add _ -> {
                if (operation.result()
                        instanceof io.kvasir.testkit.history.Result.Added(long value, _)) {
                    item.byValue.put(Long.toString(value), write(operation));
                } else {
                    item.unknownAdditions += operation.mayHaveWritten() ? 1 : 0;
                }
            }
        }
    }

    private static Write write(Operation operation) {
        return new Write(
                operation.isAcknowledgedWrite()
                        ? Effect.DONE
                        : operation.isUnknown() ? Effect.UNKNOWN : Effect.NONE,
                operation.invokedNanos(),
                operation.completedNanos());
    }

    private static Write write(ListTransaction transaction) {
        return new Write(
                switch (transaction.ending()) {
                    case COMMITTED -> Effect.DONE;
                    case UNKNOWN -> Effect.UNKNOWN;
                    case ABORTED -> Effect.NONE;
                },
                transaction.invokedNanos(),
                transaction.completedNanos());
    }

    long changes() {
        return changes;
    }

    /// The violations that no later change can resolve.
    List<String> wrong() {
        return List.copyOf(wrong);
    }

    private void complain(StreamedChange change, String what) {
        if (wrong.size() < WRONG_MAX) {
            wrong.add("%s: %s %s: %s".formatted(table, change.name(), what, change));
        }
    }

    /// Processes the next change.
    void take(StreamedChange change) {
        changes++;
        ItemHistory item = histories.computeIfAbsent(change.name(), absent -> new ItemHistory());
        if (change.sequence().compareTo(item.last) <= 0) {
            complain(change, "has a duplicate or out-of-order change");
        }
        if (!change.before().equals(item.item)) {
            complain(change, "was " + item.item + " before this change");
        }
        if (!change.kind().equals(kind(change)) || change.before().equals(change.after())) {
            complain(change, "was not changed in this way");
        }
        item.last = change.sequence();
        item.item = change.after();
        @Nullable Writes made = writes.get(change.name());
        if (made != null) {
            judge(change, item, made);
        }
    }

    private static String kind(StreamedChange change) {
        return change.before().isEmpty()
                ? "INSERT"
                : change.after().isEmpty() ? "REMOVE" : "MODIFY";
    }

    private void judge(StreamedChange change, ItemHistory item, Writes made) {
        if (change.after().isEmpty()) {
            if (++item.removed > made.deletions) {
                complain(change, "was deleted by no client");
            }
            return;
        }
        String value = value(change.after().get());
        if (!item.values.add(value)) {
            complain(change, "has two changes for one write");
        }
        @Nullable Write write = made.byValue.get(value);
        if (write == null) {
            if (++item.unnamed > made.unknownAdditions) {
                complain(change, "changed to a value that no client wrote");
            }
        } else if (write.effect == Effect.NONE) {
            complain(change, "changed to the value of a rejected write");
        } else if (write.completed < item.invoked) {
            complain(change, "has a change ordered after a write that began after it completed");
        } else {
            item.invoked = Math.max(item.invoked, write.invoked);
        }
    }

    /// The item's value; for a list, its last element.
    private static String value(Item item) {
        List<Long> list = TransactionClient.values(item);
        return list.isEmpty()
                ? String.valueOf(ItemPlace.shown(Optional.of(item)))
                : list.getLast().toString();
    }

    /// The violations once writes have stopped and the stream is exhausted.
    ///
    /// @param items all items of the table
    List<String> differences(List<Item> items) {
        List<String> all = new ArrayList<>(wrong);
        Map<String, Item> left = new LinkedHashMap<>();
        items.forEach(item -> left.put(StreamedChange.name(item), item));
        histories.forEach((name, item) -> {
            Optional<Item> found = Optional.ofNullable(left.remove(name));
            if (!found.equals(item.item)) {
                all.add(
                        "%s: %s is %s, but its last change set it to %s"
                                .formatted(table, name, found, item.item));
            }
        });
        left.values().forEach(item -> all.add(table + ": the stream has no record of " + item));
        writes.forEach((name, made) -> {
            Set<String> values =
                    histories.containsKey(name) ? histories.get(name).values : Set.of();
            made.byValue.forEach((value, write) -> {
                if (write.effect == Effect.DONE && !values.contains(value)) {
                    all.add(
                            "%s: the stream lacks the write of %s to %s"
                                    .formatted(table, value, name));
                }
            });
        });
        return all;
    }
}
