package io.kvasir.router.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The HPACK encoder of one connection's responses (RFC 7541). Most of their headers are unique, so
/// indexing would cost more than it saves, and all are written as literals. They are short, so the
/// client's limit on their size is ignored.
final class HeaderBlocks {
    private static final int EMPTY_TABLE = 0x20;
    private static final int NEVER_INDEXED = 0x10;
    private static final int SEVEN_BITS = 0x7F;
    private static final int MORE = 0x80;

    /// Lower-case names by their spelling in responses. Bounded, because only our own names occur.
    private static final Map<String, String> NAMES = new ConcurrentHashMap<>();

    private boolean owesTableSize;

    /// The next block must confirm a table size that the client has set.
    void tableSizeChanged() {
        owesTableSize = true;
    }

    /// Writes to the thread's buffer.
    ReplyHead encode(HttpReply reply) {
        ReplyHead block = ReplyHead.empty();
        if (owesTableSize) {
            owesTableSize = false;
            block.addByte(EMPTY_TABLE);
        }
        add(block, ":status", HttpResponseStatus.valueOf(reply.status()).codeAsText().toString());
        Replies.forEachHeader(reply, (name, value) -> add(block, name, value));
        return block;
    }

    private static void add(ReplyHead block, String name, String value) {
        block.addByte(NEVER_INDEXED);
        add(block, NAMES.computeIfAbsent(name, spelled -> spelled.toLowerCase(Locale.ROOT)));
        add(block, value);
    }

    private static void add(ReplyHead block, String text) {
        block.addByte(Math.min(text.length(), SEVEN_BITS));
        int rest = text.length() - SEVEN_BITS;
        for (; rest > SEVEN_BITS; rest >>>= 7) {
            block.addByte(MORE | (rest & SEVEN_BITS));
        }
        if (rest >= 0) {
            block.addByte(rest);
        }
        block.add(text);
    }
}
