package io.kvasir.router.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// The end of a connection whose request was rejected before it had fully arrived.
///
/// Closing a socket with unread input resets the connection, and a client that is still sending
/// then never reads the response. So only the output is shut down, and the input is discarded until
/// the client closes too, or for at most `SECONDS_MAX`.
final class LingeringClose extends ChannelInboundHandlerAdapter {
    private static final int SECONDS_MAX = 30;

    private LingeringClose() {}

    /// Call this on the channel's event loop, once the response is written.
    static void begin(Channel channel) {
        if (!(channel instanceof DuplexChannel socket) || !channel.isActive()) {
            close(channel);
            return;
        }
        channel.pipeline().addFirst(new LingeringClose());
        channel.config().setAutoRead(true);
        var _ = socket.shutdownOutput();
        Future<?> timeout =
                channel.eventLoop().schedule(() -> close(channel), SECONDS_MAX, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> timeout.cancel(false));
    }

    private static void close(Channel channel) {
        var _ = channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext on, Object message) {
        ReferenceCountUtil.release(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext on, Object event) {
        if (event == HttpConnection.Event.SERVER_CLOSES) {
            close(on.channel());
        } else {
            on.fireUserEventTriggered(event);
        }
    }
}
