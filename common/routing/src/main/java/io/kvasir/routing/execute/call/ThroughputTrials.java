package io.kvasir.routing.execute.call;

import java.util.concurrent.TimeUnit;

/// An on/off choice that is made by measuring throughput. Now and then the other setting is tried
/// for one period, and compared with the period before. Trials that change nothing become rarer.
/// Not thread-safe.
final class ThroughputTrials {
    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    static final int PERIODS_BETWEEN_MAX = 128;

    /// The factor by which a trial that changes nothing lengthens the time until the next.
    private static final int BACKOFF = 4;

    /// A pause of this length starts a new workload, of which nothing is known.
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// At a lower rate, requests are usually limited by distance or by their callers, and not by
    /// CPU time. A trial then only delays them, so all after the first are as rare as possible.
    private static final double NANOS_PER_REQUEST_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    /// The factor by which "on" must be faster.
    private static final double GAIN_MIN = 1.1;

    private boolean on;
    private boolean inTrial;
    private int periodsBetween = 1;
    private int periodsLeft = 1;
    private int slowPeriodsLeft;
    private long periodStartNanos;
    private long advancedNanos;
    private long completions;
    private double lastNanosPerRequest;

    ThroughputTrials(long nowNanos) {
        periodStartNanos = nowNanos;
        advancedNanos = nowNanos;
    }

    boolean isOn() {
        return on;
    }

    void completed() {
        completions++;
    }

    /// The time that this many requests took in the last period; at least 1.
    long nanosFor(int requests) {
        return Math.max(1, (long) (requests * lastNanosPerRequest));
    }

    /// Ends the current period if it is over.
    ///
    /// @param completionsMin the period lasts until this many requests have completed
    /// @param mayTurnOn whether a trial of "on" may begin now
    void advance(long nowNanos, int completionsMin, boolean mayTurnOn) {
        boolean wasIdle = nowNanos - advancedNanos > IDLE_NANOS;
        advancedNanos = nowNanos;
        long elapsed = nowNanos - periodStartNanos;
        if (!wasIdle && (elapsed < PERIOD_NANOS || completions < completionsMin)) {
            return;
        }
        double cost = (double) elapsed / Math.max(1, completions);
        slowPeriodsLeft = Math.max(0, slowPeriodsLeft - 1);
        if (wasIdle) {
            choose(false, 1);
            slowPeriodsLeft = 0;
        } else if (inTrial) {
            double gain = on ? lastNanosPerRequest / cost : cost / lastNanosPerRequest;
            boolean better = gain >= GAIN_MIN;
            choose(better, better == on ? 2 : BACKOFF * periodsBetween);
        } else if (periodsLeft > 1) {
            periodsLeft--;
        } else if (on || (mayTurnOn && (cost <= NANOS_PER_REQUEST_MAX || slowPeriodsLeft <= 0))) {
            on = !on;
            inTrial = true;
            slowPeriodsLeft = PERIODS_BETWEEN_MAX;
        }
        lastNanosPerRequest = cost;
        beginPeriod(nowNanos);
    }

    /// Turns "on" off at once, because it evidently does not work.
    void abandon(long nowNanos) {
        if (on) {
            choose(false, inTrial ? BACKOFF * periodsBetween : 1);
            beginPeriod(nowNanos);
        }
    }

    private void choose(boolean setting, int periods) {
        on = setting;
        inTrial = false;
        periodsBetween = Math.min(periods, PERIODS_BETWEEN_MAX);
        periodsLeft = periodsBetween;
    }

    private void beginPeriod(long nowNanos) {
        periodStartNanos = nowNanos;
        completions = 0;
    }
}
