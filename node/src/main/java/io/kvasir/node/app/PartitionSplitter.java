package io.kvasir.node.app;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.assignment.Desired;
import io.kvasir.node.assignment.SplitCommand;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.SizeMidpoint;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.replication.Member;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The executor of split commands for partitions that this node leads.
final class PartitionSplitter {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionSplitter.class);

    private final Replicas replicas;
    private final PartitionWork work;
    private final Executor background;

    /// The splits already prepared, identified by their child partition.
    private final Set<PartitionId> prepared = new HashSet<>();

    /// @param background runs tasks that block on disk I/O
    PartitionSplitter(Replicas replicas, PartitionWork work, Executor background) {
        this.replicas = replicas;
        this.work = work;
        this.background = background;
    }

    void forgetOthers(Collection<Desired> desired) {
        Set<PartitionId> children = new HashSet<>();
        for (Desired wanted : desired) {
            wanted.split().map(SplitCommand::child).ifPresent(children::add);
        }
        prepared.retainAll(children);
    }

    /// Flushes ahead of a split, so that less remains to flush while writers are blocked.
    void prepare(Desired wanted) {
        PartitionId partition = wanted.partition().id();
        Optional<SplitCommand> split = wanted.split();
        Replica replica = replicas.get(partition);
        if (split.isPresent() && replica != null && prepared.add(split.get().child())) {
            background.execute(() -> {
                try {
                    replica.store().flush().join();
                } catch (CompletionException e) {
                    LOG.debug("partition {} was removed before its split", partition);
                }
            });
        }
    }

    void begin(PartitionId partition, SplitCommand command) {
        if (replicas.replicaCapacity() == 0) {
            work.warnOnce(partition, PartitionWork.NO_CAPACITY);
            return;
        }
        work.begin(
                partition,
                replica ->
                        CompletableFuture.supplyAsync(() -> cut(replica, command), background)
                                .thenCompose(at ->
                                        at.isEmpty()
                                                ? CompletableFuture.completedFuture(false)
                                                : split(replica, command, at.get())));
    }

    private Optional<Bytes> cut(Replica replica, SplitCommand command) {
        try {
            Optional<Bytes> at =
                    command.at()
                            .or(() -> command.byLoad() ? loadMiddle(replica) : Optional.empty())
                            .or(() -> SizeMidpoint.of(replica.store(), replica.state().range()));
            if (at.isEmpty()) {
                work.warnOnce(replica.partition(), "there is no key to split it at");
                var _ =
                        replica.proposer()
                                .submit(
                                        SystemCommand.exclusive((state, nowMs, view) ->
                                                Splits.giveUp(state, command.epoch())));
            }
            return at;
        } catch (CorruptionException e) {
            replica.quarantine(e);
            return Optional.empty();
        } catch (StoreClosedException e) {
            return Optional.empty();
        }
    }

    private static Optional<Bytes> loadMiddle(Replica replica) {
        KeyRange range = replica.state().range();
        return replica.load()
                .splitAdvice()
                .cut()
                .filter(key -> range.contains(key) && !range.start().equals(key));
    }

    private CompletableFuture<Boolean> split(Replica replica, SplitCommand command, Bytes at) {
        LOG.info("partition {}: splitting at {}", replica.partition(), GlobalKey.shown(at));
        List<Member> peers = replica.status().members();
        double share =
                KeyRanges.shareBehind(
                        replica.state().range(),
                        at,
                        range -> replica.store().storedBytes(Splits.items(range)));
        return replica.proposer()
                .submit(
                        new SystemCommand() {
                            @Override
                            public List<Mutation> evaluate(
                                    PartitionState state,
                                    long nowMs,
                                    Function<Bytes, @Nullable Bytes> view) {
                                return Splits.split(
                                        state,
                                        command.epoch(),
                                        at,
                                        command.child(),
                                        peers,
                                        Counts.split(state, at, share, view));
                            }

                            @Override
                            public boolean isExclusive() {
                                return true;
                            }
                        })
                // The child is unavailable until a majority has applied the split.
                .thenCompose(done -> PartitionWork.propagateCommit(replica, done));
    }
}
