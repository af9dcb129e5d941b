package io.kvasir.routing.execute;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.ListLocksResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.execute.call.LockSettler;
import io.kvasir.routing.execute.call.PartitionCalls;
import io.kvasir.routing.execute.call.RetrySchedule;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.routing.session.SessionToken;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The entry point for key reads and writes, and the state that all runs of requests share.
public final class Execution {
    /// The size above which a partition's part of a batch is split into several requests.
    static final long GROUP_BYTES_MAX = 4L * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(Execution.class);

    private final PartitionCalls calls;
    private final CommittedItems committed;
    private final Network network;
    private final Backoff backoff;
    private final AttemptTimeouts timeouts;
    private final ScheduledExecutorService timer;
    private final RoutingEvents events;
    private final RandomGenerator random;

    /// @param zone the caller's zone; if empty, all nodes count as local
    public Execution(
            MapCache cache,
            StorageNodes nodes,
            String zone,
            Backoff backoff,
            AttemptTimeouts timeouts,
            ScheduledExecutorService timer,
            RoutingEvents events,
            LongSupplier nanoTime,
            RandomGenerator random) {
        this.calls = new PartitionCalls(cache, nodes, zone, events, nanoTime, random);
        this.committed = new CommittedItems(timer, nodes.network());
        this.network = nodes.network();
        this.backoff = backoff;
        this.timeouts = timeouts;
        this.timer = timer;
        this.events = events;
        this.random = random;
    }

    /// Executes each write independently. Outcomes are in the order of the writes.
    public CompletableFuture<List<KeyWriteOutcome>> write(
            List<KeyWrite> writes, Deadline deadline) {
        return write(writes, Allowance.UNLIMITED, deadline);
    }

    /// @param allowance the memory for returned attributes
    public CompletableFuture<List<KeyWriteOutcome>> write(
            List<KeyWrite> writes, Allowance allowance, Deadline deadline) {
        return new WriteRun(this, writes, deadline).run(allowance);
    }

    /// Reads each key independently. Outcomes are in the order of the reads.
    public CompletableFuture<List<ReadOutcome>> read(List<KeyRead> reads, Deadline deadline) {
        int itemBytesMax = reads.isEmpty() ? 0 : reads.getFirst().options().allowance().partBytes();
        return read(reads, itemBytesMax, item -> true, deadline);
    }

    /// Like the other `read`, for a caller that may have no space for all items.
    ///
    /// @param itemBytesMax larger items are fetched by a second request; 0 for no limit
    /// @param isWanted tests each item once, on any thread. If it is false for a larger item, the
    ///   read fails as throttled
    public CompletableFuture<List<ReadOutcome>> read(
            List<KeyRead> reads,
            int itemBytesMax,
            Predicate<StoredItem> isWanted,
            Deadline deadline) {
        ReadRun run = ReadRun.of(this, reads, itemBytesMax, isWanted, deadline);
        if (committed.isEmpty() || reads.isEmpty() || isStrong(reads.getFirst().options())) {
            return run.run();
        }
        List<KeyRange> ranges =
                reads.stream()
                        .map(read -> new KeyRange(read.key(), read.key().successor()))
                        .toList();
        return committed.inPlace(ranges, deadline).thenCompose(inPlace -> run.run());
    }

    /// The partitions that hold everything a session has read and written; empty if unknown.
    public Optional<List<Partition>> touched(SessionToken session) {
        return session.touched(cache().map()::published);
    }

    /// Strong reads check locks, so they never miss a committed transaction.
    public static boolean isStrong(ReadOptions options) {
        return options.consistency() == Consistency.STRONG;
    }

    /// Sets the resolver for locks that strong reads encounter. Until it is set, such reads fail.
    public void settleLocksWith(LockSettler settler) {
        calls.settleWith(settler);
    }

    /// Lists the locks and unfinished transaction records of all nodes that respond.
    public CompletableFuture<List<ListLocksResponse>> locksOlderThan(
            Duration age, Deadline deadline) {
        return calls.locksOlderThan(age, deadline);
    }

    public PartitionCalls calls() {
        return calls;
    }

    public Network network() {
        return network;
    }

    public CommittedItems committed() {
        return committed;
    }

    public MapCache cache() {
        return calls.cache();
    }

    public RetrySchedule newRetrySchedule() {
        return new RetrySchedule(backoff, random);
    }

    public AttemptTimeouts timeouts() {
        return timeouts;
    }

    /// Runs `next` after a delay.
    ///
    /// @return false if the core is closing and `next` will not run
    public boolean after(long pauseNanos, Runnable next) {
        try {
            var unused = timer.schedule(network.continued(next), pauseNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException closing) {
            return false;
        }
    }

    public RoutingEvents events() {
        return events;
    }

    /// Logs a bug, and returns the failure that the caller receives for it.
    RequestFailure internalError(Throwable thrown) {
        Throwable bug = Errors.cause(thrown);
        LOG.error("A request failed with an internal error in the routing core", bug);
        return RequestFailure.of(ErrorCode.INTERNAL, "internal error: " + bug.getClass().getName());
    }

    /// Converts a failure to the exception that the caller receives.
    public RequestFailedException failure(Throwable thrown) {
        return Errors.cause(thrown) instanceof RequestFailedException failed
                ? failed
                : new RequestFailedException(internalError(thrown));
    }
}
