package io.kvasir.cli.transfer;

import static java.util.Objects.requireNonNull;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.ConsistencyOptions;
import io.kvasir.cli.terminal.Progress;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Consistency;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Scan;
import io.kvasir.engines.transfer.CsvExport;
import io.kvasir.files.DurableFiles;
import io.kvasir.files.OwnerOnly;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `export` command, which writes all items of a table to a file.
@Command(
        name = "export",
        customSynopsis = "kvasir export [OPTIONS] TABLE [FILE]",
        description = {
            "Write all items of a table, unordered: as CSV to a .csv or .tsv file, otherwise as JSON"
                    + " Lines. A name that ends in .gz is compressed.",
            "CSV imports back to the same items. Its header declares types, as in qty::N, and an"
                    + " apostrophe keeps spreadsheets from running text as a formula.",
            "The export contains every write acknowledged before it started. It is not"
                    + " a snapshot: concurrent writes may or may not be included."
        },
        mixinStandardHelpOptions = true)
public final class ExportCommand implements Callable<Integer> {
    private static final String STANDARD_OUTPUT = "-";
    private static final String GZIP = ".gz";
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final Pattern OTHER_FORMAT =
            Pattern.compile(".*\\.(csv|tsv|xlsx?|ods|parquet|zip|zst|xz|bz2)");

    enum Format {
        DYNAMODB,
        PLAIN,
        CSV,
        TSV
    }

    /// A receiver of scanned pages; called by several threads.
    private interface Sink {
        void add(List<Item> items) throws IOException;
    }

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private ConsistencyOptions reading = new ConsistencyOptions(Consistency.STRONG);

    @Option(
            names = {"-t", "--table"},
            paramLabel = "TABLE",
            description = "The table, instead of the first argument.")
    private @Nullable String tableOption;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "dynamodb (typed JSON, exact), plain (JSON without sets and binary types), csv or tsv"
                            + " (default: by the file name, else dynamodb).")
    private @Nullable Format format;

    @Option(
            names = "--segments",
            defaultValue = "8",
            paramLabel = "N",
            description = "Segments to scan in parallel (default: 8).")
    private int segments;

    @Parameters(
            paramLabel = "TABLE [FILE]",
            hideParamSyntax = true,
            arity = "0..2",
            description =
                    "The table, and the output file, which appears once complete (default: - for standard output).")
    private List<String> arguments = new ArrayList<>();

    private String table = "";
    private String file = STANDARD_OUTPUT;

    public ExportCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        TableAndFile given = TableAndFile.ofExport(tableOption, arguments);
        table =
                given.table()
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "the table is missing; use: kvasir export TABLE [FILE]"));
        file = given.file().orElse(STANDARD_OUTPUT);
        if (file.equals(STANDARD_OUTPUT)) {
            export(screen.out(), Path.of(System.getProperty("java.io.tmpdir")));
            return 0;
        }
        Path target = Path.of(file);
        Path part = Path.of(file + ".part").toAbsolutePath();
        Path directory = requireNonNull(part.getParent());
        long items;
        Files.deleteIfExists(part);
        try (FileChannel channel =
                FileChannel.open(OwnerOnly.createFile(part), StandardOpenOption.WRITE)) {
            OutputStream out = Channels.newOutputStream(channel);
            if (file.toLowerCase(Locale.ROOT).endsWith(GZIP)) {
                GZIPOutputStream compressed = new GZIPOutputStream(out, BUFFER_BYTES);
                items = export(compressed, directory);
                compressed.finish();
            } else {
                items = export(out, directory);
            }
            channel.force(true);
        } catch (IOException | InterruptedException | RuntimeException e) {
            Files.deleteIfExists(part);
            throw e;
        }
        DurableFiles.rename(part, target);
        screen.err().println("exported " + Plural.of(items, "item") + " to " + target);
        if (!isCsv() && OTHER_FORMAT.matcher(uncompressedName()).matches()) {
            screen.warn(target + " contains JSON Lines, despite its name");
        }
        return 0;
    }

    /// The file name in lower case, without `.gz`.
    private String uncompressedName() {
        String name = file.toLowerCase(Locale.ROOT);
        return name.endsWith(GZIP) ? name.substring(0, name.length() - GZIP.length()) : name;
    }

    private Format format() {
        if (format != null) {
            return format;
        }
        if (uncompressedName().endsWith(".csv")) {
            return Format.CSV;
        }
        return uncompressedName().endsWith(".tsv") ? Format.TSV : Format.DYNAMODB;
    }

    private boolean isCsv() {
        return format() == Format.CSV || format() == Format.TSV;
    }

    /// @param directory for temporary files
    /// @return the number of items
    private long export(OutputStream bytes, Path directory)
            throws IOException, InterruptedException {
        Writer out = new BufferedWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8));
        long items;
        try (KvasirClient client = connection.open()) {
            if (isCsv()) {
                char separator = format() == Format.TSV ? '\t' : ',';
                try (CsvExport csv =
                        new CsvExport(client.describeTable(table), separator, directory)) {
                    items = scan(client, csv::add);
                    csv.writeTo(out, !file.equals(STANDARD_OUTPUT));
                }
            } else {
                JsonFormat json =
                        format() == Format.DYNAMODB ? JsonFormat.DYNAMODB : JsonFormat.PLAIN;
                items = scan(client, page -> writeLines(out, page, json));
            }
        }
        out.flush();
        return items;
    }

    private long scan(KvasirClient client, Sink sink) throws IOException, InterruptedException {
        AtomicLong items = new AtomicLong();
        long start = System.nanoTime();
        return ProgressDisplay.during(
                screen,
                () -> progress(items.get(), start),
                () -> {
                    client.scan(
                            reading.apply(Scan.of(table)),
                            segments,
                            segments,
                            page -> {
                                try {
                                    sink.add(page.items());
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                                items.addAndGet(page.items().size());
                            });
                    return items.get();
                });
    }

    private static Progress progress(long items, long startNanos) {
        return new Progress(items, 0, 0, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    private void writeLines(Writer out, List<Item> items, JsonFormat json) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Item item : items) {
            lines.append(JsonItems.write(item, json)).append('\n');
        }
        screen.requireWritten();
        synchronized (out) {
            out.append(lines);
        }
    }
}
