package io.kvasir.routing.transaction;

import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;

/// The next effect of a transaction protocol, with its continuation. A runner performs the effect
/// and calls the continuation. Dropping a protocol halfway is equivalent to a coordinator crash.
public sealed interface Protocol<T> {
    /// The time limit for responses.
    enum Within {
        /// Until the deadline of the transaction's caller.
        DEADLINE,
        /// A separate timeout, so that cleanup can finish after the deadline.
        CLEAN_UP
    }

    /// The final result.
    record Done<T>(T value) implements Protocol<T> {}

    /// Sends steps concurrently, and continues with all their outcomes.
    record Send<T>(
            List<Step> steps,
            Within within,
            Function<List<List<StepOutcome>>, Protocol<T>> following)
            implements Protocol<T> {
        public Send {
            steps = List.copyOf(steps);
        }
    }

    /// Reads items strongly; one outcome for each, in order.
    record Read<T>(List<KeyRead> keys, Function<List<ReadOutcome>, Protocol<T>> following)
            implements Protocol<T> {
        public Read {
            keys = List.copyOf(keys);
        }
    }

    /// Backs off according to the number of failures, and continues with whether time is left.
    record Pause<T>(int failures, Function<Boolean, Protocol<T>> following)
            implements Protocol<T> {}

    /// Continues with the nanoseconds of the runner's monotonic clock.
    record Now<T>(LongFunction<Protocol<T>> following) implements Protocol<T> {}

    /// Starts `background` in the background and continues without waiting.
    record Background<T>(Protocol<Boolean> background, Protocol<T> following)
            implements Protocol<T> {}

    /// Continues when `first` is done or the caller's deadline passes. In the latter case `first`
    /// finishes in the background.
    record First<T>(Protocol<Boolean> first, Protocol<T> following) implements Protocol<T> {}

    /// Chains `next` after this protocol.
    default <R> Protocol<R> then(Function<T, Protocol<R>> next) {
        return switch (this) {
            case Done<T>(T value) -> next.apply(value);
            case Send<T> send ->
                    new Send<>(
                            send.steps(),
                            send.within(),
                            outcomes -> send.following().apply(outcomes).then(next));
            case Read<T> read ->
                    new Read<>(
                            read.keys(), outcomes -> read.following().apply(outcomes).then(next));
            case Pause<T> pause ->
                    new Pause<>(pause.failures(), left -> pause.following().apply(left).then(next));
            case Now<T> now -> new Now<>(nanos -> now.following().apply(nanos).then(next));
            case Background<T> background ->
                    new Background<>(background.background(), background.following().then(next));
            case First<T> first -> new First<>(first.first(), first.following().then(next));
        };
    }

    /// Sends one step and yields its outcomes.
    static Protocol<List<StepOutcome>> send(Step step, Within within) {
        return new Send<>(List.of(step), within, outcomes -> new Done<>(outcomes.getFirst()));
    }
}
