package io.kvasir.control.operation;

import io.kvasir.model.partition.PartitionId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;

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

    /// Updates the history with the running operations; all others have ended. A split stays one
    /// operation even if its child loses its first leader.
    ///
    /// @param exists whether a partition currently exists
    public OperationHistory observed(
            List<ClusterOperation> now, Instant at, Predicate<PartitionId> exists) {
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
                over.addFirst(operation.ended(at, exists));
            }
        }
        while (over.size() > ENDED_MAX) {
            over.removeLast();
        }
        return new OperationHistory(next, new ArrayList<>(over));
    }
}
