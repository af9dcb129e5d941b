package io.kvasir.router.http;

import io.netty.util.concurrent.FastThreadLocal;
import java.util.Arrays;

/// A thread's buffer for the status and headers of a response. They are collected here because each
/// write to a direct buffer costs more than the few bytes that it copies.
final class ReplyHead {
    private static final int BYTES_FIRST = 512;

    private static final FastThreadLocal<ReplyHead> OF_THREAD =
            new FastThreadLocal<>() {
                @Override
                protected ReplyHead initialValue() {
                    return new ReplyHead();
                }
            };

    private byte[] bytes = new byte[BYTES_FIRST];
    private int length;

    private ReplyHead() {}

    /// Returns the calling thread's buffer, emptied.
    static ReplyHead empty() {
        ReplyHead head = OF_THREAD.get();
        head.length = 0;
        return head;
    }

    /// Appends the text in ISO 8859-1. Any other character becomes a question mark, because its low
    /// byte could be a line break.
    ReplyHead add(String text) {
        byte[] to = reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            to[length + i] = (byte) (next <= 0xFF ? next : '?');
        }
        length += text.length();
        return this;
    }

    ReplyHead addByte(int value) {
        reserve(1)[length++] = (byte) value;
        return this;
    }

    private byte[] reserve(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * (length + more));
        }
        return bytes;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }
}
