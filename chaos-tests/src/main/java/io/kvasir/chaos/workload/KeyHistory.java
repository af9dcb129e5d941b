package io.kvasir.chaos.workload;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// What each router must do with the keys of one user, given the changes that it has confirmed. Key
/// n is the only valid one after change n. A router's users never move backward, not even across a
/// crash, so it must accept none that is older than its last confirmed one.
final class KeyHistory {
    private final Map<Integer, Integer> confirmed = new HashMap<>();
    private int newest = -1;

    /// Returns the number of a key that may take effect from now on.
    int propose() {
        return ++newest;
    }

    void confirm(int router) {
        confirmed.put(router, newest);
    }

    /// @return empty if the router may either accept or reject the key
    Optional<Boolean> mustAccept(int router, int key) {
        int known = confirmed.getOrDefault(router, -1);
        return key < known || known == newest ? Optional.of(key == known) : Optional.empty();
    }
}
