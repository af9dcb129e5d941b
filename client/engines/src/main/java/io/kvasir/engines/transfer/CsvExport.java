package io.kvasir.engines.transfer;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.client.TableDescription;
import io.kvasir.formats.csv.CsvColumns;
import io.kvasir.model.item.Item;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/// A CSV export in progress. The header depends on every item, so items are spooled to a temporary
/// file during the scan. A second scan could find attributes that the first did not.
public final class CsvExport implements Closeable {
    private final CsvColumns columns;
    private final FileChannel spool;
    private final Writer spoolWriter;
    private boolean isAscii;

    /// @param directory for the temporary file
    public CsvExport(TableDescription table, char separator, Path directory) throws IOException {
        this.columns =
                new CsvColumns(
                        table.keySchema(),
                        table.indexes().stream()
                                .flatMap(index ->
                                        Stream.concat(
                                                index.partitionKey().stream(),
                                                index.sortKey().stream()))
                                .toList(),
                        separator);
        this.isAscii = isAscii(columns.header());
        this.spool =
                FileChannel.open(
                        Files.createTempFile(directory, "kvasir-export", ".tmp"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        this.spoolWriter = new BufferedWriter(Channels.newWriter(spool, StandardCharsets.UTF_8));
    }

    public synchronized void add(List<Item> items) throws IOException {
        for (Item item : items) {
            columns.add(item);
            String line = JsonItems.write(item, JsonFormat.DYNAMODB);
            isAscii = isAscii && isAscii(line);
            spoolWriter.append(line).append('\n');
        }
    }

    /// @param marksUtf8 whether non-ASCII output starts with a byte order mark, without which Excel
    ///   assumes a legacy encoding
    public synchronized void writeTo(Writer out, boolean marksUtf8) throws IOException {
        spoolWriter.flush();
        out.append(marksUtf8 && !isAscii ? "\uFEFF" : "").append(columns.header());
        BufferedReader lines =
                new BufferedReader(Channels.newReader(spool.position(0), StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            out.append(columns.row(JsonItems.read(line, JsonFormat.DYNAMODB)));
        }
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
