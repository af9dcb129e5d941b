package io.kvasir.node.feed;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Index;
import io.kvasir.node.feed.IndexFeed.Next;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.proto.Errors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The scheduler of global index feeds for all partitions that this node leads. A few turns run at
/// a time, which bounds memory, and the rest queue. Feeds that failed last, and may be waiting for
/// an unresponsive index partition, get only some of the slots.
public final class IndexFeeder implements IndexBarriers {
    private static final int TURNS_IN_FLIGHT_MAX = 16;
    private static final int FAILING_IN_FLIGHT_MAX = TURNS_IN_FLIGHT_MAX / 2;
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int PAUSE_DOUBLINGS_MAX = 6;
    private static final long MEASURED_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Replicas replicas;
    private final IndexPartitions partitions;
    private final Executor threads;
    private final LongSupplier nanoTime;
    private final Map<Id, Place> places = new TreeMap<>();
    private final Deque<Place> waiting = new ArrayDeque<>();
    private final Semaphore turnsOfSlowParts = new Semaphore(FAILING_IN_FLIGHT_MAX);
    private final LongSupplier logBytesMax;
    private final Duration lag;
    private volatile boolean logIsFull;
    private long measuredNanos;
    private int inFlight;
    private int failingInFlight;

    private record Id(PartitionId partition, KeyspaceId index) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            int byPartition = Long.compare(partition.value(), other.partition.value());
            return byPartition != 0
                    ? byPartition
                    : Integer.compare(index.value(), other.index.value());
        }
    }

    /// A feed's scheduling state, guarded by the feeder.
    private static final class Place {
        private final Id id;
        private final IndexFeed feed;
        private boolean busy;
        private boolean calledAgain;
        private boolean troubled;
        private int failures;
        private long notBeforeNanos;

        Place(Id id, IndexFeed feed, long nowNanos) {
            this.id = id;
            this.feed = feed;
            this.notBeforeNanos = nowNanos;
        }
    }

    /// @param threads runs store reads
    /// @param nanoTime the monotonic clock
    /// @param logBytesMax the disk quota of all change logs on this node while indexes are
    ///   unresponsive; 0 if unknown
    /// @param lag an artificial delay of changes; zero except in tests
    public IndexFeeder(
            Replicas replicas,
            IndexPartitions partitions,
            Executor threads,
            LongSupplier nanoTime,
            LongSupplier logBytesMax,
            Duration lag) {
        this.replicas = replicas;
        this.partitions = partitions;
        this.threads = threads;
        this.nanoTime = nanoTime;
        this.logBytesMax = logBytesMax;
        this.lag = lag;
        this.measuredNanos = nanoTime.getAsLong();
        replicas.onIndexChanges(replica -> feed(replica, true));
    }

    /// Schedules the feeds of all partitions led here. Must be called periodically to retry
    /// failures. Does not block.
    public void sweep() {
        replicas.all().forEach(replica -> feed(replica, false));
        feeds().forEach(feed -> feed.shown().giveUp(nanoTime.getAsLong()));
        measureLog();
    }

    /// Whether a sweep can find work, now or once this node leads its replicas.
    public boolean hasIndexes() {
        return !feeds().isEmpty()
                || replicas.all().stream()
                        .flatMap(replica -> replica.state().tables().rules().values().stream())
                        .anyMatch(rules -> !rules.globalIndexes().isEmpty());
    }

    private synchronized List<IndexFeed> feeds() {
        return places.values().stream().map(place -> place.feed).toList();
    }

    /// Schedules a turn, because none has run if the latest change affected no index.
    @Override
    public synchronized CompletableFuture<Boolean> pass(
            Replica leader, Requirement wanted, long nanosMax) {
        long until = nanoTime.getAsLong() + nanosMax;
        CompletableFuture<Boolean> shown =
                place(leader, wanted.table(), wanted.index())
                        .feed
                        .shown()
                        .reaches(wanted.epoch(), wanted.version(), until);
        if (!shown.isDone()) {
            call(leader, wanted.table(), wanted.index(), true);
        }
        return shown;
    }

    private synchronized void measureLog() {
        long now = nanoTime.getAsLong();
        if (now - measuredNanos >= MEASURED_EVERY_NANOS && !places.isEmpty()) {
            measuredNanos = now;
            long most = logBytesMax.getAsLong();
            logIsFull = most > 0 && logBytes() > most;
        }
    }

    private long logBytes() {
        long bytes = 0;
        for (Replica replica : replicas.all()) {
            try {
                for (KeyRange undelivered : IndexFeeds.unconsumed(replica.state())) {
                    bytes += replica.store().storedBytes(undelivered);
                }
            } catch (StoreClosedException e) {
                // The replica was removed.
            }
        }
        return bytes;
    }

    /// @param changed whether there are new changes for the indexes
    private void feed(Replica replica, boolean changed) {
        if (!replica.leadership().ready()) {
            return;
        }
        for (var each : replica.state().tables().rules().entrySet()) {
            TableRules rules = each.getValue();
            for (Index index : rules.globalIndexes()) {
                call(replica, new KeyspaceId(each.getKey()), index.keyspace(), changed);
            }
        }
    }

    private Place place(Replica replica, KeyspaceId table, KeyspaceId index) {
        Id id = new Id(replica.partition(), index);
        Place place = places.get(id);
        if (place == null || place.feed.replica() != replica) {
            if (place != null) {
                place.feed.shown().end();
            }
            IndexFeed feed =
                    new IndexFeed(
                            replica,
                            table,
                            index,
                            partitions,
                            threads,
                            turnsOfSlowParts,
                            nanoTime,
                            () -> logIsFull,
                            lag.toMillis());
            place = new Place(id, feed, nanoTime.getAsLong());
            places.put(id, place);
        }
        return place;
    }

    private synchronized void call(
            Replica replica, KeyspaceId table, KeyspaceId index, boolean changed) {
        Place place = place(replica, table, index);
        long now = nanoTime.getAsLong();
        if (place.busy) {
            place.calledAgain |= changed;
        } else if ((changed || !place.feed.rests()) && place.notBeforeNanos - now <= 0) {
            place.busy = true;
            waiting.addLast(place);
            start();
        }
    }

    private synchronized void start() {
        for (Place place = next(); place != null; place = next()) {
            inFlight++;
            failingInFlight += place.troubled ? 1 : 0;
            place.calledAgain = false;
            takeTurn(place);
        }
    }

    private void takeTurn(Place place) {
        var _ =
                CompletableFuture.completedFuture(place.feed)
                        .thenComposeAsync(feed -> feed.turn(nanoTime.getAsLong()), threads)
                        .whenComplete((next, failure) -> {
                            if (failure != null) {
                                end(place.feed.replica(), failure);
                            }
                            ended(place, failure == null ? next : Next.END);
                        });
    }

    /// Dequeues the first feed that may run.
    private @Nullable Place next() {
        if (inFlight >= TURNS_IN_FLIGHT_MAX) {
            return null;
        }
        for (Iterator<Place> line = waiting.iterator(); line.hasNext(); ) {
            Place place = line.next();
            place.troubled = place.failures > 0;
            if (!place.troubled || failingInFlight < FAILING_IN_FLIGHT_MAX) {
                line.remove();
                return place;
            }
        }
        return null;
    }

    private synchronized void ended(Place place, Next next) {
        inFlight--;
        failingInFlight -= place.troubled ? 1 : 0;
        place.busy = false;
        switch (next) {
            case MORE -> {
                place.failures = 0;
                again(place);
            }
            case YIELD -> {
                place.failures = 0;
                long now = nanoTime.getAsLong();
                long round = now - place.feed.roundBegunNanos();
                place.notBeforeNanos = now + replicas.pacer().pauseNanos(Priority.NORMAL, round);
            }
            case AGAIN -> again(place);
            case REST -> {
                place.failures = 0;
                if (place.calledAgain) {
                    again(place);
                }
            }
            case PAUSE -> {
                int doublings = Math.min(place.failures++, PAUSE_DOUBLINGS_MAX);
                place.notBeforeNanos = nanoTime.getAsLong() + (PAUSE_NANOS_MIN << doublings);
            }
            case END -> {
                places.remove(place.id, place);
                place.feed.shown().end();
            }
        }
        start();
    }

    private void again(Place place) {
        place.busy = true;
        waiting.addLast(place);
    }

    private static void end(Replica replica, Throwable failure) {
        Throwable cause = Errors.cause(failure);
        switch (cause) {
            case CorruptionException corruption -> replica.quarantine(corruption);
            // The replica was removed, or the node is stopping.
            case StoreClosedException _, RejectedExecutionException _ -> {}
            default -> replica.fail(cause);
        }
    }

    /// The time of the oldest change not yet in an index, in epoch milliseconds; 0 if there is
    /// none.
    public synchronized long behindSinceMs() {
        return places.values().stream()
                .mapToLong(place -> place.feed.behindSinceMs())
                .filter(since -> since > 0)
                .min()
                .orElse(0);
    }

    /// The same for one partition and index.
    public synchronized long behindSinceMs(PartitionId partition, KeyspaceId index) {
        Place place = places.get(new Id(partition, index));
        return place == null ? 0 : place.feed.behindSinceMs();
    }
}
