package io.kvasir.control.health;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The tracker of nodes in maintenance that are not yet safe to stop. A node's wait fails if the
/// number of its obstacles stops falling: the partitions that it leads, and those that would accept
/// no writes without it. Not thread-safe.
public final class StopWaits {
    /// How long a wait may make no progress. This is several times the longest backoff of a failed
    /// leadership transfer.
    private static final Duration STALL_MAX = Duration.ofMinutes(1);

    /// The fewest obstacles so far, and when that number was reached.
    private record Progress(long left, long sinceNanos) {}

    private final Map<NodeId, Progress> waits = new HashMap<>();

    /// Forgets the node's progress, so that its next wait gets the whole of [#STALL_MAX].
    public void reset(NodeId node) {
        waits.remove(node);
    }

    /// The obstacle that the node waits for; empty once it is safe to stop.
    ///
    /// @throws RequestFailedException if waiting will not help
    public Optional<String> remaining(ClusterSnapshot snapshot, NodeId node) {
        Optional<StopDanger> danger = StopDanger.of(snapshot, node);
        long leads =
                snapshot.observed().groups().values().stream()
                        .filter(group -> group.leader().equals(node))
                        .count();
        long left = leads + danger.map(StopDanger::partitions).orElse(0);
        if (left == 0) {
            reset(node);
            return Optional.empty();
        }
        Progress best =
                waits.merge(
                        node,
                        new Progress(left, snapshot.nowNanos()),
                        (before, now) -> now.left() < before.left() ? now : before);
        Optional<String> reason = danger.map(StopDanger::reason);
        if (danger.filter(StopDanger::lasting).isEmpty()
                && snapshot.nowNanos() - best.sinceNanos() <= STALL_MAX.toNanos()) {
            return Optional.of(reason.orElse("leaderships to move: " + leads));
        }
        String stuck =
                "not safe to stop %s: no node has taken any of its %s for %d s; see `kvasir cluster health`"
                        .formatted(node, Plural.of(leads, "leadership"), STALL_MAX.toSeconds());
        throw new RequestFailedException(
                ErrorCode.PRECONDITION_FAILED,
                "%s. It stays in maintenance: repeat the command, or run `kvasir node end-maintenance %s`"
                        .formatted(reason.orElse(stuck), node));
    }
}
