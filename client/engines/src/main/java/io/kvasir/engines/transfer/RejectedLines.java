package io.kvasir.engines.transfer;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.files.OwnerOnly;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The report of rejected records, one JSON document per line: `line`, `record` (its number, from
/// 1), `reason` and `text`. The file exists only if a record was rejected.
final class RejectedLines implements AutoCloseable {
    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    private final Path file;
    private @Nullable BufferedWriter writer;

    /// @param from the last checkpointed record; later entries are dropped, because those records
    ///   are imported again
    RejectedLines(Path file, long from) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                List<String> kept =
                        Files.readAllLines(file).stream()
                                .filter(line -> recordOf(line) <= from)
                                .toList();
                if (kept.isEmpty()) {
                    Files.delete(file);
                } else {
                    Files.write(file, kept);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void add(long record, long line, String reason, String text) {
        try {
            BufferedWriter out = writer;
            if (out == null) {
                out =
                        Files.newBufferedWriter(
                                Files.exists(file) ? file : OwnerOnly.createFile(file),
                                StandardOpenOption.APPEND);
                writer = out;
            }
            out.write(
                    JsonItems.written(json -> {
                        json.writeStartObject();
                        json.writeNumberField("line", line);
                        json.writeNumberField("record", record);
                        json.writeStringField("reason", encodable(reason));
                        json.writeStringField("text", encodable(text));
                        json.writeEndObject();
                    }));
            out.newLine();
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// UTF-8 cannot encode an unpaired surrogate, so it is written as its JSON escape.
    private static String encodable(String text) {
        return UNPAIRED_SURROGATE
                .matcher(text)
                .replaceAll(half -> "\\\\u%04x".formatted((int) half.group().charAt(0)));
    }

    /// An entry torn by a crash belongs to a record after the checkpoint.
    private static long recordOf(String entry) {
        Item saved;
        try {
            saved = JsonItems.read(entry, JsonFormat.PLAIN);
        } catch (InvalidArgumentException torn) {
            return Long.MAX_VALUE;
        }
        return saved.get("record") instanceof AttributeValue.NumberValue number
                ? number.value().value().longValueExact()
                : Long.MAX_VALUE;
    }

    @Override
    public synchronized void close() {
        try {
            if (writer != null) {
                writer.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
