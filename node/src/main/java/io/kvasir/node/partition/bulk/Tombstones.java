package io.kvasir.node.partition.bulk;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The tombstones of global tables, which keep an older write of another region from reviving a
/// deleted item. A put leaves its key's tombstone to the sweep, so an item overrides a tombstone.
public final class Tombstones {
    private static final int FORMAT = 1;
    private static final int BYTES_EXPECTED = 32;

    private Tombstones() {}

    /// @param stamp orders the deletion among the writes of its key
    /// @param deletedAt the version that a region must have received to know of the deletion. It
    ///   differs from the stamp's for a TTL deletion, which has the stamp of the expired item.
    public record Tombstone(Stamp stamp, long deletedAt) {}

    /// @param writtenAt the local version of the deletion, which is kept if it is due to TTL
    public static Mutation.Put put(Bytes globalKey, Stamp stamp, long writtenAt) {
        boolean isDated = stamp.expired() && !Safeguard.TTL_TOMBSTONE.isOff();
        return encode(
                Space.TOMBSTONE.key(globalKey),
                new Tombstone(stamp, isDated ? writtenAt : stamp.version()));
    }

    private static Mutation.Put encode(Bytes key, Tombstone tombstone) {
        ByteWriter value = new ByteWriter(BYTES_EXPECTED).skip(Checksum.BYTES).octet(FORMAT);
        tombstone.stamp.write(value);
        if (tombstone.deletedAt != tombstone.stamp.version()) {
            value.fixed64(tombstone.deletedAt);
        }
        return new Mutation.Put(key, Checksum.seal(key, value.toArray()));
    }

    /// @throws CorruptionException if the value is corrupt
    public static Tombstone decode(Bytes key, Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES);
        int format = reader.octet();
        if (format != FORMAT) {
            throw new CorruptionException(
                    "the tombstone under "
                            + GlobalKey.shown(key)
                            + " has the unknown format "
                            + format);
        }
        Stamp stamp = Stamp.read(reader);
        return new Tombstone(stamp, reader.isAtEnd() ? stamp.version() : reader.fixed64());
    }

    /// Whether all regions have every write up to the tombstone, or the table is no longer global.
    public static boolean isObsolete(KnownTables tables, Bytes key, Bytes value) {
        return Safeguard.TOMBSTONE_RETENTION.isOff()
                || tables.bulk(GlobalKey.keyspaceOf(Space.inner(key)))
                        .region()
                        .map(rule -> decode(key, value).deletedAt() <= rule.getSettled())
                        .orElse(true);
    }

    /// Deletes those of the tombstones that are obsolete.
    ///
    /// @param keys store keys
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> sweep(
            PartitionState state, List<Bytes> keys, Function<Bytes, @Nullable Bytes> view) {
        Obsolescence tombstones = Tombstones::isObsolete;
        return tombstones.sweep(state, keys, view);
    }
}
