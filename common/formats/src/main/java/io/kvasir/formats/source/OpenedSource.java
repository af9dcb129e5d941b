package io.kvasir.formats.source;

import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipException;

/// An open import source: decompressed, decoded and parsed into records.
public final class OpenedSource implements RecordSource, Closeable {
    private final SourceBytes bytes;
    private final KeySchema schema;
    private final RecordSource records;
    private final String description;
    private final String identity;

    OpenedSource(
            SourceBytes bytes,
            KeySchema schema,
            RecordSource records,
            String description,
            String identity) {
        this.bytes = bytes;
        this.schema = schema;
        this.records = records;
        this.description = description;
        this.identity = identity;
    }

    /// @param schema the target table's key schema
    /// @throws InvalidArgumentException if the start of the input shows that it is unreadable; the
    ///   message says what to do
    public static OpenedSource open(ImportSource source, KeySchema schema, String table)
            throws IOException {
        SourceStart start = SourceStart.open(source);
        try {
            return start.read(schema, source.indexes(), table);
        } catch (IOException | RuntimeException e) {
            start.close();
            throw e;
        }
    }

    /// The target table's key schema.
    public KeySchema schema() {
        return schema;
    }

    /// Identifies the source, its version and its parsing options. Record numbers are comparable
    /// only under the same identity.
    public String identity() {
        return identity;
    }

    /// The detected format, such as `JSON Lines, UTF-8, gzip`.
    public String description() {
        return description;
    }

    @Override
    public Optional<SourceRecord> next() throws IOException {
        try {
            return records.next();
        } catch (ZipException | EOFException e) {
            if (bytes.isVerified()) {
                throw e;
            }
            throw new IOException(
                    "the gzip data is truncated or corrupt ("
                            + e.getMessage()
                            + "), and items already imported may be wrong; import an intact copy"
                            + " with --restart",
                    e);
        }
    }

    @Override
    public List<String> remarks() {
        return records.remarks();
    }

    /// The input bytes read so far, out of `bytesTotal`.
    public long bytesRead() {
        return bytes.read();
    }

    /// 0 if unknown.
    public long bytesTotal() {
        return bytes.total();
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }
}
