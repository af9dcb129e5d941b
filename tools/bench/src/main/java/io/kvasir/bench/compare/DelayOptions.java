package io.kvasir.bench.compare;

import io.kvasir.bench.servers.Target;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The options of `bench latency` that slow down the machines' network and disks.
final class DelayOptions {
    /// Longer delays would cause elections.
    private static final int MILLIS_MAX = 500;

    private static final long RATE_DEFAULT = 300;

    @Option(
            names = "--round-trips",
            split = ",",
            paramLabel = "MS",
            description =
                    "With --machines: measure with each of these round-trip times between the"
                            + " machines, and compare with the ideal latency. Needs Linux and gcc.")
    private List<Integer> roundTrips = List.of();

    @Option(
            names = "--syncs",
            split = ",",
            paramLabel = "MS",
            description =
                    "With --round-trips: measure with each of these least times for a disk sync"
                            + " (default: 1).")
    private List<Integer> syncs = List.of();

    boolean areGiven() {
        return !roundTrips.isEmpty() || !syncs.isEmpty();
    }

    /// Checks the options, and makes the targets start with delays.
    void prepare(List<Target> targets, List<Integer> partitions, List<RequestMix> mixes) {
        roundTrips.forEach(ms -> LatencyCommand.require("round-trips", ms, 1, MILLIS_MAX));
        syncs.forEach(ms -> LatencyCommand.require("syncs", ms, 0, MILLIS_MAX));
        if (roundTrips.isEmpty()) {
            throw new InvalidArgumentException("--syncs needs --round-trips");
        }
        if (!partitions.equals(List.of(1))
                || mixes.size() > 1
                || mixes.getFirst().reads() != Freshness.STRONG) {
            throw new InvalidArgumentException(
                    "--round-trips needs one partition, and one mix with strong reads");
        }
        for (Target target : targets) {
            if (!target.cluster().map(servers -> servers.variant().machines()).orElse(false)) {
                throw new InvalidArgumentException(
                        "--round-trips cannot delay "
                                + target.name()
                                + "; pass --machines, and only Kvasir's --targets");
            }
            target.cluster().orElseThrow().startWithDelays();
        }
    }

    /// Measures every combination.
    List<DelayedLatency> measure(DelayedProbe probe, List<Long> rates) throws Exception {
        List<DelayedLatency> rows = new ArrayList<>();
        for (int roundTrip : roundTrips) {
            for (int sync : syncs.isEmpty() ? List.of(1) : syncs) {
                for (long rate : rates.isEmpty() ? List.of(RATE_DEFAULT) : rates) {
                    rows.addAll(probe.measure(roundTrip, sync, rate));
                }
            }
        }
        return rows;
    }
}
