package io.kvasir.router.dynamodb.json;

import io.kvasir.proto.ScratchBuffers;
import io.kvasir.proto.Utf8;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// A buffer of JSON text in UTF-8. It places the commas and escapes strings, but does not check the
/// structure.
final class JsonOutput {
    private static final int BLOCK_BYTES_MAX = 256 * 1024;
    private static final long ONES = 0x0101010101010101L;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /// Grows in blocks. An array that doubles would take up to three times the size of the JSON.
    private final List<ByteBuffer> fullBlocks = new ArrayList<>();

    private byte[] block = ScratchBuffers.take();
    private int size;
    private boolean needsComma;

    /// Returns the offset of the first byte that a JSON string must escape, or else `to`.
    static int plainEnd(byte[] text, int from, int to) {
        int at = from;
        for (; to - at >= Long.BYTES; at += Long.BYTES) {
            long word = Utf8.word(text, at);
            // A subtraction sets the high bit of an ASCII byte that is smaller than the operand.
            long borrows =
                    (word - ' ' * ONES)
                            | ((word ^ '"' * ONES) - ONES)
                            | ((word ^ '\\' * ONES) - ONES);
            long found = borrows & ~word & ONES << 7;
            if (found != 0) {
                return at + Long.numberOfTrailingZeros(found) / Byte.SIZE;
            }
        }
        while (at < to && isPlain(text[at] & 0xFF)) {
            at++;
        }
        return at;
    }

    private static boolean isPlain(int c) {
        return c >= ' ' && c != '"' && c != '\\';
    }

    /// Returns the text. The buffer must not be used afterwards.
    byte[] finish() {
        byte[] text;
        if (fullBlocks.isEmpty()) {
            text = Arrays.copyOf(block, size);
        } else {
            ByteBuffer all =
                    ByteBuffer.allocate(
                            size + fullBlocks.stream().mapToInt(ByteBuffer::limit).sum());
            fullBlocks.forEach(all::put);
            text = all.put(block, 0, size).array();
        }
        ScratchBuffers.giveBack(block);
        return text;
    }

    /// Starts an object or a list.
    void open(char bracket) {
        separate();
        put(bracket);
    }

    /// Writes an opening bracket with the name of the first member.
    void open(byte[] json) {
        separate();
        put(json, 0, json.length);
    }

    void close(char bracket) {
        put(bracket);
        needsComma = true;
    }

    /// Turns the string that was just written into a member's name.
    void colon() {
        put(':');
        needsComma = false;
    }

    /// Writes a number or a boolean.
    void literal(String text) {
        separate();
        for (int i = 0; i < text.length(); i++) {
            put(text.charAt(i));
        }
        needsComma = true;
    }

    /// Surrogates are escaped, because a shortened message may have half of a pair.
    void string(String text) {
        open('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isPlain(c) || Character.isSurrogate(c)) {
                escape(c);
            } else if (c < 0x80) {
                put(c);
            } else {
                if (c < 0x800) {
                    put(0xC0 | c >> 6);
                } else {
                    put(0xE0 | c >> 12);
                    put(0x80 | (c >> 6 & 0x3F));
                }
                put(0x80 | (c & 0x3F));
            }
        }
        close('"');
    }

    void string(byte[] utf8, int from, int to) {
        open('"');
        for (int at = from; at < to; at++) {
            int plain = at;
            at = plainEnd(utf8, plain, to);
            put(utf8, plain, at);
            if (at < to) {
                escape((char) utf8[at]);
            }
        }
        close('"');
    }

    void base64(byte[] binary, int from, int to) {
        open('"');
        reserve(Base64Text.encodedLength(to - from));
        size = Base64Text.encode(binary, from, to, block, size);
        close('"');
    }

    private void escape(char c) {
        put('\\');
        int brief = JsonInput.ESCAPED.indexOf(c);
        if (brief >= 0) {
            put(JsonInput.ESCAPES.charAt(brief));
        } else {
            put('u');
            for (int shift = 12; shift >= 0; shift -= 4) {
                put(HEX.toLowHexDigit(c >> shift));
            }
        }
    }

    private void separate() {
        if (needsComma) {
            put(',');
            needsComma = false;
        }
    }

    private void put(int value) {
        if (size == block.length) {
            reserve(1);
        }
        block[size++] = (byte) value;
    }

    private void put(byte[] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, block, size, to - from);
        size += to - from;
    }

    private void reserve(int bytes) {
        if (bytes > block.length - size) {
            fullBlocks.add(ByteBuffer.wrap(block, 0, size));
            // The margin is for the brackets after a long value.
            block =
                    new byte
                            [Math.max(
                                    bytes + 1024,
                                    (int) Math.min(2L * block.length, BLOCK_BYTES_MAX))];
            size = 0;
        }
    }
}
