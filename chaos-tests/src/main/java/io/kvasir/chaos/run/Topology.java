package io.kvasir.chaos.run;

import io.kvasir.chaos.cluster.DelayRange;
import io.kvasir.model.error.InvalidArgumentException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The regions and zones of a run.
///
/// @param clusters the number of independent clusters, each in its own region
/// @param stretched whether the only cluster spans three regions
/// @param delay the one-way delay between regions
/// @param zoneDelay the delay between the servers of a run in one region
/// @param machines whether the processes are those of `kvasir start`
public record Topology(
        int clusters,
        boolean stretched,
        Duration delay,
        Optional<DelayRange> zoneDelay,
        boolean machines) {
    static final List<String> REGIONS = List.of("us-east-1", "eu-west-1", "ap-northeast-1");
    private static final Duration DELAY_MAX = Duration.ofMillis(500);

    public static final Topology ONE_REGION =
            new Topology(1, false, Duration.ZERO, Optional.empty(), false);

    public Topology {
        if (clusters < 1 || clusters > REGIONS.size()) {
            throw new InvalidArgumentException(
                    "regions is " + clusters + "; it must be 1 to " + REGIONS.size());
        }
        if (stretched && clusters > 1) {
            throw new InvalidArgumentException(
                    "stretched cannot be combined with --regions: it is one cluster over three regions");
        }
        if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
            throw new InvalidArgumentException(
                    "region-delay is "
                            + delay.toMillis()
                            + "ms; it must be 0ms to "
                            + DELAY_MAX.toMillis()
                            + "ms");
        }
    }

    boolean hasRegions() {
        return stretched || clusters > 1;
    }

    /// The command-line options that select it, each after a space.
    String flags() {
        return (hasRegions()
                        ? (stretched ? " --stretched" : " --regions " + clusters)
                                + " --region-delay "
                                + delay.toMillis()
                                + "ms"
                        : zoneDelay.map(range -> " --zone-delay " + range).orElse(""))
                + (machines ? " --machines" : "");
    }
}
