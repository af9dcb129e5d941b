package io.kvasir.node.partition.transaction;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Space;

/// A transaction's lock on one item, with the prepared change. Stored under the item's key in the
/// transaction space.
///
/// @param version the version at which the lock was taken, unique among this item's locks in the
///   partition
/// @param preparedAtMs the time by the leader's clock, used only for recovery
public record LockRecord(
        TransactionId transaction, long version, long preparedAtMs, Prepared prepared) {
    private static final int FORMAT = 1;
    private static final int KIND = 'L';
    private static final int BYTES_EXPECTED = 128;
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int KEEP = 3;

    /// The change to apply if the transaction commits.
    public sealed interface Prepared {
        /// @param attributes a serialized `kvasir.v1.Item`
        record Put(int sizeBytes, Bytes attributes) implements Prepared {}

        record Delete() implements Prepared {}

        /// No change: only the item's condition was checked.
        record Keep() implements Prepared {}
    }

    /// Returns the lock's age as an absolute difference. A lock taken by a leader whose clock was
    /// ahead would otherwise look new, and block its item, until this clock had caught up.
    public long ageMs(long nowMs) {
        return Math.abs(nowMs - preparedAtMs);
    }

    public static Bytes key(Bytes globalKey) {
        return Space.TXN.key(globalKey);
    }

    /// Whether the store key is that of a lock.
    public static boolean isLockKey(Bytes storeKey) {
        return Space.TXN.holds(storeKey);
    }

    public Bytes encode(Bytes key) {
        ByteWriter value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .octet(KIND)
                        .octet(FORMAT)
                        .bytes(transaction.home())
                        .bytes(transaction.name())
                        .varint(transaction.number())
                        .bytes(transaction.attempt())
                        .varint(version)
                        .varint(preparedAtMs);
        switch (prepared) {
            case Prepared.Put(int sizeBytes, Bytes attributes) ->
                    value.octet(PUT).varint(sizeBytes).bytes(attributes);
            case Prepared.Delete _ -> value.octet(DELETE);
            case Prepared.Keep _ -> value.octet(KEEP);
        }
        return Checksum.seal(key, value.toArray());
    }

    /// @throws io.kvasir.node.store.CorruptionException if the value is corrupt
    public static LockRecord decode(Bytes key, Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES + 2);
        TransactionId transaction =
                new TransactionId(reader.bytes(), reader.bytes(), reader.varint(), reader.bytes());
        long version = reader.varint();
        long preparedAtMs = reader.varint();
        int kind = reader.octet();
        Prepared prepared =
                switch (kind) {
                    case PUT -> new Prepared.Put(reader.varint32(), reader.bytes());
                    case DELETE -> new Prepared.Delete();
                    case KEEP -> new Prepared.Keep();
                    default -> throw new IllegalStateException("unknown lock record type " + kind);
                };
        return new LockRecord(transaction, version, preparedAtMs, prepared);
    }
}
