package io.kvasir.replication.ratis.transport;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/// The mutual TLS of a Raft port and of its connections to peers.
///
/// @param trust decides who is a peer; a peer may call everything
/// @param prefersBoringSsl whether to use Ratis's copy of BoringSSL if it loads. That needs keys
///   that it supports on all peers, and `sessions` must check each peer, because sessions last for
///   days
/// @param dials whether outgoing connections use TLS
/// @param required whether incoming plain text is rejected
/// @param plainConnections receives 1 when a plain-text connection opens, and -1 when it closes
/// @param rejections receives the source of each rejected connection, and the reason
/// @param sessions receives the session of each connection and an action that closes it, and
///   returns the action to run once it has closed
/// @param routes empty if DNS resolves the peers' addresses
public record PeerTls(
        KeyManager key,
        TrustManager trust,
        boolean prefersBoringSsl,
        boolean dials,
        boolean required,
        IntConsumer plainConnections,
        BiConsumer<SocketAddress, String> rejections,
        BiFunction<SSLSession, Runnable, Runnable> sessions,
        Optional<Routes> routes) {

    /// An address book, for peers that may have left the `host:port` that the groups store.
    ///
    /// @param resolve returns the current sockets for an address, and may block
    /// @param watch receives an action to run after each change, and returns one that ends this
    /// @param sessions returns the `sessions` for the connections to an address, which closes those
    ///   that have reached another peer
    public record Routes(
            Function<String, List<InetSocketAddress>> resolve,
            UnaryOperator<Runnable> watch,
            Function<String, BiFunction<SSLSession, Runnable, Runnable>> sessions) {}
}
