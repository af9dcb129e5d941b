package io.kvasir.control.operation;

import io.kvasir.control.operation.ClusterOperation.Kind;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// An immutable history of the running and ended operations that this leader has seen.
///
/// @param running in start order
/// @param ended most recent first
public record OperationHistory(
        SequencedMap<ClusterOperation.Key, ClusterOperation> running,
        List<ClusterOperation> ended) {
    static final int ENDED_MAX = 200;
    public static final OperationHistory EMPTY =
            new OperationHistory(new LinkedHashMap<>(), List.of());

    public OperationHistory {
        running = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(running));
        ended = List.copyOf(ended);
    }

    /// The history of a member that has lost the leadership, and will not see its operations end.
    public OperationHistory withoutRunning() {
        return new OperationHistory(new LinkedHashMap<>(), ended);
    }

    /// The history after a snapshot.
    ///
    /// @param factor the replication factor
    public OperationHistory observed(
            ClusterSnapshot snapshot, int factor, OperationReasons reasons, Instant at) {
        List<ClusterOperation> now =
                new ArrayList<>(ClusterOperations.of(snapshot, at, running.keySet()));
        now.addAll(new ReplicaChanges(snapshot, factor, at).running(running.values()));
        now.replaceAll(each ->
                running.containsKey(each.key()) ? each : firstSeen(each, snapshot, reasons, at));
        return observed(now, at, snapshot);
    }

    /// The state has the start and the reason of splits and merges only. Any other operation that a
    /// new leader finds, and has not begun itself, may have run for hours.
    private static ClusterOperation firstSeen(
            ClusterOperation found,
            ClusterSnapshot snapshot,
            OperationReasons reasons,
            Instant at) {
        if (found.kind() == Kind.SPLIT || found.kind() == Kind.MERGE) {
            return found;
        }
        boolean isLeaderNew =
                snapshot.observed().isRecent(snapshot.nowNanos(), snapshot.silenceMax());
        return reasons.of(found, at)
                .map(found::because)
                .orElseGet(() -> found.begun(at, found.reason(), isLeaderNew));
    }

    /// Returns the history in which the operations `now` are running.
    OperationHistory observed(List<ClusterOperation> now, Instant at, ClusterSnapshot snapshot) {
        SequencedMap<ClusterOperation.Key, ClusterOperation> next = new LinkedHashMap<>();
        Deque<ClusterOperation> over = new ArrayDeque<>(ended);
        for (ClusterOperation operation : now) {
            ClusterOperation first = running.getOrDefault(operation.key(), operation);
            next.put(
                    operation.key(),
                    operation.begun(first.begunAt(), first.reason(), first.isInherited()));
        }
        for (ClusterOperation operation : running.values()) {
            if (!next.containsKey(operation.key())) {
                switch (operation.ending().in(snapshot)) {
                    case DONE -> over.addFirst(operation.ended(at, /* isGivenUp= */ false));
                    case GIVEN_UP -> over.addFirst(operation.ended(at, /* isGivenUp= */ true));
                    case OPEN -> next.put(operation.key(), operation);
                }
            }
        }
        while (over.size() > ENDED_MAX) {
            over.removeLast();
        }
        return new OperationHistory(next, new ArrayList<>(over));
    }
}
