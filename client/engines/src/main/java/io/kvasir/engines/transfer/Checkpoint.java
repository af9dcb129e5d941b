package io.kvasir.engines.transfer;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.files.DurableFiles;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The progress of an import: its first `record` records are imported or reported as rejected.
///
/// @param source identifies the input and how it is parsed, so that another file is never resumed
record Checkpoint(String table, String source, long record, long imported, long rejected) {
    private static final String RECORD = "record";

    static Checkpoint start(String table, String source) {
        return new Checkpoint(table, source, 0, 0, 0);
    }

    /// Empty if there is no checkpoint, or it is from a version that counted lines instead of
    /// records. Starting over is harmless.
    ///
    /// @throws InvalidArgumentException if the checkpoint belongs to another import
    static Optional<Checkpoint> read(Path file, String table, String source) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Item saved = JsonItems.read(Files.readString(file), JsonFormat.PLAIN);
            if (saved.get(RECORD) == null) {
                return Optional.empty();
            }
            Checkpoint checkpoint =
                    new Checkpoint(
                            text(saved, "table"),
                            text(saved, "source"),
                            number(saved, RECORD),
                            number(saved, "imported"),
                            number(saved, "rejected"));
            if (!checkpoint.table.equals(table) || !checkpoint.source.equals(source)) {
                throw new InvalidArgumentException(
                        file
                                + " is the checkpoint of an import of "
                                + checkpoint.source
                                + " into "
                                + checkpoint.table
                                + ", but this import is of "
                                + source
                                + " into "
                                + table
                                + ". Use --restart to start over.");
            }
            return Optional.of(checkpoint);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Writes atomically and durably: a crash leaves this checkpoint or the previous one.
    void write(Path file) {
        String text =
                JsonItems.written(json -> {
                    json.writeStartObject();
                    json.writeStringField("table", table);
                    json.writeStringField("source", source);
                    json.writeNumberField(RECORD, record);
                    json.writeNumberField("imported", imported);
                    json.writeNumberField("rejected", rejected);
                    json.writeEndObject();
                });
        try {
            DurableFiles.replace(file, StandardCharsets.UTF_8.encode(text + "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(Item saved, String name) {
        @Nullable AttributeValue value = saved.get(name);
        if (value instanceof AttributeValue.StringValue text) {
            return text.value();
        }
        throw new InvalidArgumentException(
                "the checkpoint is invalid (use --restart): it has no string member " + name);
    }

    private static long number(Item saved, String name) {
        @Nullable AttributeValue value = saved.get(name);
        if (value instanceof AttributeValue.NumberValue number) {
            return number.value().value().longValueExact();
        }
        throw new InvalidArgumentException(
                "the checkpoint is invalid (use --restart): it has no number member " + name);
    }
}
