package io.kvasir.router.limit;

import java.util.concurrent.TimeUnit;

/// The feedback controller that decides how many bytes of large requests, such as scans, the
/// [CostWindows] let be in flight. Not thread-safe.
///
/// Large requests fill the queues of the nodes, and a small request waits behind them. Holding
/// large ones back in the router shortens that wait. Holding back too many wastes capacity, and the
/// right amount depends on the cluster, so it is found by measuring.
///
/// A request is *large* if it is expected to cost over 64 KB. The *window* is the limit on the
/// bytes of such requests in flight, and to *lift* it is to remove the limit. The *normal* latency
/// is that of small requests while no large ones compete. The *tolerated delay* is the setting
/// `queue-delay-max`. The controller is called after each [Round] of about 0.2 to 2 s. Its [State]
/// changes as follows:
///
/// - `UNLIMITED` to `MEASURING`: small requests are *slow*: they take 1.25 times the normal latency
///   plus an eighth of the tolerated delay, or longer. A round that is not slow leads back to
///   `UNLIMITED`.
/// - `MEASURING` to `LIMITING`: three further slow rounds have become the *reference*, the
///   throughput and latencies without a window. The window starts at 80% of the bytes that were in
///   flight.
/// - While `LIMITING`: the window shrinks until small requests reach their *target*, the normal
///   latency plus 1/32 of the tolerated delay. It stops earlier if large ones are down to 80% of
///   their throughput. It grows if small requests are faster than the target, if large ones fall
///   below 80%, or if over a quarter of the large ones reached their time limit for waiting.
/// - `LIMITING` to `PROBING`: 24 rounds have passed. The window is doubled for a round, to detect
///   that the cluster has gained capacity.
/// - `PROBING` to `CONFIRMING`: the doubled window has raised the throughput a quarter above that
///   of the reference, or above the best average since then if that is higher. The window stays
///   doubled for a second round.
/// - `CONFIRMING` to `UNLIMITED`: the second round was as good, so the reference is out of date.
/// - `PROBING` or `CONFIRMING` to `LIMITING`: the round showed no such gain.
/// - Any state to `UNLIMITED`: no large requests compete with small ones. The invariants name the
///   other reasons to lift a window.
///
/// Invariants:
///
/// - A round of limiting shrinks the window by at most a third, grows it by at most a quarter, and
///   leaves it at 16 KB or more.
/// - A window must help. It helps in a round if small and large requests both take a fifth less
///   time than in the reference. It is lifted after eight rounds in a row without that. If it never
///   helped, the slow latency becomes the normal one for a while, so a slow disk cannot keep scans
///   throttled.
/// - A window is also lifted when the contention ends, when large requests use less than half of
///   it, when throughput has doubled, or when its reference is five minutes old.
///
/// Example: the tolerated delay is 20 ms. Eight scans of 1 MB are in flight, and gets take 24 ms
/// instead of 1 ms. After four rounds the window starts at 6.4 MB. While the scans keep over 95% of
/// their throughput, it falls by a third per round, to 4.3, 2.8 and 1.9 MB. It stops falling when
/// gets reach their target of 1.6 ms, or when the scans are down to 80%.
final class CostController {
    private enum State {
        /// No window: small requests are fast, or no large ones compete with them.
        UNLIMITED,
        /// No window yet: small requests are slow, and each round is added to the reference.
        MEASURING,
        /// The window is resized after each round.
        LIMITING,
        /// The window is doubled for one round, to notice that the cluster has gained capacity.
        PROBING,
        /// The window stays doubled for a second round, because one success may be noise.
        CONFIRMING
    }

    /// The share of their unlimited throughput that large requests keep.
    private static final double SHARE = 0.8;

    /// While large requests keep more than this share of their throughput, the window has only
    /// shortened queues, and may shrink at the full pace.
    private static final double FULL_SHARE = 0.95;

    private static final double SHRINK = 2.0 / 3;
    private static final double GROWTH = 1.25;
    private static final double BYTES_MIN = 16 * 1024;

    /// The extra delay of small requests at which a window starts, and the one at which it aims, as
    /// fractions of the tolerated delay. They are small because they apply to a typical request,
    /// and the slowest requests take many times as long.
    private static final double START_DELAY = 1.0 / 8;

    private static final double TARGET_DELAY = 1.0 / 32;

    /// A smaller ratio of two latencies may be noise.
    private static final double SIGNIFICANT = 1.25;

    private static final int REFERENCE_ROUNDS = 3;

    /// A window is lifted after this many rounds in a row in which it did not help.
    private static final int TRIAL_ROUNDS = 8;

    /// After this many rounds, a *probe* doubles the window for one, to detect new capacity.
    private static final int PROBE_PERIOD_ROUNDS = 24;

    /// The weight of one round in the averages.
    private static final double WEIGHT = 1.0 / 4;

    /// While large requests compete without a window, the normal latency decays with this
    /// half-life. A slow latency that was accepted as normal thus counts as slow again eventually,
    /// and a window is tried once more.
    private static final double NORMAL_HALF_LIFE_NANOS = 60e9;

    private static final long REFERENCE_AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int WAIT_LATENCIES_MAX = 6;

    private final long toleratedNanos;
    private State state = State.UNLIMITED;
    private double window;
    private double normalNanos;
    private Round reference = new Round();
    private double fullThroughput;
    private double recentThroughput;
    private int roundsSinceProbe;
    private long ageNanos;
    private int referenceRounds;
    private int usefulRounds;
    private int uselessRoundsInARow;

    CostController(long toleratedNanos) {
        this.toleratedNanos = toleratedNanos;
    }

    /// The window in bytes; infinite if there is none.
    double window() {
        return switch (state) {
            case UNLIMITED, MEASURING -> Double.POSITIVE_INFINITY;
            case LIMITING -> window;
            case PROBING, CONFIRMING -> 2 * window;
        };
    }

    /// Returns how long a request may wait for the window, given the time until its deadline.
    long waitNanosMax(long remainingNanos) {
        double usual = reference.largeNanos();
        double nanos = Math.min(WAIT_LATENCIES_MAX * usual, remainingNanos / 4.0 - usual);
        return Math.clamp((long) nanos, 0, WAIT_NANOS_MAX);
    }

    void endRound(Round round) {
        if (round.hasSmall() && (!round.isContended() || round.smallNanos() < normalNanos)) {
            // Large requests count only in the round in which they end, so they may have slowed
            // this one unnoticed. The cap limits how far that raises the normal latency.
            normalNanos += WEIGHT * (Math.min(round.smallNanos(), 2 * targetNanos()) - normalNanos);
        }
        if (!round.isContended()) {
            lift();
            return;
        }
        switch (state) {
            case UNLIMITED, MEASURING -> observe(round);
            case LIMITING -> {
                resize(round);
                review(round);
            }
            case PROBING, CONFIRMING -> endProbe(round);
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
        if (state == State.UNLIMITED) {
            // The load may have begun in the middle of this round, so measuring starts with the
            // next.
            state = State.MEASURING;
            return;
        }
        reference.add(round);
        if (++referenceRounds == REFERENCE_ROUNDS) {
            state = State.LIMITING;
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
        if (++roundsSinceProbe == PROBE_PERIOD_ROUNDS) {
            state = State.PROBING;
        }
    }

    /// Lifts the window after two probes in a row have clearly beaten the reference.
    private void endProbe(Round round) {
        if (round.throughput() < SIGNIFICANT * fullThroughput) {
            roundsSinceProbe = 0;
            state = State.LIMITING;
        } else if (state == State.PROBING) {
            state = State.CONFIRMING;
        } else {
            lift();
        }
    }

    /// Lifts a window that does not help, is half empty, or whose reference is out of date. A
    /// window helps only if requests of both sizes have become faster, because that is what happens
    /// when a queue that they share gets shorter.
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
        state = State.UNLIMITED;
        reference = new Round();
        ageNanos = 0;
        roundsSinceProbe = 0;
        referenceRounds = 0;
        usefulRounds = 0;
        uselessRoundsInARow = 0;
    }
}
