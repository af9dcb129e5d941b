package io.kvasir.routing.node;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The selection of a replica for an eventual read. Pure.
///
/// It prefers replicas that are not avoided, then those that are not slow, then those in the
/// caller's zone. Among these it takes the one in the caller's process, unless that is much busier
/// than another. Otherwise it takes the less loaded of two random candidates. The randomness keeps
/// callers from herding to one replica, and lets a busy replica show that it has recovered.
public final class TargetChoice {
    /// The local replica is busy if its estimated wait exceeds both this and `BUSY_FACTOR` times
    /// that of another.
    private static final double BUSY_NANOS = 1_000_000;

    private static final double BUSY_FACTOR = 4;

    /// One choice in this many ignores which replica is local. The latencies of the others would
    /// otherwise never be measured again.
    private static final int PROBE_PERIOD = 64;

    private TargetChoice() {}

    /// @param loads the candidates' loads, at least one
    /// @return the index of the chosen candidate
    public static int choose(List<NodeLoad> loads, RandomGenerator random) {
        List<Integer> places = new ArrayList<>(loads.size());
        for (int tier = 0; places.isEmpty(); tier++) {
            for (int i = 0; i < loads.size(); i++) {
                if (tier(loads.get(i)) == tier) {
                    places.add(i);
                }
            }
        }
        for (int place : places) {
            if (loads.get(place).local()
                    && !isBusy(loads.get(place), loads)
                    && random.nextInt(PROBE_PERIOD) > 0) {
                return place;
            }
        }
        int one = places.get(random.nextInt(places.size()));
        int other = places.get(random.nextInt(places.size()));
        return loads.get(other).cost() < loads.get(one).cost() ? other : one;
    }

    private static boolean isBusy(NodeLoad local, List<NodeLoad> loads) {
        return local.cost() > BUSY_NANOS
                && loads.stream()
                        .anyMatch(other ->
                                tier(other) == tier(local)
                                        && local.cost() > BUSY_FACTOR * other.cost());
    }

    private static int tier(NodeLoad load) {
        return (load.avoided() ? 4 : 0) + (load.slow() ? 2 : 0) + (load.near() ? 0 : 1);
    }
}
