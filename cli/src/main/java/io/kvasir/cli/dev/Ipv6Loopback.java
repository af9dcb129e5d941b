package io.kvasir.cli.dev;

import io.kvasir.launcher.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A TCP proxy from `::1` to servers that listen on `127.0.0.1`. If `localhost` resolves to both,
/// clients try `::1` first, and some try nothing else.
final class Ipv6Loopback implements AutoCloseable {
    static final InetAddress IPV4 = address(new byte[] {127, 0, 0, 1});
    static final InetAddress IPV6 =
            address(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});
    private final List<TcpProxy> proxies = new ArrayList<>();

    private Ipv6Loopback() {}

    /// Does nothing on a machine without IPv6.
    ///
    /// @param taken receives a warning for each port that another program uses
    static Ipv6Loopback open(List<Integer> ports, Consumer<String> taken) throws SocketException {
        Ipv6Loopback loopback = new Ipv6Loopback();
        if (isThere()) {
            ports.forEach(port -> loopback.listen(port, taken));
        }
        return loopback;
    }

    static boolean isThere() throws SocketException {
        return NetworkInterface.getByInetAddress(IPV6) != null;
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    private void listen(int port, Consumer<String> taken) {
        try {
            proxies.add(
                    TcpProxy.open(
                            new InetSocketAddress(IPV6, port), new InetSocketAddress(IPV4, port)));
        } catch (IOException e) {
            taken.accept(
                    "warning: another program uses port "
                            + port
                            + " on ::1, which `localhost` may resolve to; use 127.0.0.1");
        }
    }

    @Override
    public void close() {
        proxies.forEach(TcpProxy::close);
    }
}
