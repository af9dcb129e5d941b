package io.kvasir.node.partition.split;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.SplitManifest.Phase;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The mutations that split a partition in two (decision 11). The *parent* keeps the keys below the
/// split key, and a new partition, the *child*, gets the others.
///
/// The child is a new Raft group, and its replicas must all start with the same data, although each
/// node creates its replica at a different time and may crash while doing so. No data is sent for
/// that. One entry in the parent's log fixes the child's contents, and each replica builds the
/// child from its own copy of the parent. A split has these stages:
///
/// 1. *Requested*: the control plane has assigned the child's id, for the parent's current epoch.
///    The leader can still give up ([#giveUp]), which uses up that epoch.
/// 2. *Committed*: the split entry ([#split]) has shrunk the parent's range, increased its epoch,
///    and stored a [SplitManifest] with the child's range and members.
/// 3. *Seeded*, on each replica: a copy of the parent's store has become the child's first state
///    ([#seed]), and the child's Raft group has started. A replica that got the manifest in a
///    snapshot of the parent starts an empty child instead, which receives its own snapshot.
/// 4. *Done*, on each replica: the manifest is marked as done, and the parent has deleted the
///    child's keys.
///
/// Invariants:
///
/// - The split entry is exclusive, and replicas ignore entries that were evaluated in an earlier
///   epoch. The child's items therefore do not change between that entry and the start of the
///   child's own log, and a replica can take as long as it needs.
/// - A request applies to one epoch, so repeating it never splits a partition twice.
/// - Locks, tokens and transaction records move with their items, so transactions and retries
///   continue in the child.
///
/// Example: partition 4 holds the keys from A to Z at epoch 2, and is split at M. After the split
/// entry it holds the keys below M, at epoch 3. A queued write to P is now rejected as being for
/// the wrong partition, and its router retries it at the child. A follower that crashes before it
/// has seeded the child finds the manifest after its restart, or applies the entry again, and
/// builds the same child as the others.
public final class Splits {
    private Splits() {}

    /// Returns the split entry of a partition without counts.
    public static List<Mutation> split(
            PartitionState state, Epoch epoch, Bytes at, PartitionId child, List<Member> peers) {
        return split(state, epoch, at, child, peers, List.of());
    }

    /// Returns the mutations of the split entry.
    ///
    /// @param epoch the epoch that the partition must have; a later one means that the split is
    ///   over
    /// @param at the first key of the child
    /// @param counts the split's changes to the table counts
    /// @return empty if the split no longer applies to the partition
    public static List<Mutation> split(
            PartitionState state,
            Epoch epoch,
            Bytes at,
            PartitionId child,
            List<Member> peers,
            List<Mutation> counts) {
        KeyRange range = state.range();
        if (!state.epoch().equals(epoch)
                || !range.contains(at)
                || at.equals(range.start())
                || state.merging().isPresent()
                || peers.isEmpty()) {
            return List.of();
        }
        PartitionState left = state.in(epoch.next(), new KeyRange(range.start(), at));
        SplitManifest manifest =
                new SplitManifest(
                        child,
                        new KeyRange(at, range.end()),
                        peers,
                        LogPosition.NONE,
                        0,
                        Math.max(1, state.hybridTime()),
                        List.of(),
                        new TreeMap<>(),
                        Phase.SEED);
        // The shards come before the split, so that the child inherits them.
        List<Mutation> mutations = new ArrayList<>(shards(state, at, child));
        mutations.add(left.descriptorMutation());
        mutations.add(manifest.mutation());
        mutations.addAll(counts);
        return mutations;
    }

    /// Splits the stream shards of the one table that contains the split key.
    private static List<Mutation> shards(PartitionState state, Bytes at, PartitionId child) {
        if (at.length() < GlobalKey.KEYSPACE_BYTES) {
            return List.of();
        }
        KeyspaceId table = GlobalKey.keyspaceOf(at);
        return state.tables()
                .rules(table)
                .map(rules -> rules.with(rules.streams().cut(state, at, child)))
                .filter(rules -> !state.tables().rules(table).equals(Optional.of(rules)))
                .<List<Mutation>>map(rules -> List.of(rules.mutation(table)))
                .orElse(List.of());
    }

    /// Abandons the split permanently by consuming its epoch, which ends the assignment.
    ///
    /// @param epoch the epoch before the split
    public static List<Mutation> giveUp(PartitionState state, Epoch epoch) {
        return state.epoch().equals(epoch) && !state.isSealed() && state.merging().isEmpty()
                ? List.of(state.in(epoch.next(), state.range()).descriptorMutation())
                : List.of();
    }

    /// Counts the locked items in a range.
    public static long locksWithin(StoreReader store, KeyRange range) {
        long[] locks = new long[1];
        store.scan(
                Space.TXN.range(range),
                Direction.FORWARD,
                Tier.DISK,
                (key, value) -> {
                    locks[0] += LockRecord.isLockKey(key) ? 1 : 0;
                    return true;
                });
        return locks[0];
    }

    /// Returns the mutations that turn a copy of the parent's store, taken at or after the split,
    /// into the child's first state. A transaction record follows its first item, where a retry
    /// looks for it.
    ///
    /// @param parent the parent's state in the copy
    public static List<Mutation> seed(PartitionState parent, SplitManifest manifest) {
        List<Mutation> mutations = new ArrayList<>();
        KeyRanges.beyond(manifest.range()).forEach(other -> mutations.addAll(removal(other)));
        for (SplitManifest other : parent.splits().values()) {
            mutations.add(new Mutation.Delete(PartitionState.splitKey(other.child())));
        }
        PartitionState child = parent.child(manifest);
        for (int each : manifest.toggledDrops()) {
            KeyspaceId keyspace = new KeyspaceId(each);
            mutations.add(
                    child.isDropped(keyspace)
                            ? PartitionState.droppedMutation(keyspace)
                            : new Mutation.Delete(PartitionState.droppedKey(keyspace)));
        }
        manifest.rulesBefore()
                .forEach((keyspace, rules) -> {
                    Bytes key = TableRules.key(new KeyspaceId(keyspace));
                    mutations.add(
                            rules.isEmpty()
                                    ? new Mutation.Delete(key)
                                    : new Mutation.Put(key, rules));
                });
        StrayEntries.ofForeignTables(manifest.range())
                .forEach(place -> mutations.add(RangeData.deletion(place)));
        // The copy may include change records that the parent wrote after the split. A reader of
        // the child that saw them would advance beyond the child's own first changes, and miss
        // those.
        if (manifest.bornAt() != 0) {
            Bytes later = ChangeRecord.position(manifest.bornAt() + 1, Bytes.EMPTY);
            for (KeyspaceId table : KeyRanges.sharedTables(manifest.range())) {
                mutations.add(RangeData.deletion(ChangeRecord.ofTable(table, later)));
            }
        }
        mutations.add(new Mutation.Delete(TtlSweep.KEY));
        mutations.add(new Mutation.Delete(PartitionState.SCRUB));
        mutations.add(new Mutation.Delete(IndexFeeds.OPENED));
        // The step numbers include steps that the parent applied after the split. The child needs
        // none, because old steps are addressed to the parent.
        mutations.add(RangeData.deletion(Space.FEED.all()));
        mutations.addAll(StrayEntries.left(parent.tables()));
        mutations.add(new Mutation.Delete(PartitionState.MERGE));

        mutations.add(child.descriptorMutation());
        mutations.add(child.appliedMutation());
        return mutations;
    }

    /// Returns the mutations that delete a range with all its associated records.
    public static List<Mutation> removal(KeyRange range) {
        return RangeData.removal(range);
    }

    /// Returns the store key range of the items in a range of global keys.
    public static KeyRange items(KeyRange range) {
        return Space.ITEM.range(range);
    }
}
