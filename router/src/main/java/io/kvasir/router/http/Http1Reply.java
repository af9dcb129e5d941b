package io.kvasir.router.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponseStatus;

/// An outgoing HTTP/1.1 response, written directly into the output buffer. Netty's encoder would
/// allocate a message, two buffers and their promises.
///
/// @param hasBody false for a HEAD request
record Http1Reply(HttpReply reply, boolean keepsAlive, boolean hasBody)
        implements WriteCoalescer.Piece {
    @Override
    public void writeTo(ByteBuf out) {
        HttpResponseStatus status = HttpResponseStatus.valueOf(reply.status());
        ReplyHead head = ReplyHead.empty().add("HTTP/1.1 ").add(status.codeAsText().toString());
        head.add(" ").add(status.reasonPhrase()).add("\r\n");
        Replies.forEachHeader(reply, (name, value) -> add(head, name, value));
        head.add(keepsAlive ? "connection: keep-alive\r\n\r\n" : "connection: close\r\n\r\n");
        byte[] body = reply.body().array();
        out.ensureWritable(head.length() + (hasBody ? body.length : 0));
        out.writeBytes(head.bytes(), 0, head.length());
        if (hasBody) {
            out.writeBytes(body);
        }
    }

    /// @throws IllegalArgumentException if the value contains a line break
    private static void add(ReplyHead head, String name, String value) {
        if (value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0) {
            throw new IllegalArgumentException("header " + name + " has more than one line");
        }
        head.add(name).add(": ").add(value).add("\r\n");
    }
}
