package io.kvasir.node.app;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// A moving average of a resource's utilization.
final class Utilization {
    /// The utilization of the machine's processors or, in a container, of those available to it.
    /// All nodes in a process share this instance. The JVM reports the load since anyone last
    /// queried it, so a second instance would get no data right after the first.
    static final Utilization CPU = new Utilization(bean()::getCpuLoad, System::nanoTime);

    private static final Duration FIRST_INTERVAL_MIN = Duration.ofMillis(500);

    /// In a container, the JVM opens several files for each sample of the processors.
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(3);

    /// The time constant of the average: a sample this old weighs about a third of a new one.
    private static final Duration MEMORY = Duration.ofSeconds(10);

    private final DoubleSupplier loadSinceLastSample;
    private final LongSupplier nanoTime;
    private long requestedAt;
    private double load = Double.NaN;

    /// @param loadSinceLastSample 0 to 1; negative if unknown
    Utilization(DoubleSupplier loadSinceLastSample, LongSupplier nanoTime) {
        this.loadSinceLastSample = loadSinceLastSample;
        this.nanoTime = nanoTime;
        this.requestedAt = nanoTime.getAsLong();
        double _ = loadSinceLastSample.getAsDouble();
    }

    private static OperatingSystemMXBean bean() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    }

    /// The load from 0 to 1; empty until there is a valid sample.
    synchronized OptionalDouble recent() {
        long now = nanoTime.getAsLong();
        long interval = now - requestedAt;
        if (interval >= (Double.isNaN(load) ? FIRST_INTERVAL_MIN : INTERVAL_MIN).toNanos()) {
            requestedAt = now;
            note(loadSinceLastSample.getAsDouble(), interval);
        }
        return Double.isNaN(load) ? OptionalDouble.empty() : OptionalDouble.of(load);
    }

    private void note(double latest, long interval) {
        if (latest < 0 || Double.isNaN(latest)) {
            return;
        }
        double kept = Math.exp(-(double) interval / MEMORY.toNanos());
        load = Double.isNaN(load) ? latest : kept * load + (1 - kept) * latest;
    }
}
