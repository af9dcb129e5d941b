package io.kvasir.node.replica;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.bulk.LogTrims;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.maintenance.ForeignTables;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.PartitionStore;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The first state of a partition that replaces one without a quorum. It is seeded like the child
/// of a split.
///
/// @param survivor the partition whose local replica is copied; empty to start without items
/// @param rules the rules of the tables in the range, which the survivor may not have received
public record RecoverySeed(
        Partition partition,
        Optional<PartitionId> survivor,
        SequencedMap<KeyspaceId, TableRules> rules) {

    /// Durably creates the partition's store. The survivor stays unchanged.
    PartitionStore write(
            NodeStore stores, Function<PartitionId, @Nullable Replica> replicas, long nowMs)
            throws IOException {
        stores.drop(partition.id());
        return seed(
                survivor.isPresent() ? copy(stores, replicas.apply(survivor.get())) : empty(stores),
                nowMs);
    }

    /// Like [#write], from a damaged survivor. Takes as long as a snapshot.
    PartitionStore salvage(NodeStore stores, DamagedReplica source, LongSupplier nowMs)
            throws IOException {
        stores.drop(partition.id());
        PartitionStore store = stores.create(partition.id());
        source.salvage(store, partition.range());
        return seed(store, nowMs.getAsLong());
    }

    private PartitionStore seed(PartitionStore store, long nowMs) {
        store.write(ForeignTables.restore(state(store)));
        PartitionState old = state(store);
        KeyRange range = partition.range();
        long version = Math.max(old.hybridTime(), HybridTime.ofMillis(nowMs));
        store.write(
                Splits.seed(
                        old,
                        new SplitManifest(
                                partition.id(),
                                range,
                                List.of(),
                                old.applied(),
                                Splits.locksWithin(store, range),
                                version,
                                List.of(),
                                new TreeMap<>(),
                                SplitManifest.Phase.SEED)));
        if (!old.range().equals(range)) {
            store.write(List.of(new Mutation.Delete(KnownTables.countedKey(range.start()))));
        }
        PartitionState seeded = state(store);
        rules.forEach(
                (table, assigned) -> store.write(Maintenance.setRules(seeded, table, assigned)));
        // Archives and other regions may have received changes that the survivor lacks. Restarting
        // the change logs shows their readers a gap, which makes them scan the table again.
        store.write(LogTrims.restart(state(store), version));
        store.flush().join();
        return store;
    }

    /// Copies the survivor's store and applies its whole log, including entries that it does not
    /// know to be committed. Those may have been acknowledged to clients: a follower learns of
    /// commits late, and not at all if it has restarted without a leader.
    private PartitionStore copy(NodeStore stores, @Nullable Replica source) throws IOException {
        if (source == null) {
            throw new IOException("the surviving replica is not running");
        }
        PartitionStore store = stores.copy(source.partition(), partition.id());
        LogReplay replay = new LogReplay(store);
        source.log()
                .readAfter(
                        replay.state().applied().index(),
                        (position, entry) -> replay.accept(position, entry, false));
        return store;
    }

    private PartitionStore empty(NodeStore stores) {
        PartitionStore store = stores.create(partition.id());
        PartitionState first =
                PartitionState.asFormed(partition.id(), partition.epoch(), partition.range());
        store.write(List.of(first.descriptorMutation(), first.appliedMutation()));
        return store;
    }

    private static PartitionState state(PartitionStore store) {
        return Objects.requireNonNull(PartitionStateMachine.load(store));
    }
}
