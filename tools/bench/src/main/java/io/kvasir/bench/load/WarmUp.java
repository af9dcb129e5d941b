package io.kvasir.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A warm-up that runs windows until performance stops improving, so that JIT compilation and cold
/// caches do not distort the measurement. Windows are compared by operations per server CPU-second
/// if that is known, because throughput never stabilizes on a shared machine.
public final class WarmUp {
    /// The median of this many windows is compared with that of as many before them. A few similar
    /// windows prove nothing: JIT compilation takes minutes, and the noise between windows exceeds
    /// the gain per second.
    static final int STEADY_WINDOWS = 30;

    /// The maximum difference between the two medians, as a fraction of the larger.
    private static final double STEADY_GAIN_MAX = 0.03;

    /// The maximum share of server CPU time that JIT compilers may use in the latest windows. Above
    /// it, the servers are still getting faster, however similar the windows are.
    private static final double COMPILERS_SHARE_MAX = 0.05;

    /// Replaces [#STEADY_WINDOWS] while the compilers are known to be idle: the store has no JIT
    /// compiler, or has compiled the workload already.
    static final int IDLE_WINDOWS = 8;

    private static final double IDLE_COMPILERS_SHARE_MAX = 0.03;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final int windowsMax;
    private final List<Double> perSecond = new ArrayList<>();
    private final List<Double> perCpuSecond = new ArrayList<>();
    private final List<Duration> servers = new ArrayList<>();
    private final List<Duration> compiled = new ArrayList<>();

    /// @param windowsMax the number of windows after which the warm-up ends even if not steady
    public WarmUp(int windowsMax) {
        this.windowsMax = windowsMax;
    }

    /// A source that measures one window per call.
    @FunctionalInterface
    public interface Source {
        Window next() throws InterruptedException;
    }

    /// @param perSecond the throughput of each window
    /// @param perServerCpuSecond the operations per server CPU-second of each window
    /// @param isSteady whether the warm-up ended because performance stopped improving
    /// @param firstMinute empty if the warm-up was shorter
    public record Result(
            List<Double> perSecond,
            List<Double> perServerCpuSecond,
            boolean isSteady,
            Optional<Window> firstMinute) {}

    /// Runs the warm-up. Call it only once.
    ///
    /// @param wholeMinute whether to complete the first minute even if steady earlier
    public Result run(Source windows, boolean wholeMinute) throws InterruptedException {
        boolean steady = false;
        Optional<Window> opening = Optional.empty();
        Optional<Window> minute = Optional.empty();
        while (perSecond.size() < windowsMax && (!steady || (wholeMinute && minute.isEmpty()))) {
            Window window = windows.next();
            if (minute.isEmpty()) {
                opening = Optional.of(opening.map(window::plus).orElse(window));
                minute = opening.filter(sum -> sum.time().compareTo(MINUTE) >= 0);
            }
            compiled.add(window.compilerCpu());
            servers.add(window.serverCpu());
            perSecond.add(window.operationsPerSecond());
            perCpuSecond.add(window.operationsPerServerCpuSecond());
            steady =
                    window.serverCpu().isZero()
                            ? Math.abs(gain(perSecond, STEADY_WINDOWS)) <= STEADY_GAIN_MAX
                            : hasSettled() || hasNothingToCompile();
        }
        return new Result(List.copyOf(perSecond), List.copyOf(perCpuSecond), steady, minute);
    }

    private boolean hasSettled() {
        return Math.abs(gain(perCpuSecond, STEADY_WINDOWS)) <= STEADY_GAIN_MAX
                && compilersShare(STEADY_WINDOWS) <= COMPILERS_SHARE_MAX;
    }

    private boolean hasNothingToCompile() {
        return gain(perCpuSecond, IDLE_WINDOWS) <= STEADY_GAIN_MAX
                && compilersShare(2 * IDLE_WINDOWS) <= IDLE_COMPILERS_SHARE_MAX;
    }

    private double compilersShare(int latest) {
        return nanos(compiled, latest) / nanos(servers, latest);
    }

    private static double nanos(List<Duration> windows, int latest) {
        return windows.reversed().stream().limit(latest).mapToDouble(Duration::toNanos).sum();
    }

    /// Returns the gain of the latest windows over as many before them; 1 if it is not known yet.
    private static double gain(List<Double> windows, int latest) {
        int count = windows.size();
        if (count < 2 * latest) {
            return 1;
        }
        double before = median(windows.subList(count - 2 * latest, count - latest));
        double last = median(windows.subList(count - latest, count));
        return last == 0 ? 1 : (last - before) / Math.max(before, last);
    }

    private static double median(List<Double> windows) {
        return windows.stream().sorted().skip(windows.size() / 2).findFirst().orElseThrow();
    }
}
