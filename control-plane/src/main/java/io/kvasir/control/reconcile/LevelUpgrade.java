package io.kvasir.control.reconcile;

import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.MachineStatus.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The cluster level that can be activated, and the servers that block a higher one. Every
/// registered node and control plane must report its supported level, since a silent server may
/// come back with an older build. Pure.
///
/// A cluster below [Level#MINIMUM] serves no requests, so it rises at least to that level: no hold
/// keeps it lower, and one without partitions waits only briefly for a silent server. None waits
/// for a silent node that is being drained, because the drain may need that level to end.
///
/// @param to the highest possible level; the current one if it cannot rise
/// @param waitsFor the reasons that it is below this build's level, one per server
public record LevelUpgrade(Level to, List<String> waitsFor) {
    private static final long REPORTS_WAIT_NANOS_MAX = 30_000_000_000L;

    /// Long enough for a slow first poll, so that a new cluster usually begins at this build's
    /// level.
    private static final Duration BEGINNING_WAIT = Duration.ofSeconds(3);

    public LevelUpgrade {
        waitsFor = List.copyOf(waitsFor);
    }

    /// The upgrade that the cluster performs without an operator. While a control plane holds the
    /// level, it ends at the minimum, and the result says that it waits for the operator.
    public static LevelUpgrade of(ClusterSnapshot snapshot) {
        LevelUpgrade possible = ignoringHold(snapshot);
        if (snapshot.levelHolders().isEmpty()) {
            return possible;
        }
        List<String> waitsFor = new ArrayList<>(possible.waitsFor());
        waitsFor.add("it is held until `kvasir cluster finalize-upgrade`");
        return new LevelUpgrade(lower(possible.to(), snapshot.state().buildLevelMin()), waitsFor);
    }

    /// Returns the command that raises a held level, or empty until every server has reported after
    /// the request. Earlier reports are not enough, because a server that was just stopped for a
    /// rollback would still count as alive.
    ///
    /// @throws RequestFailedException if a server is older or silent
    public static Optional<Command> finalization(
            ClusterSnapshot snapshot, List<String> olderRouters, long requestedNanos) {
        List<String> blockers = new ArrayList<>(ignoringHold(snapshot).waitsFor());
        olderRouters.forEach(router -> blockers.add("router " + router + " runs an older build"));
        long nowNanos = snapshot.nowNanos();
        if (nowNanos - requestedNanos > REPORTS_WAIT_NANOS_MAX) {
            blockers.add("not all servers have reported");
        }
        if (!blockers.isEmpty()) {
            String message = "the upgrade cannot be finalized: " + String.join(", ", blockers);
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, message);
        }
        boolean reported = snapshot.observed().controlPlanes().startNanos() - requestedNanos > 0;
        for (NodeId node : nodes(snapshot.state())) {
            reported &= snapshot.observed().silentNanos(node, nowNanos) < nowNanos - requestedNanos;
        }
        return reported
                ? snapshot.state().id().map(id -> new Command.RaiseLevel(Level.OF_BUILD, id))
                : Optional.empty();
    }

    /// The upgrade that the servers' builds allow.
    public static LevelUpgrade ignoringHold(ClusterSnapshot snapshot) {
        Level present = snapshot.state().level();
        Level ofSilent =
                snapshot.isBeginning()
                                && !snapshot.observed()
                                        .isRecent(snapshot.nowNanos(), BEGINNING_WAIT)
                        ? Level.MINIMUM
                        : present;
        Level to = Level.OF_BUILD;
        List<String> waitsFor = new ArrayList<>();
        Map<String, Optional<Level>> controlPlanes = snapshot.observed().controlPlanes().levels();
        if (controlPlanes.isEmpty()) {
            to = present;
            waitsFor.add("the control planes have not been queried yet");
        }
        for (Map.Entry<String, Optional<Level>> each : controlPlanes.entrySet()) {
            to = lower(to, each.getValue().orElse(ofSilent));
            blocker("control plane " + each.getKey(), each.getValue()).ifPresent(waitsFor::add);
        }
        for (NodeId node : nodes(snapshot.state())) {
            Optional<Level> level =
                    snapshot.health(node) == NodeHealth.ALIVE
                            ? snapshot.observed().report(node).map(NodeReport::level)
                            : Optional.empty();
            boolean isGivenUp = snapshot.state().draining().contains(node);
            to = lower(to, level.orElse(isGivenUp ? snapshot.state().buildLevelMin() : ofSilent));
            blocker("node " + node, level).ifPresent(waitsFor::add);
        }
        return new LevelUpgrade(to.has(snapshot.state().buildLevelMin()) ? to : present, waitsFor);
    }

    /// The nodes that may run again. A removed machine's cannot, because its key is revoked, but it
    /// stays registered until another machine has taken its replicas.
    private static List<NodeId> nodes(ClusterState state) {
        Set<String> removed =
                state.registry().machines().stream()
                        .filter(each -> each.getState() == State.REMOVED)
                        .map(Machine::getId)
                        .collect(Collectors.toSet());
        return state.nodes().keySet().stream()
                .filter(node -> !removed.contains(node.value()))
                .toList();
    }

    private static Level lower(Level one, Level other) {
        return one.has(other) ? other : one;
    }

    private static Optional<String> blocker(String server, Optional<Level> level) {
        if (level.isEmpty()) {
            return Optional.of(server + " is silent");
        }
        return level.get().has(Level.OF_BUILD)
                ? Optional.empty()
                : Optional.of(server + " runs a build of level " + level.get());
    }
}
