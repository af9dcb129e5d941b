package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.Space;
import java.nio.charset.StandardCharsets;

/// The key format of client request token records: the escaped global key, then the token, so that
/// the tokens of a key range are contiguous. A 00 byte in the key becomes 00 FF, and 00 followed by
/// any other byte ends the key.
public final class TokenKey {
    private static final Bytes PREFIX = Space.TOKEN.key(Bytes.EMPTY);
    private static final int END_BYTES = 2;
    private static final int ESCAPE = 0x00;
    private static final int ESCAPED_ZERO = 0xFF;

    /// Follows an empty key: the tokens used by transactions in this partition.
    private static final int NAME = 0x00;

    private static final int WRITE = 0x01;
    private static final int TRANSACTION = 0x02;

    private static final Bytes NAMES = Space.TOKEN.key(Bytes.ofOwned(new byte[] {ESCAPE, NAME}));

    private TokenKey() {}

    public static Bytes ofWrite(Bytes globalKey, String token) {
        return key(globalKey, WRITE, Bytes.ofOwned(token.getBytes(StandardCharsets.UTF_8)));
    }

    public static Bytes ofTransaction(Bytes home, Bytes name) {
        return key(home, TRANSACTION, name);
    }

    public static Bytes ofName(Bytes name) {
        return key(Bytes.EMPTY, NAME, name);
    }

    /// Whether the store key is that of a `TransactionName`, which belongs to no range of global
    /// keys.
    public static boolean isName(Bytes storeKey) {
        return storeKey.startsWith(NAMES);
    }

    private static Bytes key(Bytes globalKey, int end, Bytes name) {
        ByteWriter key =
                new ByteWriter(
                        PREFIX.length() + escapedBytes(globalKey) + END_BYTES + name.length());
        escape(globalKey, key.raw(PREFIX));
        return Bytes.ofOwned(key.octet(ESCAPE).octet(end).raw(name).toArray());
    }

    public static KeyRange range(KeyRange globalKeys) {
        Bytes end = globalKeys.end();
        return Space.TOKEN.range(
                new KeyRange(escaped(globalKeys.start()), end == null ? null : escaped(end)));
    }

    private static Bytes escaped(Bytes globalKey) {
        ByteWriter writer = new ByteWriter(escapedBytes(globalKey));
        escape(globalKey, writer);
        return Bytes.ofOwned(writer.toArray());
    }

    private static int escapedBytes(Bytes globalKey) {
        int bytes = 0;
        for (byte b : globalKey.array()) {
            bytes += b == ESCAPE ? 2 : 1;
        }
        return bytes;
    }

    private static void escape(Bytes globalKey, ByteWriter into) {
        for (byte b : globalKey.array()) {
            into.octet(b);
            if (b == ESCAPE) {
                into.octet(ESCAPED_ZERO);
            }
        }
    }
}
