package io.kvasir.bench.compare;

import io.kvasir.bench.load.PoissonLoad;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Target;
import io.kvasir.launcher.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;

/// A measurement of one target's machines with delays. A third of the requests go to the leader's
/// machine and the rest to the other two, as through a load balancer, but they are timed apart.
///
/// @param probes connects to the given machines
record DelayedProbe(
        Target target,
        Function<List<ServerProcess>, LatencyProbe> probes,
        RequestMix mix,
        Duration time,
        Consumer<String> progress) {
    /// The time in which clients open their connections, and servers adapt to new delays.
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private static final int ATTEMPTS_MAX = 3;

    /// Repeats the measurement if the leader has changed during it.
    List<DelayedLatency> measure(int roundTripMs, int syncMs, long rate) throws Exception {
        KvasirServers servers = target.cluster().orElseThrow();
        servers.delays().set(Duration.ofMillis(roundTripMs), Duration.ofMillis(syncMs));
        progress.accept(
                "%s at %d per second, with round trips of %d ms and syncs of %d ms"
                        .formatted(target.name(), rate, roundTripMs, syncMs));
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            List<ServerProcess> leader = servers.leaders();
            if (leader.size() != 1) {
                Thread.sleep(SETTLING);
                continue;
            }
            List<ServerProcess> followers = new ArrayList<>(servers.running().servers());
            followers.removeAll(leader);
            long leaderRate = Math.ceilDiv(rate, 3);
            List<DelayedLatency> rows = new ArrayList<>();
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var near = threads.submit(() -> run(leader, leaderRate));
                var far = threads.submit(() -> run(followers, Math.max(1, rate - leaderRate)));
                for (boolean isWrite : List.of(true, false)) {
                    for (boolean atLeader : List.of(true, false)) {
                        PoissonLoad.Result result = (atLeader ? near : far).get();
                        rows.add(
                                new DelayedLatency(
                                        target.name(),
                                        roundTripMs,
                                        syncMs,
                                        rate,
                                        isWrite,
                                        atLeader,
                                        isWrite ? result.writes() : result.reads()));
                    }
                }
            }
            if (servers.leaders().equals(leader)) {
                rows.removeIf(row -> row.measured().operations() + row.measured().errors() == 0);
                return rows;
            }
            progress.accept("the leader has changed");
        }
        throw new IllegalStateException(
                target.name() + " did not keep one leader in " + ATTEMPTS_MAX + " measurements");
    }

    private PoissonLoad.Result run(List<ServerProcess> machines, long rate)
            throws InterruptedException {
        try (LatencyProbe probe = probes.apply(machines)) {
            var _ = probe.run(mix, rate, SETTLING);
            return probe.run(mix, rate, time);
        }
    }
}
