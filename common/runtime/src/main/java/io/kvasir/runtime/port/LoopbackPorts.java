package io.kvasir.runtime.port;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/// An allocator of free loopback ports for servers that are killed and restarted on the same port.
/// The ports are outside the ephemeral range, where an outgoing connection could take the port of a
/// stopped server.
public final class LoopbackPorts {
    private static final int PORT_MIN = 10_240;
    private static final int PORT_MAX = 32_000;
    private static final int ATTEMPTS_MAX = 10_000;

    private final RandomGenerator random;
    private final Set<Integer> given = new HashSet<>();

    public LoopbackPorts(RandomGenerator random) {
        this.random = random;
    }

    /// A port that is not in use, and that neither this nor another running process has allocated.
    public int next() {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            int port = random.nextInt(PORT_MIN, PORT_MAX);
            if (claim(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port found from " + PORT_MIN + " to " + PORT_MAX);
    }

    /// Allocates a given port, unless it is in use or allocated.
    public boolean claim(int port) {
        return given.add(port) && isFree(port) && PortClaims.take(port);
    }

    /// Excludes a port that was chosen elsewhere from allocation.
    public void keep(int port) {
        given.add(port);
    }

    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
