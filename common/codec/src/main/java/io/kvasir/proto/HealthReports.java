package io.kvasir.proto;

import io.kvasir.model.cluster.Deployment;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.HealthReport.Verdict;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// Builders of health reports, shared by the control plane and by those who cannot reach it.
public final class HealthReports {
    private static final int NAMED_MAX = 5;
    private static final int KNOWN_NODES_MAX = 30;

    private HealthReports() {}

    public static HealthReport of(List<HealthProblem> problems) {
        List<HealthProblem> sorted =
                problems.stream()
                        .sorted(Comparator.comparingInt(HealthProblem::getVerdictValue).reversed())
                        .toList();
        return HealthReport.newBuilder()
                .setVerdict(sorted.isEmpty() ? Verdict.HEALTHY : sorted.getFirst().getVerdict())
                .addAllProblems(sorted)
                .build();
    }

    public static HealthProblem degraded(String code, String reason, String nextStep) {
        return HealthProblem.newBuilder()
                .setVerdict(Verdict.DEGRADED)
                .setCode(code)
                .setReason(reason)
                .setNextStep(nextStep)
                .build();
    }

    public static HealthProblem unavailable(String code, String reason, String nextStep) {
        return degraded(code, reason, nextStep).toBuilder().setVerdict(Verdict.UNAVAILABLE).build();
    }

    /// The report of a control plane that reaches no leader. It has no verdict, because that
    /// depends on the partitions.
    public static HealthReport withoutControlPlane(Deployment deployment) {
        String cause =
                "this member reaches no leader; whether the partitions serve is unknown until a router has checked them, as for `kvasir cluster health`";
        return HealthAdvice.fitted(
                HealthReport.newBuilder().addProblems(noControlPlane(cause)).build(), deployment);
    }

    public static HealthProblem noControlPlane(String cause) {
        return degraded(
                "control-plane-unavailable",
                "tables cannot be changed and nothing is repaired, because the control plane is unavailable: "
                        + cause,
                "start a majority of the control planes with their own data; if their disks are lost, see `kvasir cluster recover --help`");
    }

    /// @param tables some of the affected tables
    public static HealthProblem noLeader(Collection<?> partitions, Collection<?> tables) {
        return unavailable(
                "no-leader",
                named("partition", partitions)
                        + " without a leader"
                        + (tables.isEmpty() ? "" : ", affecting " + named("table", tables)),
                "start or reconnect the nodes; if their disks are lost, see `kvasir partition recover --help`");
    }

    /// Such as `node n1` or `nodes n1, n2, n3, n4, n5 and 2 more`.
    public static String named(String noun, Collection<?> subjects) {
        return named(noun, subjects, NAMED_MAX);
    }

    /// The cluster's nodes, for an operator who has named another.
    public static String knownNodes(Collection<?> nodes) {
        return "the cluster has "
                + (nodes.isEmpty() ? "no nodes" : named("node", nodes, KNOWN_NODES_MAX));
    }

    private static String named(String noun, Collection<?> subjects, int max) {
        int more = subjects.size() - max;
        return noun
                + (subjects.size() == 1 ? " " : "s ")
                + subjects.stream()
                        .limit(max)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
