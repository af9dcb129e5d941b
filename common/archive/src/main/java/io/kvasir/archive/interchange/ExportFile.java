package io.kvasir.archive.interchange;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/// A data file of an export while it is written: gzipped lines of DynamoDB JSON, in memory.
public final class ExportFile implements AutoCloseable {
    private static final JsonFactory JSON = new JsonFactory().setRootValueSeparator(null);

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final JsonGenerator json;
    private int records;

    public ExportFile() throws IOException {
        json = JSON.createGenerator(new GZIPOutputStream(bytes, 1 << 16));
    }

    /// Adds a record of a full export.
    public void add(Item item) throws IOException {
        json.writeStartObject();
        member("Item", item);
        endRecord();
    }

    /// Adds a record of an incremental export.
    public void add(long writeMicros, Item keys, Optional<Item> oldImage, Optional<Item> newImage)
            throws IOException {
        json.writeStartObject();
        member("Metadata", Item.of("WriteTimestampMicros", AttributeValue.of(writeMicros)));
        member("Keys", keys);
        if (oldImage.isPresent()) {
            member("OldImage", oldImage.get());
        }
        if (newImage.isPresent()) {
            member("NewImage", newImage.get());
        }
        endRecord();
    }

    private void member(String name, Item item) throws IOException {
        json.writeFieldName(name);
        JsonItems.writeItem(json, item, JsonFormat.DYNAMODB);
    }

    private void endRecord() throws IOException {
        json.writeEndObject();
        json.writeRaw('\n');
        records++;
    }

    public int records() {
        return records;
    }

    byte[] finish() throws IOException {
        close();
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        json.close();
    }
}
