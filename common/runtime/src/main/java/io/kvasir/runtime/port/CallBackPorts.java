package io.kvasir.runtime.port;

import com.google.protobuf.ByteString;
import io.kvasir.runtime.lifecycle.Closing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Both ends of the call-back to a machine whose servers have not started yet (decision 56). Its
/// ports return a random *incarnation* to every connection, which shows that they lead to this very
/// process. That needs no TLS: the caller has received the incarnation over a secure channel, and
/// it is no secret.
public final class CallBackPorts {
    public static final int INCARNATION_BYTES = 16;

    /// Each for the connection and for the response. TCP repeats a lost packet twice in this time.
    private static final int TIMEOUT_MILLIS = 3_500;

    private static final int ADDRESSES_PER_NAME_MAX = 8;

    private CallBackPorts() {}

    public static ByteString newIncarnation() {
        byte[] drawn = new byte[INCARNATION_BYTES];
        new SecureRandom().nextBytes(drawn);
        return ByteString.copyFrom(drawn);
    }

    /// Serves the ports until the result is closed. They are then free at once.
    public static Closing open(String bind, List<Integer> ports, ByteString incarnation)
            throws IOException {
        Closing open = new Closing();
        try {
            for (int port : ports) {
                ServerSocket socket = open.add(new ServerSocket());
                socket.bind(new InetSocketAddress(bind, port));
                Thread serving =
                        Thread.ofPlatform()
                                .name("call-back-" + port)
                                .daemon()
                                .start(() -> serve(socket, incarnation));
                // A socket stays bound until its thread has left `accept`.
                open.add(() -> {
                    socket.close();
                    serving.join();
                });
            }
            return open;
        } catch (IOException e) {
            open.close();
            throw e;
        }
    }

    private static void serve(ServerSocket socket, ByteString incarnation) {
        while (!socket.isClosed()) {
            try (Socket caller = socket.accept()) {
                incarnation.writeTo(caller.getOutputStream());
            } catch (IOException _) {
                // The caller has left, or the port was closed.
            }
        }
    }

    /// Calls the ports at once, and returns those that do not return the incarnation at any of the
    /// host's addresses.
    public static List<Integer> unreachable(
            String host, List<Integer> ports, ByteString incarnation) {
        List<InetAddress> addresses;
        try {
            addresses =
                    Stream.of(InetAddress.getAllByName(host))
                            .limit(ADDRESSES_PER_NAME_MAX)
                            .toList();
        } catch (UnknownHostException _) {
            return ports;
        }
        record Call(int port, CompletableFuture<Boolean> succeeds) {}
        List<Call> calls =
                ports.stream()
                        .flatMap(port ->
                                addresses.stream().map(at -> new InetSocketAddress(at, port)))
                        .map(at ->
                                new Call(
                                        at.getPort(),
                                        CompletableFuture.supplyAsync(
                                                () -> returns(at, incarnation),
                                                Thread::startVirtualThread)))
                        .toList();
        return ports.stream()
                .filter(port ->
                        calls.stream()
                                .noneMatch(each -> each.port() == port && each.succeeds().join()))
                .toList();
    }

    private static boolean returns(InetSocketAddress address, ByteString incarnation) {
        try (Socket socket = new Socket()) {
            socket.connect(address, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            byte[] read = socket.getInputStream().readNBytes(INCARNATION_BYTES);
            return read.length == INCARNATION_BYTES
                    && ByteString.copyFrom(read).equals(incarnation);
        } catch (IOException _) {
            return false;
        }
    }

    /// The reason to give to a machine whose ports are unreachable. A joining machine of 0.6.0
    /// recognizes it by its words.
    public static String advice(String caller, String host, List<Integer> ports) {
        return "%s cannot reach this process at %s, on the ports %s; let the members through this machine's firewall, or pass a --host that leads here"
                .formatted(caller, host, ports);
    }
}
