package io.kvasir.archive.interchange;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.google.common.io.CountingInputStream;
import io.kvasir.archive.json.DataPipelineJson;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.archive.text.RecordCondition;
import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.StrictGzipStream;
import io.kvasir.archive.text.TextEncoding;
import io.kvasir.archive.text.TextLines;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.proto.internal.v1.ImportRequest;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A reader of one object of an import. Malformed content yields bad records; only a failure of the
/// store throws, because only that is worth a retry.
public final class ImportObject implements RecordSource, AutoCloseable {
    /// Fits the DynamoDB JSON of any item.
    private static final int LINE_CHARS_MAX = 4 * 1024 * 1024;

    private static final int HEAD_BYTES = 5;

    /// `KVAR` and the first digit of a format number.
    private static final String BACKUP_MAGIC = "4b5641520";

    private static final Pattern DATA_FILE =
            Pattern.compile("(?i).*\\.(jsonl?|ndjson|csv|gz|zstd?)");

    private final Stored stored;
    private final ImportRequest request;
    private InputStream content;
    private CountingInputStream plain = new CountingInputStream(InputStream.nullInputStream());
    private @Nullable RecordSource records;
    private long line;
    private boolean hasConditions;
    private boolean isCutShort;

    public ImportObject(InputStream object, ImportRequest request) {
        this.stored = new Stored(object);
        this.content = new BufferedInputStream(stored);
        this.request = request;
    }

    /// Whether an object is an empty marker, such as Hadoop's `_SUCCESS`. An empty object that is
    /// named like a data file is no marker, because it may be a failed upload.
    public static boolean isMarker(ObjectStore.Entry object) {
        return object.bytes() == 0 && !DATA_FILE.matcher(object.key()).matches();
    }

    /// Reads DynamoDB JSON whose records can have conditions.
    public static ImportObject ofBulkPut(InputStream object, String compression) {
        ImportObject reader =
                new ImportObject(
                        object, ImportRequest.newBuilder().setCompression(compression).build());
        reader.hasConditions = true;
        return reader;
    }

    @Override
    public Optional<SourceRecord> next() throws IOException {
        try {
            if (records == null) {
                records = open();
            }
            Optional<SourceRecord> record = records.next();
            line = record.map(SourceRecord::line).orElse(line);
            return record;
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IOException e) {
            records = Optional::empty;
            isCutShort = true;
            return Optional.of(
                    new SourceRecord.Bad(
                            line + 1,
                            "the rest of the object is skipped: "
                                    + Objects.requireNonNullElse(e.getMessage(), "unexpected end"),
                            ""));
        }
    }

    /// Whether reading ended early because the rest of the object is unreadable. The last record is
    /// then a bad one that reports this.
    public boolean isCutShort() {
        return isCutShort;
    }

    /// The number of stored bytes that were read.
    public long position() {
        return stored.position;
    }

    /// The number of bytes that were read, after decompression.
    public long plainBytes() {
        return plain.getCount();
    }

    private RecordSource open() throws IOException {
        String magic = HexFormat.of().formatHex(head());
        if (magic.startsWith(BACKUP_MAGIC)) {
            throw new IOException("it is part of a backup, which can only be restored");
        }
        String compression =
                magic.startsWith("1f8b")
                        ? "GZIP"
                        : magic.startsWith("28b52ffd") ? "ZSTD" : request.getCompression();
        content =
                switch (compression) {
                    case "GZIP" -> new BufferedInputStream(StrictGzipStream.of(content));
                    case "ZSTD" -> new BufferedInputStream(new ZstdInputStreamNoFinalizer(content));
                    default -> content;
                };
        TextEncoding encoding = TextEncoding.of(head());
        plain = new CountingInputStream(content);
        Reader text = encoding.reader(plain);
        if (request.getFormat().equals("CSV")) {
            return new CsvItems(text, request);
        }
        TextLines lines = new TextLines(new JsonLineBreaks(text), LINE_CHARS_MAX);
        return () -> {
            Optional<TextLines.TextLine> next;
            do {
                next = lines.next();
            } while (next.isPresent() && !next.get().isTooLong() && next.get().text().isBlank());
            return next.map(this::record);
        };
    }

    private byte[] head() throws IOException {
        content.mark(HEAD_BYTES);
        byte[] head = content.readNBytes(HEAD_BYTES);
        content.reset();
        return head;
    }

    private SourceRecord record(TextLines.TextLine line) {
        try {
            if (line.isTooLong()) {
                throw new InvalidArgumentException(
                        "the line is longer than " + LINE_CHARS_MAX + " characters");
            }
            if (hasConditions) {
                return conditional(line.number(), JsonItems.readValue(readable(line.text())));
            }
            MapValue item =
                    item(DataPipelineJson.readValue(readable(line.text())))
                            .orElseThrow(() ->
                                    new InvalidArgumentException(
                                            "each line must be {\"Item\":{...}}, as in a full export"));
            return new SourceRecord.Good(line.number(), JsonItems.item(item, JsonFormat.DYNAMODB));
        } catch (InvalidArgumentException e) {
            return new SourceRecord.Bad(line.number(), String.valueOf(e.getMessage()), "");
        }
    }

    /// An unknown member is rejected, because it may be a misspelled condition.
    private static SourceRecord conditional(long line, AttributeValue json) {
        if (!(json instanceof MapValue record
                && record.entries().get("Item") instanceof MapValue item)) {
            throw new InvalidArgumentException("each line must be an object with the member Item");
        }
        for (String member : record.entries().keySet()) {
            if (!member.equals("Item") && !RecordCondition.MEMBERS.contains(member)) {
                throw new InvalidArgumentException(
                        "unknown member '"
                                + ErrorText.value(member)
                                + "'; besides Item, a record can have "
                                + RecordCondition.MEMBERS);
            }
        }
        return new SourceRecord.Good(
                line,
                JsonItems.item(item, JsonFormat.DYNAMODB),
                RecordCondition.in(record.entries(), JsonFormat.DYNAMODB));
    }

    /// The lines of Data Pipeline and EMR exports have no wrapper.
    private static Optional<MapValue> item(AttributeValue line) {
        if (!(line instanceof MapValue document)) {
            return Optional.empty();
        }
        Optional<MapValue> wrapped =
                document.entries().get("Item") instanceof MapValue item
                        ? Optional.of(item)
                        : Optional.empty();
        return wrapped.isPresent() && document.entries().size() == 1
                ? wrapped
                : DataPipelineJson.converted(document).or(() -> wrapped);
    }

    static String readable(String text) {
        if (TextEncoding.isUnreadable(text)) {
            throw new InvalidArgumentException("the text is not UTF-8");
        }
        return text;
    }

    @Override
    public void close() throws IOException {
        content.close();
    }

    /// The object's bytes. Its failures are unchecked, so that decoders pass them on unchanged.
    private static final class Stored extends FilterInputStream {
        private long position;

        Stored(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            try {
                int count = in.read(into, offset, length);
                position += Math.max(0, count);
                return count;
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }

        @Override
        public int available() {
            return 0;
        }
    }
}
