package io.kvasir.control.operation;

import io.kvasir.control.state.Command;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// A bounded record of why this leader has submitted its latest moves, transfers and drains. The
/// cluster state stores only their goals, so a scan finds the reason by the goal. Thread-safe.
public final class OperationReasons {
    private static final int KEPT_MAX = 1_000;

    /// The next scan sees the operation. A much later one with the same goal has another cause.
    private static final Duration VALIDITY = Duration.ofMinutes(1);

    private record Target(String subject, String goal) {}

    private record Reason(String text, Instant at) {}

    private final SequencedMap<Target, Reason> reasons = new LinkedHashMap<>();

    /// Must precede the command's submission, or a scan could see the operation first.
    public synchronized void record(Command command, String reason, Instant now) {
        target(command).ifPresent(target -> reasons.putLast(target, new Reason(reason, now)));
        if (reasons.size() > KEPT_MAX) {
            reasons.pollFirstEntry();
        }
    }

    private static Optional<Target> target(Command command) {
        return Optional.ofNullable(
                switch (command) {
                    case Command.ChangeReplicas change ->
                            new Target(
                                    change.partition().toString(),
                                    ReplicaChanges.goal(change.to()));
                    case Command.PreferLeader prefer ->
                            new Target(
                                    prefer.partition().toString(),
                                    ClusterOperations.leaderGoal(prefer.node()));
                    case Command.MarkNode mark ->
                            new Target(mark.node().toString(), ReplicaChanges.DRAIN_GOAL);
                    default -> null;
                });
    }

    synchronized Optional<String> of(ClusterOperation operation, Instant now) {
        return Optional.ofNullable(reasons.get(new Target(operation.subject(), operation.goal())))
                .filter(reason -> reason.at().plus(VALIDITY).isAfter(now))
                .map(Reason::text);
    }
}
