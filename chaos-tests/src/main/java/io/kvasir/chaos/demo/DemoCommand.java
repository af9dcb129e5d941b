package io.kvasir.chaos.demo;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.file.DirectoryContent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `demo` command, which runs self-checking demos.
@Command(
        name = "demo",
        description = "Run a self-checking demo on a temporary cluster.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class DemoCommand {
    private static final double MILLIS_PER_SECOND = 1000;
    private static final double BYTES_PER_GIGABYTE = 1e9;

    private final Screen screen;

    public DemoCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "import",
            description = {
                "Import this machine's Debian package index (or a synthetic one) into a"
                        + " seven-process cluster while nodes are killed with kill -9. Compare"
                        + " the table with the input after the import, after killing all"
                        + " processes, after a disk loss, and without a control plane.",
                "Exit status 1 on any difference."
            },
            mixinStandardHelpOptions = true)
    int runImport(
            @Option(
                            names = "--records",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "Import only the first N records (default: all).")
                    long records,
            @Option(names = "--json", description = "Print the results as JSON.") boolean json,
            @Option(
                            names = "--dir",
                            paramLabel = "DIR",
                            description = "The working directory (default: a temporary one).")
                    @Nullable Path directory,
            @Option(names = "--keep", description = "Keep data and logs.") boolean keep)
            throws Exception {
        return run(
                directory, keep, work -> ImportDemo.run(screen, work, records), this::print, json);
    }

    @Command(
            name = "elastic",
            description = {
                "Load a three-node cluster until partitions split, then add three"
                        + " nodes, lose one permanently and drain another, all under a verified"
                        + " counter workload.",
                "Exit status 1 on any error or wrong result."
            },
            mixinStandardHelpOptions = true)
    int runElastic(
            @Option(
                            names = "--gb",
                            paramLabel = "N",
                            defaultValue = "0.05",
                            description = "Gigabytes of items to load (default: 0.05).")
                    double gigabytes,
            @Option(names = "--json", description = "Print the results as JSON.") boolean json,
            @Option(
                            names = "--dir",
                            paramLabel = "DIR",
                            description = "The working directory (default: a temporary one).")
                    @Nullable Path directory,
            @Option(names = "--keep", description = "Keep data and logs.") boolean keep)
            throws Exception {
        long bytes = (long) (gigabytes * BYTES_PER_GIGABYTE);
        return run(
                directory,
                keep,
                work -> ElasticDemo.run(screen, work, bytes),
                this::printFigures,
                json);
    }

    @Command(
            name = "repair",
            description = {
                "Load a cluster that has default settings, then rebuild a wiped node, split, add"
                        + " a node, drain one, scrub, and restart after a crash, all under steady"
                        + " writes. Print the duration and write latency of each step.",
                "Exit status 1 on a failed or lost write, a repeated copy, or a step that stalls."
            },
            mixinStandardHelpOptions = true)
    int runRepair(
            @Option(
                            names = "--gb",
                            paramLabel = "N",
                            defaultValue = "0.2",
                            description = "Gigabytes of items to load (default: 0.2).")
                    double gigabytes,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "500",
                            description = "Writes per second (default: 500).")
                    int rate,
            @Option(
                            names = "--dir",
                            paramLabel = "DIR",
                            description = "The working directory (default: a temporary one).")
                    @Nullable Path directory,
            @Option(names = "--keep", description = "Keep data and logs.") boolean keep)
            throws Exception {
        if (!(gigabytes >= 0.1 && gigabytes <= 1000)) {
            throw new InvalidArgumentException("gb is " + gigabytes + "; it must be 0.1 to 1000");
        }
        requireRate(rate);
        long bytes = (long) (gigabytes * BYTES_PER_GIGABYTE);
        return run(
                directory,
                keep,
                work -> RepairDemo.run(screen, work, bytes, rate),
                this::printFigures,
                /* json= */ false);
    }

    @Command(
            name = "endurance",
            description = {
                "Run three machines of `kvasir start` without a restart, with new connections,"
                        + " tokens, TTL, a stream, scheduled backups and certificate renewals."
                        + " Print their memory, threads, open files and disk use.",
                "Exit status 1 on a failed request, or if one of those still grows after the"
                        + " first quarter of the run."
            },
            mixinStandardHelpOptions = true)
    int runEndurance(
            @Option(
                            names = "--minutes",
                            paramLabel = "N",
                            defaultValue = "120",
                            description = "The length of the run (default: 120).")
                    int minutes,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "200",
                            description = "Requests per second (default: 200).")
                    int rate,
            @Option(
                            names = "--dir",
                            paramLabel = "DIR",
                            description = "The working directory (default: a temporary one).")
                    @Nullable Path directory,
            @Option(names = "--keep", description = "Keep data and logs.") boolean keep)
            throws Exception {
        if (minutes < 4 || minutes > 1440) {
            throw new InvalidArgumentException("minutes is " + minutes + "; it must be 4 to 1440");
        }
        requireRate(rate);
        return run(
                directory,
                keep,
                work -> EnduranceDemo.run(screen, work, Duration.ofMinutes(minutes), rate),
                this::printFigures,
                /* json= */ false);
    }

    private static void requireRate(int rate) {
        if (rate < 1 || rate > 2000) {
            throw new InvalidArgumentException("rate is " + rate + "; it must be 1 to 2000");
        }
    }

    private interface Demo {
        DemoReport run(Path directory) throws Exception;
    }

    private int run(
            @Nullable Path directory,
            boolean keep,
            Demo demo,
            BiConsumer<DemoReport, Boolean> print,
            boolean json)
            throws Exception {
        Path work = DirectoryContent.newDirectory(directory, "kvasir-tour");
        boolean passed = false;
        try {
            DemoReport report = demo.run(work);
            passed = report.isPassed();
            print.accept(report, json);
        } finally {
            // Keep the logs of a failed run.
            if (passed && !keep) {
                DirectoryContent.delete(work);
            } else {
                screen.err().println("data and logs are in " + work);
            }
        }
        return passed ? 0 : 1;
    }

    private void printFigures(DemoReport report, boolean json) {
        if (json) {
            screen.out().println(JsonItems.written(report::write));
            return;
        }
        screen.out().println(report.isPassed() ? "passed" : "NOT PASSED");
        report.figures().forEach((name, value) -> screen.out().println("  " + name + ": " + value));
    }

    private void print(DemoReport report, boolean json) {
        if (json) {
            screen.out().println(JsonItems.written(report::write));
            return;
        }
        var figures = report.figures();
        screen.out()
                .println(
                        String.format(
                                Locale.ROOT,
                                "%s: %s records in %.1f s (%s/s), longest time without an"
                                        + " acknowledged write %s ms",
                                report.isPassed() ? "passed" : "NOT PASSED",
                                figures.get("records"),
                                ((Number) figures.getOrDefault("importMs", 0L)).longValue()
                                        / MILLIS_PER_SECOND,
                                figures.get("itemsPerSecond"),
                                figures.get("longestWriteGapMs")));
    }
}
