package io.kvasir.node.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.TokenRecord;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader;
import io.kvasir.replication.LogPosition;
import io.kvasir.runtime.time.Timers;
import io.kvasir.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Tests of one replica in simulated time. Every deletion is checked against the record's real age.
class TokenTrackerTest {
    private static final long VALID_MS = Maintenance.REMEMBERED_MS;
    private static final long SWEEP_MS = 10_000;
    private static final int RETAINED_SWEEPS = (int) (VALID_MS / SWEEP_MS);
    private static final int MEMORY_BYTES = 1 << 20;
    private static final Bytes END = Bytes.utf8("m");

    private final TreeMap<Bytes, Bytes> records = new TreeMap<>();
    private final Map<Bytes, Long> writtenAtMs = new HashMap<>();
    private final Semaphore memory = new Semaphore(MEMORY_BYTES);
    private long realMs;
    private final TokenTracker tracker =
            new TokenTracker(
                    () -> realMs * 1_000_000, memory, new BackgroundPacer(() -> 0, Timers.SYSTEM));
    private PartitionState state =
            PartitionState.asFormed(
                    new PartitionId(1), Epoch.FIRST, new KeyRange(Bytes.EMPTY, END));
    private long clockErrorMs;
    private long term = 1;
    private boolean commits = true;
    private Runnable beforeEvaluation = () -> {};
    private int written;
    private int reads;
    private int entries;

    @Test
    void readsNoTokenBeforeItExpires() {
        sweep(1);
        writeTokens(500);
        sweep(RETAINED_SWEEPS - 1);
        writeTokens(300);
        assertThat(reads).isZero();
        assertThat(entries).isZero();

        sweep(10);
        assertThat(records).hasSize(300);
        assertThat(reads).isEqualTo(500);
        assertThat(entries).isEqualTo(5);
    }

    @Test
    void spreadsABurstOverSweeps() {
        sweep(1);
        writeTokens(ExpirySchedule.TAKEN_MAX + 1);
        sweep(RETAINED_SWEEPS + 1);
        assertThat(records.size()).isOne();
        sweep(1);
        assertThat(records).isEmpty();
    }

    @Test
    void scansInheritedTokensOnce() {
        writeTokens(TokenSweep.PIECE_KEYS_MAX + 7);
        sweep(RETAINED_SWEEPS - 1);
        assertThat(reads).isEqualTo(written);
        sweep(2);
        assertThat(records).isEmpty();
        assertThat(memory.availablePermits()).isEqualTo(MEMORY_BYTES);
    }

    @Test
    void withoutMemoryReadsInProportionToDeletions() {
        memory.drainPermits();
        for (int i = 0; i < 10 * RETAINED_SWEEPS; i++) {
            writeTokens(10);
            sweep(1);
            assertThat(records.size()).isLessThan(14 * RETAINED_SWEEPS);
        }
        assertThat(reads).isLessThan(5 * (written - records.size()));
    }

    @Test
    void deletesOneUnlistedTokenAmongManyListed() {
        sweep(1);
        memory.drainPermits();
        writeTokens(1);
        Bytes unlisted = records.firstKey();
        memory.release(MEMORY_BYTES);
        for (int i = 0; i < 2 * RETAINED_SWEEPS + 3; i++) {
            writeTokens(1);
            sweep(1);
        }
        assertThat(records).doesNotContainKey(unlisted);
    }

    @Test
    void expiresTokensAlthoughNoLeaderLasts() {
        writeTokens(5);
        for (int i = 0; i <= RETAINED_SWEEPS; i++) {
            term++;
            sweep(1);
        }
        assertThat(records).isEmpty();
    }

    @Test
    void retainsTokensUnderAnyClockAndThenDeletesAll() {
        Seeds.each(
                10,
                seed -> {
                    RandomGenerator random = seed.random("history");
                    for (int step = 0; step < 300; step++) {
                        switch (random.nextInt(30)) {
                            case 0, 1, 2 -> {
                                term++;
                                clockErrorMs = random.nextLong(-2 * VALID_MS, 2 * VALID_MS);
                            }
                            case 3 -> {
                                store(token(nowMs() - 5 * VALID_MS));
                                tracker.onLoaded();
                                term++;
                            }
                            case 4 -> apply(token(nowMs() - random.nextLong(2 * VALID_MS)));
                            default -> writeTokens(random.nextInt(3));
                        }
                        commits = random.nextInt(5) > 0;
                        realMs += random.nextInt(7_000);
                        sweep(random.nextInt(8));
                    }
                    commits = true;
                    sweep(6 * RETAINED_SWEEPS);
                    assertThat(records).isEmpty();
                    assertThat(memory.availablePermits()).isEqualTo(MEMORY_BYTES);
                });
    }

    @Test
    void sparesARecordThatAnEntryInFlightRenews() {
        TransactionRecord aborted = TransactionRecord.aborted(id(1), 0, nowMs(), List.of());
        apply(put(aborted));
        beforeEvaluation = () -> store(put(aborted.finishedAt(nowMs())));
        sweep(RETAINED_SWEEPS + 5);
        assertThat(entries).isOne();
        assertThat(records).hasSize(1);
    }

    @Test
    void postponesDeletionsDuringAMerge() {
        PartitionState alone = state;
        List<Mutation> begin =
                Merges.begin(state, Epoch.FIRST, new PartitionId(2), new KeyRange(END, null), 1);
        writeTokens(1);
        beforeEvaluation =
                () ->
                        state =
                                alone.after(
                                        new LogPosition(2, 2),
                                        new Entry(2, 1, 0, Epoch.FIRST, 7, begin),
                                        _ -> 0);
        sweep(RETAINED_SWEEPS + 5);
        assertThat(records).hasSize(1);

        beforeEvaluation = () -> {};
        state = alone;
        sweep(1);
        assertThat(records).isEmpty();
    }

    @Test
    void findsAbandonedTransactionsWithoutReadingOthers() {
        apply(put(pending(1)));
        sweep(1);
        apply(put(pending(2)));
        apply(put(pending(3)));
        finish(id(3));
        writeTokens(100);
        reads = 0;
        sweep(1);
        assertThat(tracker.abandoned()).containsExactly(id(1), id(2));
        assertThat(reads).isEqualTo(2);

        finish(id(1));
        sweep(3 * RETAINED_SWEEPS);
        assertThat(tracker.abandoned()).containsExactly(id(2));
        assertThat(records).hasSize(1);
    }

    @Test
    void findsMoreAbandonedTransactionsThanFitWhileSomeAreStuck() {
        int count = UnfinishedRecords.KEYS_MAX + 500;
        sweep(1);
        for (int i = 0; i < count; i++) {
            apply(put(pending(i)));
        }
        sweep(1);
        Set<TransactionId> found = new HashSet<>(tracker.abandoned());
        assertThat(found).hasSize(UnfinishedRecords.REPORTED_MAX);
        for (int i = 0; i < 15; i++) {
            sweep(1);
            tracker.abandoned().stream().filter(found::add).forEach(this::finish);
        }
        assertThat(found.size()).isEqualTo(count);
    }

    @Test
    void closedTrackerHoldsNoMemory() {
        writeTokens(5);
        sweep(1);
        assertThat(memory.availablePermits()).isLessThan(MEMORY_BYTES);
        tracker.close();
        sweep(1);
        assertThat(memory.availablePermits()).isEqualTo(MEMORY_BYTES);
    }

    private long nowMs() {
        return 1_000_000_000 + realMs + clockErrorMs;
    }

    private void writeTokens(int count) {
        for (int i = 0; i < count; i++) {
            apply(token(nowMs()));
        }
    }

    private Mutation.Put token(long datedMs) {
        Bytes key = TokenRecord.key(Bytes.utf8("item"), "t" + written++);
        WriteOutcome outcome = new WriteOutcome.Done(1, 0, 1, Optional.empty());
        return new Mutation.Put(key, new TokenRecord(0, datedMs + VALID_MS, outcome).encode(key));
    }

    private static TransactionId id(int number) {
        return new TransactionId(Bytes.utf8("item"), Bytes.utf8("x" + number), 1, Bytes.utf8("a"));
    }

    private TransactionRecord pending(int number) {
        return new TransactionRecord(
                id(number),
                TransactionRecord.State.PENDING,
                false,
                0,
                1,
                nowMs(),
                false,
                List.of(),
                0);
    }

    private void finish(TransactionId id) {
        apply(put(TransactionRecord.aborted(id, 0, nowMs(), List.of())));
    }

    private static Mutation.Put put(TransactionRecord record) {
        Bytes key = TransactionRecord.key(record.transaction());
        return new Mutation.Put(key, record.encode(key));
    }

    private void store(Mutation.Put put) {
        records.put(put.key(), put.value());
        writtenAtMs.put(put.key(), realMs);
    }

    private void apply(Mutation.Put put) {
        store(put);
        tracker.onApplied(List.of(put));
    }

    private void sweep(int times) {
        for (int i = 0; i < times; i++) {
            realMs += SWEEP_MS;
            List<Long> agesMs = new ArrayList<>();
            tracker.sweep(
                    new TokenLeader(
                            term,
                            state,
                            nowMs(),
                            new CountingReader(),
                            command -> propose(command, agesMs)));
            assertThat(agesMs).allMatch(age -> age >= VALID_MS);
        }
    }

    /// @param agesMs collects the real ages of the deleted records
    private CompletableFuture<Boolean> propose(SystemCommand command, List<Long> agesMs) {
        entries++;
        beforeEvaluation.run();
        for (Mutation mutation : command.evaluate(state, nowMs(), records::get)) {
            if (commits && mutation instanceof Mutation.Delete delete) {
                records.remove(delete.key());
                agesMs.add(realMs - writtenAtMs.remove(delete.key()));
            }
        }
        return CompletableFuture.completedFuture(commits);
    }

    private final class CountingReader implements StoreReader {
        @Override
        public Lookup get(Bytes key, Tier tier) {
            reads++;
            return records.containsKey(key)
                    ? new Lookup.Found(records.get(key))
                    : Lookup.Absent.INSTANCE;
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            for (var record : records.subMap(range.start(), range.end()).entrySet()) {
                reads++;
                if (!visitor.visit(record.getKey(), record.getValue())) {
                    break;
                }
            }
            return ScanEnd.COMPLETE;
        }
    }
}
