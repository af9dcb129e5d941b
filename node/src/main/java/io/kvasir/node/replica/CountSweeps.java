package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.count.Counts.Recount;
import io.kvasir.node.partition.count.LocalIndexSizes;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.runtime.time.DueQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// A sweeper that enables item counting on leaders and corrects uncertain counts by scanning
/// tables. Scans are paced, and one table's take at most a fiftieth of the time. Blocks on disk
/// I/O; single-threaded.
final class CountSweeps {
    private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int PAUSE_OF_TABLE = 50;

    /// The attempts to start a scan between two log entries.
    private static final int BEGINNINGS_MAX = 100;

    private static final SweepTrigger UNSURE =
            SweepTrigger.onPut(
                            Space.COUNT,
                            count ->
                                    isUnsure(count.key(), count.value())
                                            ? DueQueue.NOW
                                            : DueQueue.NEVER)
                    .startingWith(CountSweeps::unsureTables);

    private final LongSupplier nanos;
    private final Map<Table, Long> due = new HashMap<>();
    private final Map<PartitionId, Epoch> searched = new HashMap<>();
    private final BackgroundPacer pacer;

    private record Table(PartitionId partition, KeyspaceId keyspace) {}

    /// @param nanos the monotonic clock
    CountSweeps(LongSupplier nanos, BackgroundPacer pacer) {
        this.nanos = nanos;
        this.pacer = pacer;
    }

    /// Does the work that is due in a partition that this node leads.
    void sweep(Replica replica) {
        PartitionState state = replica.state();
        if (!state.tables().counted()) {
            if (!state.isSealed()) {
                var _ =
                        replica.proposer()
                                .submit(
                                        SystemCommand.exclusive(
                                                (now, nowMs, view) -> Counts.begin(now)));
            }
            return;
        }
        if (!state.epoch().equals(searched.get(state.partition())) && areKnown(replica, state)) {
            searched.put(state.partition(), state.epoch());
        }
        BackgroundPacer.Task task = pacer.begin(Priority.LOW);
        replica.dueTables(UNSURE).runDue(nanos.getAsLong(), table -> recount(replica, table, task));
    }

    private static boolean isUnsure(Bytes key, Bytes count) {
        return TableCount.decode(key, count).unsure() > 0;
    }

    private static List<Integer> unsureTables(Replica replica) {
        return unsureTables(replica, replica.state().range());
    }

    private static List<Integer> unsureTables(Replica replica, KeyRange range) {
        return Counts.sum(records(replica.store(), range)).entrySet().stream()
                .filter(count -> count.getValue().unsure() > 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Drops the state of all other partitions, and the pauses that have ended.
    void retain(Set<PartitionId> held) {
        searched.keySet().retainAll(held);
        long now = nanos.getAsLong();
        due.values().removeIf(time -> time - now <= 0);
    }

    /// Finds tables with no writes since counting was enabled, and marks them for a recount.
    ///
    /// @return whether there are none
    private static boolean areKnown(Replica replica, PartitionState state) {
        boolean all = true;
        SequencedMap<Bytes, Bytes> records = records(replica.store(), state.range());
        Optional<KeyRange> left = Optional.of(state.range());
        while (left.isPresent()) {
            Optional<KeyspaceId> next = firstTable(replica.store(), left.get());
            if (next.isPresent() && !Counts.isKnown(state, next.get(), records)) {
                all = false;
                KeyspaceId table = next.get();
                var _ =
                        replica.proposer()
                                .submit((now, nowMs, view) -> Counts.suspect(now, table, view));
            }
            left = next.flatMap(table -> behind(state.range(), table));
        }
        return all;
    }

    private static Optional<KeyspaceId> firstTable(PartitionStore store, KeyRange range) {
        Bytes[] found = new Bytes[1];
        store.scan(
                Space.ITEM.range(range),
                Direction.FORWARD,
                Tier.DISK,
                (key, value) -> {
                    found[0] = key;
                    return false;
                });
        return Optional.ofNullable(found[0]).map(key -> GlobalKey.keyspaceOf(Space.inner(key)));
    }

    private static Optional<KeyRange> behind(KeyRange owned, KeyspaceId table) {
        return Optional.ofNullable(GlobalKey.keyspaceRange(table).end())
                .map(end -> owned.intersection(new KeyRange(end, null)));
    }

    /// @return when to check the table again, because a recount can fail
    private long recount(Replica replica, KeyspaceId keyspace, BackgroundPacer.Task task) {
        Table table = new Table(replica.partition(), keyspace);
        long begunNanos = nanos.getAsLong();
        long pausedUntil = due.getOrDefault(table, begunNanos);
        if (begunNanos - pausedUntil < 0) {
            return pausedUntil;
        }
        KeyRange owned = replica.state().range().intersection(GlobalKey.keyspaceRange(keyspace));
        if (owned == null || unsureTables(replica, owned).isEmpty()) {
            return DueQueue.NEVER;
        }
        Optional<Recount> found = look(replica, keyspace, task::pause);
        long endedNanos = nanos.getAsLong();
        // The pause is a multiple of the scan's duration. An abandoned scan gets only the minimum,
        // or a large table would wait hours for its next attempt.
        long tookNanos = found.isPresent() ? endedNanos - begunNanos : 0;
        long nextNanos = endedNanos + Math.max(PAUSE_MIN_NANOS, PAUSE_OF_TABLE * tookNanos);
        due.put(table, nextNanos);
        if (found.isPresent()) {
            Recount seen = found.get();
            var _ =
                    replica.proposer()
                            .submit((state, nowMs, view) -> Counts.recount(state, seen, view));
        }
        return nextNanos;
    }

    /// Scans a table's items as of a point between two entries; empty if the partition holds none
    /// of its range or was too busy.
    ///
    /// @param pause is called after each item, and returns false to give up
    static Optional<Recount> look(Replica replica, KeyspaceId keyspace, BooleanSupplier pause) {
        for (int attempt = 0; attempt < BEGINNINGS_MAX; attempt++) {
            PartitionState state = replica.state();
            KeyRange owned = state.range().intersection(GlobalKey.keyspaceRange(keyspace));
            if (owned == null) {
                return Optional.empty();
            }
            SequencedMap<Bytes, Bytes> records = records(replica.store(), owned);
            SnapshotScan look = new SnapshotScan(replica, state, pause);
            replica.store()
                    .scan(Space.ITEM.range(owned), Direction.FORWARD, Tier.BULK, look::visit);
            if (look.abandoned) {
                break;
            }
            if (look.isOfOneMoment()) {
                return Optional.of(
                        new Recount(
                                keyspace,
                                state.epoch(),
                                records,
                                look.items,
                                look.bytes,
                                look.indexes));
            }
        }
        return Optional.empty();
    }

    /// A scan of one store snapshot, taken before the first visit. The snapshot matches the state
    /// if no further entry had started to apply by then.
    private static final class SnapshotScan {
        private final Replica replica;
        private final PartitionState state;
        private final BooleanSupplier pause;
        private boolean abandoned;
        private boolean begun;
        private boolean late;
        private long items;
        private long bytes;
        private LocalIndexSizes indexes = LocalIndexSizes.NONE;

        SnapshotScan(Replica replica, PartitionState state, BooleanSupplier pause) {
            this.pause = pause;
            this.replica = replica;
            this.state = state;
        }

        boolean visit(Bytes key, Bytes value) {
            if (!begun) {
                begin();
            }
            items++;
            bytes += StoredItem.sizeBytes(value);
            indexes = indexes.plus(LocalIndexSizes.of(state.tables(), key, value));
            // Give up if the replica no longer leads: it may have been removed, and the scan would
            // keep its files on the disk. A new epoch would void the result.
            abandoned =
                    !replica.leadership().ready()
                            || !replica.state().epoch().equals(state.epoch())
                            || !pause.getAsBoolean();
            return !late && !abandoned;
        }

        private void begin() {
            begun = true;
            late = replica.visibleIndex() != state.applied().index();
        }

        boolean isOfOneMoment() {
            if (!begun) {
                begin();
            }
            return !late;
        }
    }

    /// The stored count records of a range.
    static SequencedMap<Bytes, Bytes> records(PartitionStore store, KeyRange range) {
        SequencedMap<Bytes, Bytes> records = new TreeMap<>();
        store.scan(
                Counts.place(range),
                Direction.FORWARD,
                Tier.DISK,
                (key, value) -> {
                    records.put(key, value);
                    return true;
                });
        return records;
    }
}
