package io.kvasir.bench.compare;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.terminal.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The output options for results that differ only in target, workload and concurrency.
public final class OutputOptions {
    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "Write an SVG: throughput against latency, and CPU per operation.")
    private @Nullable Path picture;

    void show(Screen screen, boolean json, List<Result> results) throws IOException {
        if (json) {
            screen.out().println(JsonItems.written(out -> Report.write(out, results)));
        } else {
            results.forEach(result -> screen.out().println(Report.line(result)));
        }
        if (picture != null) {
            Files.writeString(picture, Picture.of(results));
        }
    }
}
