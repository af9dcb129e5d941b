package io.kvasir.bench.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// A reader of the garbage collector pauses that the servers' JVMs log.
public final class CollectorLogs {
    private static final Pattern PAUSE = Pattern.compile(" Pause .* (\\d+[.,]\\d+)ms\n");

    private final Path directory;
    private final Map<Long, Long> offsets = new HashMap<>();

    /// @param directory must exist when the servers start
    public CollectorLogs(Path directory) {
        this.directory = directory;
    }

    /// The JVM option that makes a server write its log.
    public String javaOption() {
        return "-Xlog:gc,gc+phases:file=\"" + directory.resolve("gc-%p.log") + "\"::filecount=0";
    }

    /// Returns the pauses since the last call, in milliseconds. Processes without a log have none.
    public DoubleSummaryStatistics takePauses(Collection<Long> pids) throws IOException {
        DoubleSummaryStatistics pauses = new DoubleSummaryStatistics();
        for (long pid : pids) {
            Path log = directory.resolve("gc-" + pid + ".log");
            if (Files.exists(log)) {
                PAUSE.matcher(newLines(pid, log))
                        .results()
                        .forEach(pause ->
                                pauses.accept(
                                        Double.parseDouble(pause.group(1).replace(',', '.'))));
            }
        }
        return pauses;
    }

    private String newLines(long pid, Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(offsets.getOrDefault(pid, 0L));
            String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            int complete = text.lastIndexOf('\n') + 1;
            offsets.merge(pid, (long) complete, Long::sum);
            return text.substring(0, complete);
        }
    }
}
