package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.LockRecord.Prepared;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The checker of the rules that each log entry must obey, which also records the [ItemHistory].
///
/// A broken rule often has no consequence that a client sees. If TTL deletes a locked item, for
/// example, the transaction usually overwrites it a moment later. So each entry is checked when the
/// first replica applies it, against the items, locks and decisions of the whole cluster:
///
/// - A partition changes only items and locks in its range, and none while it is sealed.
/// - It finds each as the last change has left it, whatever splits and merges came between.
/// - An item's versions increase, and its stored size is right.
/// - A lock is never replaced, and nothing but its transaction changes a locked item.
/// - A transaction commits only while it holds all its locks, and no decision is reversed.
/// - A lock is released with its prepared change if it was committed, and otherwise without.
/// - Tokens and transaction records are kept for ten minutes.
final class LogRules {
    private static final Duration TOKENS_KEPT = Duration.ofMinutes(10);

    private final FeatureRun run;

    /// The applied index from which a partition's entries have not been seen yet.
    private final Map<PartitionId, Long> unseen = new HashMap<>();

    private final Map<Bytes, LockRecord> locks = new HashMap<>();

    /// When the transaction of a lock committed, by the item's key.
    private final Map<Bytes, Long> committedNanos = new HashMap<>();

    private final Map<TransactionId, TransactionRecord.State> decisions = new HashMap<>();

    /// When each token or transaction record was first stored.
    private final Map<Bytes, Long> storedMs = new HashMap<>();

    LogRules(FeatureRun run) {
        this.run = run;
    }

    /// Receives every write to a store, before the store changes.
    void observe(StoreReader store, List<Mutation> mutations) {
        if (mutations.stream()
                .noneMatch(each -> isOfItem(key(each)) || Space.TOKEN.holds(key(each)))) {
            return;
        }
        PartitionState state = state(store);
        if (state.applied().index() >= unseen.getOrDefault(state.partition(), 0L)) {
            unseen.put(state.partition(), state.applied().index() + 1);
            Entry entry = new Entry(store, state);
            mutations.forEach(entry::take);
            entry.end();
        }
    }

    /// The key of a put or a delete; otherwise empty.
    private static Bytes key(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Put put -> put.key();
            case Mutation.Delete delete -> delete.key();
            case Mutation.DeleteRange _ -> Bytes.EMPTY;
        };
    }

    /// Whether a store key is that of a table's item or its lock, and not of an index entry.
    private boolean isOfItem(Bytes storeKey) {
        return (Space.ITEM.holds(storeKey) || Space.TXN.holds(storeKey))
                && run.tables.stream()
                        .anyMatch(table -> table.range.contains(Space.inner(storeKey)));
    }

    private static @Nullable Bytes get(StoreReader store, Bytes key) {
        return store.get(key, Tier.DISK) instanceof Lookup.Found(Bytes value) ? value : null;
    }

    private static PartitionState state(StoreReader store) {
        return Objects.requireNonNull(
                PartitionState.load(
                        key -> get(store, key),
                        range -> {
                            List<Bytes> keys = new ArrayList<>();
                            store.scan(
                                    range, Direction.FORWARD, Tier.DISK, (key, _) -> keys.add(key));
                            return keys;
                        }));
    }

    private static Optional<Item> item(Bytes storeKey, @Nullable Bytes value) {
        return Optional.ofNullable(value)
                .map(stored -> ClusterScenario.attributes(StoredItem.decode(storeKey, stored)));
    }

    /// The check of one entry.
    private final class Entry {
        private final StoreReader store;
        private final PartitionState state;
        private final Set<Bytes> touched = new HashSet<>();

        /// The items that have got their prepared change, and are still locked.
        private final SequencedSet<Bytes> resolved = new LinkedHashSet<>();

        private final List<String> broken = new ArrayList<>();

        Entry(StoreReader store, PartitionState state) {
            this.store = store;
            this.state = state;
        }

        void take(Mutation mutation) {
            Bytes storeKey = key(mutation);
            if (Space.TOKEN.holds(storeKey)) {
                takeToken(storeKey, mutation);
            } else if (isOfItem(storeKey) && isOwn(Space.inner(storeKey))) {
                Bytes key = Space.inner(storeKey);
                if (touched.add(key)) {
                    compareWithModel(key);
                }
                if (Space.ITEM.holds(storeKey)) {
                    takeItem(key, mutation);
                } else if (mutation instanceof Mutation.Put(_, Bytes value)) {
                    LockRecord held = locks.put(key, LockRecord.decode(storeKey, value));
                    require(held == null, "a lock is replaced", key);
                } else {
                    release(key);
                }
            }
        }

        /// A merge copies records from beyond the range, which changes nothing.
        private boolean isOwn(Bytes key) {
            boolean isOwn = state.range().contains(key);
            require(!state.isSealed(), "a sealed partition changes", key);
            require(isOwn || state.merging().isPresent(), "another partition's key changes", key);
            return isOwn;
        }

        private void compareWithModel(Bytes key) {
            Bytes itemKey = Space.ITEM.key(key);
            require(
                    item(itemKey, get(store, itemKey)).equals(run.history.of(key).getLast().item()),
                    "an item has changed outside the log",
                    key);
            require(
                    (get(store, Space.TXN.key(key)) != null) == locks.containsKey(key),
                    "a lock has come or gone outside the log",
                    key);
        }

        private void takeItem(Bytes key, Mutation mutation) {
            Optional<Item> item = Optional.empty();
            long version = mutation instanceof Mutation.Delete delete ? delete.version() : 0;
            if (mutation instanceof Mutation.Put(Bytes storeKey, Bytes value)) {
                StoredItem stored = StoredItem.decode(storeKey, value);
                item = Optional.of(ClusterScenario.attributes(stored));
                version = stored.version();
                require(stored.sizeBytes() == ItemSize.of(item.get()), "a size is wrong", key);
            }
            ItemHistory.State last = run.history.of(key).getLast();
            require(version > last.version(), "an item's version falls to " + version, key);
            LockRecord lock = locks.get(key);
            if (lock != null) {
                require(
                        committedNanos.containsKey(key)
                                && isPrepared(lock, item)
                                && resolved.add(key),
                        "a locked item is changed by something other than its transaction",
                        key);
            }
            Moment now = run.now();
            if (item.isPresent() || last.item().isPresent()) {
                run.history.add(
                        key,
                        new ItemHistory.State(
                                last.number() + 1,
                                last.item(),
                                item,
                                version,
                                committedNanos.getOrDefault(key, now.nanos()),
                                now,
                                item.isEmpty()
                                        && lock == null
                                        && mayExpire(key, last.item().orElseThrow())));
            }
        }

        private boolean mayExpire(Bytes key, Item item) {
            return state.tables().ttlRule(GlobalKey.keyspaceOf(key)).isPresent()
                    && SimulatedTable.isExpired(item, run.nowMs() + Window.CLOCK_ERROR_MS);
        }

        private static boolean isPrepared(LockRecord lock, Optional<Item> item) {
            return switch (lock.prepared()) {
                case Prepared.Put put ->
                        item.equals(
                                Optional.of(
                                        ItemCodec.fromBytes(ItemCodec.toWire(put.attributes()))));
                case Prepared.Delete _ -> item.isEmpty();
                case Prepared.Keep _ -> false;
            };
        }

        private void release(Bytes key) {
            LockRecord lock = locks.remove(key);
            boolean isCommitted = committedNanos.remove(key) != null;
            require(
                    resolved.remove(key)
                            || !isCommitted
                            || (lock != null && lock.prepared() instanceof Prepared.Keep),
                    "a committed lock is released without its change",
                    key);
        }

        private void takeToken(Bytes storeKey, Mutation mutation) {
            if (mutation instanceof Mutation.Put(_, Bytes value)) {
                storedMs.putIfAbsent(storeKey, run.nowMs());
                if (value.array()[Checksum.BYTES] == TransactionRecord.KIND) {
                    decide(TransactionRecord.decode(storeKey, value));
                }
            } else if (state.merging().isEmpty()) {
                long ageMs = run.nowMs() - storedMs.getOrDefault(storeKey, 0L);
                require(ageMs >= TOKENS_KEPT.toMillis(), "a token is deleted early", storeKey);
            }
        }

        private void decide(TransactionRecord record) {
            Bytes home = record.transaction().home();
            if (!state.range().contains(home)) {
                return;
            }
            TransactionRecord.State before = decisions.put(record.transaction(), record.state());
            if (before != null && before != TransactionRecord.State.PENDING) {
                require(before == record.state(), "a transaction's decision is reversed", home);
            } else if (record.state() == TransactionRecord.State.COMMITTED) {
                for (LockedKey each : record.locks()) {
                    LockRecord lock = locks.get(each.key());
                    require(
                            lock != null
                                    && lock.transaction().equals(record.transaction())
                                    && lock.version() == each.version(),
                            "a transaction commits without its lock",
                            each.key());
                    committedNanos.put(each.key(), run.now().nanos());
                }
            }
        }

        private void require(boolean holds, String otherwise, Bytes key) {
            if (!holds) {
                broken.add(otherwise);
                broken.add(
                        "key %s in partition %s after %s, at %s"
                                .formatted(key, state.partition(), state.applied(), run.now()));
                broken.add(
                        "it was in " + run.history.of(key).getLast() + " with " + locks.get(key));
            }
        }

        void end() {
            resolved.forEach(key -> require(false, "a lock outlasts its change", key));
            run.findings.add("log-rules", broken.isEmpty() ? "" : broken.getFirst(), broken);
        }
    }
}
