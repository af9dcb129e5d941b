package io.kvasir.routing.transaction;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.proto.internal.v1.TransactionId;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/// A factory for the ids of transactions and their attempts.
final class TransactionIds {
    private static final int RANDOM_ID_BYTES = 16;

    private TransactionIds() {}

    /// The smallest key. The record is stored with it, so any retry with the same items finds it.
    static Bytes home(List<Bytes> keys) {
        return Collections.min(keys);
    }

    /// Creates the id of a new attempt.
    static TransactionId attempt(Bytes home, ByteString name, int number, RandomGenerator random) {
        return TransactionId.newBuilder()
                .setHome(ItemCodec.toWire(home))
                .setName(name)
                .setNumber(number)
                .setAttempt(randomId(random))
                .build();
    }

    /// The id of the attempt that a record describes.
    static TransactionId fromRecord(TransactionId other, TransactRecord record) {
        return other.toBuilder()
                .setNumber(record.getNumber())
                .setAttempt(record.getAttempt())
                .build();
    }

    static ByteString randomId(RandomGenerator random) {
        byte[] bytes = new byte[RANDOM_ID_BYTES];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
