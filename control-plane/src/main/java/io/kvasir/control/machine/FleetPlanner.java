package io.kvasir.control.machine;

import io.kvasir.control.state.Command;
import io.kvasir.control.state.Registry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.Machine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// The planner for the machines of `kvasir start`. It raises the replication factor, chooses the
/// machines that run a control plane, and completes removals (decision 53).
///
/// No operator places these control planes, and changing them in the wrong order loses the quorum:
/// a control plane that stops while it still has a vote counts as a failed voter. The planner
/// therefore changes one thing at a time. It derives each step from the present [Fleet] and
/// remembers nothing, so any leader can continue.
///
/// An *appointment* is the registry's instruction to a machine to run a control plane. It passes
/// through these states:
///
/// - *Appointed*: the machine's agent starts a control plane in a new directory.
/// - *Voting*: that control plane has responded, and was added to the Raft group.
/// - *Retiring*: it is being removed from the Raft group. Afterwards the appointment is cleared,
///   and the agent stops the control plane and deletes its directory.
///
/// A machine that is removed while it runs goes from `ACTIVE` to `LEAVING`, and its node is
/// drained. It becomes `REMOVED`, which revokes its key, once it has neither replicas nor an
/// appointment, or is dead.
///
/// Invariants:
///
/// - An appointment is cleared only after its control plane has lost its vote.
/// - A voter that still runs is replaced by adding its successor first, unless seven control planes
///   are appointed. A voter that is down is removed first, once its successor runs.
/// - A group of one voter grows only when two more control planes run, because a group of two needs
///   both voters for its quorum.
/// - A key is revoked only if the control plane and every partition have a quorum without that
///   machine.
///
/// Example: a third machine joins. The planner raises the replication factor to 3, appoints
/// machine-2 and then machine-3, and gives each a vote once both control planes run. Later a fourth
/// machine joins, and machine-2 dies. When its control plane has been silent for `repair-after`,
/// machine-4 is appointed. As soon as that control plane runs, machine-2 retires and loses its
/// vote, and then machine-4 gets one.
public final class FleetPlanner {
    /// One change. After taking it, the caller must plan again: the other steps of the same plan
    /// assume the state before it.
    public sealed interface Step {
        record Store(Registry registry, String reason) implements Step {}

        record Run(Command command) implements Step {}

        record Vote(String id, boolean adds) implements Step {}
    }

    /// The most machines that may be appointed at once. A control plane does not start with a
    /// longer list of peers.
    private static final int APPOINTED_MAX = 7;

    private final Fleet fleet;
    private final List<String> silent;
    private final List<Step> steps = new ArrayList<>();

    private FleetPlanner(Fleet fleet, List<String> silent) {
        this.fleet = fleet;
        this.silent = silent;
    }

    /// The possible next steps, most urgent first.
    ///
    /// @param silent the appointed control planes that have not responded for `repair-after`
    public static List<Step> plan(Fleet fleet, List<String> silent) {
        if (!fleet.registry().exists()
                || fleet.voters().isEmpty()
                || fleet.snapshot().state().isRecoverable()) {
            return List.of();
        }
        if (fleet.factor() < Fleet.REPLICATED && fleet.available().size() >= Fleet.REPLICATED) {
            return List.of(new Step.Run(new Command.RaiseReplicationFactor(Fleet.REPLICATED)));
        }
        FleetPlanner planner = new FleetPlanner(fleet, silent);
        planner.finishRetirements();
        planner.planVoters();
        fleet.machines(each -> !Fleet.isActive(each)).forEach(planner::planRemoval);
        return planner.steps;
    }

    /// A control plane stops only after it has lost its vote.
    private void finishRetirements() {
        for (Machine each : fleet.machines(each -> !isAppointed(each))) {
            if (fleet.votes(each)) {
                steps.add(new Step.Vote(each.getId(), false));
            } else if (each.getRetiring()) {
                store(
                        each.toBuilder().clearAppointment().clearRetiring(),
                        "stops its control plane");
            }
        }
    }

    private void planVoters() {
        int wanted = fleet.votersWanted();
        List<Machine> staying = fleet.machines(this::stays);
        List<Machine> ready = staying.stream().filter(fleet::runsControlPlane).toList();
        List<Machine> waiting = ready.stream().filter(each -> !fleet.votes(each)).toList();
        for (Machine each : fleet.machines(each -> isAppointed(each) && !stays(each))) {
            // A voter that is down retires as soon as its successor runs, before that gets its
            // vote. Adding the successor first would raise the quorum while a voter is missing.
            boolean isReplaced =
                    ready.size() - waiting.size() >= wanted
                            || (!fleet.runsControlPlane(each) && !waiting.isEmpty());
            if (isReplaced || !fleet.votes(each) || !Fleet.isMember(each)) {
                retire(each);
            }
        }
        if (staying.size() > wanted) {
            retire(
                    Collections.min(
                            staying,
                            Comparator.comparing(fleet::votes)
                                    .thenComparing(fleet::runsControlPlane)));
            return;
        }
        if (staying.size() < wanted) {
            findSuccessor(staying);
        }
        // A group of two voters fails if either does, so it is less available than a sole voter. A
        // sole voter therefore waits until both new control planes are running.
        if (fleet.voters().size() > 1 || ready.size() >= Math.min(wanted, Fleet.REPLICATED)) {
            waiting.forEach(each -> steps.add(new Step.Vote(each.getId(), true)));
        }
    }

    private static boolean isAppointed(Machine machine) {
        return machine.getAppointment() > 0 && !machine.getRetiring();
    }

    private boolean stays(Machine machine) {
        return isAppointed(machine) && Fleet.isActive(machine) && !isLost(machine);
    }

    private boolean isLost(Machine machine) {
        boolean isOverdue = silent.contains(machine.getId());
        return fleet.votes(machine)
                ? isOverdue && fleet.snapshot().maintenanceEnd(Fleet.node(machine)).isEmpty()
                : isOverdue || (fleet.isDead(machine) && !fleet.runsControlPlane(machine));
    }

    private void findSuccessor(List<Machine> staying) {
        List<String> zones = staying.stream().map(this::zone).toList();
        fleet.available().stream()
                .filter(each -> each.getAppointment() == 0 && !fleet.votes(each))
                .min(
                        Comparator.comparingInt(Machine::getAppointments)
                                .thenComparingInt(each -> Collections.frequency(zones, zone(each))))
                .ifPresent(each -> appoint(each, staying));
    }

    /// Appoints a machine. If [#APPOINTED_MAX] are appointed already, it retires one of those that
    /// are to be replaced instead, and only when no other change of voters is in progress.
    private void appoint(Machine machine, List<Machine> staying) {
        List<Machine> appointed = fleet.machines(each -> each.getAppointment() > 0);
        if (appointed.size() < APPOINTED_MAX) {
            store(
                    machine.toBuilder()
                            .setAppointments(machine.getAppointments() + 1)
                            .setAppointment(fleet.registry().version() + 1),
                    "starts a control plane");
        } else if (appointed.stream().allMatch(each -> isAppointed(each) && fleet.votes(each))) {
            appointed.stream()
                    .filter(each -> !staying.contains(each))
                    .min(Comparator.comparing(fleet::runsControlPlane))
                    .ifPresent(this::retire);
        }
    }

    private String zone(Machine machine) {
        return fleet.snapshot().state().node(Fleet.node(machine)).map(Node::zone).orElse("");
    }

    private void retire(Machine machine) {
        store(machine.toBuilder().setRetiring(true), "gives up its vote");
    }

    private void planRemoval(Machine machine) {
        NodeId node = Fleet.node(machine);
        if (fleet.hasNode(machine) && !fleet.snapshot().state().draining().contains(node)) {
            steps.add(new Step.Run(new Command.MarkNode(node, true)));
        } else if (Fleet.isMember(machine)) {
            boolean isEmpty = machine.getAppointment() == 0 && fleet.replicas(machine) == 0;
            if ((isEmpty || fleet.isDead(machine)) && fleet.dependenceOn(machine).isEmpty()) {
                steps.add(new Step.Store(fleet.registry().revoking(machine), node + " is removed"));
            }
        } else if (fleet.hasNode(machine) && fleet.replicas(machine) == 0) {
            steps.add(new Step.Run(new Command.RemoveNode(node)));
        }
    }

    private void store(Machine.Builder machine, String change) {
        steps.add(new Step.Store(fleet.registry().with(machine), machine.getId() + " " + change));
    }
}
