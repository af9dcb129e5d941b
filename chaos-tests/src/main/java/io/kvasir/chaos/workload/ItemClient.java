package io.kvasir.chaos.workload;

import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Action.Consistency;
import io.kvasir.testkit.history.Expectation;
import io.kvasir.testkit.history.Result;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A closed-loop client that runs single-item operations through one access path.
final class ItemClient implements ClientStep {
    private static final int TOKEN_RETRIES_MAX = 3;
    private static final int TOKEN_PERCENT = 67;
    private static final int DUPLICATE_PERCENT = 5;

    private final int number;
    private final AccessPath path;
    private final KeyPool keys;
    private final RandomGenerator random;
    private final Recorder recorder;
    private final ClientSession session = new ClientSession();
    private int writes;

    ItemClient(
            int number, AccessPath path, KeyPool keys, RandomGenerator random, Recorder recorder) {
        this.number = number;
        this.path = path;
        this.keys = keys;
        this.random = random;
        this.recorder = recorder;
    }

    @Override
    public void run() {
        KeyPool.Incarnation incarnation = keys.pick(random);
        Action action = incarnation.isCounter() ? counterAction() : registerAction(incarnation);
        if (!path.takes(action)) {
            action = new Action.Read(Consistency.STRONG);
        }
        boolean token =
                !action.isRead() && path.takesTokens() && random.nextInt(100) < TOKEN_PERCENT;
        long invoked = Recorder.now();
        Result result =
                token
                        ? underToken(incarnation, action)
                        : perform(incarnation, action, Optional.empty());
        recorder.operation(
                path.name(),
                incarnation.place().table(),
                number,
                incarnation.place().table() + "/" + incarnation.place().key(),
                action,
                invoked,
                result);
        incarnation.learn(action, result);
    }

    /// Retries a write with the same token until its outcome is known. Occasionally sends a
    /// duplicate afterwards, as a network might; the write must not apply twice.
    private Result underToken(KeyPool.Incarnation incarnation, Action action) {
        Optional<String> token = Optional.of("c" + number + "-" + random.nextLong());
        Result result = perform(incarnation, action, token);
        for (int i = 0; i < TOKEN_RETRIES_MAX && result instanceof Result.Unknown; i++) {
            Result again = perform(incarnation, action, token);
            // A rejected retry says nothing about earlier attempts.
            result = again instanceof Result.Rejected ? result : again;
        }
        if (random.nextInt(100) < DUPLICATE_PERCENT && result instanceof Result.Added) {
            var _ = perform(incarnation, action, token);
        }
        return result;
    }

    private Result perform(KeyPool.Incarnation incarnation, Action action, Optional<String> token) {
        return path.perform(incarnation.place(), action, session, token);
    }

    private Action counterAction() {
        int throwOf100 = random.nextInt(100);
        if (throwOf100 < 55) {
            return new Action.Add(1);
        }
        return new Action.Read(readConsistency(throwOf100 - 55, 45));
    }

    private Action registerAction(KeyPool.Incarnation incarnation) {
        int throwOf100 = random.nextInt(100);
        if (throwOf100 < 50) {
            return new Action.Read(readConsistency(throwOf100, 50));
        }
        if (throwOf100 < 74) {
            return new Action.Put(unique());
        }
        Expectation expected = expectation(incarnation.lastSeen());
        if (throwOf100 < 90) {
            return new Action.PutIf(expected, unique());
        }
        return throwOf100 < 96 ? new Action.DeleteIf(expected) : new Action.Delete();
    }

    private static Consistency readConsistency(int of, int all) {
        if (of < all * 3 / 5) {
            return Consistency.STRONG;
        }
        return of < all * 4 / 5 ? Consistency.EVENTUAL : Consistency.SESSION;
    }

    private static Expectation expectation(@Nullable String lastSeen) {
        return lastSeen == null ? new Expectation.Absent() : new Expectation.Value(lastSeen);
    }

    private String unique() {
        return "c" + number + "-" + ++writes;
    }
}
