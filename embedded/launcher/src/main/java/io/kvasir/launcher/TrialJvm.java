package io.kvasir.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// JVM options for the servers of a trial cluster, which share one machine.
public final class TrialJvm {
    private static final List<String> OPTIONS =
            List.of(
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-XX:+UseCompactObjectHeaders",
                    "-XX:+UseSerialGC",
                    "-XX:MetaspaceSize=128m",
                    "-Dio.netty.leakDetection.level=disabled",
                    "-Dorg.apache.ratis.thirdparty.io.netty.leakDetection.level=disabled",
                    "-Xmx512m");

    /// Inlining limits that trade some peak speed for a shorter warm-up. The `kvasir` script sets
    /// them for a server with fewer than four cores.
    static final List<String> QUICK_WARM_UP =
            List.of("-XX:MaxInlineLevel=4", "-XX:FreqInlineSize=60", "-XX:InlineSmallCode=500");

    /// The number of cores from which [#QUICK_WARM_UP] is not used: four for each of three nodes
    /// and a router.
    private static final int CORES_FOR_FULL_INLINING = 16;

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private static final Pattern COLLECTOR =
            Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah)GC");

    private TrialJvm() {}

    /// @param overrides options that follow the defaults. Only the last collector among them is
    ///   kept, because the JVM rejects two.
    public static List<String> options(List<String> overrides) {
        List<String> options = new ArrayList<>(OPTIONS);
        if (Runtime.getRuntime().availableProcessors() < CORES_FOR_FULL_INLINING) {
            options.addAll(QUICK_WARM_UP);
        }
        if (hasHugePages(HUGE_PAGES)) {
            options.add("-XX:+UseTransparentHugePages");
        }
        options.addAll(overrides);
        List<String> collectors = options.stream().filter(COLLECTOR.asMatchPredicate()).toList();
        options.removeAll(collectors);
        options.add(collectors.getLast());
        return options;
    }

    /// Whether transparent huge pages are available. If not, requesting them makes the JVM warn.
    static boolean hasHugePages(Path kernelSetting) {
        try {
            return Files.isReadable(kernelSetting)
                    && !Files.readString(kernelSetting).contains("[never]");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
