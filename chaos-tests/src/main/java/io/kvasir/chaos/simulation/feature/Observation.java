package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.feature.ItemHistory.State;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The states of items that one response to a read may show.
///
/// @param hasToken whether the read carried its session's token
record Observation(ItemHistory history, Window window, Session session, boolean hasToken) {
    /// The ways in which an item may appear.
    List<Optional<Item>> views(Bytes key) {
        return states(key).stream().flatMap(state -> window.views(state.item()).stream()).toList();
    }

    /// The first state that can appear as the response shows it.
    Optional<State> first(Bytes key, Predicate<Optional<Item>> isShown) {
        return states(key).stream()
                .filter(state -> window.views(state.item()).stream().anyMatch(isShown))
                .findFirst();
    }

    List<State> states(Bytes key) {
        int floor = hasToken ? session.floor(key) : 0;
        return history.during(key, window).stream()
                .filter(state -> state.number() >= floor)
                .toList();
    }

    @Override
    public String toString() {
        return window + (hasToken ? " in a session" : "");
    }
}
