package io.kvasir.router.limit;

import java.util.concurrent.TimeUnit;

/// The feedback controller that sizes the [CostWindows].
///
/// When small requests are slow beside large ones, it first measures both without a window, as a
/// *reference*. It then shrinks the window until the small ones are fast again, or the large ones
/// are down to [#SHARE] of their throughput. Not thread-safe.
final class CostController {
    private static final double SHARE = 0.8;

    /// Above this share of the throughput, the window has only shortened queues so far.
    private static final double FULL_SHARE = 0.95;

    private static final double SHRINK = 2.0 / 3;
    private static final double GROWTH = 1.25;
    private static final double BYTES_MIN = 16 * 1024;

    /// The fractions of the tolerated delay at which a window starts, and at which it aims. They
    /// apply to a typical request, and the slowest take many times as long.
    private static final double START_DELAY = 1.0 / 8;

    private static final double TARGET_DELAY = 1.0 / 32;

    /// A smaller ratio of two latencies may be noise.
    private static final double SIGNIFICANT = 1.25;

    private static final int REFERENCE_ROUNDS = 3;
    private static final int TRIAL_ROUNDS = 8;

    /// After this many rounds, a *probe* doubles the window for one, to detect new capacity.
    private static final int PROBE_PERIOD_ROUNDS = 24;

    /// The weight of one round in the averages.
    private static final double WEIGHT = 1.0 / 4;

    /// Beside large requests the normal latency decays, so a failed trial is eventually repeated.
    private static final double NORMAL_HALF_LIFE_NANOS = 60e9;

    private static final long REFERENCE_AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int WAIT_LATENCIES_MAX = 6;

    private final long toleratedNanos;
    private double window = Double.POSITIVE_INFINITY;
    private double normalNanos;
    private Round reference = new Round();
    private double fullThroughput;
    private double recentThroughput;
    private int roundsSinceProbe;
    private long ageNanos;
    private int slowRounds;
    private int usefulRounds;
    private int uselessRoundsInARow;

    CostController(long toleratedNanos) {
        this.toleratedNanos = toleratedNanos;
    }

    /// The window in bytes; infinite if there is none.
    double window() {
        return isProbing() ? 2 * window : window;
    }

    /// Returns how long a request may wait for the window, given the time until its deadline.
    long waitNanosMax(long remainingNanos) {
        double usual = reference.largeNanos();
        double nanos = Math.min(WAIT_LATENCIES_MAX * usual, remainingNanos / 4.0 - usual);
        return Math.clamp((long) nanos, 0, WAIT_NANOS_MAX);
    }

    void endRound(Round round) {
        if (round.hasSmall() && (!round.isContended() || round.smallNanos() < normalNanos)) {
            // Large requests that have not ended yet may have slowed this round.
            normalNanos += WEIGHT * (Math.min(round.smallNanos(), 2 * targetNanos()) - normalNanos);
        }
        if (!round.isContended()) {
            lift();
        } else if (Double.isInfinite(window)) {
            observe(round);
        } else if (isProbing()) {
            endProbe(round);
        } else {
            resize(round);
            review(round);
        }
    }

    private double targetNanos() {
        return normalNanos + TARGET_DELAY * toleratedNanos;
    }

    private void observe(Round round) {
        normalNanos *= Math.pow(0.5, round.nanos() / NORMAL_HALF_LIFE_NANOS);
        if (round.smallNanos() < SIGNIFICANT * normalNanos + START_DELAY * toleratedNanos) {
            lift();
            return;
        }
        // The load may have begun in the middle of the first round.
        if (++slowRounds > 1) {
            reference.add(round);
        }
        if (slowRounds > REFERENCE_ROUNDS) {
            fullThroughput = reference.throughput();
            recentThroughput = fullThroughput;
            window = SHARE * reference.heldBytes();
        }
    }

    private void resize(Round round) {
        double share = round.throughput() / fullThroughput;
        double affordable = share > FULL_SHARE ? SHRINK : SHARE / share;
        double needed = targetNanos() / round.smallNanos();
        double factor = round.hasManyOverdue() ? GROWTH : Math.max(affordable, needed);
        window = Math.max(BYTES_MIN, window * Math.min(GROWTH, factor));
        recentThroughput += WEIGHT * (round.throughput() - recentThroughput);
        fullThroughput = Math.max(fullThroughput, recentThroughput);
        roundsSinceProbe++;
    }

    private boolean isProbing() {
        return roundsSinceProbe >= PROBE_PERIOD_ROUNDS;
    }

    /// Lifts the window after two probes in a row have clearly beaten the reference.
    private void endProbe(Round round) {
        if (round.throughput() < SIGNIFICANT * fullThroughput) {
            roundsSinceProbe = 0;
        } else if (roundsSinceProbe++ > PROBE_PERIOD_ROUNDS) {
            lift();
        }
    }

    /// Lifts a window that does not help, is half empty, or whose reference is out of date. One
    /// that shortens a shared queue speeds up the requests of both sizes.
    private void review(Round round) {
        boolean isUseful =
                SIGNIFICANT * round.smallNanos() < reference.smallNanos()
                        && SIGNIFICANT * round.largeNanos() < reference.largeNanos();
        usefulRounds += isUseful ? 1 : 0;
        uselessRoundsInARow = isUseful ? 0 : uselessRoundsInARow + 1;
        ageNanos += round.nanos();
        if (uselessRoundsInARow == TRIAL_ROUNDS) {
            normalNanos = usefulRounds == 0 ? reference.smallNanos() : normalNanos;
            lift();
        } else if (ageNanos > REFERENCE_AGE_NANOS_MAX
                || window > 2 * round.heldBytes()
                || round.throughput() > 2 * reference.throughput()) {
            lift();
        }
    }

    private void lift() {
        window = Double.POSITIVE_INFINITY;
        reference = new Round();
        ageNanos = 0;
        roundsSinceProbe = 0;
        slowRounds = 0;
        usefulRounds = 0;
        uselessRoundsInARow = 0;
    }
}
