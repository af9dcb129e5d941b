package io.kvasir.chaos.demo;

import io.kvasir.chaos.cluster.Shell;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.machine.MachineDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The peak use of each [Resource] by one machine's process, period by period. Needs Linux.
final class ResourceMeter {
    private static final int HEAP_MB = 512;

    /// The collector of `kvasir start`. The heap is resident from the beginning, so that all growth
    /// of the process is outside it.
    static final List<String> JAVA_OPTIONS =
            List.of(
                    "-XX:+UseG1GC",
                    "-XX:MaxTenuringThreshold=1",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-Xms" + HEAP_MB + "m",
                    "-Xmx" + HEAP_MB + "m",
                    "-XX:+AlwaysPreTouch");

    private static final double KB = 1024;
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    private final ServerProcess machine;
    private final Map<Resource, Double> period = new EnumMap<>(Resource.class);
    private final List<Map<Resource, Double>> ended = new ArrayList<>();
    private final Set<String> certificates = new HashSet<>();

    ResourceMeter(ServerProcess machine) {
        this.machine = machine;
    }

    static boolean isSupported() {
        return Files.isExecutable(JCMD) && Files.exists(Path.of("/proc/self/status"));
    }

    String name() {
        return machine.name();
    }

    /// Measures all resources but the live heap.
    ///
    /// @return the present use, for the log
    String sample() throws IOException {
        Path process = Path.of("/proc", pid());
        String status = Files.readString(process.resolve("status"));
        Map<Resource, Double> now = new EnumMap<>(Resource.class);
        now.put(Resource.NATIVE_MEMORY, number(status, "RssAnon:") / KB - HEAP_MB);
        now.put(Resource.THREADS, number(status, "Threads:"));
        now.put(Resource.OPEN_FILES, (double) entries(process.resolve("fd").toFile()).size());
        now.put(Resource.DISK, bytes(machine.data().toFile()) / KB / KB);
        now.forEach((resource, use) -> period.merge(resource, use, Math::max));
        Path certificate = new MachineDirectory(machine.data()).tls().certificate().orElseThrow();
        certificates.add(Files.readString(certificate));
        return now.entrySet().stream()
                .map(each -> each.getKey().show(each.getValue()))
                .collect(Collectors.joining(", "));
    }

    /// Measures the live heap, and saves its classes beside the log. This takes a full collection,
    /// which would hide leaks of files and buffers if it ran with every sample.
    void endPeriod() throws IOException {
        String histogram = Shell.run(JCMD.toString(), pid(), "GC.class_histogram");
        period.put(Resource.LIVE_HEAP, number(histogram, "Total\\s+\\d+") / KB / KB);
        ended.add(Map.copyOf(period));
        period.clear();
        Files.writeString(machine.log().resolveSibling("heap-" + ended.size()), histogram);
    }

    List<Double> peaks(Resource resource) {
        return ended.stream().map(each -> each.getOrDefault(resource, 0.0)).toList();
    }

    /// How often the samples have seen the machine's certificate change.
    int renewals() {
        return certificates.size() - 1;
    }

    private String pid() {
        return machine.pid()
                .orElseThrow(() -> new IllegalStateException(name() + " has exited"))
                .toString();
    }

    private static double number(String text, String label) {
        Matcher found = Pattern.compile("(?m)^" + label + "\\s+(\\d+)").matcher(text);
        if (!found.find()) {
            throw new IllegalStateException("no line starts with " + label + " in: " + text);
        }
        return Double.parseDouble(found.group(1));
    }

    /// Uses [File], for which a file that the server has just deleted is empty instead of an error.
    private static long bytes(File file) {
        return file.length() + entries(file).stream().mapToLong(ResourceMeter::bytes).sum();
    }

    private static List<File> entries(File directory) {
        File[] entries = directory.listFiles();
        return entries == null ? List.of() : Arrays.asList(entries);
    }
}
