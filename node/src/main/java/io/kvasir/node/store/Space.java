package io.kvasir.node.store;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import java.util.Arrays;

/// The key spaces of a partition's store. Every key begins with its space's prefix byte, which must
/// never change. Snapshots are sent in prefix order, `META` first.
public enum Space {
    /// Applied position, range and epoch, dropped keyspaces.
    META(0x01),
    /// Items by global key.
    ITEM(0x10),
    /// Entries of local indexes.
    LOCAL_INDEX(0x20),
    /// Change records by table and version.
    CHANGE(0x30),
    /// Stored outcomes by global key and client request token.
    TOKEN(0x40),
    /// Transaction locks by global key.
    TXN(0x50),
    /// The expiry (TTL) index.
    EXPIRY(0x60),
    /// The last feed step that a global index has applied from each session.
    FEED(0x70),
    /// Item counts of tables, by the first global key that each record covers.
    COUNT(0x80),
    /// Markers at the first global key of each partition that keeps counts.
    COUNTED(0x81),
    /// The stamps of deleted items of global tables, by global key.
    TOMBSTONE(0x90),
    /// The last write of each key since a rewind started, by global key.
    TRACKED(0xA0),
    /// The marks that bulk updates leave on the items that they have evaluated, by global key.
    UPDATE_MARK(0xB0);

    private final byte prefix;

    Space(int prefix) {
        this.prefix = (byte) prefix;
    }

    /// Returns the store key for `inner` in this space.
    public Bytes key(Bytes inner) {
        byte[] key = new byte[1 + inner.length()];
        key[0] = prefix;
        System.arraycopy(inner.array(), 0, key, 1, inner.length());
        return Bytes.ofOwned(key);
    }

    /// Whether a store key belongs to this space.
    public boolean holds(Bytes storeKey) {
        return !storeKey.isEmpty() && storeKey.array()[0] == prefix;
    }

    /// All keys of this space.
    public KeyRange all() {
        return KeyRange.ofPrefix(key(Bytes.EMPTY));
    }

    /// The keys of this space from `range.start()` to `range.end()`.
    public KeyRange range(KeyRange range) {
        Bytes end = range.end();
        return new KeyRange(key(range.start()), end == null ? all().end() : key(end));
    }

    /// Whether a store key lies in a range once its prefix is stripped.
    public static boolean isWithin(KeyRange range, Bytes key) {
        Bytes end = range.end();
        return compareInner(key, range.start()) >= 0 && (end == null || compareInner(key, end) < 0);
    }

    private static int compareInner(Bytes key, Bytes inner) {
        return Arrays.compareUnsigned(
                key.array(), 1, key.length(), inner.array(), 0, inner.length());
    }

    /// The number of the keyspace that follows a store key's prefix.
    public static int keyspace(Bytes key) {
        return key.intAt(1);
    }

    /// Strips the space prefix from a store key.
    public static Bytes inner(Bytes key) {
        byte[] raw = key.array();
        byte[] inner = new byte[raw.length - 1];
        System.arraycopy(raw, 1, inner, 0, inner.length);
        return Bytes.ofOwned(inner);
    }
}
