package io.kvasir.machine;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.JoinToken;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The detection and check of the address at which other machines reach this one.
final class HostAddress {
    /// Bridges to local containers and virtual machines.
    private static final Pattern INTERNAL =
            Pattern.compile("(docker|br-|veth|virbr|cni|podman|lx[cd]br).*");

    private HostAddress() {}

    /// Detects this machine's address. With a token, it is the local address of the route to one of
    /// the token's contacts. Without a token or such a route, the machine must have exactly one
    /// IPv4 address that other machines can reach.
    static String find(Optional<JoinToken> token) throws SocketException {
        for (JoinToken.Contact contact : token.map(JoinToken::getContactsList).orElse(List.of())) {
            // Connecting a datagram socket only looks up the route.
            try (DatagramSocket probe = new DatagramSocket()) {
                probe.connect(new InetSocketAddress(host(contact), 1));
                if (probe.getLocalAddress() instanceof Inet4Address own
                        && !own.isAnyLocalAddress()) {
                    return own.getHostAddress();
                }
            } catch (SocketException noRoute) {
                // There is no route to this contact, so try the next one.
            }
        }
        List<String> found = new ArrayList<>();
        for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
            if (each.isUp() && !each.isLoopback() && !INTERNAL.matcher(each.getName()).matches()) {
                each.inetAddresses()
                        .filter(own -> own instanceof Inet4Address && !own.isLinkLocalAddress())
                        .forEach(own -> found.add(own.getHostAddress()));
            }
        }
        return only(found);
    }

    static String only(List<String> found) {
        if (found.size() != 1) {
            throw new InvalidArgumentException(
                    "this machine has "
                            + (found.isEmpty()
                                    ? "no IPv4 network"
                                    : "the addresses " + String.join(", ", found))
                            + "; pass --host with the name or address at which other machines reach it");
        }
        return found.getFirst();
    }

    static String host(JoinToken.Contact contact) {
        return contact.getAddress().replaceFirst(":\\d+$", "");
    }

    static boolean isLoopback(String host) {
        return host.equals("localhost") || host.matches("127(\\.\\d+){3}");
    }

    /// Checks that the host is an address of this machine. A member's host cannot be changed after
    /// it has joined, so a typing error must be caught before that.
    static void requireOwn(String host) throws SocketException {
        if (!resolvesToOwn(host)) {
            throw new InvalidArgumentException(
                    "--host "
                            + host
                            + " is not an address of this machine; if it is forwarded here, add --bind 0.0.0.0");
        }
    }

    /// Checks at a restart that the member's host is still an address of this machine. If it is
    /// not, either the machine has moved and is unreachable, or its directory was copied, and the
    /// copy would vote in the original's name. A name that does not resolve is accepted, so that an
    /// outage of DNS does not keep members from starting.
    ///
    /// @throws IOException because a later start may succeed, once the network is up
    static void requireStillOwn(String host) throws IOException {
        InetAddress address = new InetSocketAddress(host, 0).getAddress();
        if (address != null && !isOwn(address)) {
            throw new IOException(
                    "the cluster knows this directory's machine as "
                            + host
                            + ", which is not an address of this machine; restore the address, or remove the machine and join with an empty directory");
        }
    }

    static boolean resolvesToOwn(String host) throws SocketException {
        InetAddress address = new InetSocketAddress(host, 0).getAddress();
        return address != null && isOwn(address);
    }

    private static boolean isOwn(InetAddress address) throws SocketException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }
}
