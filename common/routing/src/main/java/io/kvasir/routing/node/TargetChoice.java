package io.kvasir.routing.node;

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
        int best = Integer.MAX_VALUE;
        for (int i = 0; i < loads.size(); i++) {
            best = Math.min(best, tier(loads.get(i)));
        }
        for (int i = 0; i < loads.size(); i++) {
            NodeLoad load = loads.get(i);
            if (load.local()
                    && tier(load) == best
                    && !isBusy(load, loads)
                    && random.nextInt(PROBE_PERIOD) > 0) {
                return i;
            }
        }
        int one = anyInTier(loads, best, random);
        int other = anyInTier(loads, best, random);
        return loads.get(other).cost() < loads.get(one).cost() ? other : one;
    }

    private static int anyInTier(List<NodeLoad> loads, int tier, RandomGenerator random) {
        int count = 0;
        for (int i = 0; i < loads.size(); i++) {
            count += tier(loads.get(i)) == tier ? 1 : 0;
        }
        int at = 0;
        for (int skipped = random.nextInt(count);
                tier(loads.get(at)) != tier || skipped > 0;
                at++) {
            skipped -= tier(loads.get(at)) == tier ? 1 : 0;
        }
        return at;
    }

    private static boolean isBusy(NodeLoad local, List<NodeLoad> loads) {
        for (int i = 0; local.cost() > BUSY_NANOS && i < loads.size(); i++) {
            NodeLoad other = loads.get(i);
            if (tier(other) == tier(local) && local.cost() > BUSY_FACTOR * other.cost()) {
                return true;
            }
        }
        return false;
    }

    private static int tier(NodeLoad load) {
        return (load.avoided() ? 4 : 0) + (load.slow() ? 2 : 0) + (load.near() ? 0 : 1);
    }
}
