package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.LogProgress;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.bulk.Cuts;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicatedLog;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Runs a proposer by hand, with commands that have the bugs that its checks must stop.
class EntryInvariantsTest {
    private static final long TERM = 2;
    private static final KeyspaceId TABLE = new KeyspaceId(5);
    private static final KeyspaceId NEXT_TABLE = new KeyspaceId(6);
    private static final Bytes END = GlobalKey.keyspaceRange(new KeyspaceId(7)).start();
    private static final Bytes OWN = GlobalKey.of(TABLE, Bytes.utf8("own"), Bytes.EMPTY);
    private static final Bytes FOREIGN =
            GlobalKey.of(new KeyspaceId(8), Bytes.utf8("secret"), Bytes.EMPTY);

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Queue<CompletableFuture<AppendResult>> appended = new ArrayDeque<>();
    private final List<String> violations = new ArrayList<>();
    private PartitionState state =
            PartitionState.initial(new PartitionId(1), Epoch.FIRST, new KeyRange(Bytes.EMPTY, END));
    private final Proposer proposer =
            new Proposer(
                    log(),
                    new EmptyPartition(),
                    pool::add,
                    pool::add,
                    new ProposerClock(() -> 0, () -> 1_000),
                    new ProposerMetrics(new SimpleMeterRegistry()),
                    () -> Level.OF_BUILD,
                    new ItemSizeCache(1 << 16));

    /// How far the applied version advances by itself whenever the proposer reads it.
    private long versionDrift;

    @BeforeEach
    void lead() {
        proposer.onLeadership(new Leadership(TERM, Optional.empty(), true));
        runPool();
    }

    @Test
    void rejectsExclusiveEntryBesideAnotherAndContinues() {
        var earlier = write();
        var cut = submit(new Misreported());

        assertThat(cut).isCompletedWithValue(false);
        assertThat(violations).singleElement().asString().contains("exclusive-entry");
        assertThat(earlier).isNotDone();
        var later = write();
        commitNext();
        commitNext();
        assertThat(outcome(earlier)).isInstanceOf(WriteOutcome.Done.class);
        assertThat(outcome(later)).isInstanceOf(WriteOutcome.Done.class);
        assertThat(appended).isEmpty();
    }

    @Test
    void rejectsEntryWithVersionBelowTheAppliedOne() {
        Bytes key = Space.ITEM.key(OWN);
        state = state.withProgress(appliedInTerm(TERM));

        assertRejected(
                "version-order", (_, _, _) -> List.of(new Mutation.Put(key, Bytes.utf8("v"))));
    }

    @Test
    void reportsWriteAsRejectedIfEachEvaluationViolatesAnInvariant() {
        state = state.withProgress(appliedInTerm(TERM));
        versionDrift = 1_000_000;

        var write = write();

        assertThat(((WriteOutcome.Failed) outcome(write)).code()).isEqualTo(ErrorCode.REJECTED);
        assertThat(appended).isEmpty();
    }

    @Test
    void acceptsEntryOfDeposedLeaderThatAppliedLaterVersions() {
        state = state.withProgress(appliedInTerm(TERM + 1));

        var _ = write();

        assertThat(violations).isEmpty();
        assertThat(appended).hasSize(1);
    }

    @Test
    void rejectsEpochChangeThatIsNotExclusiveOrSkipsOrRepeatsAnEpoch() {
        SystemCommand next = (seen, _, _) -> Splits.giveUp(seen, Epoch.FIRST);
        assertRejected("epoch-order", next);
        for (Epoch epoch : List.of(Epoch.FIRST, Epoch.FIRST.next().next())) {
            assertRejected(
                    "epoch-order", exclusive(state.in(epoch, KeyRange.ALL).descriptorMutation()));
        }
        assertAppended(SystemCommand.exclusive(next));
    }

    @Test
    void rejectsItemsAndLocksOutsideTheRangeUnlessItIsBeingMerged() {
        SystemCommand put = exclusive(new Mutation.Put(Space.ITEM.key(FOREIGN), Bytes.utf8("v")));
        assertRejected("key-ownership", put);
        assertRejected("key-ownership", exclusive(new Mutation.Delete(LockRecord.key(FOREIGN))));

        var receiving = new Merging.Receiving(new PartitionId(2), new KeyRange(END, null), 1, 0, 0);
        state = state.withMerging(Optional.of(receiving));
        assertAppended(put);
        assertAppended(SystemCommand.exclusive((seen, _, _) -> Merges.abandon(seen, Epoch.FIRST)));
    }

    @Test
    void rejectsRangeDeletionUnlessItsTableIsDropped() {
        KeyRange table = GlobalKey.keyspaceRange(TABLE);
        KeyRange two = new KeyRange(table.start(), GlobalKey.keyspaceRange(NEXT_TABLE).end());
        Mutation items = RangeData.deletion(Space.ITEM.range(table));
        Mutation changes = RangeData.deletion(ChangeRecord.ofTable(TABLE));
        Mutation dropped = PartitionState.droppedMutation(TABLE);

        assertRejected("range-deletion", exclusive(items));
        assertRejected("range-deletion", exclusive(changes));
        assertRejected("range-deletion", exclusive(RangeData.deletion(Space.ITEM.all())));
        assertRejected(
                "range-deletion", exclusive(RangeData.deletion(Space.ITEM.range(two)), dropped));
        assertRejected(
                "range-deletion", exclusive(items, PartitionState.droppedMutation(NEXT_TABLE)));
        assertAppended(exclusive(items, changes, dropped));
    }

    @Test
    void acceptsDropsOfTablesAtAllEdges() {
        state = state.in(Epoch.FIRST, new KeyRange(OWN, null));

        assertAppended(
                SystemCommand.exclusive((seen, _, _) ->
                        Stream.of(0, TABLE.value(), 0xFF, 0xFFFF, -1)
                                .map(KeyspaceId::new)
                                .flatMap(table -> Maintenance.dropKeyspace(seen, table).stream())
                                .toList()));
    }

    /// A command that turns out to be exclusive only when it is evaluated.
    private static final class Misreported implements SystemCommand {
        private boolean isEvaluated;

        @Override
        public List<Mutation> evaluate(
                PartitionState state, long nowMs, Function<Bytes, Bytes> view) {
            isEvaluated = true;
            return Cuts.ENTRY;
        }

        @Override
        public boolean isExclusive() {
            return isEvaluated;
        }
    }

    private static LogProgress appliedInTerm(long term) {
        return new LogProgress(new LogPosition(term, 9), term, 0, Long.MAX_VALUE / 2);
    }

    private static SystemCommand exclusive(Mutation... mutations) {
        return SystemCommand.exclusive((_, _, _) -> List.of(mutations));
    }

    private void assertRejected(String invariant, SystemCommand command) {
        assertThat(submit(command)).isCompletedWithValue(false);
        assertThat(appended).isEmpty();
        assertThat(violations)
                .singleElement()
                .asString()
                .contains("invariant " + invariant)
                .doesNotContain(Bytes.utf8("secret").toHex());
        violations.clear();
    }

    private void assertAppended(SystemCommand command) {
        var done = submit(command);
        assertThat(violations).isEmpty();
        commitNext();
        assertThat(done).isCompletedWithValue(true);
    }

    private CompletableFuture<Boolean> submit(SystemCommand command) {
        var done = proposer.submit(command);
        runPool();
        return done;
    }

    private CompletableFuture<WriteOutcomes> write() {
        var put =
                new WriteCommand(
                        OWN,
                        Optional.empty(),
                        new WriteCommand.Change.Put(Bytes.utf8("v"), 1),
                        Optional.empty(),
                        WriteCommand.ReturnedAttributes.NONE,
                        false);
        var done = proposer.submit(List.of(put), 1);
        runPool();
        return done;
    }

    private static WriteOutcome outcome(CompletableFuture<WriteOutcomes> write) {
        return write.resultNow().outcomes().getFirst();
    }

    private void commitNext() {
        var position = new LogPosition(TERM, 1);
        appended.remove()
                .complete(new AppendResult.Committed(position, Outcome.Applied.WITHOUT_RESULT));
        runPool();
    }

    private void runPool() {
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
    }

    private ReplicatedLog log() {
        return (ReplicatedLog)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ReplicatedLog.class},
                        (_, method, _) ->
                                switch (method.getName()) {
                                    case "append" -> append();
                                    case "hasFullFollower" -> false;
                                    default -> EntryComposer.LARGE_ENTRY_BYTES_MAX;
                                });
    }

    private CompletableFuture<AppendResult> append() {
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
        appended.add(result);
        return result;
    }

    private final class EmptyPartition implements LedPartition {
        @Override
        public PartitionState state() {
            state = state.asOf(state.hybridTime() + versionDrift);
            return state;
        }

        @Override
        public Lookup look(Bytes storeKey, Tier tier) {
            return Lookup.Absent.INSTANCE;
        }

        @Override
        public Lookup head(Bytes storeKey, Tier tier) {
            return Lookup.Absent.INSTANCE;
        }

        @Override
        public void quarantine(CorruptionException cause) {
            fail(cause);
        }

        @Override
        public void report(Invariant.Violation violation) {
            violations.add(violation.getMessage());
        }

        @Override
        public void fail(Throwable cause) {
            throw new AssertionError(cause);
        }
    }
}
