package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// An encoder that appends numbers and byte strings to a growing array. Varints are unsigned, with
/// seven bits per byte, least significant first.
public final class ByteWriter {
    public static final int VARINT_BYTES_MAX = 10;

    private byte[] buffer;
    private int length;

    public ByteWriter(int bytesExpected) {
        buffer = new byte[bytesExpected];
    }

    public ByteWriter skip(int bytes) {
        reserve(bytes);
        length += bytes;
        return this;
    }

    public ByteWriter octet(int value) {
        reserve(1);
        buffer[length++] = (byte) value;
        return this;
    }

    public ByteWriter fixed64(long value) {
        reserve(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            buffer[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    public static int varintBytes(long value) {
        return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value | 1), 7);
    }

    public ByteWriter varint(long value) {
        reserve(varintBytes(value));
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer[length++] = (byte) ((rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        buffer[length++] = (byte) rest;
        return this;
    }

    public ByteWriter bytes(Bytes value) {
        varint(value.length());
        return raw(value);
    }

    /// Writes a length-prefixed value, omitting its last `without` bytes.
    public ByteWriter start(Bytes value, int without) {
        int bytes = value.length() - without;
        varint(bytes);
        reserve(bytes);
        System.arraycopy(value.array(), 0, buffer, length, bytes);
        length += bytes;
        return this;
    }

    public ByteWriter raw(Bytes value) {
        reserve(value.length());
        System.arraycopy(value.array(), 0, buffer, length, value.length());
        length += value.length();
        return this;
    }

    public ByteWriter text(String value) {
        return bytes(Bytes.ofOwned(value.getBytes(StandardCharsets.UTF_8)));
    }

    public byte[] toArray() {
        return length == buffer.length ? buffer : Arrays.copyOf(buffer, length);
    }

    private void reserve(int bytes) {
        if (buffer.length - length < bytes) {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + bytes));
        }
    }
}
