package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/// The model of a run: every state that each item has had, in order, and when it began.
///
/// The logs supply the order, so no checker has to search for one. They are not trusted for the
/// contents: [WriteCheck] derives each state again from the previous one and a client's request.
final class ItemHistory {
    private static final List<State> NEVER_WRITTEN =
            List.of(
                    new State(
                            0, Optional.empty(), Optional.empty(), 0, 0, new Moment(0, 0), false));

    private final TreeMap<Bytes, List<State>> states = new TreeMap<>();

    /// One state of an item. Each item is absent in its first.
    ///
    /// @param number counts the item's states from 0
    /// @param before the item in the previous state
    /// @param committedNanos when the change was decided; earlier than `applied` if it was locked
    /// @param applied when the first replica stored it
    /// @param isExpiry whether TTL may have deleted the item
    record State(
            int number,
            Optional<Item> before,
            Optional<Item> item,
            long version,
            long committedNanos,
            Moment applied,
            boolean isExpiry) {}

    void add(Bytes key, State state) {
        states.computeIfAbsent(key, _ -> new ArrayList<>(NEVER_WRITTEN)).add(state);
    }

    List<State> of(Bytes key) {
        return states.getOrDefault(key, NEVER_WRITTEN);
    }

    /// The keys in a range that ever had an item.
    List<Bytes> keys(KeyRange range) {
        return states.keySet().stream().filter(range::contains).toList();
    }

    /// The states that an item had at some time in a window.
    List<State> during(Bytes key, Window window) {
        List<State> all = of(key);
        int last = all.size() - 1;
        while (last > 0 && all.get(last).committedNanos() > window.toNanos()) {
            last--;
        }
        int first = last;
        while (first > 0 && since(all.get(first), window) >= window.fromNanos()) {
            first--;
        }
        return all.subList(first, last + 1);
    }

    /// The time from which a read can no longer return the previous state.
    private static long since(State state, Window window) {
        return window.isStrong() ? state.committedNanos() : state.applied().nanos();
    }

    /// The ways in which an item may appear in a window.
    List<Optional<Item>> views(Bytes key, Window window) {
        return during(key, window).stream()
                .flatMap(state -> window.views(state.item()).stream())
                .toList();
    }

    /// The items of a range as of a version.
    SequencedMap<Bytes, Item> at(KeyRange range, long version) {
        TreeMap<Bytes, Item> items = new TreeMap<>();
        for (Bytes key : keys(range)) {
            of(key).reversed().stream()
                    .filter(state -> state.version() <= version)
                    .findFirst()
                    .flatMap(State::item)
                    .ifPresent(item -> items.put(key, item));
        }
        return items;
    }

    SequencedMap<Bytes, Item> current(KeyRange range) {
        return at(range, Long.MAX_VALUE);
    }

    /// The versions of all changes in a range, ascending.
    List<Long> versions(KeyRange range) {
        return keys(range).stream()
                .flatMap(key -> of(key).stream().skip(1))
                .map(State::version)
                .sorted()
                .toList();
    }
}
