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

/// The planner of growth, of the control planes' replacement and of removals. Each step follows
/// from the present state, so any leader can continue.
public final class FleetPlanner {
    /// One change. It outdates the other steps of its plan.
    public sealed interface Step {
        record Store(Registry registry, String reason) implements Step {}

        record Run(Command command) implements Step {}

        record Vote(String id, boolean adds) implements Step {}
    }

    /// A control plane does not start with more peers.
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
            // A voter that is down goes before its successor comes, which would raise the quorum.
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
        // Two voters are less available than one, so a sole voter waits for both others.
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

    /// At the limit, one predecessor goes first, once all earlier changes are complete.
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
