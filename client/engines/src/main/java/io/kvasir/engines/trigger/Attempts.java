package io.kvasir.engines.trigger;

import io.kvasir.engines.trigger.Target.Delivery;
import io.kvasir.engines.trigger.Target.Event;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The retry loop for one event, with exponential backoff.
///
/// @param max how often an event may be refused
/// @param pause the first one; each is twice as long, up to a minute
/// @param log receives one line for each failed attempt
public record Attempts(Target target, int max, Duration pause, Consumer<String> log) {
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final int DOUBLINGS_MAX = 16;

    /// Delivers an event until it is processed wholly or in part, or was refused `times` times.
    /// Attempts that do not reach the receiver are not counted.
    ///
    /// @param times at most `max`
    /// @param holdsLease checked before each attempt, and before a refusal is returned
    /// @return the last refusal; empty if the whole event is processed
    /// @throws InterruptedException also if the lease is lost
    Optional<Delivery.Rejected> deliver(Event event, int times, BooleanSupplier holdsLease)
            throws InterruptedException {
        int rejections = 0;
        for (int failures = 0; ; failures++) {
            require(holdsLease);
            switch (target.deliver(event)) {
                case Delivery.Done _ -> {
                    return Optional.empty();
                }
                case Delivery.Rejected rejected -> {
                    log.accept(rejected.reason());
                    if (rejected.processed() > 0) {
                        backOff(0);
                        return Optional.of(rejected);
                    }
                    if (++rejections >= times) {
                        require(holdsLease);
                        return Optional.of(rejected);
                    }
                }
                case Delivery.Unreachable unreachable ->
                        log.accept(unreachable.reason() + "; the batch waits and is retried");
            }
            backOff(failures);
        }
    }

    private static void require(BooleanSupplier holdsLease) throws InterruptedException {
        if (!holdsLease.getAsBoolean()) {
            throw new InterruptedException("the lease is lost or overdue");
        }
    }

    private void backOff(int failures) throws InterruptedException {
        long millis = pause.toMillis() << Math.min(failures, DOUBLINGS_MAX);
        Thread.sleep(Math.min(millis, PAUSE_MAX.toMillis()));
    }
}
