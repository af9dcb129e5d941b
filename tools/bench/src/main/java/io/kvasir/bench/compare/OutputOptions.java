package io.kvasir.bench.compare;

import io.kvasir.cli.terminal.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The output options of `bench compare` and `bench run`.
public final class OutputOptions {
    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "Write an SVG: throughput against latency, and CPU per operation.")
    private @Nullable Path picture;

    void show(Screen screen, boolean json, String baseline, List<Result> results)
            throws IOException {
        ResultTable table = new ResultTable(results, baseline);
        if (json) {
            screen.out().println(Report.json(table).text());
        } else {
            results.forEach(result -> screen.out().println(Report.line(result)));
            screen.out().println();
            table.lines().forEach(screen.out()::println);
        }
        if (picture != null) {
            Files.writeString(picture, SvgChart.of(results));
        }
    }
}
