package io.kvasir.chaos.run;

import io.kvasir.chaos.cluster.DisposableRegions;
import io.kvasir.chaos.cluster.MachineCluster;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.RegionAdmin;
import io.kvasir.proto.v1.LinkedRegion;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.testkit.checker.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// The link between two clusters of `kvasir start`: its creation with a token, and its checker.
///
/// @param connections those of each region's clients
record MachineLinks(DisposableRegions regions, Map<String, Connections> connections) {
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(500);

    /// Starts both clusters, and links them.
    void start() throws IOException {
        regions.prepareMachines();
        for (var region : regions.clusters().entrySet()) {
            new MachineCluster(region.getValue()).start(connections(region.getKey()));
            region.getValue().start();
        }
        var first = regions.clusters().firstEntry();
        var second = regions.clusters().lastEntry();
        String token =
                call(
                        first.getKey(),
                        first.getValue().endpoints().getFirst(),
                        admin -> admin.createToken(Duration.ofHours(1)));
        var _ =
                call(
                        second.getKey(),
                        second.getValue().endpoints().getFirst(),
                        admin -> admin.link(token));
        if (check() instanceof Verdict.Violated broken) {
            throw new IllegalStateException("the link does not work before the run: " + broken);
        }
    }

    /// Waits until every machine reaches the other region, knows exactly that region's present
    /// machines, and uses no secret that a removed machine knew.
    Verdict check() {
        List<String> problems = new ArrayList<>();
        Polling.until(
                () -> {
                    problems.clear();
                    regions.links().forEach(link -> problems.addAll(problems(link)));
                    return problems.isEmpty();
                },
                POLL,
                TIMEOUT);
        return problems.isEmpty()
                ? new Verdict.Holds(
                        regions.links().stream().mapToLong(link -> link.proxies().size()).sum())
                : new Verdict.Violated(problems.getFirst(), problems);
    }

    private List<String> problems(DisposableRegions.Link link) {
        List<String> problems = new ArrayList<>();
        for (String endpoint : regions.cluster(link.from()).endpoints()) {
            String machine = link.from() + " " + endpoint + ": ";
            try {
                List<LinkedRegion> seen =
                        call(link.from(), endpoint, RegionAdmin::list).getRegionsList();
                if (seen.size() != 1
                        || !seen.getFirst().getProblem().isEmpty()
                        || seen.getFirst().getRotating()
                        || seen.getFirst().getAddressesCount() != link.proxies().size()) {
                    problems.add(machine + seen.toString().replace('\n', ' '));
                }
            } catch (KvasirException e) {
                problems.add(machine + e.getMessage());
            }
        }
        return problems;
    }

    private <R> R call(String region, String endpoint, Function<RegionAdmin, R> call) {
        var builder = KvasirClient.builder().endpoints(List.of(endpoint)).timeout(CALL_TIMEOUT);
        try (var client = connections(region).client(builder)) {
            return call.apply(client.get().admin().regions());
        }
    }

    private Connections connections(String region) {
        return Objects.requireNonNull(connections.get(region));
    }
}
