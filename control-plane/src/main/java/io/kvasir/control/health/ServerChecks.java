package io.kvasir.control.health;

import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The problems that the servers' self-checks show, alone or in comparison. Pure.
public final class ServerChecks {
    /// Routers need a few reports to notice that a node is back.
    private static final Duration NODE_UPTIME_MIN = Duration.ofSeconds(10);

    private static final int VARIANTS_NAMED_MAX = 4;

    private final List<CheckedServer> servers;
    private final List<HealthProblem> problems = new ArrayList<>();

    private ServerChecks(List<CheckedServer> servers) {
        this.servers = servers;
    }

    public static List<HealthProblem> problems(
            ClusterSnapshot snapshot, List<CheckedServer> servers) {
        ServerChecks checks = new ServerChecks(servers);
        checks.checkReachability(snapshot);
        RouterSightings.problem(
                        servers.stream().flatMap(each -> each.check().getRoutersList().stream()))
                .ifPresent(checks.problems::add);
        checks.checkFiles();
        checks.checkProtections();
        checks.compare(
                Warning.USERS_DIFFER,
                "the users and roles differ",
                servers.stream().filter(each -> !each.check().getUsers().isEmpty()).toList(),
                SelfCheck::getUsers);
        checks.compareSettings(snapshot.zones().isStretched());
        new ConfigRollout(servers)
                .problem(snapshot.state().config())
                .ifPresent(checks.problems::add);
        checks.problems.addAll(new ArchiveChecks(servers).problems());
        checks.checkLinks();
        checks.problems.addAll(RevertedDisks.problems(servers));
        return checks.problems;
    }

    /// Only a warning, because this cluster still serves, and the fault may be the other region's.
    private void checkLinks() {
        Map<String, List<CheckedServer>> broken = index(SelfCheck::getBrokenLinksList);
        broken.values().forEach(routers -> routers.removeIf(each -> !each.server().getAlive()));
        broken.values().removeIf(List::isEmpty);
        if (broken.isEmpty()) {
            return;
        }
        String reason =
                broken.entrySet().stream()
                        .map(link ->
                                "the link to region %s fails on %s"
                                        .formatted(
                                                link.getKey(),
                                                CheckedServer.named(link.getValue())))
                        .collect(Collectors.joining("; ", "warning: ", ""));
        problems.add(
                HealthReports.degraded(
                                "region-link-down",
                                reason,
                                "run `kvasir region list` in both regions for the reason, and check that their machines reach each other's grpc-port")
                        .toBuilder()
                        .setVerdict(HealthReport.Verdict.HEALTHY)
                        .build());
    }

    private void checkReachability(ClusterSnapshot snapshot) {
        Map<String, List<CheckedServer>> byNode = index(SelfCheck::getUnreachableNodesList);
        List<NodeId> nodes =
                snapshot.state().nodes().keySet().stream()
                        .filter(node ->
                                byNode.containsKey(node.value()) && isServing(snapshot, node))
                        .toList();
        if (nodes.isEmpty()) {
            return;
        }
        List<CheckedServer> routers = servers.stream().filter(CheckedServer::isRouter).toList();
        List<CheckedServer> affected =
                routers.stream()
                        .filter(router -> nodes.stream().anyMatch(node -> misses(router, node)))
                        .toList();
        List<NodeId> cutOff =
                nodes.stream()
                        .filter(node -> routers.stream().allMatch(router -> misses(router, node)))
                        .toList();
        boolean losesLeader =
                snapshot.state().partitions().keySet().stream()
                        .flatMap(partition -> snapshot.group(partition).stream())
                        .anyMatch(group -> cutOff.contains(group.leader()));
        String reason =
                CheckedServer.named(affected)
                        + " cannot reach "
                        + HealthReports.named("running node", nodes);
        String next =
                "see the cause in the router's log, and check the node's host, its certificate, and the firewall of its storage-port";
        problems.add(
                losesLeader
                        ? HealthReports.unavailable("node-unreachable", reason, next)
                        : HealthReports.degraded("node-unreachable", reason, next));
    }

    private static boolean misses(CheckedServer router, NodeId node) {
        return router.check().getUnreachableNodesList().contains(node.value());
    }

    private static boolean isServing(ClusterSnapshot snapshot, NodeId node) {
        return snapshot.health(node) == NodeHealth.ALIVE
                && snapshot.state().replicasOn(node) > 0
                && snapshot.observed()
                        .report(node)
                        .flatMap(NodeReport::delays)
                        .filter(delays -> delays.uptime().compareTo(NODE_UPTIME_MIN) < 0)
                        .isEmpty();
    }

    private void checkFiles() {
        List<CheckedServer> expired =
                servers.stream().filter(each -> each.check().getExpired()).toList();
        if (!expired.isEmpty()) {
            problems.add(
                    HealthReports.degraded(
                            "certificate-expired",
                            CheckedServer.named(expired)
                                    + " with an expired certificate, so new connections fail",
                            "renew the certificate, and restart no server until then"));
        }
        index(check -> check.getExpiringMap().keySet()).forEach(this::addExpiring);
        index(SelfCheck::getRejectedFilesList)
                .forEach((setting, affected) ->
                        problems.add(
                                Warning.FILE_REJECTED.problem(
                                        "%s could not reload %s, and the previous version stays in use"
                                                .formatted(
                                                        CheckedServer.named(affected), setting))));
    }

    private void checkProtections() {
        List<CheckedServer> insecure =
                servers.stream()
                        .filter(each -> each.check().getMissingProtectionsCount() > 0)
                        .toList();
        if (!insecure.isEmpty()) {
            problems.add(
                    Warning.INSECURE.problem(
                            "the cluster is insecure: %s without %s"
                                    .formatted(
                                            CheckedServer.named(insecure),
                                            String.join(
                                                    ", ",
                                                    index(SelfCheck::getMissingProtectionsList)
                                                            .keySet()))));
        }
    }

    private void addExpiring(String setting, List<CheckedServer> affected) {
        long firstMs =
                affected.stream()
                        .mapToLong(each -> each.check().getExpiringOrThrow(setting))
                        .min()
                        .orElseThrow();
        problems.add(
                Warning.CERTIFICATE_EXPIRING.problem(
                        "%s of %s is valid only until %s"
                                .formatted(
                                        setting,
                                        CheckedServer.named(affected),
                                        Instant.ofEpochMilli(firstMs))));
    }

    /// Reports the settings that differ between servers of the same role. A server that does not
    /// report a setting, such as an older one, is left out of that comparison.
    private void compareSettings(boolean isStretched) {
        for (var setting : index(check -> check.getSettingsMap().keySet()).entrySet()) {
            String key = setting.getKey();
            if (isStretched && key.equals("dynamodb-region")) {
                continue;
            }
            for (List<CheckedServer> peers : groups(setting.getValue(), CheckedServer::role)) {
                compare(
                        Warning.SETTINGS_DIFFER,
                        "the setting " + key + " differs",
                        peers,
                        check -> check.getSettingsOrThrow(key));
            }
        }
    }

    private void compare(
            Warning warning,
            String finding,
            List<CheckedServer> peers,
            Function<SelfCheck, String> value) {
        Collection<List<CheckedServer>> variants = groups(peers, each -> value.apply(each.check()));
        if (variants.size() > 1) {
            problems.add(
                    warning.problem(
                            variants.stream()
                                    .limit(VARIANTS_NAMED_MAX)
                                    .map(CheckedServer::named)
                                    .collect(
                                            Collectors.joining(
                                                    " versus ",
                                                    finding + ": ",
                                                    variants.size() > VARIANTS_NAMED_MAX
                                                            ? " versus others"
                                                            : ""))));
        }
    }

    private static Collection<List<CheckedServer>> groups(
            List<CheckedServer> peers, Function<CheckedServer, String> key) {
        return peers.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    /// The servers that report each key.
    private Map<String, List<CheckedServer>> index(Function<SelfCheck, Collection<String>> keys) {
        Map<String, List<CheckedServer>> index = new TreeMap<>();
        for (CheckedServer server : servers) {
            keys.apply(server.check())
                    .forEach(key -> index.computeIfAbsent(key, _ -> new ArrayList<>()).add(server));
        }
        return index;
    }
}
