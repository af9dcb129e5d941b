package io.kvasir.control.health;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.HealthAdvice;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.HealthSummary;
import io.kvasir.proto.v1.MachineStatus.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The summary of a health report under `kvasir start`: one problem for each machine, with one next
/// step. Pure.
///
/// The checks look at servers and partitions, so one dead machine fails four of them. Scripts rely
/// on those entries, and they stay in the report. A person needs to know only which machine it is,
/// and what to do about it.
///
/// A machine that has several findings gets the step of the most urgent one. While a machine is
/// *absent* (down, removed but not replaced, or not yet seen by a new leader), the problems of
/// partitions and voters count as its effects, and are described with it. If they have another
/// cause too, they appear on their own once the machine is back.
///
/// Example: machine-2 dies. The report has `machine-down`, `node-down`, `control-plane-down` and
/// `under-replicated`. The summary has one problem, "machine-2 (10.0.0.2) is down; meanwhile:
/// partition p1 under-replicated…". All five have the step that names machine-2.
final class MachineSummary {
    /// What a check has found about a machine, most urgent first.
    enum Finding {
        DOWN("node-down", "is down"),
        UNSEEN("starting", "has not yet reported to the control plane's new leader"),
        DISK_FULL("disk-full", "has a nearly full disk"),
        CONTROL_PLANE_DOWN("control-plane-down", "has a control plane that does not respond"),
        SLOW("node-slow", "is slow"),
        MAINTENANCE("node-maintenance", "is in maintenance");

        private final String code;
        private final String text;

        Finding(String code, String text) {
            this.code = code;
            this.text = text;
        }
    }

    private static final String MACHINE_DOWN = "machine-down";
    private static final String NO_LEADER = "no-leader";
    private static final Set<String> EFFECTS =
            Set.of("under-replicated", "leader-unreported", "too-few-control-planes");

    private static final Set<String> SHORTAGE =
            Set.of("under-replicated", "too-few-control-planes");
    private static final String REPLACE = HealthAdvice.JOIN + ", and stop no other";

    /// A machine with its findings, and the text of each.
    private record Affected(Machine machine, EnumMap<Finding, String> findings) {
        Finding worst() {
            return findings.keySet().iterator().next();
        }

        boolean isAbsent() {
            return worst() == Finding.DOWN || worst() == Finding.UNSEEN;
        }

        boolean isRemoved() {
            return machine.getState() == State.REMOVED;
        }

        NodeId node() {
            return new NodeId(machine.getId());
        }
    }

    private final ClusterSnapshot snapshot;
    private final Map<String, Affected> byId = new HashMap<>();

    MachineSummary(ClusterSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    /// Records a finding. Ids that are not those of machines are ignored.
    ///
    /// @param detail appended to the finding's text
    void record(Finding finding, Collection<?> ids, String detail) {
        for (Object id : ids) {
            snapshot.state()
                    .registry()
                    .machine(id.toString())
                    .map(machine ->
                            byId.computeIfAbsent(
                                    machine.getId(),
                                    _ -> new Affected(machine, new EnumMap<>(Finding.class))))
                    .ifPresent(each -> each.findings().put(finding, finding.text + detail));
        }
    }

    /// Returns the report with this summary. An entry that a machine's problem covers gets that
    /// problem's step; if it concerns several machines, that of the most urgent.
    ///
    /// @param report fitted to machines by [HealthAdvice]
    HealthReport addTo(HealthReport report, int replicationFactor) {
        HealthReport.Builder result = report.toBuilder();
        List<HealthProblem> summary = new ArrayList<>();
        List<HealthProblem.Builder> uncovered = new ArrayList<>(result.getProblemsBuilderList());
        boolean lacksLeaders =
                report.getProblemsList().stream()
                        .anyMatch(each -> each.getCode().equals(NO_LEADER));
        for (Affected affected : byUrgency(lacksLeaders)) {
            boolean isNeeded = lacksLeaders && isNeeded(affected);
            HealthProblem own = problem(affected, report, isNeeded, replicationFactor);
            HealthProblem.Builder whole = own.toBuilder();
            List<String> effects = new ArrayList<>();
            for (var entries = uncovered.iterator(); entries.hasNext(); ) {
                HealthProblem.Builder entry = entries.next();
                String code = entry.getCode();
                boolean isEffect =
                        code.equals(NO_LEADER)
                                ? isNeeded
                                : affected.isAbsent() && EFFECTS.contains(code);
                if (isEffect) {
                    effects.add(entry.getReason());
                    whole.setVerdictValue(
                            Math.max(whole.getVerdictValue(), entry.getVerdictValue()));
                }
                if (isEffect || restates(code, affected)) {
                    entry.setNextStep(own.getNextStep());
                    entries.remove();
                }
            }
            if (!effects.isEmpty()) {
                whole.setReason(own.getReason() + "; meanwhile: " + String.join("; ", effects));
            }
            summary.add(whole.build());
        }
        shortage(uncovered, replicationFactor).ifPresent(summary::add);
        uncovered.forEach(each -> summary.add(each.build()));
        return result.setSummary(
                        HealthSummary.newBuilder()
                                .addAllProblems(HealthReports.of(summary).getProblemsList()))
                .build();
    }

    /// Covers the entries that are due to too few members, as after a recovery.
    private Optional<HealthProblem> shortage(
            List<HealthProblem.Builder> uncovered, int replicationFactor) {
        long members =
                snapshot.state().registry().machines().stream()
                        .filter(each -> each.getState() == State.ACTIVE)
                        .count();
        List<HealthProblem.Builder> effects =
                uncovered.stream().filter(each -> SHORTAGE.contains(each.getCode())).toList();
        if (members >= replicationFactor || effects.isEmpty()) {
            return Optional.empty();
        }
        uncovered.removeIf(each -> SHORTAGE.contains(each.getCode()));
        effects.forEach(each -> each.setNextStep(REPLACE));
        String reason =
                "the cluster has only %d of the %d machines that it needs; meanwhile: %s"
                        .formatted(
                                members,
                                replicationFactor,
                                effects.stream()
                                        .map(HealthProblem.Builder::getReason)
                                        .collect(Collectors.joining("; ")));
        return Optional.of(HealthReports.degraded(effects.getFirst().getCode(), reason, REPLACE));
    }

    private List<Affected> byUrgency(boolean lacksLeaders) {
        return snapshot.state().registry().machines().stream()
                .flatMap(each -> Optional.ofNullable(byId.get(each.getId())).stream())
                .sorted(
                        Comparator.comparing((Affected each) -> !(lacksLeaders && isNeeded(each)))
                                .thenComparing(Affected::worst)
                                .thenComparing(Affected::isRemoved))
                .toList();
    }

    /// Whether the machine is down, and has a replica of a partition without a leader. Its removal
    /// would be rejected.
    private boolean isNeeded(Affected affected) {
        return affected.worst() == Finding.DOWN
                && !affected.isRemoved()
                && snapshot.state().partitions().values().stream()
                        .anyMatch(each ->
                                each.isOn(affected.node()) && snapshot.group(each.id()).isEmpty());
    }

    private static boolean restates(String code, Affected affected) {
        return code.equals(MACHINE_DOWN)
                ? affected.worst() == Finding.DOWN && !affected.isRemoved()
                : affected.findings().keySet().stream().anyMatch(each -> each.code.equals(code));
    }

    private HealthProblem problem(
            Affected affected, HealthReport report, boolean isNeeded, int replicationFactor) {
        String id = affected.machine().getId();
        String name = id + " (" + MachineAddresses.current(affected.machine()).getHost() + ") ";
        if (affected.isRemoved() && affected.isAbsent()) {
            return HealthReports.degraded(
                    Finding.DOWN.code,
                    name + "was removed, and its replicas are not rebuilt yet",
                    hasSpare(replicationFactor)
                            ? "stop no machine until the repair ends; `kvasir operations` shows its progress"
                            : REPLACE);
        }
        String reason =
                affected.findings().entrySet().stream()
                        .filter(each ->
                                !affected.isAbsent()
                                        || each.getKey() == affected.worst()
                                        || each.getKey() == Finding.MAINTENANCE)
                        .map(Map.Entry::getValue)
                        .collect(Collectors.joining(", and ", name, ""));
        if (affected.worst() == Finding.DOWN) {
            return HealthReports.degraded(MACHINE_DOWN, reason, stepWhenDown(affected, isNeeded));
        }
        HealthProblem entry =
                report.getProblemsList().stream()
                        .filter(each -> each.getCode().equals(affected.worst().code))
                        .findFirst()
                        .orElseThrow();
        return entry.toBuilder()
                .setReason(reason)
                .setNextStep(
                        affected.worst() == Finding.MAINTENANCE
                                ? endMaintenance(id) + " when the work is done"
                                : entry.getNextStep().replace(" ID`", " " + id + "`"))
                .build();
    }

    private boolean hasSpare(int replicationFactor) {
        return snapshot.placeableNodes().size() >= replicationFactor;
    }

    private static String stepWhenDown(Affected affected, boolean isNeeded) {
        String id = affected.machine().getId();
        String start =
                "if "
                        + id
                        + " "
                        + HealthAdvice.START
                        + " or repair its network"
                        + (affected.findings().containsKey(Finding.MAINTENANCE)
                                ? ", and then " + endMaintenance(id)
                                : "");
        return isNeeded
                ? "delete nothing; "
                        + start
                        + "; only if it is lost for good, preview a recovery with `kvasir partition recover --all`"
                : start
                        + "; if it or its data is lost for good, run `kvasir machine remove "
                        + id
                        + "`, and "
                        + HealthAdvice.JOIN;
    }

    private static String endMaintenance(String id) {
        return "run `kvasir node end-maintenance " + id + "`";
    }
}
