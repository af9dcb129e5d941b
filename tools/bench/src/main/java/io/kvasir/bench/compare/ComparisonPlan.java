package io.kvasir.bench.compare;

import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import java.time.Duration;
import java.util.List;

/// The parameters of a comparison.
///
/// @param concurrencies the numbers of concurrent callers; in an open loop, the limits on calls in
///   flight
/// @param rate calls per second for an open loop; 0 for a closed loop
/// @param measured the total measured time for each target, workload and concurrency
/// @param rounds the number of rounds that share this time; targets take turns in each
/// @param warmUpWindowsMax the maximum number of one-second windows before the first round
public record ComparisonPlan(
        List<Workload> workloads,
        List<Integer> concurrencies,
        long rate,
        Dataset data,
        Freshness freshness,
        Duration measured,
        int rounds,
        int warmUpWindowsMax) {
    private static final int CONCURRENCY_MAX = 100_000;

    public ComparisonPlan {
        for (int concurrency : concurrencies) {
            if (concurrency < 1 || concurrency > CONCURRENCY_MAX) {
                throw new IllegalArgumentException(
                        "concurrency is " + concurrency + "; it must be 1 to " + CONCURRENCY_MAX);
            }
        }
        if (rounds < 1 || measured.toMillis() / rounds < 1) {
            throw new IllegalArgumentException(
                    "rounds is "
                            + rounds
                            + "; it must be at least 1, and each round needs"
                            + " at least 1 ms of the measured "
                            + measured.toMillis()
                            + " ms");
        }
        if (workloads.contains(Workload.YCSB_E) && data.collections() < 2) {
            throw new IllegalArgumentException(
                    "collections is " + data.collections() + "; ycsb-e needs at least 2");
        }
        if ((workloads.contains(Workload.FEED) || workloads.contains(Workload.ORDER))
                && data.collections() < 1) {
            throw new IllegalArgumentException(
                    "collections is " + data.collections() + "; feed and order need at least 1");
        }
        workloads = List.copyOf(workloads);
        concurrencies = List.copyOf(concurrencies);
    }

    ComparisonPlan withItems(long items) {
        return new ComparisonPlan(
                workloads,
                concurrencies,
                rate,
                data.withItems(items),
                freshness,
                measured,
                rounds,
                warmUpWindowsMax);
    }

    /// Returns a closed-loop plan with the same callers and the warm-up multiplied by `warmUps`.
    ComparisonPlan closed(int warmUps) {
        return new ComparisonPlan(
                workloads,
                concurrencies,
                0,
                data,
                freshness,
                measured,
                rounds,
                warmUps * warmUpWindowsMax);
    }

    Duration measuredEachRound() {
        return measured.dividedBy(rounds);
    }
}
