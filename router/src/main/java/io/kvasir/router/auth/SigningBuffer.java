package io.kvasir.router.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// A thread's buffer for the texts of a signature, with the hash functions that they pass through.
final class SigningBuffer {
    private static final String HMAC = "HmacSHA256";
    private static final int BYTES_FIRST = 1024;
    private static final byte[] HEX = "0123456789abcdef".getBytes(UTF_8);
    private static final ThreadLocal<SigningBuffer> OF_THREAD =
            ThreadLocal.withInitial(SigningBuffer::new);

    private final MessageDigest sha256;
    private final Mac hmac;
    private byte @Nullable [] hmacKey;
    private byte[] bytes = new byte[BYTES_FIRST];
    private int length;

    private SigningBuffer() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
            hmac = Mac.getInstance(HMAC);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has SHA-256 and its HMAC", e);
        }
    }

    /// Returns the calling thread's buffer, emptied.
    static SigningBuffer empty() {
        SigningBuffer buffer = OF_THREAD.get();
        buffer.length = 0;
        return buffer;
    }

    /// Appends the text in UTF-8.
    SigningBuffer add(String text) {
        byte[] to = reserve(text.length());
        int all = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            all |= next;
            to[length + i] = (byte) next;
        }
        if (all < 0x80) {
            length += text.length();
        } else {
            byte[] encoded = text.getBytes(UTF_8);
            System.arraycopy(encoded, 0, reserve(encoded.length), length, encoded.length);
            length += encoded.length;
        }
        return this;
    }

    SigningBuffer add(char ascii) {
        reserve(1)[length++] = (byte) ascii;
        return this;
    }

    SigningBuffer addHex(byte[] hash) {
        byte[] to = reserve(2 * hash.length);
        for (byte each : hash) {
            to[length++] = HEX[(each >> 4) & 0xF];
            to[length++] = HEX[each & 0xF];
        }
        return this;
    }

    SigningBuffer addHashOf(byte[] data) {
        return addHex(sha256.digest(data));
    }

    private byte[] reserve(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * (length + more));
        }
        return bytes;
    }

    byte[] sha256() {
        sha256.update(bytes, 0, length);
        return sha256.digest();
    }

    /// @param key must never change
    @SuppressWarnings("ReferenceEquality") // An equal copy only costs an initialization.
    byte[] hmac(byte[] key) {
        if (key != hmacKey) {
            try {
                hmac.init(new SecretKeySpec(key, HMAC));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("HMAC accepts any key", e);
            }
            hmacKey = key;
        }
        hmac.update(bytes, 0, length);
        return hmac.doFinal();
    }

    /// Compares in a time that does not depend on the content.
    boolean contentEquals(String ascii) {
        if (ascii.length() != length) {
            return false;
        }
        int difference = 0;
        for (int i = 0; i < length; i++) {
            difference |= bytes[i] ^ ascii.charAt(i);
        }
        return difference == 0;
    }

    String text() {
        return new String(bytes, 0, length, UTF_8);
    }
}
