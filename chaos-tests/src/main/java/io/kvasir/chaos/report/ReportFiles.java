package io.kvasir.chaos.report;

import io.kvasir.chaos.workload.Recorder;
import io.kvasir.testkit.history.History;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A writer of a run's report files: `index.html`, `verdict.json`, `history.jsonl` and
/// `faults.jsonl`.
public final class ReportFiles {
    private ReportFiles() {}

    public static void write(Path directory, RunSummary summary, History history, Recorder recorder)
            throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("index.html"), HtmlPage.of(summary));
        Files.writeString(directory.resolve("verdict.json"), VerdictJson.of(summary) + "\n");
        try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("history.jsonl"))) {
            HistoryJson.write(out, summary.startNanos(), history, recorder);
        }
        try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("faults.jsonl"))) {
            HistoryJson.writeFaults(out, summary.startNanos(), summary.faults());
        }
    }
}
