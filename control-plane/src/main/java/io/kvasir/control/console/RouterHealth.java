package io.kvasir.control.console;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.HealthReport;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cache of a router's health report, for the time in which this control plane reaches no leader.
///
/// Only a router can then find out which partitions still serve, and `kvasir cluster health` gets
/// its report from one too. The check takes ten seconds if most machines are down, and reads from
/// every partition. So it runs in the background, once for all browsers, and only while one polls.
final class RouterHealth {
    static final Duration PAUSE = Duration.ofSeconds(3);

    /// Longer than the pause and the slowest check together.
    static final Duration AGE_MAX = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(RouterHealth.class);

    private final Supplier<HealthReport> check;
    private final Executor threads;
    private final LongSupplier nanoClock;
    private Optional<HealthReport> report = Optional.empty();
    private long checkedNanos;
    private boolean isChecking;

    /// @param check blocks, and may throw [RequestFailedException]
    RouterHealth(Supplier<HealthReport> check, Executor threads, LongSupplier nanoClock) {
        this.check = check;
        this.threads = threads;
        this.nanoClock = nanoClock;
        checkedNanos = nanoClock.getAsLong() - PAUSE.toNanos();
    }

    /// Returns a recent report if there is one, and begins the next check if that is due.
    synchronized Optional<HealthReport> latest() {
        long ageNanos = nanoClock.getAsLong() - checkedNanos;
        if (!isChecking && ageNanos >= PAUSE.toNanos()) {
            isChecking = true;
            threads.execute(this::check);
        }
        return report.filter(_ -> ageNanos <= AGE_MAX.toNanos());
    }

    /// Discards the report, so that the next outage does not begin with that of the last.
    synchronized void forget() {
        report = Optional.empty();
    }

    private void check() {
        Optional<HealthReport> found = Optional.empty();
        try {
            found = Optional.of(check.get());
        } catch (RequestFailedException e) {
            LOG.debug("No router has checked the health: {}", e.getMessage());
        } finally {
            record(found);
        }
    }

    private synchronized void record(Optional<HealthReport> found) {
        report = found;
        checkedNanos = nanoClock.getAsLong();
        isChecking = false;
    }
}
