package io.kvasir.jobs;

import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A router's estimate of the cluster time, by which jobs are scheduled and history expires. It
/// advances with the monotonic clock, so a wrong wall clock matters only until the first report.
/// Thread-safe.
public final class JobClock implements InstantSource {
    /// A wall clock that is this close to a report is taken as more exact than the report.
    private static final long TOLERANCE_MS = 1_000;

    private final LongSupplier wallMs;
    private final LongSupplier nanos;
    private volatile Sample last;

    private record Sample(long ms, long nanos, boolean isConfirmed) {}

    public JobClock(LongSupplier wallMs, LongSupplier nanos) {
        this.wallMs = wallMs;
        this.nanos = nanos;
        this.last = new Sample(wallMs.getAsLong(), nanos.getAsLong(), false);
    }

    /// @param clusterMs the time that the control plane has just reported; 0 if it has none
    public void update(long clusterMs) {
        if (clusterMs > 0) {
            long wall = wallMs.getAsLong();
            long ms = Math.abs(wall - clusterMs) <= TOLERANCE_MS ? wall : clusterMs;
            last = new Sample(ms, nanos.getAsLong(), true);
        }
    }

    @Override
    public Instant instant() {
        Sample sample = last;
        return Instant.ofEpochMilli(
                sample.isConfirmed
                        ? sample.ms
                                + TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - sample.nanos)
                        : wallMs.getAsLong());
    }

    /// How far the wall clock is ahead of the cluster time; empty before the first report.
    public OptionalLong skewMs() {
        return last.isConfirmed
                ? OptionalLong.of(wallMs.getAsLong() - millis())
                : OptionalLong.empty();
    }
}
