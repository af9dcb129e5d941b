package io.kvasir.node.feed;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Index;
import io.kvasir.node.feed.FeedTurn.Next;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.SweepTrigger;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.proto.Errors;
import io.kvasir.runtime.time.DueQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The scheduler of global index feeds for all partitions that this node leads. A few turns run at
/// a time, which bounds memory, and the rest queue. Feeds that failed last, and may be waiting for
/// an unresponsive index partition, get only some of the slots. A feed runs after a change to its
/// own table or on a timer that it set, so an idle one costs nothing.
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
    private final SweepTrigger changes =
            SweepTrigger.onPut(Space.CHANGE).startingWith(this::tablesToWake);

    /// All feeds, by replica and table. The keys may be read without the lock.
    private final Map<Replica, Map<KeyspaceId, List<Task>>> tasks = new ConcurrentHashMap<>();

    /// The feeds that are not idle.
    private final Map<Id, Task> active = new HashMap<>();

    private final Deque<Task> waiting = new ArrayDeque<>();
    private final Semaphore slowTurnPermits = new Semaphore(FAILING_IN_FLIGHT_MAX);
    private final LongSupplier logBytesMax;
    private final Duration lag;
    private volatile int batchRecordsMax = FeedBatch.RECORDS_MAX;
    private volatile boolean logIsFull;
    private volatile Level sweptLevel;
    private final AtomicLong measuredNanos;
    private int inFlight;
    private int failingInFlight;

    private record Id(PartitionId partition, KeyspaceId index) {}

    /// A feed's scheduling state, guarded by the feeder.
    private static final class Task {
        private final Id id;
        private final KeyspaceId table;
        private final IndexFeed feed;
        private boolean busy;
        private boolean wokenAgain;
        private boolean failing;
        private int failures;
        private long notBeforeNanos;

        /// When the feed's timer fires; empty if it needs none.
        private OptionalLong timerNanos = OptionalLong.empty();

        Task(Id id, KeyspaceId table, IndexFeed feed, long nowNanos) {
            this.table = table;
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
        this.sweptLevel = replicas.level();
        this.measuredNanos = new AtomicLong(nanoTime.getAsLong());
        replicas.onIndexChanges(this::feed);
    }

    /// Makes the batches of later feeds smaller, so that a simulation's few changes fill them.
    public void limitBatches(int recordsMax) {
        batchRecordsMax = recordsMax;
    }

    /// Drops the feeds of removed replicas, and starts those of replicas that predate this feeder.
    /// A new cluster level wakes all feeds, because it can give idle ones work. Does not block.
    public void sweep() {
        Level level = replicas.level();
        if (!level.equals(sweptLevel)) {
            sweptLevel = level;
            for (Replica replica : replicas.all()) {
                tablesToWake(replica).forEach(table -> feed(replica, new KeyspaceId(table)));
            }
        }
        replicas.all().forEach(this::feed);
        synchronized (this) {
            tasks.keySet().removeIf(this::isRemoved);
        }
    }

    private boolean isRemoved(Replica replica) {
        return replicas.get(replica.partition()) != replica;
    }

    /// Wakes the feed if its watermark is behind the required version. A write that affects no
    /// index starts no turn, so the watermark might otherwise never reach that version.
    @Override
    public synchronized CompletableFuture<Boolean> pass(
            Replica leader, Requirement wanted, long nanosMax) {
        Task task = task(leader, wanted.table(), wanted.index());
        CompletableFuture<Boolean> reached =
                task.feed.watermark().reaches(wanted.epoch(), wanted.version());
        if (reached.isDone()) {
            return reached;
        }
        wake(task);
        return leader.timers().completeOnTimeout(reached, false, nanosMax);
    }

    private boolean logIsFull() {
        long now = nanoTime.getAsLong();
        long last = measuredNanos.get();
        if (now - last >= MEASURED_EVERY_NANOS && measuredNanos.compareAndSet(last, now)) {
            long quota = logBytesMax.getAsLong();
            // Check the size of all change records first. It is a cheap upper bound, whereas
            // measuring the unconsumed ones visits every table.
            logIsFull =
                    quota > 0
                            && bytes(_ -> List.of(Space.CHANGE.all())) > quota
                            && bytes(IndexFeeds::unconsumed) > quota;
        }
        return logIsFull;
    }

    private long bytes(Function<PartitionState, List<KeyRange>> ranges) {
        long bytes = 0;
        for (Replica replica : replicas.all()) {
            try {
                for (KeyRange range : ranges.apply(replica.state())) {
                    bytes += replica.store().storedBytes(range);
                }
            } catch (StoreClosedException e) {
                // The replica was removed.
            }
        }
        return bytes;
    }

    /// The tables whose feeds may have to start or end.
    private Set<Integer> tablesToWake(Replica replica) {
        Set<Integer> tables = new TreeSet<>();
        tasks.getOrDefault(replica, Map.of()).keySet().forEach(table -> tables.add(table.value()));
        if (replica.leadership().ready()) {
            tables.addAll(replica.state().tables().rules().keySet());
        }
        return tables;
    }

    private void feed(Replica replica) {
        replica.dueTables(changes).takeDue(DueQueue.NOW).forEach(table -> feed(replica, table));
    }

    /// Also wakes the feeds that are obsolete, whose turn ends them. Followers and tables without a
    /// global index take no lock, because this runs on the apply thread.
    private void feed(Replica replica, KeyspaceId table) {
        List<Index> indexes =
                replica.state()
                        .tables()
                        .rules(table)
                        .filter(_ -> replica.leadership().ready())
                        .map(TableRules::globalIndexes)
                        .orElse(List.of());
        if (indexes.isEmpty() && !tasks.getOrDefault(replica, Map.of()).containsKey(table)) {
            return;
        }
        synchronized (this) {
            indexes.forEach(index -> task(replica, table, index.keyspace()));
            List.copyOf(tasksOf(replica, table)).forEach(this::wake);
        }
    }

    private List<Task> tasksOf(Replica replica, KeyspaceId table) {
        return tasks.getOrDefault(replica, Map.of()).getOrDefault(table, List.of());
    }

    /// Finds or creates the task of an index.
    private Task task(Replica replica, KeyspaceId table, KeyspaceId index) {
        for (Task task : tasksOf(replica, table)) {
            if (task.id.index.equals(index)) {
                return task;
            }
        }
        IndexFeed feed =
                new IndexFeed(
                        replica,
                        table,
                        index,
                        partitions,
                        replicas.pacer(),
                        threads,
                        slowTurnPermits,
                        nanoTime,
                        this::logIsFull,
                        replicas::level,
                        lag.toMillis(),
                        batchRecordsMax);
        Task task = new Task(new Id(replica.partition(), index), table, feed, nanoTime.getAsLong());
        tasks.computeIfAbsent(replica, _ -> new ConcurrentHashMap<>())
                .computeIfAbsent(table, _ -> new ArrayList<>())
                .add(task);
        return task;
    }

    private void wake(Task task) {
        if (task.busy) {
            task.wokenAgain = true;
        } else if (isRemoved(task.feed.replica())) {
            remove(task);
        } else if (task.notBeforeNanos - nanoTime.getAsLong() > 0) {
            wakeAt(task, task.notBeforeNanos);
        } else {
            active.put(task.id, task);
            enqueue(task);
            start();
        }
    }

    /// Sets a task's timer, unless it has an earlier one. The turn that the earlier timer starts
    /// sets the next timer itself.
    private void wakeAt(Task task, long nanos) {
        if (task.timerNanos.isEmpty() || nanos - task.timerNanos.getAsLong() < 0) {
            task.timerNanos = OptionalLong.of(nanos);
            Duration delay = Duration.ofNanos(Math.max(0, nanos - nanoTime.getAsLong()));
            task.feed.replica().timers().schedule(delay, () -> onTimer(task, nanos));
        }
    }

    private synchronized void onTimer(Task task, long nanos) {
        if (task.timerNanos.equals(OptionalLong.of(nanos))) {
            task.timerNanos = OptionalLong.empty();
            wake(task);
        }
    }

    private synchronized void start() {
        for (Task task = next(); task != null; task = next()) {
            inFlight++;
            failingInFlight += task.failing ? 1 : 0;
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
        for (Iterator<Task> queue = waiting.iterator(); queue.hasNext(); ) {
            Task task = queue.next();
            task.failing = task.failures > 0;
            if (!task.failing || failingInFlight < FAILING_IN_FLIGHT_MAX) {
                queue.remove();
                return task;
            }
        }
        return null;
    }

    private synchronized void ended(Task task, Next next) {
        inFlight--;
        failingInFlight -= task.failing ? 1 : 0;
        task.busy = false;
        if (isRemoved(task.feed.replica())) {
            remove(task);
        } else {
            schedule(task, next, nanoTime.getAsLong());
        }
        start();
    }

    private void schedule(Task task, Next next, long now) {
        if (next != Next.RETRY && next != Next.BACK_OFF) {
            task.failures = 0;
        }
        switch (next) {
            case CONTINUE, RETRY -> enqueue(task);
            case YIELD -> {
                long round = now - task.feed.roundBegunNanos();
                pause(task, now + replicas.pacer().pauseNanos(Priority.NORMAL, round));
            }
            case BACK_OFF ->
                    pause(
                            task,
                            now
                                    + (PAUSE_NANOS_MIN
                                            << Math.min(task.failures++, PAUSE_DOUBLINGS_MAX)));
            case WAIT -> unlessWoken(task, () -> wakeAt(task, now + task.feed.waitNanos(now)));
            case IDLE -> unlessWoken(task, () -> active.remove(task.id, task));
            case END -> unlessWoken(task, () -> remove(task));
        }
    }

    /// Lets a task wait or end, unless it was woken during its turn. It then gets another turn,
    /// because the last one may have missed the change, and nothing would wake it again.
    private void unlessWoken(Task task, Runnable action) {
        if (task.wokenAgain) {
            enqueue(task);
        } else {
            action.run();
        }
    }

    private void pause(Task task, long untilNanos) {
        task.notBeforeNanos = untilNanos;
        wakeAt(task, untilNanos);
    }

    private void enqueue(Task task) {
        task.busy = true;
        waiting.addLast(task);
    }

    private void remove(Task task) {
        task.timerNanos = OptionalLong.empty();
        active.remove(task.id, task);
        Map<KeyspaceId, List<Task>> tables = tasks.get(task.feed.replica());
        if (tables != null) {
            tables.computeIfPresent(
                    task.table, (_, all) -> all.remove(task) && all.isEmpty() ? null : all);
        }
        task.feed.watermark().end();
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
        return active.values().stream()
                .mapToLong(task -> task.feed.behindSinceMs())
                .filter(since -> since > 0)
                .min()
                .orElse(0);
    }

    /// The same for one partition and index.
    public synchronized long behindSinceMs(PartitionId partition, KeyspaceId index) {
        Task task = active.get(new Id(partition, index));
        return task == null ? 0 : task.feed.behindSinceMs();
    }

    /// The partition's tables with an index that lacks a change.
    public synchronized List<KeyspaceId> laggingTables(PartitionId partition) {
        return active.values().stream()
                .filter(task ->
                        task.id.partition.equals(partition) && task.feed.behindSinceMs() > 0)
                .map(task -> task.table)
                .toList();
    }
}
