package io.kvasir.node.partition.bulk;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The stored form of the marks that bulk updates have left on one item: one record under the
/// item's global key, with at most one mark for each job.
public final class UpdateMarks {
    private static final int FORMAT = 1;
    private static final int APPLIED = 0;
    private static final int BYTES_EXPECTED = 48;

    private UpdateMarks() {}

    /// @param batch the job's latest batch that has evaluated the item
    /// @param failure empty if the update was applied; only its code and message are stored
    public record Mark(BulkBatch batch, Optional<WriteOutcome.Failed> failure) {}

    /// @param key a store key
    public static Mutation put(Bytes key, List<Mark> marks) {
        ByteWriter value = new ByteWriter(BYTES_EXPECTED).skip(Checksum.BYTES).octet(FORMAT);
        for (Mark mark : marks) {
            value.text(mark.batch.job()).varint(mark.batch.number());
            mark.failure.ifPresentOrElse(
                    failed -> value.varint(failed.code().number()).text(failed.message()),
                    () -> value.varint(APPLIED));
        }
        return new Mutation.Put(key, Checksum.seal(key, value.toArray()));
    }

    /// @param value null if the item has no record
    /// @throws CorruptionException if the value is corrupt
    public static List<Mark> decode(Bytes key, @Nullable Bytes value) {
        if (value == null) {
            return List.of();
        }
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES);
        int format = reader.octet();
        if (format != FORMAT) {
            throw new CorruptionException(
                    "the marks under "
                            + GlobalKey.shown(key)
                            + " have the unknown format "
                            + format);
        }
        List<Mark> marks = new ArrayList<>();
        while (!reader.isAtEnd()) {
            BulkBatch batch = new BulkBatch(reader.text(), reader.varint());
            int code = reader.varint32();
            marks.add(
                    new Mark(
                            batch,
                            code == APPLIED
                                    ? Optional.empty()
                                    : Optional.of(
                                            WriteOutcome.Failed.of(
                                                    ErrorCode.of(code), reader.text()))));
        }
        return marks;
    }

    /// Whether all jobs that have marked the item have ended.
    public static boolean isObsolete(KnownTables tables, Bytes key, Bytes value) {
        List<String> running = tables.bulk(GlobalKey.keyspaceOf(Space.inner(key))).updates();
        return decode(key, value).stream().noneMatch(mark -> running.contains(mark.batch.job()));
    }
}
