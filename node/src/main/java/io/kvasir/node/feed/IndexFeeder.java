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
    private final Map<Id, Task> tasks = new TreeMap<>();
    private final Deque<Task> waiting = new ArrayDeque<>();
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
    private static final class Task {
        private final Id id;
        private final IndexFeed feed;
        private boolean busy;
        private boolean wokenAgain;
        private boolean troubled;
        private int failures;
        private long notBeforeNanos;

        Task(Id id, IndexFeed feed, long nowNanos) {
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
        feeds().forEach(feed -> feed.watermark().giveUp(nanoTime.getAsLong()));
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
        return tasks.values().stream().map(task -> task.feed).toList();
    }

    /// Schedules a turn, because none has run if the latest change affected no index.
    @Override
    public synchronized CompletableFuture<Boolean> pass(
            Replica leader, Requirement wanted, long nanosMax) {
        long until = nanoTime.getAsLong() + nanosMax;
        CompletableFuture<Boolean> reached =
                task(leader, wanted.table(), wanted.index())
                        .feed
                        .watermark()
                        .reaches(wanted.epoch(), wanted.version(), until);
        if (!reached.isDone()) {
            wake(leader, wanted.table(), wanted.index(), true);
        }
        return reached;
    }

    private synchronized void measureLog() {
        long now = nanoTime.getAsLong();
        if (now - measuredNanos >= MEASURED_EVERY_NANOS && !tasks.isEmpty()) {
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
                wake(replica, new KeyspaceId(each.getKey()), index.keyspace(), changed);
            }
        }
    }

    private Task task(Replica replica, KeyspaceId table, KeyspaceId index) {
        Id id = new Id(replica.partition(), index);
        Task task = tasks.get(id);
        if (task == null || task.feed.replica() != replica) {
            if (task != null) {
                task.feed.watermark().end();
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
            task = new Task(id, feed, nanoTime.getAsLong());
            tasks.put(id, task);
        }
        return task;
    }

    private synchronized void wake(
            Replica replica, KeyspaceId table, KeyspaceId index, boolean changed) {
        Task task = task(replica, table, index);
        long now = nanoTime.getAsLong();
        if (task.busy) {
            task.wokenAgain |= changed;
        } else if ((changed || !task.feed.isIdle()) && task.notBeforeNanos - now <= 0) {
            task.busy = true;
            waiting.addLast(task);
            start();
        }
    }

    private synchronized void start() {
        for (Task task = next(); task != null; task = next()) {
            inFlight++;
            failingInFlight += task.troubled ? 1 : 0;
            task.wokenAgain = false;
            takeTurn(task);
        }
    }

    private void takeTurn(Task task) {
        var _ =
                CompletableFuture.completedFuture(task.feed)
                        .thenComposeAsync(feed -> feed.turn(nanoTime.getAsLong()), threads)
                        .whenComplete((next, failure) -> {
                            if (failure != null) {
                                end(task.feed.replica(), failure);
                            }
                            ended(task, failure == null ? next : Next.END);
                        });
    }

    /// Dequeues the first feed that may run.
    private @Nullable Task next() {
        if (inFlight >= TURNS_IN_FLIGHT_MAX) {
            return null;
        }
        for (Iterator<Task> line = waiting.iterator(); line.hasNext(); ) {
            Task task = line.next();
            task.troubled = task.failures > 0;
            if (!task.troubled || failingInFlight < FAILING_IN_FLIGHT_MAX) {
                line.remove();
                return task;
            }
        }
        return null;
    }

    private synchronized void ended(Task task, Next next) {
        inFlight--;
        failingInFlight -= task.troubled ? 1 : 0;
        task.busy = false;
        switch (next) {
            case MORE -> {
                task.failures = 0;
                again(task);
            }
            case YIELD -> {
                task.failures = 0;
                long now = nanoTime.getAsLong();
                long round = now - task.feed.roundBegunNanos();
                task.notBeforeNanos = now + replicas.pacer().pauseNanos(Priority.NORMAL, round);
            }
            case AGAIN -> again(task);
            case IDLE -> {
                task.failures = 0;
                if (task.wokenAgain) {
                    again(task);
                }
            }
            case BACK_OFF -> {
                int doublings = Math.min(task.failures++, PAUSE_DOUBLINGS_MAX);
                task.notBeforeNanos = nanoTime.getAsLong() + (PAUSE_NANOS_MIN << doublings);
            }
            case END -> {
                tasks.remove(task.id, task);
                task.feed.watermark().end();
            }
        }
        start();
    }

    private void again(Task task) {
        task.busy = true;
        waiting.addLast(task);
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
        return tasks.values().stream()
                .mapToLong(task -> task.feed.behindSinceMs())
                .filter(since -> since > 0)
                .min()
                .orElse(0);
    }

    /// The same for one partition and index.
    public synchronized long behindSinceMs(PartitionId partition, KeyspaceId index) {
        Task task = tasks.get(new Id(partition, index));
        return task == null ? 0 : task.feed.behindSinceMs();
    }
}
