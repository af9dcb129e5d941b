package io.kvasir.proto;

import io.kvasir.model.cluster.Deployment;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.HealthSummary;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The adaptation of a health report to the [Deployment].
///
/// A health check gives the next step for separate servers. Under `kvasir start`, that step may
/// name a rejected command or a file that does not exist, or may destroy data. Every report
/// therefore passes through [#fitted] before it leaves a server, and this class holds the steps
/// that differ. A check whose step is right in both deployments needs no entry here.
public final class HealthAdvice {
    /// Names its condition first, because the same commands found a new cluster on an empty disk.
    public static final String START =
            "still has its data, start it (`systemctl start kvasir`, or `kvasir start` without the package)";

    /// The variable works with the package and without it. A first start without it founds a
    /// cluster.
    public static final String JOIN =
            "join a new machine (set its KVASIR_JOIN to a token from `kvasir machine token` before its first start)";

    /// The step for a machine that is down, if the report does not come with its id.
    public static final String MACHINE_DOWN =
            "if the machine "
                    + START
                    + "; if it or its data is lost for good, run `kvasir machine remove ID`, and "
                    + JOIN;

    private static final String NO_CONTROL_PLANE = "control-plane-unavailable";

    private static final String NO_QUORUM =
            "delete nothing, and find the missing machines with `kvasir machine list`; if such a machine "
                    + START
                    + " or repair its network; only if they are lost for good, or several disks went back in time, preview a recovery on a survivor with `kvasir machine take-over`";

    private static final String RENEWAL =
            "for a client-tls-certificate, replace its files with renewed ones; the cluster renews its own certificates within seconds; if it does not, check that machine's clock, disk and log";

    private static final Map<String, String> FOR_MACHINES =
            Map.ofEntries(
                    Map.entry("node-down", MACHINE_DOWN),
                    Map.entry("machine-down", MACHINE_DOWN),
                    Map.entry(
                            "control-plane-down",
                            "if this lasts, check that machine's log and disk, and that the others reach its control-port and control-raft-port"),
                    Map.entry(NO_CONTROL_PLANE, NO_QUORUM),
                    Map.entry("no-map", NO_QUORUM),
                    Map.entry(
                            "no-leader",
                            "delete nothing, and start or reconnect the machines; only if they are lost for good, preview a recovery with `kvasir partition recover --all`"),
                    Map.entry(
                            "disk-reverted",
                            "delete nothing, and start all machines; if partitions stay without a leader, preview a recovery with `kvasir machine take-over`"),
                    Map.entry(
                            "no-partitions",
                            "in a new cluster, check again in a few seconds; otherwise delete nothing, and finish the recovery in docs/DISASTER-RECOVERY.md#machines-of-kvasir-start"),
                    Map.entry(
                            "under-replicated",
                            "stop no machine, and keep as many running as there are replicas; `kvasir operations` shows the repair"),
                    Map.entry(
                            "disk-full",
                            "delete items or tables, enlarge the disk, or "
                                    + JOIN
                                    + "; never delete files in the data directory"),
                    Map.entry(
                            "node-slow",
                            "check that machine's disk, CPU and network; if it stays slow, "
                                    + JOIN
                                    + ", and then run `kvasir machine remove ID`"),
                    Map.entry(
                            "node-unreachable",
                            "see the cause in the log of the router's machine, and check the network and the firewall of the other machine's storage-port"),
                    Map.entry(
                            "level-too-low",
                            "install this release on those machines, and start them; if one is lost for good, run `kvasir machine remove ID`"),
                    Map.entry("certificate-expiring", RENEWAL),
                    Map.entry("certificate-expired", RENEWAL),
                    Map.entry(
                            "users-differ",
                            "the cluster distributes its users within seconds; otherwise see those machines' logs; until then, a removed key may still work"),
                    Map.entry(
                            "settings-differ",
                            "set it for all machines with `kvasir setting set NAME=VALUE`, or give them the same option and restart them one at a time"),
                    Map.entry(
                            "archive-not-configured",
                            "define the archive for all machines with `kvasir setting set archives=NAME=LOCATION`, and keep the others in that list"),
                    Map.entry(
                            "orphaned-data",
                            "delete nothing, and adopt the items as in docs/DISASTER-RECOVERY.md#items-that-belong-to-no-table"));

    /// A router that reaches no control plane reports these too, and they have the same cause.
    private static final Set<String> WITHOUT_QUORUM =
            Set.of(NO_CONTROL_PLANE, "no-map", "no-leader");

    private HealthAdvice() {}

    /// Returns the report with the deployment's next steps, and for machines with a summary. A
    /// report that has a summary is returned as it is, so a router may pass on the control plane's.
    public static HealthReport fitted(HealthReport report, Deployment deployment) {
        return switch (deployment) {
            case SEPARATE_SERVERS -> report;
            case MACHINES -> report.hasSummary() ? report : forMachines(report);
        };
    }

    private static HealthReport forMachines(HealthReport report) {
        boolean lacksQuorum =
                report.getProblemsList().stream()
                        .anyMatch(each -> each.getCode().equals(NO_CONTROL_PLANE));
        HealthReport.Builder fitted = report.toBuilder();
        for (HealthProblem.Builder each : fitted.getProblemsBuilderList()) {
            each.setNextStep(
                    lacksQuorum && WITHOUT_QUORUM.contains(each.getCode())
                            ? NO_QUORUM
                            : FOR_MACHINES.getOrDefault(each.getCode(), each.getNextStep()));
        }
        List<HealthProblem> problems = fitted.getProblemsList();
        return fitted.setSummary(
                        HealthSummary.newBuilder()
                                .addAllProblems(lacksQuorum ? merged(problems) : problems))
                .build();
    }

    /// Merges the problems of a missing quorum into the worst of them, which comes first.
    private static List<HealthProblem> merged(List<HealthProblem> problems) {
        Map<Boolean, List<HealthProblem>> parts =
                problems.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        each -> WITHOUT_QUORUM.contains(each.getCode())));
        List<HealthProblem> related = parts.getOrDefault(true, List.of());
        HealthProblem one =
                related.getFirst().toBuilder()
                        .setCode(NO_CONTROL_PLANE)
                        .setReason(
                                related.stream()
                                        .map(HealthProblem::getReason)
                                        .collect(Collectors.joining("; ")))
                        .build();
        return Stream.concat(Stream.of(one), parts.getOrDefault(false, List.of()).stream())
                .toList();
    }

    /// The problems to show to a person.
    public static List<HealthProblem> shown(HealthReport report) {
        return report.hasSummary()
                ? report.getSummary().getProblemsList()
                : report.getProblemsList();
    }
}
