package io.kvasir.node.proposer;

import io.kvasir.model.error.Throttling;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.proposer.Submission.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/// The backpressure from global secondary indexes that lag too far behind one partition. Writes to
/// their tables are admitted at the rate of those indexes and throttled beyond it.
public final class IndexBacklogs {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final Map<Integer, Backlog> behind = new ConcurrentSkipListMap<>();

    /// @param index the index's name
    /// @param headroom the number of writes that may be admitted; the index feed replenishes it
    public record Backlog(KeyspaceId table, String index, long lagMs, AtomicLong headroom) {}

    /// @param index the index's keyspace
    public void set(KeyspaceId index, Backlog backlog) {
        behind.put(index.value(), backlog);
    }

    /// @param index the index's keyspace
    public void clear(KeyspaceId index) {
        behind.remove(index.value());
    }

    /// Completes the throttled operations with an error.
    ///
    /// @return the admitted operations
    List<Operation> admitted(List<Operation> operations) {
        return behind.isEmpty()
                ? operations
                : operations.stream().filter(this::isAdmitted).toList();
    }

    private boolean isAdmitted(Operation operation) {
        Optional<Map.Entry<Integer, Backlog>> full = full(operation.command);
        full.ifPresent(each -> operation.respond(throttled(each.getKey(), each.getValue())));
        return full.isEmpty();
    }

    private Optional<Map.Entry<Integer, Backlog>> full(LeaderCommand command) {
        // Feed steps must pass, and so must steps that complete work already begun.
        if (!command.startsWork() || command instanceof FeedStep) {
            return Optional.empty();
        }
        List<KeyspaceId> tables =
                command.keys().stream().map(GlobalKey::keyspaceOf).distinct().toList();
        return behind.entrySet().stream()
                .filter(each -> tables.contains(each.getValue().table))
                .filter(each ->
                        each.getValue().headroom.getAndUpdate(left -> Math.max(0, left - 1)) <= 0)
                .findFirst();
    }

    private static WriteOutcome throttled(int index, Backlog backlog) {
        return WriteOutcome.Failed.throttled(
                Throttling.of(
                        Throttling.Cause.INDEX_LAG,
                        Throttling.Kind.WRITE,
                        backlog.lagMs,
                        RETRY_AFTER,
                        index),
                "index %s is %.0f s behind its table, so writes are throttled to the rate of the index; nothing happened, retry with backoff"
                        .formatted(backlog.index, backlog.lagMs / MILLIS_PER_SECOND));
    }
}
