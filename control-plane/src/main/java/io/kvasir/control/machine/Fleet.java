package io.kvasir.control.machine;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Registry;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.HealthAdvice;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachineStatus.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The *fleet*: the machines of a `kvasir start` cluster, as the control plane's leader sees them
/// at one moment. It combines the registry, the heartbeats and the control plane's Raft group.
///
/// @param voters the ids in the control plane's Raft group
/// @param running the ids of the control planes that respond, voters or not
public record Fleet(
        Registry registry, ClusterSnapshot snapshot, List<String> voters, List<String> running) {
    /// Once this many machines are available, the cluster keeps this many copies of the data and
    /// runs this many control planes. Until then it has one of each.
    static final int REPLICATED = 3;

    List<Machine> machines(Predicate<Machine> condition) {
        return registry.machines().stream().filter(condition).toList();
    }

    static NodeId node(Machine machine) {
        return new NodeId(machine.getId());
    }

    static boolean isActive(Machine machine) {
        return machine.getState() == State.ACTIVE;
    }

    public static boolean isMember(Machine machine) {
        return machine.getState() != State.REMOVED;
    }

    boolean isAlive(Machine machine) {
        return isMember(machine) && snapshot.health(node(machine)) == NodeHealth.ALIVE;
    }

    boolean isDead(Machine machine) {
        return snapshot.health(node(machine)) == NodeHealth.DEAD;
    }

    boolean votes(Machine machine) {
        return voters.contains(machine.getId());
    }

    boolean runsControlPlane(Machine machine) {
        return isMember(machine) && running.contains(machine.getId());
    }

    boolean hasNode(Machine machine) {
        return snapshot.state().node(node(machine)).isPresent();
    }

    /// The machines that can take data and votes.
    List<Machine> available() {
        return machines(each -> isActive(each) && isAlive(each));
    }

    int factor() {
        return Math.max(1, snapshot.state().replicationFactor());
    }

    /// The largest odd number that does not exceed the replication factor. With so many voters, the
    /// control plane survives the loss of as many machines as a partition does.
    int votersWanted() {
        return (factor() - 1) | 1;
    }

    /// Counts the partitions that are assigned to the machine, or still have a member on it. The
    /// members of a partition without a leader are unknown, so it counts as long as the machine's
    /// node is registered.
    long replicas(Machine machine) {
        return snapshot.state().partitions().values().stream()
                .filter(entry ->
                        entry.isOn(node(machine))
                                || group(entry)
                                        .map(group -> group.hasMemberOn(node(machine)))
                                        .orElse(hasNode(machine)))
                .count();
    }

    private Optional<GroupReport> group(PartitionEntry entry) {
        return snapshot.group(entry.id()).filter(GroupReport::isReady);
    }

    /// The reason why the cluster cannot do without the machine right now.
    Optional<String> dependenceOn(Machine machine) {
        if (votes(machine)
                && 2
                                * machines(each ->
                                                !each.equals(machine)
                                                        && votes(each)
                                                        && runsControlPlane(each))
                                        .size()
                        <= voters.size()) {
            return Optional.of("the control plane has no quorum without it");
        }
        if (!hasNode(machine)) {
            return Optional.empty();
        }
        List<NodeId> others =
                machines(each -> !each.equals(machine) && isAlive(each)).stream()
                        .map(Fleet::node)
                        .toList();
        for (PartitionEntry entry : snapshot.state().partitions().values()) {
            GroupReport group = group(entry).orElse(null);
            if (group == null) {
                if (mayHold(machine, entry)) {
                    return Optional.of(
                            entry.id()
                                    + " has no leader, and may need its copy (see `kvasir partition recover --help`)");
                }
                continue;
            }
            long left =
                    group.members().stream()
                            .filter(each ->
                                    group.isFollowedBy(each) && others.contains(each.node()))
                            .count();
            if (group.hasMemberOn(node(machine)) && 2 * left <= group.members().size()) {
                return Optional.of(entry.id() + " has no quorum without it");
            }
        }
        return Optional.empty();
    }

    /// Whether the machine may have a replica of a partition that has no leader to report its
    /// members. The assignment alone cannot rule that out, because during a move it no longer names
    /// the node that the replica is leaving.
    private boolean mayHold(Machine machine, PartitionEntry entry) {
        return entry.isOn(node(machine))
                || factor() == 1
                || snapshot.observed()
                        .report(node(machine))
                        .map(last -> last.byPartition().containsKey(entry.id()))
                        .orElse(true)
                || snapshot.observed()
                        .group(entry.id())
                        .filter(last -> last.hasMemberOn(node(machine)))
                        .isPresent();
    }

    /// The registry once a removal has been requested.
    ///
    /// @throws RequestFailedException if the removal is not safe
    public Registry removing(String id, boolean immediately) {
        Machine machine =
                registry.machine(id)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "there is no machine '"
                                                + ErrorText.value(id)
                                                + "'; the cluster has "
                                                + named(machines(Fleet::isMember))));
        if (!isMember(machine) || (!isActive(machine) && !immediately)) {
            return registry;
        }
        if (immediately || isDead(machine)) {
            dependenceOn(machine).ifPresent(reason -> reject(id, reason));
            return registry.revoking(machine);
        }
        long others =
                available().stream()
                        .filter(each -> !each.equals(machine))
                        .filter(each -> !snapshot.state().draining().contains(node(each)))
                        .count();
        if (others < factor()) {
            reject(
                    id,
                    "the data needs %d other running machines that are not drained, and there are %d; join one first"
                            .formatted(factor(), others));
        }
        return registry.with(machine.toBuilder().setState(State.LEAVING));
    }

    private void reject(String id, String reason) {
        // A new leader may be wrong until all machines have reported, so its rejection is one that
        // callers retry.
        boolean isNew = snapshot.observed().isRecent(snapshot.nowNanos(), snapshot.silenceMax());
        throw new RequestFailedException(
                isNew ? ErrorCode.UNAVAILABLE : ErrorCode.PRECONDITION_FAILED,
                id + " cannot be removed: " + reason);
    }

    public MachineStatus.Builder status(Machine machine) {
        return MachineStatus.newBuilder()
                .setId(machine.getId())
                .setHost(MachineAddresses.current(machine).getHost())
                .setState(machine.getState())
                .setAlive(isAlive(machine))
                .setVoter(votes(machine))
                .setReplicas((int) replicas(machine));
    }

    public List<HealthProblem> problems() {
        List<HealthProblem> problems = new ArrayList<>();
        List<Machine> down = machines(each -> isMember(each) && isDead(each));
        if (!down.isEmpty()) {
            problems.add(
                    HealthReports.degraded(
                            "machine-down", named(down) + " down", HealthAdvice.MACHINE_DOWN));
        }
        int active = machines(Fleet::isActive).size();
        int wanted = Math.max(votersWanted(), active < REPLICATED ? 1 : REPLICATED);
        int present = machines(each -> isMember(each) && votes(each)).size();
        if (present < wanted) {
            problems.add(
                    HealthReports.degraded(
                            "too-few-control-planes",
                            "only " + present + " of " + wanted + " control planes vote",
                            available().size() < wanted
                                    ? HealthAdvice.JOIN
                                    : "wait a few seconds, then check that the machines reach each other's ports"));
        }
        if (factor() == 1) {
            problems.add(
                    HealthReports.degraded(
                                    "one-copy",
                                    "the data has one copy until three machines run",
                                    "until three run, " + HealthAdvice.JOIN)
                            .toBuilder()
                            .setVerdict(HealthReport.Verdict.HEALTHY)
                            .build());
        }
        return problems;
    }

    private static String named(List<Machine> machines) {
        return HealthReports.named("member", machines.stream().map(Machine::getId).toList());
    }
}
