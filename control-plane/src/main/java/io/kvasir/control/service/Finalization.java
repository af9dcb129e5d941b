package io.kvasir.control.service;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LevelUpgrade;
import io.kvasir.control.state.Command;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The check before an operator raises a held cluster level. A server that was just stopped for a
/// rollback still counts as alive, so only reports that arrive after the request count.
final class Finalization {
    private Finalization() {}

    /// Empty while a server has not reported since the request.
    ///
    /// @param olderRouters the ids of routers that do not support this build's level
    /// @throws RequestFailedException if a server is older or silent
    static Optional<Command> of(
            ClusterSnapshot snapshot, List<String> olderRouters, long requestedNanos) {
        List<String> blockers = new ArrayList<>(LevelUpgrade.ignoringHold(snapshot).waitsFor());
        olderRouters.forEach(router -> blockers.add("router " + router + " runs an older build"));
        if (!blockers.isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "the upgrade cannot be finalized: " + String.join(", ", blockers));
        }
        long waitedNanos = snapshot.nowNanos() - requestedNanos;
        boolean allReported =
                snapshot.observed().controlPlanes().startNanos() - requestedNanos > 0
                        && snapshot.state().nodes().keySet().stream()
                                .allMatch(node ->
                                        snapshot.observed().silentNanos(node, snapshot.nowNanos())
                                                < waitedNanos);
        return snapshot.state()
                .id()
                .filter(_ -> allReported)
                .map(id -> new Command.RaiseLevel(Level.OF_BUILD, id));
    }
}
