package io.kvasir.router.load;

import io.kvasir.proto.internal.v1.LoadSample;
import io.kvasir.proto.v1.LoadFigures;
import io.kvasir.proto.v1.LoadRow;

/// The sums and the latency histogram of some requests. Not thread-safe.
final class Tally {
    private static final double FIRST_BUCKET_NANOS = 64_000;
    private static final int BUCKETS_PER_DOUBLING = 4;

    /// The last bucket ends at 67 seconds.
    private static final int BUCKETS = 20 * BUCKETS_PER_DOUBLING + 1;

    /// A few errors must not outweigh most of the requests, so their share is taken of at least
    /// this part of all requests.
    private static final double ERRORS_SHARE_MIN = 0.1;

    enum Outcome {
        DONE,
        THROTTLED,
        FAILED
    }

    /// @param requests 1, or less for a part of a batch or transaction
    record Count(double requests, boolean isWrite, double units, Outcome outcome, long nanos) {}

    private double requests;
    private double readUnits;
    private double writeUnits;
    private double errors;
    private double throttled;
    private final float[] latency = new float[BUCKETS];

    void add(Count count) {
        requests += count.requests;
        readUnits += count.isWrite ? 0 : count.units;
        writeUnits += count.isWrite ? count.units : 0;
        errors += count.outcome == Outcome.DONE ? 0 : count.requests;
        if (count.outcome == Outcome.THROTTLED) {
            // Throttles are fast, and would make the latency under overload look better.
            throttled += count.requests;
        } else {
            double doublings =
                    Math.log(Math.max(1, count.nanos / FIRST_BUCKET_NANOS)) / Math.log(2);
            latency[Math.min(BUCKETS - 1, (int) Math.ceil(doublings * BUCKETS_PER_DOUBLING))] +=
                    (float) count.requests;
        }
    }

    Tally add(Tally other) {
        requests += other.requests;
        readUnits += other.readUnits;
        writeUnits += other.writeUnits;
        errors += other.errors;
        throttled += other.throttled;
        for (int i = 0; i < BUCKETS; i++) {
            latency[i] += other.latency[i];
        }
        return this;
    }

    double requests() {
        return requests;
    }

    /// The largest share of the requests, the units or the errors, from 0 to 1. A scan is one
    /// request among thousands, but can use most of the units.
    double weightIn(Tally total) {
        return Math.max(
                Math.max(
                        share(requests, total.requests),
                        share(readUnits + writeUnits, total.readUnits + total.writeUnits)),
                share(errors, Math.max(total.errors, ERRORS_SHARE_MIN * total.requests)));
    }

    /// The smallest share of the requests and of the units.
    double partOf(Tally whole) {
        double units = whole.readUnits + whole.writeUnits;
        return Math.min(
                share(requests, whole.requests), units == 0 ? 1 : (readUnits + writeUnits) / units);
    }

    private static double share(double part, double whole) {
        return whole == 0 ? 0 : part / whole;
    }

    LoadFigures figures() {
        return LoadFigures.newBuilder()
                .setRequests(requests)
                .setReadUnits(readUnits)
                .setWriteUnits(writeUnits)
                .setErrors(errors)
                .setThrottled(throttled)
                .setP99Ms(p99Millis())
                .build();
    }

    private double p99Millis() {
        double slower = 0;
        for (int i = BUCKETS - 1; i >= 0; i--) {
            slower += latency[i];
            if (latency[i] > 0 && slower > (requests - throttled) / 100) {
                return FIRST_BUCKET_NANOS * Math.pow(2, (double) i / BUCKETS_PER_DOUBLING) / 1e6;
            }
        }
        return 0;
    }

    LoadSample.Entry toEntry(LoadRow.Builder row) {
        var entry = LoadSample.Entry.newBuilder().setRow(row.setFigures(figures()));
        for (int i = 0; i < BUCKETS; i++) {
            if (latency[i] > 0) {
                entry.putLatency(i, latency[i]);
            }
        }
        return entry.build();
    }

    static Tally of(LoadSample.Entry entry) {
        LoadFigures figures = entry.getRow().getFigures();
        Tally tally = new Tally();
        tally.requests = figures.getRequests();
        tally.readUnits = figures.getReadUnits();
        tally.writeUnits = figures.getWriteUnits();
        tally.errors = figures.getErrors();
        tally.throttled = figures.getThrottled();
        entry.getLatencyMap()
                .forEach((bucket, count) ->
                        tally.latency[Math.clamp(bucket, 0, BUCKETS - 1)] += count);
        return tally;
    }
}
