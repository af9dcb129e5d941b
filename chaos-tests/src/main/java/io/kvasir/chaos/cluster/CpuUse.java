package io.kvasir.chaos.cluster;

import com.sun.management.OperatingSystemMXBean;
import io.kvasir.launcher.ServerProcess;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// A measurement of this machine's CPU time, in percent of all cores.
///
/// @param serversPercent the cluster's share, which tells wasteful servers from a busy machine
public record CpuUse(int idlePercent, int serversPercent) {
    /// With less idle time, latency measures the kernel's run queues.
    public static final int SPARE_PERCENT = 25;

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /// A source of measurements.
    @FunctionalInterface
    public interface Meter {
        /// Blocks for the period.
        CpuUse measure(Duration period) throws InterruptedException;

        /// Measures until a period is idle enough, for at most a minute.
        ///
        /// @return the last period's measurement
        default CpuUse awaitIdle(int percentMin, Duration period, Consumer<String> log)
                throws InterruptedException {
            CpuUse use = measure(period);
            for (int i = 1; i < WAIT_MAX.dividedBy(period) && use.idlePercent < percentMin; i++) {
                log.accept("  waiting for " + percentMin + "% of the CPU to be idle: " + use);
                use = measure(period);
            }
            return use;
        }
    }

    /// Measurements must not overlap, because the JVM reports the load since the previous query. A
    /// machine whose load is unknown counts as busy.
    public static Meter meter(List<ServerProcess> servers) {
        var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return period -> {
            long usedBefore = usedNanos(servers);
            var _ = system.getCpuLoad();
            Thread.sleep(period);
            double load = system.getCpuLoad();
            double used = usedNanos(servers) - usedBefore;
            return new CpuUse(
                    load >= 0 ? percent(1 - load) : 0,
                    percent(used / period.toNanos() / system.getAvailableProcessors()));
        };
    }

    private static long usedNanos(List<ServerProcess> servers) {
        return servers.stream()
                .flatMap(server -> server.pid().flatMap(ProcessHandle::of).stream())
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    private static int percent(double share) {
        return Math.clamp(Math.round(100 * share), 0, 100);
    }

    public boolean hasSpare() {
        return idlePercent >= SPARE_PERCENT;
    }

    @Override
    public String toString() {
        return idlePercent + "% idle, " + serversPercent + "% used by the servers";
    }
}
