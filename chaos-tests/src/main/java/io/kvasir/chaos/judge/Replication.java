package io.kvasir.chaos.judge;

import io.kvasir.chaos.cluster.SnapshotPull;
import io.kvasir.chaos.cluster.SnapshotPull.State;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A checker that every partition returns to full replication, and that no replica is copied twice
/// unless a fault hit its receiver or its source. A change of leader excuses nothing.
public final class Replication {
    /// A pull that fails sooner has wasted little. A source that is busy or behind rejects it
    /// within this time.
    private static final long REJECTED_NANOS_MAX = 10_000_000_000L;

    /// A copy must survive a pause of this length.
    private static final long PAUSE_NANOS_MAX = 10_000_000_000L;

    /// Covers the delay with which logs are read.
    private static final long SLACK_NANOS = 1_000_000_000L;

    private Replication() {}

    /// @param pulls in order for each receiver
    /// @param lacks the cluster's remaining problem when healing timed out; empty if none
    static Verdict check(
            List<SnapshotPull> pulls, List<FaultRecord> faults, Optional<String> lacks) {
        List<String> wrong = new ArrayList<>(repeats(pulls, faults));
        lacks.ifPresent(what -> wrong.addFirst("not fully replicated: " + what));
        return wrong.isEmpty()
                ? new Verdict.Holds(1 + pulls.size())
                : new Verdict.Violated(wrong.getFirst(), wrong);
    }

    /// Describes each copy that started again without a reason.
    public static List<String> repeats(List<SnapshotPull> pulls, List<FaultRecord> faults) {
        List<String> repeats = new ArrayList<>();
        Map<String, SnapshotPull> latest = new HashMap<>();
        for (SnapshotPull next : pulls) {
            SnapshotPull first = latest.put(next.receiver() + "/" + next.partition(), next);
            if (first != null
                    && isWasted(first)
                    && faults.stream().noneMatch(fault -> excuses(fault, first, next))) {
                repeats.add(
                        "%s copied p%d again, %d s after a copy from %s %s that took %d s"
                                .formatted(
                                        next.receiver(),
                                        next.partition(),
                                        TimeUnit.NANOSECONDS.toSeconds(
                                                next.begunNanos() - first.endedNanos()),
                                        first.source(),
                                        first.state() == State.INSTALLED
                                                ? "was installed"
                                                : "failed",
                                        TimeUnit.NANOSECONDS.toSeconds(
                                                first.endedNanos() - first.begunNanos())));
            }
        }
        return repeats;
    }

    private static boolean isWasted(SnapshotPull pull) {
        return !pull.removed()
                && (pull.state() == State.INSTALLED
                        || pull.endedNanos() - pull.begunNanos() > REJECTED_NANOS_MAX);
    }

    private static boolean excuses(FaultRecord fault, SnapshotPull first, SnapshotPull next) {
        return hits(fault, first.receiver(), first.begunNanos(), next.begunNanos())
                || hits(fault, first.source(), first.begunNanos(), first.endedNanos());
    }

    private static boolean hits(FaultRecord fault, String node, long fromNanos, long untilNanos) {
        int lost = fault.kind().replicasLost();
        boolean reaches =
                switch (fault.kind()) {
                    case PAUSE_LEADER, PAUSE_FOLLOWER, PAUSE_MAJORITY, DISK_STALLED ->
                            fault.names(node)
                                    && fault.healedNanos() - fault.injectedNanos()
                                            > PAUSE_NANOS_MAX;
                    // Heavy loss breaks connections.
                    case PACKET_LOSS -> fault.names(node);
                    // Their targets are not lists of nodes.
                    case TIMED_RESTART,
                            UPGRADE,
                            TLS_ROLLOUT,
                            ZONE_LOST,
                            ZONE_ISOLATED,
                            ROLLING_RESTART,
                            COPY_DISTURBED,
                            REJOIN ->
                            true;
                    default -> lost > 0 && fault.names(node);
                };
        // A fault that destroys data lasts through the rebuild, which it must not excuse.
        // A revert destroys it only some time after its injection.
        boolean endsAtOnce =
                fault.kind().destroys() && lost == 1 && fault.kind() != FaultKind.MACHINE_REVERT;
        long endNanos = endsAtOnce ? fault.injectedNanos() : fault.healedNanos();
        // A corrupt block may be read at any later time.
        boolean lingers = fault.kind() == FaultKind.FLIPPED_TABLE;
        return reaches
                && fault.injectedNanos() <= untilNanos + SLACK_NANOS
                && (lingers || fromNanos <= endNanos + SLACK_NANOS);
    }
}
