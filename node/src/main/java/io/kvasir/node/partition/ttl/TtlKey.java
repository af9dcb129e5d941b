package io.kvasir.node.partition.ttl;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.nio.ByteBuffer;

/// The key format of the expiry (TTL) index: keyspace (4 B), time step (4 B), rest of the item's
/// global key. Steps are long enough that items expiring together are read in key order. An entry
/// only schedules a check, because the item may have changed since.
public final class TtlKey {
    private static final int STEP_AT = 1 + GlobalKey.KEYSPACE_BYTES;
    private static final int REST_AT = STEP_AT + Integer.BYTES;

    private TtlKey() {}

    /// Returns the step that contains a time.
    public static long step(long seconds) {
        return Math.clamp(seconds / TtlSweep.STEP_SECONDS, 0, TtlSweep.STEP_MAX);
    }

    /// Returns the last step that has fully elapsed.
    public static long lastOver(long nowSeconds) {
        return nowSeconds / TtlSweep.STEP_SECONDS - 1;
    }

    static Bytes of(long step, Bytes globalKey) {
        byte[] global = globalKey.array();
        int rest = global.length - GlobalKey.KEYSPACE_BYTES;
        return Space.EXPIRY.key(
                Bytes.ofOwned(
                        ByteBuffer.allocate(global.length + Integer.BYTES)
                                .put(global, 0, GlobalKey.KEYSPACE_BYTES)
                                .putInt((int) step)
                                .put(global, GlobalKey.KEYSPACE_BYTES, rest)
                                .array()));
    }

    public static Mutation.Put indexEntry(long step, Bytes globalKey) {
        Bytes key = of(step, globalKey);
        return new Mutation.Put(key, Checksum.seal(key, new byte[Checksum.BYTES]));
    }

    /// Extracts the time step from a store key.
    public static long stepOf(Bytes storeKey) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(storeKey.array()).getInt(STEP_AT));
    }

    /// Extracts the item's global key from a store key.
    public static Bytes globalKey(Bytes storeKey) {
        byte[] key = storeKey.array();
        return Bytes.ofOwned(
                ByteBuffer.allocate(key.length - 1 - Integer.BYTES)
                        .put(key, 1, GlobalKey.KEYSPACE_BYTES)
                        .put(key, REST_AT, key.length - REST_AT)
                        .array());
    }

    /// Returns the store key range of a table's expiry index.
    public static KeyRange ofTable(KeyspaceId keyspace) {
        return Space.EXPIRY.range(GlobalKey.keyspaceRange(keyspace));
    }

    /// Returns the part of a table's expiry index that a sweep covers.
    public static KeyRange ofTable(KeyspaceId keyspace, TtlSweep sweep) {
        Bytes all = ofTable(keyspace).start();
        return new KeyRange(
                all.concat(stepBytes(sweep.done() + 1)), all.concat(stepBytes(sweep.open() + 1)));
    }

    /// Returns the part of a table's expiry index that follows a step.
    public static KeyRange after(KeyspaceId keyspace, long step) {
        KeyRange all = ofTable(keyspace);
        return new KeyRange(all.start().concat(stepBytes(step + 1)), all.end());
    }

    private static Bytes stepBytes(long step) {
        return Bytes.ofOwned(ByteBuffer.allocate(Integer.BYTES).putInt((int) step).array());
    }
}
