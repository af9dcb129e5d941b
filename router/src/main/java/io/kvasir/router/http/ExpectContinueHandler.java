package io.kvasir.router.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;

/// An HTTP/1.1 handler for `Expect: 100-continue`. It sends 100 Continue only after all earlier
/// responses, because clients match responses to requests by order.
final class ExpectContinueHandler extends ChannelDuplexHandler {
    private final int bodyBytesMax;
    private int pending;

    /// Whether the latest request awaits 100 Continue and has not started sending its body.
    private boolean expectsContinue;

    ExpectContinueHandler(int bodyBytesMax) {
        this.bodyBytesMax = bodyBytesMax;
    }

    @Override
    public void channelRead(ChannelHandlerContext on, Object message) {
        if (message instanceof HttpRequest request) {
            pending++;
            // An oversized body is rejected instead.
            expectsContinue =
                    request.decoderResult().isSuccess()
                            && HttpUtil.is100ContinueExpected(request)
                            && HttpUtil.getContentLength(request, 0L) <= bodyBytesMax;
            sendContinueIfDue(on);
        } else if (message instanceof HttpContent) {
            expectsContinue = false;
        }
        on.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext on, Object message, ChannelPromise promise) {
        var _ = on.write(message, promise);
        if (message instanceof Http1Reply) {
            pending--;
            sendContinueIfDue(on);
        }
    }

    private void sendContinueIfDue(ChannelHandlerContext on) {
        if (expectsContinue && pending == 1) {
            expectsContinue = false;
            var _ =
                    on.writeAndFlush(
                            new DefaultFullHttpResponse(
                                    HttpVersion.HTTP_1_1,
                                    HttpResponseStatus.CONTINUE,
                                    Unpooled.EMPTY_BUFFER));
        }
    }
}
