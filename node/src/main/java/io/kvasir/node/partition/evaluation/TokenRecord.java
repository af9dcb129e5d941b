package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.TokenKey;
import io.kvasir.node.store.Checksum;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The stored outcome of a write with a client request token, which makes retries idempotent.
public record TokenRecord(long fingerprint, long expiresAtMs, WriteOutcome outcome) {
    private static final int FORMAT = 1;

    /// The same, with the capacity that a successful write has consumed in indexes.
    private static final int FORMAT_WITH_INDEXES = 2;

    private static final int BYTES_EXPECTED = 40;

    /// Drops what the servers of a lower level cannot read.
    TokenRecord atLevel(Level level) {
        return outcome instanceof WriteOutcome.Done done && !level.has(Level.TOKEN_COSTS)
                ? new TokenRecord(fingerprint, expiresAtMs, done.costing(List.of()))
                : this;
    }

    public static Bytes key(Bytes globalKey, String token) {
        return TokenKey.ofWrite(globalKey, token);
    }

    /// Reads the expiry time of a stored record, without copying its item.
    ///
    /// @throws io.kvasir.node.store.CorruptionException if the value is corrupt
    public static long expiresAtMs(Bytes key, Bytes value) {
        return new ByteReader(Checksum.verified(key, value))
                .skip(Checksum.BYTES + 1 + Long.BYTES)
                .varint();
    }

    public Bytes encode(Bytes key) {
        boolean hasIndexes = outcome instanceof WriteOutcome.Done done && !done.indexes().isEmpty();
        ByteWriter value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .octet(hasIndexes ? FORMAT_WITH_INDEXES : FORMAT)
                        .fixed64(fingerprint)
                        .varint(expiresAtMs);
        switch (outcome) {
            case WriteOutcome.Done done -> {
                value.varint(0).varint(done.version());
                value.varint(done.oldSizeBytes()).varint(done.newSizeBytes());
                if (hasIndexes) {
                    value.varint(done.indexes().size());
                    done.indexes().forEach(each -> index(each, value));
                }
                attributes(done.attributes(), value);
            }
            case WriteOutcome.Failed failed -> {
                value.varint(failed.code().number()).text(failed.message());
                value.varint(failed.oldSizeBytes());
                attributes(failed.attributes(), value);
            }
            case WriteOutcome.Conflicted _, WriteOutcome.TooLarge _ ->
                    throw new IllegalStateException(
                            "a transaction conflict is not a final outcome and cannot be stored");
        }
        return Checksum.seal(key, value.toArray());
    }

    private static void index(IndexUnits cost, ByteWriter into) {
        into.text(cost.index()).octet(cost.scope() == Index.Scope.LOCAL ? 1 : 0);
        into.fixed64(Double.doubleToLongBits(cost.units())).varint(cost.vectorBytes());
    }

    private static void attributes(Optional<Bytes> attributes, ByteWriter into) {
        into.octet(attributes.isPresent() ? 1 : 0);
        attributes.ifPresent(into::raw);
    }

    /// @throws io.kvasir.node.store.CorruptionException if the value is corrupt
    public static TokenRecord decode(Bytes key, Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES);
        boolean hasIndexes = reader.octet() == FORMAT_WITH_INDEXES;
        long fingerprint = reader.fixed64();
        long expiresAtMs = reader.varint();
        int code = reader.varint32();
        WriteOutcome outcome;
        if (code == 0) {
            long version = reader.varint();
            int oldSize = reader.varint32();
            int newSize = reader.varint32();
            List<IndexUnits> indexes = new ArrayList<>();
            for (int left = hasIndexes ? reader.varint32() : 0; left > 0; left--) {
                indexes.add(index(reader));
            }
            outcome = new WriteOutcome.Done(version, oldSize, newSize, attributes(reader), indexes);
        } else {
            String message = reader.text();
            int oldSize = reader.varint32();
            outcome =
                    new WriteOutcome.Failed(
                                    ErrorCode.of(code), message, attributes(reader), oldSize)
                            .withCause(FailureCause.ofReleasedText(ErrorCode.of(code), message));
        }
        return new TokenRecord(fingerprint, expiresAtMs, outcome);
    }

    private static IndexUnits index(ByteReader reader) {
        return new IndexUnits(
                reader.text(),
                reader.octet() == 1 ? Index.Scope.LOCAL : Index.Scope.GLOBAL,
                Double.longBitsToDouble(reader.fixed64()),
                reader.varint32());
    }

    private static Optional<Bytes> attributes(ByteReader reader) {
        return reader.octet() == 1 ? Optional.of(reader.rest()) : Optional.empty();
    }
}
