package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.store.Mutation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A change that the leader initiates itself, such as a split or a TTL sweep. It gets its own log
/// entry.
@FunctionalInterface
public interface SystemCommand {
    /// @param view the store as it will be once all earlier mutations are applied
    /// @return empty if there is nothing to do
    List<Mutation> evaluate(
            PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view);

    /// Whether the command runs alone: it is evaluated only after all earlier entries have
    /// resolved, and nothing else is evaluated until it has resolved.
    default boolean isExclusive() {
        return false;
    }

    /// An upper bound on the versions that the entry imports from another partition; 0 if none.
    default long hybridTimeMin() {
        return 0;
    }

    /// Whether the command may run on a sealed partition, which rejects all others.
    default boolean isForSealed() {
        return false;
    }

    /// Whether the command deletes expired items, which must be recorded for indexes and streams.
    default boolean expiresItems() {
        return false;
    }

    /// Wraps a command so that `expiresItems` is true.
    static SystemCommand expiring(SystemCommand command) {
        return new SystemCommand() {
            @Override
            public List<Mutation> evaluate(
                    PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
                return command.evaluate(state, nowMs, view);
            }

            @Override
            public boolean expiresItems() {
                return true;
            }
        };
    }

    /// Wraps a command so that `isExclusive` is true.
    static SystemCommand exclusive(SystemCommand command) {
        return new SystemCommand() {
            @Override
            public List<Mutation> evaluate(
                    PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
                return command.evaluate(state, nowMs, view);
            }

            @Override
            public boolean isExclusive() {
                return true;
            }

            @Override
            public long hybridTimeMin() {
                return command.hybridTimeMin();
            }

            @Override
            public boolean isForSealed() {
                return command.isForSealed();
            }
        };
    }

    /// A submitted command, whose future completes with whether it took effect.
    record Pending(SystemCommand command, long deadlineNanos, CompletableFuture<Boolean> done) {}
}
