package io.kvasir.control.operation;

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

    /// The history after a snapshot.
    ///
    /// @param factor the replication factor
    public OperationHistory observed(ClusterSnapshot snapshot, int factor, Instant at) {
        List<ClusterOperation> now = new ArrayList<>(ClusterOperations.of(snapshot, at));
        now.addAll(new ReplicaChanges(snapshot, factor, at).running(running.values()));
        return observed(now, at, snapshot);
    }

    /// Returns the history in which the operations `now` are running. A split that had ended can
    /// appear again if its child loses its first leader. It is then removed from the ended
    /// operations, so that it is listed only once.
    OperationHistory observed(List<ClusterOperation> now, Instant at, ClusterSnapshot snapshot) {
        SequencedMap<ClusterOperation.Key, ClusterOperation> next = new LinkedHashMap<>();
        Deque<ClusterOperation> over = new ArrayDeque<>(ended);
        for (ClusterOperation operation : now) {
            ClusterOperation before = running.get(operation.key());
            Instant begun = before == null ? operation.begunAt() : before.begunAt();
            next.put(operation.key(), operation.begun(begun));
            if (operation.kind() == ClusterOperation.Kind.SPLIT) {
                over.removeIf(each -> each.key().equals(operation.key()));
            }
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
