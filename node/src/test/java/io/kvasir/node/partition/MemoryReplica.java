package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import java.util.List;
import java.util.TreeMap;

/// An in-memory replica that encodes, decodes and applies each log entry.
public final class MemoryReplica implements StoreReader {
    public static final List<Member> PEERS =
            List.of(
                    new Member(
                            new ReplicaId(new NodeId("n1"), new StorageId("000000000001")),
                            "host:1"));

    private static final long TERM = 4;

    public final TreeMap<Bytes, Bytes> store = new TreeMap<>();
    public PartitionState state;
    private long index = 10;
    private long number;

    public MemoryReplica(long partition, KeyRange range) {
        this(PartitionState.initial(new PartitionId(partition), Epoch.FIRST, range));
    }

    private MemoryReplica(PartitionState initial) {
        state = initial;
        write(List.of(initial.descriptorMutation(), initial.appliedMutation()));
    }

    /// Seeds a child replica from the current contents of this store.
    public MemoryReplica child(SplitManifest split) {
        MemoryReplica child = new MemoryReplica(state);
        child.store.putAll(store);
        child.write(Splits.seed(state, split));
        child.state = child.reloaded();
        return child;
    }

    /// @return whether the entry took effect
    public boolean log(List<Mutation> mutations) {
        return log(mutations, number + 1);
    }

    /// @param version the highest version that the entry assigns
    public boolean log(List<Mutation> mutations, long version) {
        number++;
        Entry entry =
                new Entry(
                        TERM, number, state.numberWithin(TERM), state.epoch(), version, mutations);
        Transition transition =
                Transition.apply(
                        state,
                        new LogPosition(TERM, ++index),
                        Bytes.ofOwned(entry.encode()),
                        range ->
                                store.keySet().stream()
                                        .filter(Space.TXN.range(range)::contains)
                                        .count());
        write(transition.mutations());
        state = transition.state();
        return transition.ignored().isEmpty();
    }

    public void write(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) -> store.put(key, value);
                case Mutation.Delete(Bytes key, _) -> store.remove(key);
                case Mutation.DeleteRange(Bytes start, Bytes end) ->
                        store.subMap(start, end).clear();
            }
        }
    }

    /// Returns the store's keys in a space, without the prefix.
    public List<Bytes> keys(Space space) {
        return store.keySet().stream().filter(space::holds).map(Space::inner).toList();
    }

    /// Loads the state from the store.
    public PartitionState reloaded() {
        return Merges.state(store);
    }

    @Override
    public Lookup get(Bytes key, Tier tier) {
        return store.containsKey(key) ? new Lookup.Found(store.get(key)) : Lookup.Absent.INSTANCE;
    }

    @Override
    public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
        var within = store.subMap(range.start(), range.end());
        for (var each : (direction == Direction.FORWARD ? within : within.reversed()).entrySet()) {
            if (!visitor.visit(each.getKey(), each.getValue())) {
                break;
            }
        }
        return ScanEnd.COMPLETE;
    }
}
