package io.kvasir.routing.node;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The power-of-two-choices selection of a replica for an eventual read. It prefers replicas that
/// are not avoided, then those that are not slow, then local ones, and takes the less loaded of two
/// random candidates. The randomness keeps callers from herding to one replica. Pure.
public final class TargetChoice {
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
        int one = places.get(random.nextInt(places.size()));
        int other = places.get(random.nextInt(places.size()));
        return loads.get(other).cost() < loads.get(one).cost() ? other : one;
    }

    private static int tier(NodeLoad load) {
        return (load.avoided() ? 4 : 0) + (load.slow() ? 2 : 0) + (load.near() ? 0 : 1);
    }
}
