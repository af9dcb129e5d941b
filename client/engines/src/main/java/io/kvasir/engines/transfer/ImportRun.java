package io.kvasir.engines.transfer;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.formats.source.ImportSource;
import io.kvasir.formats.source.IndexDefinition;
import io.kvasir.formats.source.OpenedSource;
import io.kvasir.model.vector.VectorDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// One run of an import, from the start or from a checkpoint. Any thread may read its progress.
public final class ImportRun {
    private static final long CHECKPOINT_PERIOD_SECONDS = 1;

    private final OpenedSource source;
    private final Optional<Path> checkpointFile;
    private final RejectedLines rejectedLines;
    private final Importer importer;
    private final Checkpoint from;
    private final long startNanos = System.nanoTime();

    /// Opens the source and detects its format; nothing is written before `run`.
    ///
    /// @param checkpointFile empty for no checkpoints
    /// @param rejectedFile receives the rejected records
    /// @param acknowledged called from any thread with the number of items in each response
    public ImportRun(
            KvasirClient client,
            String table,
            ImportSource source,
            ImportSettings settings,
            Optional<Path> checkpointFile,
            Path rejectedFile,
            LongConsumer acknowledged)
            throws IOException {
        this(
                client,
                table,
                open(client.describeTable(table), source),
                settings,
                checkpointFile,
                rejectedFile,
                acknowledged);
    }

    /// Takes over a source that is open already, and closes it at the end.
    public ImportRun(
            KvasirClient client,
            String table,
            OpenedSource source,
            ImportSettings settings,
            Optional<Path> checkpointFile,
            Path rejectedFile,
            LongConsumer acknowledged)
            throws IOException {
        this.checkpointFile = checkpointFile;
        this.source = source;
        try {
            String identity = this.source.identity();
            this.from =
                    checkpointFile
                            .flatMap(file -> Checkpoint.read(file, table, identity))
                            .orElse(Checkpoint.start(table, identity));
            this.rejectedLines = new RejectedLines(rejectedFile, from.record());
        } catch (RuntimeException e) {
            this.source.close();
            throw e;
        }
        this.importer =
                new Importer(client, source.schema(), settings, from, rejectedLines, acknowledged);
    }

    /// Opens a source for an existing table.
    public static OpenedSource open(TableDescription into, ImportSource source) throws IOException {
        return OpenedSource.open(
                source.into(definitions(into.indexes())), into.keySchema(), into.name());
    }

    /// The indexes as a source needs them, to determine the types of its columns.
    public static List<IndexDefinition> definitions(List<TableIndex> indexes) {
        return indexes.stream().map(ImportRun::definition).toList();
    }

    private static IndexDefinition definition(TableIndex index) {
        return new IndexDefinition(
                index.name(),
                index.partitionKey(),
                // Filters determine the types of their columns as keys do.
                index.vector().map(VectorDefinition::filters).orElse(index.sortKey()),
                index.showsAll(),
                index.shows());
    }

    /// Describes the detected format, and the resume position if there is one.
    public String beginning() {
        if (from.record() > 0) {
            return source.description() + "; resuming after record " + from.record();
        }
        return source.description()
                + (checkpointFile.filter(Files::exists).isPresent()
                        ? "; starting over, because the checkpoint is from an older version"
                        : "");
    }

    /// Warnings about data that was changed, left out, replaced or possibly misread.
    public List<String> remarks() {
        return Stream.concat(source.remarks().stream(), importer.warnings().stream()).toList();
    }

    /// The items imported so far, without those before the checkpoint.
    public long items() {
        return importer.imported() - from.imported();
    }

    /// The bytes of input processed so far.
    public long bytes() {
        return importer.watermark().bytes();
    }

    /// The size of the input; 0 if unknown.
    public long bytesTotal() {
        return source.bytesTotal();
    }

    public ImportReport run() throws IOException, InterruptedException {
        Optional<String> failure;
        ScheduledExecutorService clock =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("import-checkpoint").factory());
        try (source;
                rejectedLines) {
            var _ =
                    clock.scheduleWithFixedDelay(
                            this::saveCheckpoint,
                            CHECKPOINT_PERIOD_SECONDS,
                            CHECKPOINT_PERIOD_SECONDS,
                            TimeUnit.SECONDS);
            failure = importer.run(source);
        } finally {
            clock.close();
        }
        if (failure.isPresent()) {
            saveCheckpoint();
        } else if (checkpointFile.isPresent()) {
            Files.deleteIfExists(checkpointFile.get());
        }
        Checkpoint reached = importer.watermark().reached();
        return new ImportReport(reached.imported(), reached.rejected(), elapsed(), failure);
    }

    private void saveCheckpoint() {
        checkpointFile.ifPresent(file -> {
            Checkpoint reached = importer.watermark().reached();
            if (reached.record() > 0) {
                reached.write(file);
            }
        });
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /// Deletes the checkpoint and rejected records of an earlier run.
    public static void forget(Path checkpointFile, Path rejectedFile) {
        try {
            Files.deleteIfExists(checkpointFile);
            Files.deleteIfExists(rejectedFile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
