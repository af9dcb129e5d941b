package io.kvasir.node.partition.evaluation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.kvasir.model.Bytes;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionResult.Accepted;
import io.kvasir.node.partition.command.TransactionResult.ActionResult;
import io.kvasir.node.partition.command.TransactionResult.Recorded;
import io.kvasir.node.partition.command.TransactionResult.Rejected;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.evaluation.TransactionEvaluator.StepEvaluation;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.partition.transaction.TransactionRecord.State;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests of transaction steps that arrive late, twice, or after another party has acted.
class TransactionStepsTest {
    private static final Bytes KEY =
            GlobalKey.of(new KeyspaceId(7), Bytes.utf8("item"), Bytes.EMPTY);
    private static final WriteCommand DELETE =
            new WriteCommand(
                    KEY,
                    Optional.empty(),
                    new WriteCommand.Change.Delete(),
                    Optional.empty(),
                    WriteCommand.ReturnedAttributes.NONE,
                    false);
    private static final long LATER_MS = TransactionRecord.VALID_MS + 1;

    private final TreeMap<Bytes, Bytes> store = new TreeMap<>();
    private long version = 1;
    private long nowMs = 1_000;

    @Test
    void commitExecutesItsActionsOnceWithTheRecordsVersion() {
        TransactionId id = id(1, "first");
        var commit =
                new TransactionStep.Commit(id, List.of(put("new", Optional.empty())), List.of());
        begin(id);
        var committed =
                assertInstanceOf(TransactionResult.Committed.class, evaluate(commit).result());
        assertEquals(State.COMMITTED, recorded(evaluate(commit).result()).state());
        assertEquals(committed.record().version(), stored().version());
    }

    @Test
    void rejectedCommitStaysAbortedWhenItsItemIsReleased() {
        TransactionId id = id(1, "first");
        TransactionId holder = id(1, "holder");
        var commit =
                new TransactionStep.Commit(id, List.of(put("new", Optional.empty())), List.of());
        begin(id);
        LockedKey lock = prepare(holder, "held");
        assertInstanceOf(TransactionResult.Rejected.class, evaluate(commit).result());
        resolve(holder, lock);
        assertEquals(State.ABORTED, recorded(evaluate(commit).result()).state());
        assertEquals("held", value());
    }

    @Test
    void attemptAbortedUnderAnotherAttemptsRecordNeverBegins() {
        TransactionId first = id(1, "first");
        TransactionId second = id(2, "second");
        assertEquals(State.PENDING, recorded(begin(first)).state());

        // Recovery finds a lock of the second attempt, whose begin is still in flight.
        assertEquals(State.ABORTED, recorded(decide(second, false)).state());
        assertEquals(State.ABORTED, recorded(decide(first, false)).state());

        TransactionRecord known = recorded(begin(second));
        assertEquals(first.attempt(), known.transaction().attempt());
        assertTrue(known.refusedTo() >= 2, () -> known.toString());
        assertEquals(State.ABORTED, recorded(decide(second, true)).state());
        assertEquals(State.PENDING, recorded(begin(id(3, "third"))).state());
    }

    @Test
    void attemptRejectedWhileAnotherIsPendingNeverBegins() {
        assertEquals(State.PENDING, recorded(begin(id(1, "first"))).state());
        begin(id(2, "second"));
        decide(id(1, "first"), false);
        assertEquals(
                id(1, "first").attempt(), recorded(begin(id(2, "second"))).transaction().attempt());
    }

    @Test
    void abortedAttemptNeverBeginsAfterItsRecordIsReplaced() {
        begin(id(1, "first"));
        decide(id(1, "first"), false);
        begin(id(2, "second"));
        decide(id(2, "second"), false);
        assertEquals(State.ABORTED, recorded(begin(id(1, "first"))).state());
        assertEquals(State.ABORTED, recorded(decide(id(1, "first"), true)).state());
    }

    @Test
    void rejectsLateDuplicateOfRejectedExecute() {
        TransactionStep.Action exists = put("new", Optional.of(condition("attribute_exists(v)")));
        assertInstanceOf(Rejected.class, execute(id(1, "a"), exists));
        store.put(Space.ITEM.key(KEY), item("old").encode(Space.ITEM.key(KEY)));
        assertEquals(State.ABORTED, recorded(execute(id(1, "a"), exists)).state());
        assertEquals("old", value());
        assertInstanceOf(Accepted.class, execute(id(2, "b"), exists));
    }

    @Test
    void appliesDuplicateExecuteOnce() {
        TransactionStep.Action put = put("new", Optional.empty());
        assertInstanceOf(Accepted.class, execute(id(1, "a"), put));
        store.remove(Space.ITEM.key(KEY));
        assertEquals(State.COMMITTED, recorded(execute(id(1, "a"), put)).state());
        assertEquals(State.COMMITTED, recorded(execute(id(2, "b"), put)).state());
        assertNull(store.get(Space.ITEM.key(KEY)));
    }

    @Test
    void twoPhaseRetryFindsSinglePartitionExecution() {
        execute(id(1, "a"), put("new", Optional.empty()));
        assertEquals(State.COMMITTED, recorded(begin(id(2, "b"))).state());
    }

    @Test
    void duplicatePrepareAfterResolveChangesNothing() {
        TransactionId id = id(1, "a");
        begin(id);
        LockedKey lock = prepare(id, "prepared");
        decide(id, true, lock);
        resolve(id, lock);
        assertEquals("prepared", value());

        store.put(Space.ITEM.key(KEY), item("newer").encode(Space.ITEM.key(KEY)));
        LockedKey late = prepare(id, "prepared");
        assertTrue(late.version() != lock.version());
        resolve(id, lock);
        assertEquals("newer", value());
        assertNull(store.get(LockRecord.key(KEY)));
    }

    @Test
    void onlyEndedTransactionsExpire() {
        begin(id(1, "pending"));
        execute(
                new TransactionId(KEY, Bytes.utf8("other"), 1, Bytes.utf8("x")),
                put("v", Optional.empty()));
        assertEquals(3, store.keySet().stream().filter(Space.TOKEN::holds).count());
        nowMs += LATER_MS;
        List<Bytes> tokens = store.keySet().stream().filter(Space.TOKEN::holds).toList();
        List<Bytes> left =
                tokens.stream()
                        .filter(key -> Maintenance.expiresAtMs(key, store.get(key)) > nowMs)
                        .toList();
        assertEquals(1, left.size());
        assertEquals(
                id(1, "pending"),
                Maintenance.unfinished(left.getFirst(), store.get(left.getFirst())).transaction());
    }

    @Test
    void detectsTokenReuseWithDifferentItems() {
        execute(id(1, "a"), put("new", Optional.empty()));
        Bytes other = GlobalKey.of(new KeyspaceId(8), Bytes.utf8("other"), Bytes.EMPTY);
        TransactionId elsewhere = new TransactionId(other, Bytes.utf8("token"), 1, Bytes.utf8("b"));
        StepEvaluation begun =
                evaluate(new TransactionStep.Begin(elsewhere, 99, true, List.of(other)));
        assertEquals(1, recorded(begun.result()).fingerprint());
    }

    @Test
    void itemsGetVersionOfCommitDecision() {
        TransactionId id = id(1, "a");
        begin(id);
        LockedKey lock = prepare(id, "prepared");
        long decided = recorded(decide(id, true, lock)).version();
        assertTrue(decided > lock.version());
        version += 100;
        resolve(id, lock, decided);
        assertEquals(decided, stored().version());
        assertEquals(decided, recorded(decide(id, true, lock)).version());
    }

    @Test
    void logsTransactionalDeletionWithTransactionVersion() {
        Bytes item = Space.ITEM.key(KEY);
        store.put(item, item("old").encode(item));
        TransactionId id = id(1, "a");
        begin(id);
        LockedKey lock = prepare(id, new TransactionStep.Action(DELETE, false));
        long decided = recorded(decide(id, true, lock)).version();
        version += 100;
        assertTrue(
                resolve(id, lock, decided)
                        .mutations()
                        .contains(new Mutation.Delete(item, decided)));
    }

    @Test
    void logsDeletionWithVersionReturnedToCaller() {
        Bytes item = Space.ITEM.key(KEY);
        store.put(item, item("old").encode(item));
        assertEquals(
                List.of(new Mutation.Delete(item, 50)),
                WriteEvaluator.evaluate(DELETE, new EvaluationContext(50, nowMs, store::get, false))
                        .mutations());
    }

    @Test
    void looksUpNoLockInAPartitionWithoutLocks() {
        List<Bytes> lookups = new ArrayList<>();
        var context =
                new EvaluationContext(
                        50,
                        nowMs,
                        key -> {
                            lookups.add(key);
                            return null;
                        },
                        false);
        var actions = List.of(put("new", Optional.empty()));

        TransactionEvaluator.evaluate(
                new TransactionStep.Execute(id(1, "a"), 1, true, actions), context);
        TransactionEvaluator.evaluate(new TransactionStep.Prepare(id(1, "b"), actions), context);

        assertEquals(List.of(), lookups.stream().filter(LockRecord::isLockKey).toList());
    }

    /// If one partition's clock is a day ahead, each partition assigns its own version.
    @Test
    void doesNotUseCommitVersionThatIsTooFarAhead() {
        TransactionId id = id(1, "a");
        begin(id);
        LockedKey lock = prepare(id, "prepared");
        LockedKey ahead = new LockedKey(Bytes.utf8("elsewhere"), 1_000);
        assertEquals(0, recorded(decide(id, true, lock, ahead)).version());
        resolve(id, lock, 1_000);
        assertEquals(version - 1, stored().version());
    }

    /// The first release stops reading before the version.
    @Test
    void encodesRecordVersionLast() {
        Bytes key = TransactionRecord.key(id(1, "a"));
        TransactionRecord pending = recorded(begin(id(1, "a")));
        TransactionRecord undated = pending.committed(nowMs, List.of(), 0);
        TransactionRecord dated = pending.committed(nowMs, List.of(), 77);
        assertEquals(undated, TransactionRecord.decode(key, undated.encode(key)));
        assertEquals(dated, TransactionRecord.decode(key, dated.encode(key)));
        assertEquals(
                content(undated.encode(key)).concat(Bytes.ofOwned(new byte[] {77})),
                content(dated.encode(key)));
    }

    private static Bytes content(Bytes sealed) {
        return new ByteReader(sealed).skip(Checksum.BYTES).rest();
    }

    private static TransactionId id(int number, String attempt) {
        return new TransactionId(KEY, Bytes.utf8("token"), number, Bytes.utf8(attempt));
    }

    private TransactionResult begin(TransactionId id) {
        return evaluate(new TransactionStep.Begin(id, 1, true, List.of(KEY))).result();
    }

    private TransactionResult decide(TransactionId id, boolean commit, LockedKey... locks) {
        return evaluate(new TransactionStep.Decide(id, commit, List.of(locks))).result();
    }

    private TransactionResult execute(TransactionId id, TransactionStep.Action action) {
        return evaluate(new TransactionStep.Execute(id, 1, true, List.of(action))).result();
    }

    private LockedKey prepare(TransactionId id, String value) {
        return prepare(id, put(value, Optional.empty()));
    }

    private LockedKey prepare(TransactionId id, TransactionStep.Action action) {
        TransactionResult result =
                evaluate(new TransactionStep.Prepare(id, List.of(action))).result();
        Accepted accepted = assertInstanceOf(Accepted.class, result);
        ActionResult.Succeeded fine =
                assertInstanceOf(ActionResult.Succeeded.class, accepted.actions().getFirst());
        return new LockedKey(KEY, fine.lockVersion());
    }

    private void resolve(TransactionId id, LockedKey lock) {
        resolve(id, lock, 0);
    }

    private StepEvaluation resolve(TransactionId id, LockedKey lock, long given) {
        return evaluate(new TransactionStep.Resolve(id, true, List.of(lock), given));
    }

    private StepEvaluation evaluate(TransactionStep step) {
        StepEvaluation evaluation =
                TransactionEvaluator.evaluate(
                        step, new EvaluationContext(version++, nowMs, store::get, true));
        apply(evaluation.mutations());
        return evaluation;
    }

    private void apply(List<Mutation> mutations) {
        for (Mutation mutation : new ArrayList<>(mutations)) {
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) -> store.put(key, value);
                case Mutation.Delete(Bytes key, _) -> store.remove(key);
                case Mutation.DeleteRange(Bytes start, Bytes end) ->
                        store.subMap(start, end).clear();
            }
        }
    }

    private static TransactionRecord recorded(TransactionResult result) {
        return assertInstanceOf(Recorded.class, result).record();
    }

    private static StoredItem item(String value) {
        Bytes bytes = ItemCodec.fromWire(ItemCodec.toBytes(Item.of("v", AttributeValue.of(value))));
        return new StoredItem(1, 10, bytes);
    }

    private StoredItem stored() {
        Bytes key = Space.ITEM.key(KEY);
        return StoredItem.decode(key, store.get(key));
    }

    private String value() {
        Item item = ItemCodec.fromBytes(ItemCodec.toWire(stored().attributes()));
        return ((AttributeValue.StringValue) item.get("v")).value();
    }

    private static TransactionStep.Action put(String value, Optional<BoundCondition> condition) {
        return new TransactionStep.Action(
                new WriteCommand(
                        KEY,
                        Optional.empty(),
                        new WriteCommand.Change.Put(item(value).attributes(), 10),
                        condition,
                        WriteCommand.ReturnedAttributes.NONE,
                        false),
                false);
    }

    private static BoundCondition condition(String text) {
        return ConditionExpression.parse(text).bind(Substitutions.none());
    }
}
