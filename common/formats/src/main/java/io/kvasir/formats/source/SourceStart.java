package io.kvasir.formats.source;

import io.kvasir.archive.text.TextEncoding;
import io.kvasir.formats.source.FormatDetector.Detected;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import java.io.Closeable;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// An import source of which only the start is read. Its first records can be inspected before the
/// table's key is decided, even if it is a pipe, which cannot be opened twice.
public final class SourceStart implements Closeable {
    private final ImportSource source;
    private final SourceBytes bytes;
    private Head head;

    private SourceStart(ImportSource source, SourceBytes bytes, Head head) {
        this.source = source;
        this.bytes = bytes;
        this.head = head;
    }

    /// @throws InvalidArgumentException if the input is in a format that cannot be imported
    public static SourceStart open(ImportSource source) throws IOException {
        SourceBytes bytes = SourceBytes.open(source.file());
        try {
            Head head = Head.of(bytes.content(), source.file().isEmpty());
            UnsupportedFormat.reject(head.bytes());
            return new SourceStart(source, bytes, head);
        } catch (IOException | RuntimeException e) {
            bytes.close();
            throw e;
        }
    }

    /// Parses the first records without consuming them.
    ///
    /// @param schema the key's names; its types apply only where the input has none
    public FirstRecords peek(KeySchema schema, List<IndexDefinition> indexes, String table)
            throws IOException {
        FirstRecords first = parseHead(schema, indexes, table);
        if (!first.hasItem() && !head.isWhole() && source.file().isEmpty()) {
            // A slow pipe has not delivered a whole item yet.
            head = Head.of(bytes.content(), false);
            return parseHead(schema, indexes, table);
        }
        return first;
    }

    private FirstRecords parseHead(KeySchema schema, List<IndexDefinition> indexes, String table)
            throws IOException {
        FormatDetector detector = detector(schema, indexes, table);
        try {
            return FirstRecords.of(detector.of(new StringReader(detector.start())), head.isWhole());
        } catch (InvalidArgumentException e) {
            // `read` reports this again, unless the head only ends too early.
            return FirstRecords.NONE;
        }
    }

    /// Starts to read all records. Closing the result also closes this.
    ///
    /// @throws InvalidArgumentException if the start of the input shows that it is unreadable; the
    ///   message says what to do
    public OpenedSource read(KeySchema schema, List<IndexDefinition> indexes, String table)
            throws IOException {
        FormatDetector detector = detector(schema, indexes, table);
        Detected format = detector.of(detector.encoding().reader(bytes.content()));
        format.columns().forEach(column -> column.requireKeyType(schema));
        String description =
                format.name()
                        + ", "
                        + detector.encoding().charset().name()
                        + (bytes.packing().isEmpty() ? "" : ", " + bytes.packing());
        return new OpenedSource(
                bytes,
                schema,
                format.records(),
                description,
                place() + ", read as " + description + source.columns());
    }

    private FormatDetector detector(KeySchema schema, List<IndexDefinition> indexes, String table) {
        TextEncoding encoding = TextEncoding.of(head.bytes(), head.isWhole(), source.encoding());
        return new FormatDetector(
                source.into(indexes), schema, table, encoding, head.text(encoding), head.isWhole());
    }

    private String place() throws IOException {
        if (source.file().isEmpty()) {
            return "standard input that begins with " + head.fingerprint();
        }
        Path path = source.file().get().toRealPath();
        return path + " (" + Files.size(path) + " bytes, " + Files.getLastModifiedTime(path) + ")";
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }
}
