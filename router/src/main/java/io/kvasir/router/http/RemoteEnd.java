package io.kvasir.router.http;

import io.kvasir.runtime.tls.PortTls;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// The client's end of a connection.
///
/// @param address its IP address; empty if it has none
/// @param isSecure whether the connection uses TLS
public record RemoteEnd(String address, boolean isSecure) {
    static final RemoteEnd UNKNOWN = new RemoteEnd("", false);

    private static final AttributeKey<RemoteEnd> OF_CHANNEL =
            AttributeKey.valueOf(RemoteEnd.class, "peer");

    public static RemoteEnd of(@Nullable SocketAddress remote, boolean isSecure) {
        return new RemoteEnd(
                remote instanceof InetSocketAddress inet
                        ? NetUtil.toAddressString(inet.getAddress())
                        : "",
                isSecure);
    }

    /// @param channel has delivered a request, so its TLS handshake is over
    static RemoteEnd of(Channel channel) {
        @Nullable RemoteEnd peer = channel.attr(OF_CHANNEL).get();
        if (peer == null) {
            peer = of(channel.remoteAddress(), PortTls.isSecure(channel));
            channel.attr(OF_CHANNEL).set(peer);
        }
        return peer;
    }
}
