package io.kvasir.node.store;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import java.util.zip.CRC32C;

/// The checksum in the first four bytes of every stored value: a CRC32C over the key and the rest
/// of the value. It detects both corruption and a value stored under the wrong key.
public final class Checksum {
    public static final int BYTES = 4;

    private Checksum() {}

    /// Writes the checksum into the first four bytes of `value`.
    public static Bytes seal(Bytes key, byte[] value) {
        int checksum = of(key, value);
        for (int i = 0; i < BYTES; i++) {
            value[i] = (byte) (checksum >>> (24 - 8 * i));
        }
        return Bytes.ofOwned(value);
    }

    public static boolean isIntact(Bytes key, Bytes value) {
        byte[] raw = value.array();
        if (raw.length < BYTES) {
            return false;
        }
        int stored = 0;
        for (int i = 0; i < BYTES; i++) {
            stored = stored << 8 | (raw[i] & 0xFF);
        }
        return stored == of(key, raw);
    }

    /// @throws CorruptionException if the checksum does not match
    public static Bytes verified(Bytes key, Bytes value) {
        if (!isIntact(key, value)) {
            throw new CorruptionException(
                    "the value of "
                            + value.length()
                            + " bytes under key "
                            + GlobalKey.shown(key)
                            + " does not match its checksum");
        }
        return value;
    }

    private static int of(Bytes key, byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(key.array(), 0, key.length());
        crc.update(value, BYTES, value.length - BYTES);
        return (int) crc.getValue();
    }
}
