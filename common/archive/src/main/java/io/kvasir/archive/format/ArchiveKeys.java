package io.kvasir.archive.format;

import com.google.protobuf.ByteString;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// The AES-256 keys of an archive. The first encrypts, and all decrypt.
public final class ArchiveKeys {
    public static final ArchiveKeys NONE = new ArchiveKeys(List.of());

    private static final int FILE_BYTES_MAX = 64 << 10;
    private static final int KEY_BYTES = 32;
    static final int ID_BYTES = 8;
    private static final int SALT_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom SALTS = new SecureRandom();

    private final List<byte[]> keys;

    private ArchiveKeys(List<byte[]> keys) {
        this.keys = keys;
    }

    /// @throws InvalidArgumentException if a key has the wrong length
    public static ArchiveKeys of(List<ByteString> keys) {
        for (ByteString key : keys) {
            if (key.size() != KEY_BYTES) {
                throw new InvalidArgumentException(
                        "a key has " + key.size() + " bytes; it must have " + KEY_BYTES);
            }
        }
        return new ArchiveKeys(keys.stream().map(ByteString::toByteArray).toList());
    }

    public static ByteString generate() {
        byte[] key = new byte[KEY_BYTES];
        SALTS.nextBytes(key);
        return ByteString.copyFrom(key);
    }

    public List<ByteString> secrets() {
        return keys.stream().map(ByteString::copyFrom).toList();
    }

    /// The keys' ids, which are no secrets: every object starts with that of its key.
    public List<String> ids() {
        List<String> ids = new ArrayList<>();
        try {
            for (byte[] key : keys) {
                ids.add(HexFormat.of().formatHex(id(key)));
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC is not available", e);
        }
        return ids;
    }

    public Optional<ByteString> find(String id) {
        return Optional.of(ids().indexOf(id)).filter(index -> index >= 0).map(secrets()::get);
    }

    /// Reads a file with one key of 64 hexadecimal digits per line, or a recovery file.
    ///
    /// @throws InvalidArgumentException if the file is unreadable or malformed
    public static ArchiveKeys read(Path file) {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new InvalidArgumentException("cannot read the key file " + file + ": " + e);
        }
        boolean isRecoveryFile = text.contains("\nkvasir-recovery-file = ");
        List<String> lines =
                text.lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .filter(line -> !isRecoveryFile || line.startsWith("key = "))
                        .map(line -> isRecoveryFile ? line.substring("key = ".length()) : line)
                        .toList();
        if (lines.isEmpty() || !lines.stream().allMatch(line -> line.matches("\\p{XDigit}{64}"))) {
            throw new InvalidArgumentException(
                    "the key file "
                            + file
                            + " must have 64 hexadecimal digits per line, as from `openssl rand -hex 32`");
        }
        return new ArchiveKeys(lines.stream().map(HexFormat.of()::parseHex).toList());
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    /// Returns key id, salt and ciphertext.
    byte[] encrypt(String name, byte[] plain) {
        byte[] salt = new byte[SALT_BYTES];
        SALTS.nextBytes(salt);
        try {
            Cipher cipher = cipher(Cipher.ENCRYPT_MODE, keys.getFirst(), salt, name);
            ByteBuffer sealed =
                    ByteBuffer.allocate(ID_BYTES + SALT_BYTES + cipher.getOutputSize(plain.length));
            cipher.doFinal(ByteBuffer.wrap(plain), sealed.put(id(keys.getFirst())).put(salt));
            return sealed.array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available", e);
        }
    }

    byte[] decrypt(String name, byte[] sealed) {
        int start = ID_BYTES + SALT_BYTES;
        try {
            for (byte[] key : keys) {
                if (sealed.length > start
                        && Arrays.equals(id(key), Arrays.copyOf(sealed, ID_BYTES))) {
                    return cipher(
                                    Cipher.DECRYPT_MODE,
                                    key,
                                    Arrays.copyOfRange(sealed, ID_BYTES, start),
                                    name)
                            .doFinal(sealed, start, sealed.length - start);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new CorruptArchiveException(name, "is corrupt: it fails authentication");
        }
        throw new CorruptArchiveException(
                name,
                keys.isEmpty()
                        ? "is encrypted, and no key file is given"
                        : "is encrypted with a key that is not in the key file");
    }

    /// Each object has its own derived key, so the nonce can be constant.
    private static Cipher cipher(int mode, byte[] key, byte[] salt, String name)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(hmac(key, salt), "AES"),
                new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]));
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private static byte[] id(byte[] key) throws GeneralSecurityException {
        return Arrays.copyOf(hmac(key, "key id".getBytes(StandardCharsets.UTF_8)), ID_BYTES);
    }

    private static byte[] hmac(byte[] key, byte[] message) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(message);
    }
}
