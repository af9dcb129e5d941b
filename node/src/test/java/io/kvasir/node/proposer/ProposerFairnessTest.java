package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.bulk.Cuts;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.time.Timers;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.Simulation;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Runs a proposer by hand over an empty partition, with a log that commits on request.
class ProposerFairnessTest {
    private static final KeyspaceId BUSY = KeyspaceId.ofCounter(1);
    private static final KeyspaceId QUIET = KeyspaceId.ofCounter(2);
    private static final long DEADLINE = 2;
    private static final long WAIT_END = 1;
    private static final SystemCommand CUT = SystemCommand.exclusive((_, _, _) -> Cuts.ENTRY);

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Deque<Runnable> diskReads = new ArrayDeque<>();
    private final Set<Bytes> uncached = new HashSet<>();
    private long nanos;
    private final Queue<Runnable> duringComposition = new ArrayDeque<>();
    private final Queue<CompletableFuture<AppendResult>> appended = new ArrayDeque<>();
    private final List<Bytes> entries = new ArrayList<>();
    private final ReplicatedLog log =
            (ReplicatedLog)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {ReplicatedLog.class},
                            (_, method, arguments) ->
                                    switch (method.getName()) {
                                        case "append" -> {
                                            entries.add(Bytes.ofOwned((byte[]) arguments[0]));
                                            yield append();
                                        }
                                        case "hasFullFollower" -> false;
                                        default -> EntryComposer.LARGE_ENTRY_BYTES_MAX;
                                    });
    private final Simulation simulation = new Simulation(new Seed(1));
    private final Timers timers =
            new Timers() {
                @Override
                public void schedule(Duration delay, Runnable action) {
                    simulation.schedule(delay, action);
                }
            };
    private final Proposer proposer =
            new Proposer(
                    log,
                    new EmptyPartition(),
                    pool::add,
                    diskReads::add,
                    new ProposerClock(() -> nanos, () -> 1_000, () -> 1, () -> true, timers),
                    new ProposerMetrics(new SimpleMeterRegistry()),
                    () -> Level.OF_BUILD,
                    new ItemSizeCache(1 << 16));
    private long index;

    private final class EmptyPartition implements LedPartition {
        @Override
        public PartitionState state() {
            Optional.ofNullable(duringComposition.poll()).ifPresent(Runnable::run);
            return PartitionState.initial(new PartitionId(1), Epoch.FIRST, KeyRange.ALL);
        }

        @Override
        public Lookup look(Bytes storeKey, Tier tier) {
            if (!uncached.contains(storeKey)) {
                return Lookup.Absent.INSTANCE;
            }
            assertThat(tier)
                    .as("the proposer's access to an uncached record")
                    .isEqualTo(Tier.CACHE);
            return Lookup.NotCached.INSTANCE;
        }

        @Override
        public Lookup head(Bytes storeKey, Tier tier) {
            if (tier == Tier.DISK) {
                uncached.remove(storeKey);
            }
            return Lookup.Absent.INSTANCE;
        }

        @Override
        public void quarantine(CorruptionException cause) {
            fail(cause);
        }

        @Override
        public void report(Invariant.Violation violation) {
            fail(violation);
        }

        @Override
        public void fail(Throwable cause) {
            throw new AssertionError(cause);
        }
    }

    @BeforeEach
    void lead() {
        proposer.onLeadership(new Leadership(1, Optional.empty(), true));
        runPool();
    }

    @Test
    void writeBehindAnotherTablesFullQueueCommitsInTheFirstEntry() {
        var flood = submit(BUSY, ProposalQueue.OPERATIONS_MAX, 10);
        var quiet = submit(QUIET, 1, 10);

        commitNext();
        assertThat(quiet.resultNow().outcomes().getFirst()).isInstanceOf(WriteOutcome.Done.class);

        while (!flood.isDone()) {
            commitNext();
        }
        List<WriteOutcome> outcomes = flood.resultNow().outcomes();
        assertThat(outcomes.subList(0, outcomes.size() - 1))
                .extracting(outcome -> ((WriteOutcome.Done) outcome).version())
                .isSorted();
        Throttling throttling = ((WriteOutcome.Failed) outcomes.getLast()).throttling().get();
        assertThat(throttling.cause()).isEqualTo(Throttling.Cause.PARTITION_QUEUE);
        assertThat(throttling.keyspace()).isEqualTo(BUSY.value());
    }

    @Test
    void writesShareEntriesWithoutWaitingForEarlierCommits() {
        Duration commit = Duration.ofMillis(40);
        List<Long> latencies = new ArrayList<>();
        for (int millis = 0; millis < 2_000; millis++) {
            long start = simulation.nanoTime();
            nanos = start;
            var _ = submit(BUSY, 1, 10).thenRun(() -> latencies.add(nanos - start));
            for (int tenth = 0; tenth < 10; tenth++) {
                runPool();
                for (var entry = appended.poll(); entry != null; entry = appended.poll()) {
                    var result = entry;
                    simulation.schedule(commit, () -> result.complete(committed()));
                }
                nanos += 100_000;
                simulation.runFor(Duration.ofNanos(100_000));
            }
        }

        assertThat(latencies)
                .hasSizeGreaterThan(1_900)
                .allMatch(each -> each < 1.26 * commit.toNanos());
        assertThat(latencies.size() / index).as("writes per entry").isGreaterThanOrEqualTo(8);
    }

    @Test
    void remembersAnEntryOnlyUntilItHasAResult() {
        var _ = submit(BUSY, 1, 10);
        runPool();
        var _ = submit(QUIET, 1, 20);
        runPool();
        Bytes first = entries.getFirst();
        Entry built = proposer.decode(first);

        assertThat(built).isEqualTo(Entry.decode(first)).isSameAs(proposer.decode(first));
        assertThat(proposer.decode(entries.getLast()))
                .isEqualTo(Entry.decode(entries.getLast()))
                .isNotEqualTo(built);
        commitNext();
        assertThat(proposer.decode(first)).isEqualTo(built).isNotSameAs(built);
    }

    @Test
    void stalledLogGetsABoundedNumberOfEntries() {
        for (int i = 0; i < 1_000; i++) {
            nanos += Duration.ofMillis(100).toNanos();
            var _ = submit(BUSY, 1, 10);
            runPool();
        }

        assertThat(appended).hasSize(32);
    }

    @Test
    void entriesInFlightAreBoundedInBytes() {
        for (int i = 0; i < 20; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            var _ = submit(BUSY, 1, 400_000);
            runPool();
        }

        assertThat(appended).hasSize(8);
    }

    @Test
    void systemCommandsAndWritesTakeTurns() {
        var cuts = IntStream.range(0, 4).mapToObj(_ -> proposer.submit(CUT)).toList();
        var flood = submit(BUSY, 4000, 10);
        var quiet = submit(QUIET, 1, 10);

        commitNext();
        commitNext();
        assertThat(quiet).isCompleted();

        commitNext();
        assertThat(cuts).filteredOn(CompletableFuture::isDone).hasSize(2);
        assertThat(flood).isNotDone();
    }

    @Test
    void exclusiveCommandThatArrivesDuringCompositionWaitsForEarlierEntries() {
        var first = submit(QUIET, 1, 10);
        runPool();
        var ranAlone = new CompletableFuture<Boolean>();
        SystemCommand command =
                SystemCommand.exclusive((_, _, _) -> {
                    ranAlone.complete(first.isDone() && appended.isEmpty());
                    return Cuts.ENTRY;
                });
        duringComposition.add(() -> assertThat(proposer.submit(command)).isNotDone());
        var _ = submit(QUIET, 1, 10);

        commitNext();
        commitNext();

        assertThat(ranAlone).isCompletedWithValue(true);
    }

    @Test
    void systemCommandThatExpiresInTheQueueGetsNoEntry() {
        var first = proposer.submit(CUT, DEADLINE);
        var expired = proposer.submit(CUT, DEADLINE);
        var patient = proposer.submit(CUT);
        runPool();
        nanos = DEADLINE + 1;

        commitNext();
        commitNext();

        assertThat(expired).isCompletedWithValue(false);
        assertThat(first).isCompletedWithValue(true);
        assertThat(patient).isCompletedWithValue(true);
    }

    @Test
    void turnsCountBytes() {
        var large = submit(BUSY, 60, 300_000);
        var quiet = submit(QUIET, 1, 10);

        commitNext();

        assertThat(quiet).isCompleted();
        assertThat(large).isNotDone();
    }

    @Test
    void stepThatEndsATransactionPassesItsOwnTablesFullQueue() {
        var flood = submit(BUSY, ProposalQueue.OPERATIONS_MAX, 10);
        TransactionId id = new TransactionId(key(BUSY, 0), Bytes.utf8("t"), 1, Bytes.utf8("a"));
        var decided = proposer.submit(new TransactionStep.Decide(id, false, List.of()), DEADLINE);

        commitNext();

        assertThat(decided.resultNow().outcome()).isNotInstanceOf(WriteOutcome.Failed.class);
        assertThat(flood).isNotDone();
    }

    @Test
    void releasePassesTheLockToTheOldestWaiterInTheSameEntry() {
        var _ = prepare("holder", 1);
        var second = prepare("second", 1);
        var third = prepare("third", 1);
        runPool();
        release("holder", 1);

        commitNext();
        commitNext();

        assertThat(second.resultNow().outcome()).isInstanceOf(TransactionResult.Accepted.class);
        assertThat(third).isNotDone();

        proposer.onLeadership(new Leadership(2, Optional.empty(), false));
        runPool();
        assertThat(third.resultNow().outcome()).isEqualTo(WriteFailures.notLeader());
    }

    @Test
    void waiterReservesOnlyItsKeysAboveTheAwaitedOne() {
        var _ = prepare("holder", 2);
        var _ = prepare("waiter", 1, 2, 3);
        var below = prepare("below", 1);
        var above = prepare("above", 3);

        commitNext();

        assertThat(below.resultNow().outcome()).isInstanceOf(TransactionResult.Accepted.class);
        assertThat(above).isNotDone();
    }

    @Test
    void waitsAreBoundedInNumberAndTime() {
        var _ = prepare("holder", 1);
        var contenders = IntStream.range(0, 258).mapToObj(i -> prepare("t" + i, 1)).toList();
        runPool();

        nanos = WAIT_END;
        simulation.runFor(Duration.ofMillis(50));
        runPool();
        commitNext();
        assertThat(contenders).filteredOn(each -> !each.isDone()).hasSize(256);
        commitNext();

        assertThat(contenders)
                .allMatch(each -> each.resultNow().outcome() instanceof TransactionResult.Rejected);
    }

    @Test
    void writeOfAnUncachedItemDelaysNoOtherItem() {
        uncached.add(Space.ITEM.key(key(BUSY, 0)));
        var cold = submit(BUSY, 1, 10);
        var warm = submit(QUIET, 1, 10);

        commitNext();
        assertThat(warm).isCompleted();
        assertThat(cold).isNotDone();

        diskReads.remove().run();
        commitNext();
        assertThat(cold.resultNow().outcomes().getFirst()).isInstanceOf(WriteOutcome.Done.class);
    }

    @Test
    void writesOfOneItemKeepTheirOrderWhileItIsLoaded() {
        Bytes item = Space.ITEM.key(key(BUSY, 0));
        uncached.add(item);
        var first = submit(BUSY, 1, 10);
        runPool();
        uncached.remove(item);
        var second = submit(BUSY, 1, 20);
        runPool();
        assertThat(appended).isEmpty();

        diskReads.remove().run();
        commitNext();

        assertThat(first).isCompleted();
        var overwrite = (WriteOutcome.Done) second.resultNow().outcomes().getFirst();
        assertThat(overwrite.oldSizeBytes()).isEqualTo(10);
    }

    @Test
    void transactionLoadsAllItsItemsAtOnce() {
        IntStream.of(1, 2, 3).forEach(item -> uncached.add(Space.ITEM.key(sorted(item))));
        var prepared = prepare("cold", 1, 2, 3);
        runPool();

        assertThat(diskReads).hasSize(3);
        diskReads.reversed().forEach(Runnable::run);
        commitNext();
        assertThat(prepared.resultNow().outcome()).isInstanceOf(TransactionResult.Accepted.class);
    }

    @Test
    void rejectsWritesThatWaitForTheDiskWhenLeadershipEnds() {
        uncached.add(Space.ITEM.key(key(BUSY, 0)));
        var cold = submit(BUSY, 1, 10);
        runPool();

        proposer.onLeadership(new Leadership(2, Optional.empty(), false));
        runPool();
        diskReads.remove().run();
        runPool();

        assertThat(cold.resultNow().outcomes()).containsExactly(WriteFailures.notLeader());
    }

    private CompletableFuture<StepReply> prepare(String name, int... items) {
        var actions =
                Arrays.stream(items)
                        .mapToObj(item ->
                                new TransactionStep.Action(
                                        new WriteCommand(
                                                sorted(item),
                                                Optional.empty(),
                                                new WriteCommand.Change.Delete(),
                                                Optional.empty(),
                                                WriteCommand.ReturnedAttributes.NONE,
                                                false),
                                        false))
                        .toList();
        return proposer.submit(
                new TransactionStep.Prepare(id(name), actions), DEADLINE, new LockWait(WAIT_END));
    }

    private void release(String name, int item) {
        var _ =
                proposer.submit(
                        new TransactionStep.Resolve(
                                id(name), false, List.of(new LockedKey(sorted(item), 0)), 0),
                        DEADLINE);
    }

    private static TransactionId id(String name) {
        return new TransactionId(sorted(0), Bytes.utf8(name), 1, Bytes.utf8(name));
    }

    private static Bytes sorted(int item) {
        return GlobalKey.of(BUSY, Bytes.utf8("k"), Bytes.utf8("s" + item));
    }

    private CompletableFuture<WriteOutcomes> submit(KeyspaceId table, int count, int bytes) {
        var put = new WriteCommand.Change.Put(Bytes.ofOwned(new byte[bytes]), bytes);
        return proposer.submit(
                IntStream.range(0, count)
                        .mapToObj(i ->
                                new WriteCommand(
                                        key(table, i),
                                        Optional.empty(),
                                        put,
                                        Optional.empty(),
                                        WriteCommand.ReturnedAttributes.NONE,
                                        false))
                        .toList(),
                nanos + Duration.ofSeconds(10).toNanos());
    }

    private static Bytes key(KeyspaceId table, int number) {
        return GlobalKey.of(table, Bytes.utf8("k" + number), Bytes.EMPTY);
    }

    private CompletableFuture<AppendResult> append() {
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
        appended.add(result);
        return result;
    }

    private void commitNext() {
        runPool();
        appended.remove().complete(committed());
        runPool();
    }

    private AppendResult committed() {
        return new AppendResult.Committed(
                new LogPosition(1, ++index), Outcome.Applied.WITHOUT_RESULT);
    }

    private void runPool() {
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
    }
}
