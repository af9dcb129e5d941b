package io.kvasir.routing.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.TransactActionResult;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.routing.execute.call.LockSettler.Settlement;
import io.kvasir.routing.execute.step.PreparedKey;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.TransactionOutcome.Canceled;
import io.kvasir.routing.request.TransactionOutcome.Committed;
import io.kvasir.routing.request.TransactionOutcome.Failed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests of the coordinator's and recovery's next steps for scripted responses.
class TransactionProtocolTest {
    private static final Bytes LOW = Bytes.utf8("a");
    private static final Bytes HIGH = Bytes.utf8("b");
    private static final StepOutcome FINE =
            new StepOutcome.Responded(
                    TransactResponse.newBuilder().setAccepted(true).build(),
                    Optional.of(TransactActionResult.newBuilder().setLockVersion(5).build()));

    private final List<Step> requested = new ArrayList<>();
    private final Transaction transaction =
            new Transaction(
                    List.of(
                            new StepPart(HIGH, Optional.empty(), 10),
                            new StepPart(LOW, Optional.empty(), 10)),
                    Optional.of("token"),
                    42);

    @ParameterizedTest
    @EnumSource(names = {"WRONG_PARTITION", "LIMIT_EXCEEDED"})
    void transactionTooLargeForOneEntryUsesTwoPhases(ErrorCode rejection) {
        TransactionOutcome outcome =
                write(true, step -> step instanceof Step.Execute ? failed(rejection) : fine(step));
        assertInstanceOf(Committed.class, outcome);
        assertInstanceOf(Step.Execute.class, requested.get(0));
        assertInstanceOf(Step.Begin.class, requested.get(1));
        assertTrue(number(requested.get(1)) > number(requested.get(0)));
    }

    @Test
    void throughputLimitAbortsWithoutAnotherAttempt() {
        Throttling limit =
                Throttling.of(
                        Throttling.Cause.PROVISIONED_CAPACITY,
                        Throttling.Kind.WRITE,
                        5,
                        Duration.ofSeconds(1),
                        1);
        StepOutcome throttled = new StepOutcome.Failed(RequestFailure.throttled(limit, ""), false);

        TransactionOutcome outcome =
                write(false, step -> step instanceof Step.Prepare ? throttled : fine(step));

        assertEquals(ErrorCode.THROTTLED, code(outcome));
        assertEquals(1, requested.stream().filter(Step.Begin.class::isInstance).count());
        assertTrue(
                requested.stream()
                        .anyMatch(step -> step instanceof Step.Decide decide && !decide.commit()));
    }

    @Test
    void aSplitDuringTheLastAttemptStillTakesTwoPhases() {
        Function<Step, StepOutcome> executes =
                step ->
                        number(step) < TransactionCoordinator.ATTEMPTS_MAX
                                ? conflict(0)
                                : failed(ErrorCode.WRONG_PARTITION);
        assertInstanceOf(
                Committed.class,
                write(
                        true,
                        step -> step instanceof Step.Execute ? executes.apply(step) : fine(step)));
    }

    @Test
    void aSplitDoesNotMakeAnEarlierAbortedCallLookInProgress() {
        TransactionOutcome outcome =
                write(
                        true,
                        step ->
                                switch (step) {
                                    case Step.Execute _ -> failed(ErrorCode.WRONG_PARTITION);
                                    case Step.Begin begin when number(begin) <= 3 ->
                                            recorded(other(TransactRecord.State.ABORTED));
                                    default -> fine(step);
                                });
        assertInstanceOf(Committed.class, outcome);
    }

    @Test
    void aWriteWaitsForAStalledLockButIsCanceledByContention() {
        int released = 3 * TransactionCoordinator.ATTEMPTS_MAX;
        long stalledMs = TransactionRecovery.STALLED.toMillis();
        assertInstanceOf(
                Committed.class,
                write(true, step -> number(step) < released ? conflict(stalledMs) : FINE));
        assertInstanceOf(
                Canceled.class, write(true, step -> number(step) < released ? conflict(1) : FINE));
    }

    @Test
    void singleEntryAndTwoPhaseUseTheSameRecord() {
        write(true, this::fine);
        write(false, this::fine);
        TransactionId one = requested.get(0).transaction();
        TransactionId two = requested.get(1).transaction();
        assertEquals(one.getHome(), two.getHome());
        assertEquals(one.getName(), two.getName());
        assertEquals(ByteString.copyFromUtf8("a"), one.getHome());
    }

    @Test
    void retryAbortsAStalePendingAttemptAndProceeds() {
        TransactRecord stale =
                other(TransactRecord.State.PENDING).toBuilder().setAgeMs(4_000).build();
        TransactionOutcome outcome =
                write(
                        false,
                        step ->
                                switch (step) {
                                    case Step.Begin begin when number(begin) <= 3 ->
                                            recorded(stale);
                                    case Step.Decide decide when !decide.commit() ->
                                            recorded(
                                                    stale.toBuilder()
                                                            .setState(TransactRecord.State.ABORTED)
                                                            .setRefusedTo(3)
                                                            .build());
                                    default -> fine(step);
                                });
        assertInstanceOf(Committed.class, outcome);
    }

    @Test
    void aYoungPendingAttemptIsInProgress() {
        TransactionOutcome outcome =
                write(
                        false,
                        step ->
                                step instanceof Step.Begin
                                        ? recorded(other(TransactRecord.State.PENDING))
                                        : fine(step));
        assertEquals(ErrorCode.TRANSACTION_IN_PROGRESS, code(outcome));
    }

    @Test
    void otherParametersUnderTheTokenAreAMismatch() {
        TransactRecord committed =
                other(TransactRecord.State.COMMITTED).toBuilder().setFingerprint(7).build();
        assertEquals(ErrorCode.TOKEN_MISMATCH, code(write(true, step -> recorded(committed))));
    }

    @Test
    void aRetryThatFindsItCommittedResolvesWhatIsLeft() {
        TransactRecord committed =
                other(TransactRecord.State.COMMITTED).toBuilder()
                        .addLocks(
                                io.kvasir.proto.internal.v1.LockedKey.newBuilder()
                                        .setKey(ItemCodec.toWire(HIGH))
                                        .setVersion(5))
                        .build();
        TransactionOutcome outcome = write(true, step -> recorded(committed));
        assertInstanceOf(Committed.class, outcome);
        Step.Resolve resolve = assertInstanceOf(Step.Resolve.class, requested.get(1));
        assertTrue(resolve.commit());
        assertEquals(List.of(new PreparedKey(HIGH, 5)), resolve.locks());
        assertEquals(committed.getAttempt(), resolve.transaction().getAttempt());
    }

    @Test
    void aDoubtfulExecuteIsNotForgottenByALaterFailure() {
        TransactionOutcome outcome =
                write(
                        true,
                        step ->
                                switch (step) {
                                    case Step.Execute execute ->
                                            new StepOutcome.Failed(
                                                    RequestFailure.of(
                                                            ErrorCode.WRONG_PARTITION, "split"),
                                                    true);
                                    case Step.Begin begin -> failed(ErrorCode.INVALID_ARGUMENT);
                                    default -> fine(step);
                                });
        assertEquals(ErrorCode.OUTCOME_UNKNOWN, code(outcome));
    }

    @Test
    void aDecisionWithoutResponseIsUnknown() {
        TransactionOutcome outcome =
                write(
                        false,
                        step ->
                                step instanceof Step.Decide
                                                && requested.stream()
                                                        .anyMatch(each ->
                                                                each instanceof Step.Decide decide
                                                                        && decide.commit())
                                        ? new StepOutcome.Failed(
                                                RequestFailure.of(
                                                        ErrorCode.OUTCOME_UNKNOWN, "lost"),
                                                true)
                                        : lockingAll(step));
        assertEquals(ErrorCode.OUTCOME_UNKNOWN, code(outcome));
    }

    /// Rejects the commit step, so that the next attempt locks all items and then decides.
    private StepOutcome lockingAll(Step step) {
        return step instanceof Step.Commit ? failed(ErrorCode.LIMIT_EXCEEDED) : fine(step);
    }

    @Test
    void theDecisionNamesTheLocksThatWereTaken() {
        write(false, this::lockingAll);
        Step.Decide decide =
                requested.stream()
                        .filter(Step.Decide.class::isInstance)
                        .map(Step.Decide.class::cast)
                        .toList()
                        .getLast();
        assertTrue(decide.commit());
        assertTrue(decide.locks().stream().allMatch(lock -> lock.version() == 5));
    }

    @Test
    void failedConditionCancelsAndAbortsTheAttempt() {
        TransactionOutcome outcome =
                write(
                        false,
                        step ->
                                step instanceof Step.Prepare
                                        ? rejected(ErrorCode.CONDITION_FAILED)
                                        : fine(step));
        assertInstanceOf(Canceled.class, outcome);
        assertTrue(
                requested.stream()
                        .anyMatch(step -> step instanceof Step.Decide decide && !decide.commit()));
    }

    /// Otherwise they would stay locked for as long as another partition is unavailable.
    @Test
    void releasesLocksEvenIfTheRecordIsUnreachable() {
        TransactionOutcome outcome =
                write(
                        false,
                        step ->
                                step instanceof Step.Begin || step instanceof Step.Decide
                                        ? failed(ErrorCode.UNAVAILABLE)
                                        : fine(step));
        assertEquals(ErrorCode.UNAVAILABLE, code(outcome));
        assertTrue(
                requested.stream()
                        .anyMatch(step ->
                                step instanceof Step.Resolve resolve
                                        && !resolve.commit()
                                        && resolve.locks()
                                                .equals(List.of(new PreparedKey(HIGH, 5)))));
    }

    /// Item sizes are unknown at this step, so a batch could exceed a log entry and never arrive.
    @Test
    void resolvesEachCommittedItemInItsOwnRequest() {
        Step.Resolve carryingOut =
                new Step.Resolve(
                        TransactionId.getDefaultInstance(),
                        true,
                        List.of(new PreparedKey(LOW, 1), new PreparedKey(HIGH, 1)),
                        0);
        assertTrue(carryingOut.parts().stream().allMatch(part -> part.bytes() > 800 * 1024));
    }

    @Test
    void lockWithAnUnreachableRecordIsUnresolved() {
        TransactionId id =
                TransactionId.newBuilder().setAttempt(ByteString.copyFromUtf8("x")).build();
        assertEquals(
                Settlement.NOT_KNOWN,
                run(TransactionRecovery.settle(id, LOW), step -> failed(ErrorCode.UNAVAILABLE)));
        assertEquals(
                Settlement.HIDE_NOTHING,
                run(
                        TransactionRecovery.settle(id, LOW),
                        step -> recorded(other(TransactRecord.State.COMMITTED))));
        TransactRecord own =
                other(TransactRecord.State.COMMITTED).toBuilder()
                        .setAttempt(id.getAttempt())
                        .build();
        assertEquals(
                Settlement.CARRIED_OUT,
                run(
                        TransactionRecovery.settle(id, LOW),
                        step -> step instanceof Step.Inspect ? recorded(own) : FINE));
        assertEquals(
                Settlement.NOT_KNOWN,
                run(
                        TransactionRecovery.settle(id, LOW),
                        step ->
                                step instanceof Step.Inspect
                                        ? recorded(own)
                                        : failed(ErrorCode.UNAVAILABLE)));
    }

    @Test
    void itemsInTheRecordsPartitionAreNeverLocked() {
        assertInstanceOf(Committed.class, write(false, this::fine));
        assertEquals(List.of(HIGH), keys(Step.Prepare.class));
        assertEquals(List.of(LOW), keys(Step.Commit.class));
    }

    @Test
    void cancellationAlsoReportsTheConditionsInTheRecordsPartition() {
        var outcome =
                write(
                        false,
                        step ->
                                step instanceof Step.Prepare
                                        ? rejected(ErrorCode.CONDITION_FAILED)
                                        : fine(step));
        assertTrue(
                ((Canceled) outcome)
                        .reasons().stream().allMatch(reason -> reason.code().isPresent()));
        assertEquals(List.of(), keys(Step.Resolve.class));
    }

    @ParameterizedTest
    @EnumSource(names = {"WRONG_PARTITION", "LIMIT_EXCEEDED"})
    void commitThatFitsNoSingleEntryFallsBackToLockingAllItems(ErrorCode rejection) {
        assertInstanceOf(
                Committed.class,
                write(false, step -> step instanceof Step.Commit ? failed(rejection) : fine(step)));
        assertEquals(List.of(HIGH, HIGH, LOW), keys(Step.Prepare.class));
    }

    @Test
    void commitInDoubtReleasesNothingWithoutTheRecord() {
        var lost =
                new StepOutcome.Failed(RequestFailure.of(ErrorCode.WRONG_PARTITION, "split"), true);
        var outcome =
                write(
                        false,
                        step ->
                                step instanceof Step.Commit || step instanceof Step.Decide
                                        ? lost
                                        : fine(step));
        assertEquals(ErrorCode.OUTCOME_UNKNOWN, code(outcome));
        assertEquals(List.of(), keys(Step.Resolve.class));
    }

    @Test
    void lastingContentionUsesUpTheRetryBudget() {
        var coordinator = new TransactionCoordinator(keys -> true, new SplittableRandom(1));
        int calls = 200;
        for (int i = 0; i < calls; i++) {
            assertInstanceOf(
                    Canceled.class, run(coordinator.write(transaction), step -> conflict(1)));
        }
        assertTrue(
                requested.size()
                        <= 2 * calls
                                + RetryBudget.RETRIES_MAX
                                + calls / RetryBudget.TRANSACTIONS_PER_RETRY);
    }

    private List<Bytes> keys(Class<? extends Step> kind) {
        return requested.stream()
                .filter(kind::isInstance)
                .flatMap(step -> step.parts().stream())
                .map(StepPart::key)
                .toList();
    }

    private TransactionOutcome write(boolean together, Function<Step, StepOutcome> responses) {
        return run(
                new TransactionCoordinator(keys -> together, new SplittableRandom(1))
                        .write(transaction),
                responses);
    }

    private <T> T run(Protocol<T> protocol, Function<Step, StepOutcome> responses) {
        Protocol<T> at = protocol;
        while (true) {
            switch (at) {
                case Protocol.Done<T>(T value) -> {
                    return value;
                }
                case Protocol.Send<T> send -> {
                    List<List<StepOutcome>> outcomes = new ArrayList<>();
                    for (Step step : send.steps()) {
                        requested.add(step);
                        StepOutcome outcome = responses.apply(step);
                        outcomes.add(step.parts().stream().map(part -> outcome).toList());
                    }
                    at = send.following().apply(outcomes);
                }
                case Protocol.Pause<T> pause -> at = pause.following().apply(true);
                case Protocol.Now<T> now -> at = now.following().apply(0);
                case Protocol.Background<T> background -> {
                    var _ = run(background.background(), responses);
                    at = background.following();
                }
                case Protocol.First<T> first -> {
                    var _ = run(first.first(), responses);
                    at = first.following();
                }
                case Protocol.Read<T> read -> throw new AssertionError("nothing is read here");
            }
        }
    }

    /// Responds as if there were no conflicts.
    private StepOutcome fine(Step step) {
        return switch (step) {
            case Step.Begin begin -> recorded(own(begin, TransactRecord.State.PENDING));
            case Step.Decide decide ->
                    recorded(
                            own(
                                    decide,
                                    decide.commit()
                                            ? TransactRecord.State.COMMITTED
                                            : TransactRecord.State.ABORTED));
            case Step.Commit commit -> recorded(own(commit, TransactRecord.State.COMMITTED));
            default -> FINE;
        };
    }

    private static TransactRecord own(Step step, TransactRecord.State state) {
        return TransactRecord.newBuilder()
                .setState(state)
                .setAttempt(step.transaction().getAttempt())
                .setFingerprint(42)
                .build();
    }

    private static TransactRecord other(TransactRecord.State state) {
        return TransactRecord.newBuilder()
                .setState(state)
                .setAttempt(ByteString.copyFromUtf8("other"))
                .setNumber(3)
                .setRefusedTo(3)
                .setFingerprint(42)
                .build();
    }

    private static StepOutcome recorded(TransactRecord record) {
        return new StepOutcome.Responded(
                TransactResponse.newBuilder().setRecord(record).build(), Optional.empty());
    }

    private static StepOutcome rejected(ErrorCode code) {
        TransactActionResult.Builder result = TransactActionResult.newBuilder();
        result.getErrorBuilder().setCode(code.number());
        return new StepOutcome.Responded(
                TransactResponse.getDefaultInstance(), Optional.of(result.build()));
    }

    private static StepOutcome conflict(long lockedForMs) {
        TransactActionResult.Builder result = TransactActionResult.newBuilder();
        result.getErrorBuilder()
                .setCode(ErrorCode.TRANSACTION_CONFLICT.number())
                .setLockedForMs(lockedForMs);
        return new StepOutcome.Responded(
                TransactResponse.getDefaultInstance(), Optional.of(result.build()));
    }

    private static StepOutcome failed(ErrorCode code) {
        return new StepOutcome.Failed(RequestFailure.of(code, "by hand"), false);
    }

    private static int number(Step step) {
        return step.transaction().getNumber();
    }

    private static ErrorCode code(TransactionOutcome outcome) {
        return assertInstanceOf(Failed.class, outcome).failure().code();
    }
}
