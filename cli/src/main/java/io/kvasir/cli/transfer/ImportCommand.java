package io.kvasir.cli.transfer;

import static java.util.Objects.requireNonNull;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.table.NewTable;
import io.kvasir.cli.terminal.Progress;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TableNotFoundException;
import io.kvasir.engines.transfer.ImportReport;
import io.kvasir.engines.transfer.ImportRun;
import io.kvasir.engines.transfer.ImportSettings;
import io.kvasir.formats.source.FirstRecords;
import io.kvasir.formats.source.ImportSource;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.IndexDefinition;
import io.kvasir.formats.source.OpenedSource;
import io.kvasir.formats.source.SourceStart;
import io.kvasir.formats.source.WorkbenchModel;
import io.kvasir.formats.source.WorkbenchTable;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `import` command, which loads a file into a table.
@Command(
        name = "import",
        customSynopsis = {
            "kvasir import [OPTIONS] TABLE FILE",
            "       kvasir import [OPTIONS] WORKBENCH-MODEL"
        },
        description = {
            "Import a file into a table: JSON (lines, arrays, documents; plain, from DynamoDB or from mongoexport) or columns (CSV, tabs, semicolons; from psql, MySQL or cqlsh). gzip and zip are verified, then unpacked.",
            "A NoSQL Workbench model creates its tables and indexes and loads its sample items.",
            "Changed values and duplicate keys are reported as warnings; the last record with a key"
                    + " wins. Run the same command again to resume an interrupted import."
        },
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:all records are in the table",
            "1:some records were rejected, or the import stopped early"
        },
        mixinStandardHelpOptions = true)
public final class ImportCommand implements Callable<Integer> {
    private static final String STANDARD_INPUT = "-";
    private static final int REJECTED_SHOWN_MAX = 10;
    private static final long MILLIS_PER_SECOND = 1000;

    private final Screen screen;
    @Mixin private Connection connection;

    @Option(
            names = {"-t", "--table"},
            paramLabel = "TABLE",
            description = "The table, instead of the first argument.")
    private @Nullable String tableOption;

    @Mixin private NewTable newTable;

    @Option(
            names = "--format",
            defaultValue = "AUTO",
            paramLabel = "FORMAT",
            description =
                    "auto (default: by content), json, dynamodb (typed JSON), mongodb (Extended JSON), workbench (NoSQL Workbench), csv (any"
                            + " separator), psql-csv (keeps empty strings), dump (psql's text format: backslash escapes, \\N for null) or cqlsh.")
    private Format format;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "The text encoding, such as windows-1252 (default: detected from"
                            + " the first bytes, else UTF-8).")
    private @Nullable Charset encoding;

    @Mixin private ColumnsOption columns = new ColumnsOption();

    @Option(
            names = "--decimal-sign",
            paramLabel = "SIGN",
            description = "CSV: . or , in numbers; the other one then groups thousands.")
    private @Nullable Character decimalSign;

    @Option(
            names = "--trim",
            negatable = true,
            description =
                    "CSV: remove whitespace around unquoted values (default: only if the header is"
                            + " padded too, as in 'id, name').")
    private @Nullable Boolean trim;

    @Option(
            names = "--null",
            paramLabel = "TEXT",
            description = "CSV: an unquoted cell with this text is an absent attribute.")
    private @Nullable String nullMarker;

    @Option(
            names = "--short-rows",
            description = "CSV: accept rows that omit their last cells, as absent attributes.")
    private boolean hasShortRows;

    @Option(
            names = "--concurrency",
            defaultValue = "16",
            paramLabel = "N",
            description = "Maximum batches of 25 items in flight (default: 16).")
    private int concurrency;

    @Option(
            names = "--retry-for",
            defaultValue = "120",
            paramLabel = "SECONDS",
            description = "How long to retry a failing write (default: 120).")
    private int timeoutSeconds;

    @Option(
            names = "--checkpoint",
            paramLabel = "FILE",
            description =
                    "The checkpoint file (default: FILE.checkpoint; none for standard input).")
    private @Nullable Path checkpoint;

    @Option(
            names = "--rejected",
            paramLabel = "FILE",
            description = "The file for rejected records (default: FILE.rejected.jsonl).")
    private @Nullable Path rejected;

    @Option(names = "--restart", description = "Ignore any checkpoint and start over.")
    private boolean restart;

    @Option(names = "--json", description = "Print the results as JSON.")
    private boolean json;

    @Parameters(
            paramLabel = "TABLE FILE",
            hideParamSyntax = true,
            arity = "1..2",
            description =
                    "The table, and a file or - for standard input. Omit the table to import all tables of a NoSQL Workbench model.")
    private List<String> arguments = new ArrayList<>();

    public ImportCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        TableAndFile given = TableAndFile.ofImport(tableOption, arguments);
        String file = given.file().orElseThrow();
        ImportSource source =
                new ImportSource(
                        file.equals(STANDARD_INPUT) ? Optional.empty() : Optional.of(Path.of(file)),
                        format,
                        columns.names(),
                        columns.types(),
                        Optional.ofNullable(encoding),
                        Optional.ofNullable(decimalSign),
                        Optional.ofNullable(trim),
                        Optional.ofNullable(nullMarker),
                        hasShortRows,
                        List.of());
        ImportSettings settings =
                new ImportSettings(concurrency, Duration.ofSeconds(timeoutSeconds));
        if (given.table().isEmpty()) {
            return importModel(source, file, settings);
        }
        String table = given.table().get();
        if (source.file().filter(Files::notExists).isPresent()) {
            throw new NoSuchFileException(file);
        }
        Optional<NewTable.Keys> wanted = newTable.keys(_ -> KeyType.S);
        try (KvasirClient client = connection.open()) {
            TableDescription present;
            try {
                present = client.describeTable(table);
            } catch (TableNotFoundException e) {
                if (wanted.isPresent()) {
                    return importIntoNew(
                            client, new Target(table, true, false), source, wanted.get(), settings);
                }
                boolean isNew =
                        create(
                                client,
                                table,
                                WorkbenchModel.in(source).orElseThrow(() -> e).table(table));
                return importSamples(client, new Target(table, isNew, false), source, settings);
            }
            newTable.requireKeyOf(present);
            return run(
                    client,
                    new Target(table, false, false),
                    source,
                    ImportRun.open(present, source),
                    settings);
        }
    }

    /// @param isNew whether this command creates the table, so that no checkpoint applies to it
    /// @param isOneOfMany whether other tables are imported from the same file, so that reports and
    ///   their files include the table's name
    private record Target(String table, boolean isNew, boolean isOneOfMany) {}

    /// Imports into a table that does not exist yet. The table is created only after the checks of
    /// the input. One with a wrong key would otherwise have to be deleted before the corrected
    /// command could run.
    ///
    /// @param given the keys, with S for each type that the user left out
    private int importIntoNew(
            KvasirClient client,
            Target target,
            ImportSource source,
            NewTable.Keys given,
            ImportSettings settings)
            throws IOException, InterruptedException {
        String table = target.table();
        try (SourceStart start = SourceStart.open(source)) {
            FirstRecords first =
                    start.peek(given.schema(), ImportRun.definitions(given.indexes()), table);
            NewTable.Keys keys = newTable.keys(first::keyType).orElseThrow();
            List<IndexDefinition> indexes = ImportRun.definitions(keys.indexes());
            OpenedSource opened = start.read(keys.schema(), indexes, table);
            Optional<String> unfit = first.whyUnfit(keys.schema(), indexes);
            if (unfit.isPresent()) {
                throw new IOException(unfit.get() + "; table " + table + " was not created");
            }
            if (NewTable.create(client, table, keys.schema(), keys.indexes())
                    && !keys.schema().equals(given.schema())) {
                screen.err()
                        .println(
                                "created table "
                                        + table
                                        + " with the key "
                                        + NewTable.shown(keys.schema()));
            }
            return run(client, target, source, opened, settings);
        }
    }

    private int importSamples(
            KvasirClient client, Target target, ImportSource model, ImportSettings settings)
            throws IOException, InterruptedException {
        OpenedSource opened =
                ImportRun.open(client.describeTable(target.table()), model.as(Format.WORKBENCH));
        return run(client, target, model, opened, settings);
    }

    private int importModel(ImportSource source, String file, ImportSettings settings)
            throws IOException, InterruptedException {
        Optional<WorkbenchModel> model =
                newTable.isGiven() ? Optional.empty() : WorkbenchModel.in(source);
        if (model.isEmpty()) {
            throw new InvalidArgumentException(
                    "expected a table and a file, but got only %s; use: kvasir import TABLE FILE. Only a file with a NoSQL Workbench model names its own tables"
                            .formatted(file));
        }
        int status = 0;
        try (KvasirClient client = connection.open()) {
            List<Target> targets = new ArrayList<>();
            for (WorkbenchTable table : model.get().tables()) {
                targets.add(new Target(table.name(), create(client, table.name(), table), true));
            }
            for (Target target : targets) {
                status = Math.max(status, importSamples(client, target, source, settings));
            }
        }
        return status;
    }

    private static TableIndex global(IndexDefinition index) {
        return new TableIndex(
                index.name(),
                TableIndex.Scope.GLOBAL,
                index.partitionKey(),
                index.sortKey(),
                index.projectsAll(),
                index.projected(),
                TableIndex.State.CREATING);
    }

    /// @return false if the table already exists
    private boolean create(KvasirClient client, String name, WorkbenchTable table) {
        List<TableIndex> indexes = table.indexes().stream().map(ImportCommand::global).toList();
        boolean isNew = NewTable.create(client, name, table.schema(), indexes);
        if (isNew) {
            screen.err()
                    .println(
                            "created table "
                                    + name
                                    + table.indexes().stream()
                                            .map(index -> ", index " + index.name())
                                            .collect(Collectors.joining()));
        }
        return isNew;
    }

    /// @return the exit status
    private int run(
            KvasirClient client,
            Target target,
            ImportSource source,
            OpenedSource opened,
            ImportSettings settings)
            throws IOException, InterruptedException {
        String table = target.table();
        String part = target.isOneOfMany() ? "." + table : "";
        String base = source.file().map(Path::toString).orElse("import") + part;
        Path rejectedFile = Path.of(rejected == null ? base + ".rejected.jsonl" : rejected + part);
        Optional<Path> checkpointFile =
                checkpoint == null
                        ? source.file().map(_ -> Path.of(base + ".checkpoint"))
                        : Optional.of(Path.of(checkpoint + part));
        if (restart || target.isNew()) {
            ImportRun.forget(checkpointFile.orElse(rejectedFile), rejectedFile);
        }
        ImportRun run =
                new ImportRun(
                        client, table, opened, settings, checkpointFile, rejectedFile, items -> {});
        screen.err()
                .println(
                        source.file().map(Path::toString).orElse(STANDARD_INPUT)
                                + ": "
                                + run.beginning());
        Supplier<Progress> progress =
                () -> new Progress(run.items(), run.bytes(), run.bytesTotal(), run.elapsed());
        ImportReport report = ProgressDisplay.during(screen, progress, run::run);
        print(
                report,
                progress.get().perSecond(),
                rejectedFile,
                Optional.of(table).filter(_ -> target.isOneOfMany()));
        run.remarks().forEach(screen::warn);
        return report.failure().isPresent() || report.rejected() > 0 ? 1 : 0;
    }

    private void print(
            ImportReport report, long perSecond, Path rejectedFile, Optional<String> table)
            throws IOException {
        if (json) {
            screen.out()
                    .println(
                            JsonItems.written(out -> {
                                out.writeStartObject();
                                if (table.isPresent()) {
                                    out.writeStringField("table", table.get());
                                }
                                out.writeNumberField("imported", report.imported());
                                out.writeNumberField("rejected", report.rejected());
                                out.writeNumberField("elapsedMs", report.elapsed().toMillis());
                                out.writeNumberField("itemsPerSecond", perSecond);
                                out.writeBooleanField("complete", report.failure().isEmpty());
                                out.writeEndObject();
                            }));
        } else {
            screen.out()
                    .println(
                            String.format(
                                    Locale.ROOT,
                                    "imported %s%s in %.1f s (%,d/s)",
                                    Plural.grouped(report.imported(), "item"),
                                    table.map(name -> " into " + name).orElse(""),
                                    report.elapsed().toMillis() / (double) MILLIS_PER_SECOND,
                                    perSecond));
        }
        if (report.rejected() > 0) {
            screen.err()
                    .println(
                            Plural.of(report.rejected(), "record")
                                    + " rejected, all in "
                                    + rejectedFile);
            try (Stream<String> lines = Files.lines(rejectedFile)) {
                lines.limit(REJECTED_SHOWN_MAX).forEach(line -> screen.err().println(shown(line)));
            }
        }
        report.failure()
                .ifPresent(reason ->
                        screen.err().println(reason + "\nRun the same command again to resume."));
    }

    private static String shown(String entry) {
        var item = JsonItems.read(entry, JsonFormat.PLAIN);
        return "  line "
                + JsonItems.shown(requireNonNull(item.get("line")))
                + ": "
                + JsonItems.shown(requireNonNull(item.get("reason")));
    }
}
