package io.kvasir.node.partition;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ExpiryWalk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A table's TTL, index, stream and log configuration, as replicated in a partition's log. Stored
/// under the table's keyspace as a checksum followed by a `kvasir.internal.v1.TableRules`.
///
/// @param version increases with each change by the control plane
/// @param ttl empty if TTL is disabled
/// @param indexes the indexes to maintain
/// @param keyAttributes the names of the table's key attributes, which every index projects
/// @param feeds the progress of each global index
/// @param sessions the sessions that may write to the keyspace, if it is that of a global index
/// @param streams the table's streams
/// @param bulk the rules for backups, imports and global tables
public record TableRules(
        long version,
        Optional<TtlRule> ttl,
        List<Index> indexes,
        List<String> keyAttributes,
        List<FeedProgress> feeds,
        FeedSessions sessions,
        TableStreams streams,
        BulkRules bulk) {
    static final Bytes PREFIX = PartitionState.meta("rules/");

    /// The rules of a keyspace for which the control plane has assigned none.
    static final TableRules NONE = new TableRules(0, Optional.empty());

    public TableRules {
        indexes = List.copyOf(indexes);
        keyAttributes = List.copyOf(keyAttributes);
        feeds = List.copyOf(feeds);
    }

    /// Creates rules without indexes.
    public TableRules(long version, Optional<TtlRule> ttl) {
        this(version, ttl, List.of());
    }

    /// Creates rules without global indexes.
    public TableRules(long version, Optional<TtlRule> ttl, List<Index> indexes) {
        this(version, ttl, indexes, List.of());
    }

    /// Creates rules as the control plane assigns them, without any index progress.
    public TableRules(
            long version, Optional<TtlRule> ttl, List<Index> indexes, List<String> keyAttributes) {
        this(
                version,
                ttl,
                indexes,
                keyAttributes,
                List.of(),
                FeedSessions.NONE,
                TableStreams.NONE,
                BulkRules.NONE);
    }

    public TableRules with(Optional<TtlRule> other) {
        return new TableRules(
                version, other, indexes, keyAttributes, feeds, sessions, streams, bulk);
    }

    public TableRules with(List<FeedProgress> other) {
        return new TableRules(version, ttl, indexes, keyAttributes, other, sessions, streams, bulk);
    }

    public TableRules with(FeedSessions other) {
        return new TableRules(version, ttl, indexes, keyAttributes, feeds, other, streams, bulk);
    }

    public TableRules with(TableStreams other) {
        return new TableRules(version, ttl, indexes, keyAttributes, feeds, sessions, other, bulk);
    }

    public TableRules with(BulkRules other) {
        return new TableRules(
                version, ttl, indexes, keyAttributes, feeds, sessions, streams, other);
    }

    public List<Index> localIndexes() {
        return indexesWhere(index -> !index.isGlobal());
    }

    private List<Index> indexesWhere(Predicate<Index> test) {
        if (indexes.isEmpty()) {
            return indexes;
        }
        List<Index> some = new ArrayList<>();
        for (Index index : indexes) {
            if (test.test(index)) {
                some.add(index);
            }
        }
        return some;
    }

    boolean isPlain() {
        return ttl.isEmpty()
                && indexes.isEmpty()
                && streams.all().isEmpty()
                && bulk.log().isEmpty()
                && bulk.region().isEmpty();
    }

    /// Whether the partition has yet to write local index pointers for its existing items.
    public boolean lacksPointers() {
        return indexes.stream()
                .anyMatch(index -> !index.isGlobal() && index.state() == Index.State.CREATING);
    }

    /// Sets the state of the local indexes, which is this partition's progress in backfilling them.
    public TableRules withLocalIndexes(Index.State state) {
        List<Index> changed =
                indexes.stream().map(index -> index.isGlobal() ? index : index.in(state)).toList();
        return new TableRules(version, ttl, changed, keyAttributes, feeds, sessions, streams, bulk);
    }

    /// Whether the control plane assigned these rules. It assigns none to an index's own keyspace.
    public boolean isOrdered() {
        return version > 0;
    }

    /// Whether all backfills that the rules require are complete.
    public boolean isSettled() {
        return (ttl.isEmpty() || ttl.get().walk().isEmpty())
                && !lacksPointers()
                && feeds.stream().allMatch(feed -> feed.backfillFrom().isEmpty());
    }

    /// Returns the global indexes that are being maintained.
    public List<Index> globalIndexes() {
        return indexesWhere(index -> index.isGlobal() && index.state() != Index.State.DELETING);
    }

    /// Returns the progress of an index, or empty if the table has no such index.
    public Optional<FeedProgress> feed(KeyspaceId index) {
        for (FeedProgress feed : feeds) {
            if (feed.index().equals(index)) {
                return Optional.of(feed);
            }
        }
        return Optional.empty();
    }

    /// Decodes rules. Those from the control plane carry no progress yet.
    public static TableRules fromWire(io.kvasir.proto.internal.v1.TableRules wire) {
        List<Index> indexes = wire.getIndexesList().stream().map(IndexCodec::fromWire).toList();
        return new TableRules(
                wire.getVersion(),
                wire.hasExpiry() ? Optional.of(fromWire(wire.getExpiry())) : Optional.empty(),
                indexes,
                wire.getKeyAttributesList(),
                wire.getFeedsList().stream().map(FeedProgress::fromWire).toList(),
                FeedSessions.fromWire(wire.getSessionsList()),
                wire.getStreamsCount() == 0
                        ? TableStreams.NONE
                        : new TableStreams(
                                wire.getStreamsList().stream().map(StreamRule::fromWire).toList(),
                                wire.getTrimmed(),
                                wire.getLastTrimmedChanges()),
                BulkRules.fromWire(wire));
    }

    private static TtlRule fromWire(io.kvasir.proto.internal.v1.ExpiryRule wire) {
        ExpiryWalk walk = wire.getWalk();
        return new TtlRule(
                Bytes.utf8(wire.getAttribute()),
                wire.getSince(),
                wire.getReturnsExpired(),
                walk.getDone()
                        ? Optional.empty()
                        : Optional.of(ItemCodec.fromWire(walk.getNext())));
    }

    public io.kvasir.proto.internal.v1.TableRules toWire() {
        var wire = io.kvasir.proto.internal.v1.TableRules.newBuilder().setVersion(version);
        indexes.forEach(index -> wire.addIndexes(IndexCodec.toWire(index)));
        wire.addAllKeyAttributes(keyAttributes);
        feeds.forEach(feed -> wire.addFeeds(feed.toWire()));
        sessions.open().forEach(session -> wire.addSessions(session.toWire()));
        streams.all().forEach(stream -> wire.addStreams(stream.toWire()));
        wire.setTrimmed(streams.trimmed()).setLastTrimmedChanges(streams.lastTrimmedChanges());
        bulk.addTo(wire);
        ttl.ifPresent(rule -> {
            ExpiryWalk.Builder walk = ExpiryWalk.newBuilder().setDone(rule.walk().isEmpty());
            rule.walk().ifPresent(next -> walk.setNext(ItemCodec.toWire(next)));
            wire.getExpiryBuilder()
                    .setAttributeBytes(ItemCodec.toWire(rule.attribute()))
                    .setSince(rule.since())
                    .setReturnsExpired(rule.returnsExpired())
                    .setWalk(walk);
        });
        return wire.build();
    }

    public static Bytes key(KeyspaceId keyspace) {
        return PREFIX.concat(
                Bytes.ofOwned(ByteBuffer.allocate(Integer.BYTES).putInt(keyspace.value()).array()));
    }

    /// Reads a keyspace's rules from a view of the store.
    public static TableRules of(KeyspaceId keyspace, Function<Bytes, @Nullable Bytes> view) {
        Bytes key = key(keyspace);
        Bytes stored = view.apply(key);
        return stored == null ? NONE : decode(key, stored);
    }

    /// Returns the keyspace whose rules a mutation writes or deletes; null for other mutations.
    public static @Nullable KeyspaceId changedBy(Mutation mutation) {
        Bytes key =
                switch (mutation) {
                    case Mutation.Put put -> put.key();
                    case Mutation.Delete delete -> delete.key();
                    case Mutation.DeleteRange _ -> Bytes.EMPTY;
                };
        return Space.META.holds(key) && key.startsWith(PREFIX) ? keyspace(key) : null;
    }

    /// Extracts the table's keyspace from a store key.
    static KeyspaceId keyspace(Bytes key) {
        return new KeyspaceId(ByteBuffer.wrap(key.array()).getInt(key.length() - Integer.BYTES));
    }

    public Mutation.Put mutation(KeyspaceId keyspace) {
        Bytes key = key(keyspace);
        return new Mutation.Put(key, encode(key));
    }

    Bytes encode(Bytes key) {
        byte[] rules = toWire().toByteArray();
        byte[] value = new byte[Checksum.BYTES + rules.length];
        System.arraycopy(rules, 0, value, Checksum.BYTES, rules.length);
        return Checksum.seal(key, value);
    }

    /// @throws CorruptionException if the value is corrupt
    static TableRules decode(Bytes key, Bytes value) {
        byte[] bytes = Checksum.verified(key, value).array();
        try {
            return fromWire(
                    io.kvasir.proto.internal.v1.TableRules.parseFrom(
                            UnsafeByteOperations.unsafeWrap(
                                    bytes, Checksum.BYTES, bytes.length - Checksum.BYTES)));
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptionException("cannot parse the table rules under key " + key, e);
        }
    }
}
