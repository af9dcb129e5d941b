package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.replication.LogPosition;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The immutable metadata of a replica: its log position, key range, tables, splits and merge.
///
/// @param locks an upper bound on the number of items locked by transactions
/// @param lastDeletes when items were last deleted
/// @param tables the table metadata
/// @param splits this partition's splits, sorted by child; never modified, because states share it
/// @param merging the partition's role in a merge
@RecordBuilder
public record PartitionState(
        Descriptor descriptor,
        LogProgress progress,
        long locks,
        LastDeletes lastDeletes,
        KnownTables tables,
        SequencedMap<PartitionId, SplitManifest> splits,
        Optional<Merging> merging)
        implements PartitionStateBuilder.With {
    private static final int BYTES_EXPECTED = 40;
    private static final Bytes APPLIED = meta("applied");
    static final Bytes DROPPED = meta("dropped/");
    private static final Bytes SPLIT = meta("split/");
    public static final Bytes MERGE = meta("merge");
    public static final Bytes SCRUB = meta("scrub");

    /// The Raft term of a new partition's first position, such as the index at which a split's
    /// child continues its parent's log. It must be 1: no leader has a lower term, and a higher one
    /// could exceed the term of the partition's first leader.
    private static final long SEED_TERM = 1;

    private static final LogPosition INITIAL_POSITION = new LogPosition(SEED_TERM, 1);

    /// Returns a new partition's first state, identical on all initial members. It counts as the
    /// first log entry, because Ratis ignores the vote of a member with an empty log, and an
    /// initial member that starts late would be one.
    public static PartitionState asFormed(PartitionId partition, Epoch epoch, KeyRange range) {
        return initial(partition, epoch, range).after(INITIAL_POSITION);
    }

    /// Returns the state of an empty replica with an empty log.
    public static PartitionState initial(PartitionId partition, Epoch epoch, KeyRange range) {
        return new PartitionState(
                new Descriptor(partition, epoch, range),
                LogProgress.NONE,
                0,
                LastDeletes.ofAll(0),
                KnownTables.NONE,
                new TreeMap<>(),
                Optional.empty());
    }

    public PartitionId partition() {
        return descriptor.partition();
    }

    public Epoch epoch() {
        return descriptor.epoch();
    }

    public KeyRange range() {
        return descriptor.range();
    }

    /// The last log position reflected in this state.
    public LogPosition applied() {
        return progress.applied();
    }

    /// An upper bound on all versions assigned so far.
    public long hybridTime() {
        return progress.hybridTime();
    }

    /// The hybrid time of the last entry that deleted an item.
    public long lastDelete() {
        return lastDeletes.latest();
    }

    /// The keyspaces whose items are permanently deleted.
    public SequencedSet<Integer> droppedKeyspaces() {
        return tables.dropped();
    }

    /// Whether the partition is frozen for a merge into its left neighbour, and serves no requests.
    public boolean isSealed() {
        return merging.orElse(null) instanceof Merging.Sealed;
    }

    /// Returns the number of the last entry that took effect in term `current`, or 0 if none has.
    public long numberWithin(long current) {
        return progress.term() == current ? progress.number() : 0;
    }

    public boolean isDropped(KeyspaceId keyspace) {
        return !tables.dropped().isEmpty() && tables.dropped().contains(keyspace.value());
    }

    /// Whether the range includes any key of a table.
    public boolean overlaps(KeyspaceId table) {
        return range().overlaps(GlobalKey.keyspaceRange(table));
    }

    /// Returns the splits whose child replica has not yet been created on this node.
    public List<SplitManifest> pendingSplits() {
        return splits.values().stream().filter(SplitManifest::isPending).toList();
    }

    /// Returns this state as seen by an entry that is assigned its own version.
    public PartitionState asOf(long version) {
        return withProgress(
                new LogProgress(
                        progress.applied(),
                        progress.term(),
                        progress.number(),
                        Math.max(progress.hybridTime(), version)));
    }

    public PartitionState in(Epoch next, KeyRange changed) {
        return withDescriptor(new Descriptor(partition(), next, changed));
    }

    /// Returns the child's first state.
    public PartitionState child(SplitManifest manifest) {
        LogPosition seed = new LogPosition(SEED_TERM, manifest.at().index());
        // Use the time of the split, not this state's: the child's other replicas are seeded from
        // parent replicas at other log positions.
        boolean isKnown = manifest.bornAt() != 0;
        return new PartitionState(
                new Descriptor(manifest.child(), Epoch.FIRST, manifest.range()),
                new LogProgress(seed, 0, 0, isKnown ? manifest.bornAt() : hybridTime()),
                manifest.locks(),
                isKnown ? LastDeletes.ofAll(manifest.bornAt()) : lastDeletes,
                tables.atSplit(manifest),
                new TreeMap<>(),
                Optional.empty());
    }

    /// Records this replica's progress on a split. Only the latest completed splits are kept.
    public PartitionState with(SplitManifest changed) {
        TreeMap<PartitionId, SplitManifest> more = new TreeMap<>(splits);
        more.put(changed.child(), changed);
        long done = more.values().stream().filter(split -> !split.isPending()).count();
        for (SplitManifest split : List.copyOf(more.values())) {
            if (done > SplitManifest.DONE_KEPT_MAX && !split.isPending()) {
                more.remove(split.child());
                done--;
            }
        }
        return with(Collections.unmodifiableSequencedMap(more));
    }

    /// Children that are not yet created here keep the drop markers from the time of their split.
    private PartitionState withDropped(Bytes key, boolean dropped) {
        KeyspaceId keyspace = TableRules.keyspace(key);
        return isDropped(keyspace) == dropped
                ? this
                : with(
                        tables.withDropped(keyspace.value(), dropped),
                        split -> split.withToggledDrop(keyspace.value()));
    }

    /// Children that are not yet created here keep the rules from the time of their split.
    ///
    /// @param stored null if the table no longer has rules
    private PartitionState withRules(Bytes key, @Nullable Bytes stored) {
        KeyspaceId keyspace = TableRules.keyspace(key);
        Bytes before = tables.rules(keyspace).map(rules -> rules.encode(key)).orElse(Bytes.EMPTY);
        return with(tables.withRules(key, stored), split -> split.withRules(keyspace, before));
    }

    /// @param update applied to each split whose child is not yet created here
    private PartitionState with(KnownTables known, UnaryOperator<SplitManifest> update) {
        TreeMap<PartitionId, SplitManifest> changed = new TreeMap<>(splits);
        changed.replaceAll((_, split) -> split.isPending() ? update.apply(split) : split);
        return with(known, Collections.unmodifiableSequencedMap(changed));
    }

    private PartitionState with(SequencedMap<PartitionId, SplitManifest> changed) {
        return with(tables, changed);
    }

    private PartitionState with(
            KnownTables known, SequencedMap<PartitionId, SplitManifest> changed) {
        return withTables(known).withSplits(changed);
    }

    /// Returns the mutations that bring the stored split manifests up to this state.
    ///
    /// @param before the state that the store currently holds
    public List<Mutation> splitMutations(PartitionState before) {
        if (splits.isEmpty() && before.splits.isEmpty()) {
            return List.of();
        }
        List<Mutation> mutations = new ArrayList<>();
        for (SplitManifest split : before.splits.values()) {
            if (!splits.containsKey(split.child())) {
                mutations.add(new Mutation.Delete(splitKey(split.child())));
            }
        }
        for (SplitManifest split : splits.values()) {
            if (!split.equals(before.splits.get(split.child()))) {
                mutations.add(split.mutation());
            }
        }
        return mutations;
    }

    PartitionState after(LogPosition position) {
        return withProgress(progress.at(position));
    }

    /// @param locksWithin counts the store's locks in a range, before the entry
    public PartitionState after(
            LogPosition position, Entry entry, ToLongFunction<KeyRange> locksWithin) {
        long locked = locks;
        List<Mutation.DeleteRange> removals = new ArrayList<>(0);
        PartitionState updated = this;
        for (Mutation mutation : entry.mutations()) {
            switch (mutation) {
                case Mutation.Put put when Space.META.holds(put.key()) -> {
                    if (put.key().startsWith(DROPPED)) {
                        updated = updated.withDropped(put.key(), true);
                    } else if (put.key().startsWith(TableRules.PREFIX)) {
                        updated = updated.withRules(put.key(), put.value());
                    } else if (put.key().equals(TtlSweep.KEY)) {
                        updated = updated.withSweep(put.value());
                    } else if (put.key().equals(Descriptor.KEY)) {
                        updated = updated.withDescriptor(put.value());
                    } else if (put.key().startsWith(SPLIT)) {
                        SplitManifest made = SplitManifest.decode(put.key(), put.value());
                        long moved = locked == 0 ? 0 : locksWithin.applyAsLong(made.range());
                        locked -= moved;
                        updated = updated.with(made.applied(position, moved, timeOf(made, entry)));
                    } else if (put.key().equals(MERGE)) {
                        updated = updated.in(Merging.decode(put.value()));
                    }
                }
                case Mutation.Put put when Space.COUNTED.holds(put.key()) ->
                        updated = updated.withCounted(put.key(), true);
                case Mutation.Put put -> locked += isLockWithin(updated.range(), put.key()) ? 1 : 0;
                case Mutation.Delete delete when Space.META.holds(delete.key()) ->
                        updated = updated.without(delete.key());
                case Mutation.Delete delete when Space.COUNTED.holds(delete.key()) ->
                        updated = updated.withCounted(delete.key(), false);
                case Mutation.Delete delete -> locked -= LockRecord.isLockKey(delete.key()) ? 1 : 0;
                case Mutation.DeleteRange removal -> removals.add(removal);
            }
        }
        KeyRange mergedRange = rangeMergedBy(updated);
        if (mergedRange != null) {
            locked += locksWithin.applyAsLong(mergedRange);
        }
        for (Mutation.DeleteRange removal : removals) {
            locked -= locked == 0 ? 0 : locksOf(removal, updated.range(), locksWithin);
        }
        return new PartitionState(
                updated.descriptor,
                progress.at(position, entry),
                Math.max(0, locked),
                lastDeletes.after(entry, mergedRange != null),
                updated.tables,
                updated.splits,
                updated.merging);
    }

    /// Applies the deletion of a metadata record.
    private PartitionState without(Bytes key) {
        if (key.startsWith(DROPPED)) {
            return withDropped(key, false);
        } else if (key.startsWith(TableRules.PREFIX)) {
            return withRules(key, null);
        } else if (key.equals(TtlSweep.KEY)) {
            return withSweep(null);
        }
        return key.equals(MERGE) ? in((Merging) null) : this;
    }

    /// Returns the time to store in a split's manifest, or 0 to keep the manifest in its first
    /// format, which has no time. A time is stored only if all servers can read the newer format.
    /// That is certain if the leader timestamped the split, or the partition has counts or rules.
    private long timeOf(SplitManifest split, Entry entry) {
        return split.bornAt() != 0 || tables.counted() || !tables.rules().isEmpty()
                ? Math.max(hybridTime(), entry.hybridTime())
                : 0;
    }

    private PartitionState withSweep(@Nullable Bytes stored) {
        return with(tables.with(TtlSweep.decode(stored)), splits);
    }

    /// Ignores the marker of a split's child.
    private PartitionState withCounted(Bytes mark, boolean counts) {
        return mark.equals(KnownTables.countedKey(range().start()))
                ? with(tables.counted(counts), splits)
                : this;
    }

    /// Returns how many of the counted locks a range deletion removes.
    private static long locksOf(
            Mutation.DeleteRange removal, KeyRange owned, ToLongFunction<KeyRange> locksWithin) {
        if (!Space.TXN.holds(removal.start()) || !Space.TXN.holds(removal.end())) {
            return 0;
        }
        KeyRange removed = new KeyRange(Space.inner(removal.start()), Space.inner(removal.end()));
        return owned.contains(removed) ? locksWithin.applyAsLong(removed) : 0;
    }

    /// A lock copied by a merge is counted only once the range includes it.
    private static boolean isLockWithin(KeyRange owned, Bytes storeKey) {
        return LockRecord.isLockKey(storeKey) && Space.isWithin(owned, storeKey);
    }

    /// Returns the neighbour's range if `next` is the first state to include it, or else null.
    private @Nullable KeyRange rangeMergedBy(PartitionState next) {
        return merging.orElse(null) instanceof Merging.Receiving receiving
                        && next.range().contains(receiving.range())
                ? receiving.range()
                : null;
    }

    /// Forgets the splits whose range is being merged back. The merge ends their child, whether or
    /// not it was created here, and its keys must not be cleaned up.
    private PartitionState in(@Nullable Merging next) {
        TreeMap<PartitionId, SplitManifest> kept = new TreeMap<>(splits);
        if (next instanceof Merging.Receiving receiving) {
            kept.values().removeIf(split -> split.range().overlaps(receiving.range()));
        }
        return withSplits(Collections.unmodifiableSequencedMap(kept))
                .withMerging(Optional.ofNullable(next));
    }

    private PartitionState withDescriptor(Bytes stored) {
        Descriptor decoded = Descriptor.decode(stored);
        if (!decoded.partition().equals(partition())) {
            throw new IllegalStateException(
                    "unexpected descriptor of "
                            + decoded.partition()
                            + " in partition "
                            + partition());
        }
        return in(decoded.epoch(), decoded.range());
    }

    /// Returns the store key of a split's manifest.
    public static Bytes splitKey(PartitionId child) {
        byte[] suffix = new byte[Long.BYTES];
        for (int i = 0; i < suffix.length; i++) {
            suffix[i] = (byte) (child.value() >>> (56 - 8 * i));
        }
        return SPLIT.concat(Bytes.ofOwned(suffix));
    }

    /// Converts a stored record for a snapshot. The snapshot postdates every split that it lists,
    /// so the receiver cannot seed their children.
    public static Bytes copied(Bytes key, Bytes value) {
        if (!key.startsWith(SPLIT)) {
            return value;
        }
        return SplitManifest.decode(key, value).in(SplitManifest.Phase.JOIN).encode(key);
    }

    /// Returns the mutation that stores the log position.
    public Mutation appliedMutation() {
        byte[] value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .varint(applied().term())
                        .varint(applied().index())
                        .varint(progress.term())
                        .varint(progress.number())
                        .varint(hybridTime())
                        .varint(locks)
                        .varint(lastDeletes.latest())
                        .toArray();
        return new Mutation.Put(APPLIED, Checksum.seal(APPLIED, value));
    }

    /// Returns the mutation that stores the partition's id, epoch and range.
    public Mutation descriptorMutation() {
        return descriptor.mutation();
    }

    /// Returns the mutation that marks a keyspace as dropped.
    public static Mutation droppedMutation(KeyspaceId keyspace) {
        Bytes key = droppedKey(keyspace);
        return new Mutation.Put(key, Checksum.seal(key, new byte[Checksum.BYTES]));
    }

    public static Bytes droppedKey(KeyspaceId keyspace) {
        return DROPPED.concat(GlobalKey.keyspaceRange(keyspace).start());
    }

    /// Loads the state from a store, or returns null if it holds none.
    ///
    /// @param get returns the value under a store key
    /// @param keys returns all store keys in a range
    /// @throws io.kvasir.node.store.CorruptionException if a value is corrupt
    public static @Nullable PartitionState load(
            Function<Bytes, @Nullable Bytes> get, Function<KeyRange, Iterable<Bytes>> keys) {
        Bytes stored = get.apply(Descriptor.KEY);
        if (stored == null) {
            return null;
        }
        Descriptor descriptor = Descriptor.decode(stored);
        TreeMap<PartitionId, SplitManifest> splits = new TreeMap<>();
        for (Bytes key : keys.apply(KeyRange.ofPrefix(SPLIT))) {
            Bytes manifest = get.apply(key);
            if (manifest != null) {
                SplitManifest split = SplitManifest.decode(key, manifest);
                splits.put(split.child(), split);
            }
        }
        Bytes applied = get.apply(APPLIED);
        if (applied == null) {
            return initial(descriptor.partition(), descriptor.epoch(), descriptor.range());
        }
        ByteReader at = reader(APPLIED, applied);
        return new PartitionState(
                descriptor,
                readProgress(at),
                at.varint(),
                LastDeletes.ofAll(at.varint()),
                KnownTables.load(get, keys, descriptor.range().start()),
                Collections.unmodifiableSequencedMap(splits),
                Optional.ofNullable(get.apply(MERGE)).map(Merging::decode));
    }

    /// Reads the partition's version from its store, which is written before the state is
    /// published. Blocks on disk I/O.
    public static long storedVersion(StoreReader store) {
        return store.get(APPLIED, Tier.DISK) instanceof Lookup.Found(Bytes applied)
                ? readProgress(reader(APPLIED, applied)).hybridTime()
                : 0;
    }

    private static LogProgress readProgress(ByteReader at) {
        LogPosition position = new LogPosition(at.varint(), at.varint());
        return new LogProgress(position, at.varint(), at.varint(), at.varint());
    }

    /// Decodes the applied position from a store's first record; returns null for any other record.
    ///
    /// @throws io.kvasir.node.store.CorruptionException if the value is corrupt
    public static @Nullable LogPosition position(Bytes key, Bytes value) {
        if (!key.equals(APPLIED)) {
            return null;
        }
        ByteReader reader = reader(key, value);
        return new LogPosition(reader.varint(), reader.varint());
    }

    private static ByteReader reader(Bytes key, Bytes value) {
        return new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES);
    }

    public static Bytes meta(String name) {
        return Space.META.key(Bytes.ofOwned(name.getBytes(StandardCharsets.UTF_8)));
    }
}
