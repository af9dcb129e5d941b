package io.kvasir.control.operation;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// A running or ended cluster operation.
///
/// @param subject a partition or a node
/// @param goal the intended result
/// @param step the current step, or what it waits for
/// @param begunAt when it was requested or first seen
/// @param bytesDone,bytesTotal copy progress; 0 if nothing is copied or it is unknown
/// @param reason why it was begun, or on whose request; empty if that is unknown
/// @param isInherited whether an earlier leader may have begun it, and so before `begunAt`
public record ClusterOperation(
        Kind kind,
        String subject,
        String goal,
        String step,
        Instant begunAt,
        Optional<Instant> endedAt,
        long bytesDone,
        long bytesTotal,
        Ending ending,
        String reason,
        boolean isInherited) {
    /// An operation whose reason is unknown so far.
    public ClusterOperation(
            Kind kind,
            String subject,
            String goal,
            String step,
            Instant begunAt,
            Optional<Instant> endedAt,
            long bytesDone,
            long bytesTotal,
            Ending ending) {
        this(
                kind,
                subject,
                goal,
                step,
                begunAt,
                endedAt,
                bytesDone,
                bytesTotal,
                ending,
                "",
                /* isInherited= */ false);
    }

    /// An operation that is only reported, and not followed to its end.
    public ClusterOperation(
            Kind kind,
            String subject,
            String goal,
            String step,
            Instant begunAt,
            Optional<Instant> endedAt,
            long bytesDone,
            long bytesTotal) {
        this(
                kind,
                subject,
                goal,
                step,
                begunAt,
                endedAt,
                bytesDone,
                bytesTotal,
                _ -> Ending.Outcome.OPEN);
    }

    public enum Kind {
        SPLIT,
        MOVE,
        REPAIR,
        DRAIN,
        LEADER,
        MERGE,
        UNDRAIN,
        REMOVE,
        BACKFILL,
        MAINTENANCE
    }

    /// The identity of an operation. Its other fields change as it progresses.
    public record Key(Kind kind, String subject, String goal) {}

    public Key key() {
        // The goal of a repair changes with each replica that it removes or adds. A move or repair
        // is therefore identified by the state version in which it was first seen.
        return new Key(
                kind,
                subject,
                ending instanceof ReplicaChange change ? "since " + change.version() : goal);
    }

    /// The remaining time, estimated from copy progress; -1 if unknown.
    public long etaMillis(Instant now) {
        if (bytesDone == 0 || endedAt.isPresent()) {
            return -1;
        }
        long passed = Duration.between(begunAt, now).toMillis();
        long left = Math.max(0, bytesTotal - bytesDone);
        return (long) ((double) left / bytesDone * passed);
    }

    ClusterOperation because(String why) {
        return begun(begunAt, why, isInherited);
    }

    ClusterOperation begun(Instant at, String why, boolean inherited) {
        return new ClusterOperation(
                kind,
                subject,
                goal,
                step,
                at,
                endedAt,
                bytesDone,
                bytesTotal,
                ending,
                why,
                inherited);
    }

    ClusterOperation ended(Instant at, boolean isGivenUp) {
        return new ClusterOperation(
                kind,
                subject,
                goal,
                isGivenUp ? "given up" : "done",
                begunAt,
                Optional.of(at),
                isGivenUp ? bytesDone : bytesTotal,
                bytesTotal,
                ending,
                reason,
                isInherited);
    }
}
