package io.kvasir.router.http;

import io.kvasir.router.limit.UnsentResponses;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/// An outgoing HTTP/2 response, written in one step if the flow-control window allows. Netty's
/// encoder allocates several buffers and promises per response, which costs a router 7% more CPU.
final class ReplyFrames implements Http2RemoteFlowController.FlowControlled {
    private static final int BYTES_MAX = 32 * 1024;
    private static final short NO_FLAGS = 0;

    private final Http2ConnectionHandler connection;
    private final Http2Stream stream;
    private final HeaderBlocks encoder;
    private final HttpReply reply;
    private final int bodyBytes;
    private final UnsentResponses.Reservation memory;

    private boolean hasBegun;
    private int writtenBytes;
    private @Nullable ChannelFuture written;

    /// @param encoder the connection's encoder for all responses
    /// @param hasBody false for a HEAD request
    /// @param memory released once the response is written or dropped
    ReplyFrames(
            Http2ConnectionHandler connection,
            Http2Stream stream,
            HeaderBlocks encoder,
            HttpReply reply,
            boolean hasBody,
            UnsentResponses.Reservation memory) {
        this.memory = memory;
        this.connection = connection;
        this.stream = stream;
        this.encoder = encoder;
        this.reply = reply;
        this.bodyBytes = hasBody ? reply.body().length() : 0;
    }

    @Override
    public int size() {
        return bodyBytes - writtenBytes;
    }

    @Override
    public void write(ChannelHandlerContext on, int allowed) {
        int bytes = Math.min(Math.min(allowed, BYTES_MAX), size());
        written = on.write((WriteCoalescer.Piece) out -> write(out, bytes));
        if (written.cause() != null) {
            throw new IllegalStateException("a reply could not be written", written.cause());
        }
    }

    private void write(ByteBuf out, int bytes) {
        if (!hasBegun) {
            hasBegun = true;
            stream.headersSent(false);
            ReplyHead block = encoder.encode(reply);
            writeFrames(
                    out,
                    Http2FrameTypes.HEADERS,
                    block.bytes(),
                    0,
                    block.length(),
                    Http2Flags.END_HEADERS);
        }
        short flags = bytes == size() ? Http2Flags.END_STREAM : NO_FLAGS;
        writeFrames(
                out,
                Http2FrameTypes.DATA,
                reply.body().array(),
                writtenBytes,
                writtenBytes + bytes,
                flags);
        writtenBytes += bytes;
    }

    /// Writes the payload in as many frames as the client's maximum frame size requires.
    private void writeFrames(
            ByteBuf out, byte first, byte[] payload, int from, int to, short lastFlags) {
        int frameBytesMax = connection.encoder().configuration().frameSizePolicy().maxFrameSize();
        byte type = first;
        int at = from;
        do {
            int length = Math.min(to - at, frameBytesMax);
            Http2Flags flags = new Http2Flags(at + length == to ? lastFlags : NO_FLAGS);
            Http2CodecUtil.writeFrameHeader(out, length, type, flags, stream.id());
            out.writeBytes(payload, at, length);
            at += length;
            type = first == Http2FrameTypes.HEADERS ? Http2FrameTypes.CONTINUATION : first;
        } while (at < to);
    }

    @Override
    public void writeComplete() {
        memory.release();
        connection.closeStreamLocal(stream, written);
    }

    @Override
    public void error(@Nullable ChannelHandlerContext on, Throwable cause) {
        memory.release();
        if (on != null) {
            connection.onError(on, true, cause);
        }
    }

    @Override
    public boolean merge(ChannelHandlerContext on, Http2RemoteFlowController.FlowControlled next) {
        return false;
    }
}
