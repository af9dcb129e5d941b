package io.kvasir.node.partition.transaction;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.TokenKey;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A record of the client request token of a transaction that committed in this partition. It
/// detects reuse of the token with different parameters, even for different items.
public record TransactionName(long fingerprint, long expiresAtMs) {
    public static final int KIND = 'N';
    private static final int FORMAT = 1;
    private static final int BYTES_EXPECTED = 32;

    /// Returns the mutation that records the token of a transaction that commits now.
    public static Mutation note(TransactionRecord committed, long nowMs) {
        Bytes key = TokenKey.ofName(committed.transaction().name());
        byte[] value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .octet(KIND)
                        .octet(FORMAT)
                        .fixed64(committed.fingerprint())
                        .varint(nowMs + TransactionRecord.VALID_MS)
                        .toArray();
        return new Mutation.Put(key, Checksum.seal(key, value));
    }

    /// Returns null if no transaction has used the token recently.
    public static @Nullable TransactionName of(
            TransactionId id, Function<Bytes, @Nullable Bytes> view) {
        Bytes key = TokenKey.ofName(id.name());
        Bytes value = view.apply(key);
        return value == null ? null : decode(key, value);
    }

    public static TransactionName decode(Bytes key, Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES + 2);
        return new TransactionName(reader.fixed64(), reader.varint());
    }
}
