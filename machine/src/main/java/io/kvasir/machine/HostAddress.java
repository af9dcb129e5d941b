package io.kvasir.machine;

import io.kvasir.control.machine.Admissions;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.JoinToken;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.Inet6Address;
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

    private static final int PORT_MAX = 65_535;

    private HostAddress() {}

    /// Detects this machine's address. With a token, it is the local address of the route to one of
    /// the token's contacts. Without a token or such a route, the machine must have exactly one
    /// IPv4 address that other machines can reach, or none and exactly one IPv6 address.
    static String find(Optional<JoinToken> token) throws SocketException {
        for (JoinToken.Contact contact : token.map(JoinToken::getContactsList).orElse(List.of())) {
            // Connecting a datagram socket only looks up the route.
            try (DatagramSocket probe = new DatagramSocket()) {
                probe.connect(
                        new InetSocketAddress(MachineAddresses.host(contact.getAddress()), 1));
                InetAddress own = probe.getLocalAddress();
                if (!own.isAnyLocalAddress() && !own.isLinkLocalAddress()) {
                    return text(own);
                }
            } catch (SocketException noRoute) {
                // There is no route to this contact, so try the next one.
            }
        }
        List<InetAddress> found = new ArrayList<>();
        for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
            if (each.isUp() && !each.isLoopback() && !INTERNAL.matcher(each.getName()).matches()) {
                each.inetAddresses().filter(own -> !own.isLinkLocalAddress()).forEach(found::add);
            }
        }
        if (found.stream().anyMatch(Inet4Address.class::isInstance)) {
            found.removeIf(Inet6Address.class::isInstance);
        }
        return only(found.stream().map(HostAddress::text).toList());
    }

    /// The shortest form, without the interface that Java attaches to a local IPv6 address.
    private static String text(InetAddress address) {
        return NetUtil.toAddressString(address);
    }

    /// Gives an IPv6 address its one form, without brackets, so that hosts can be compared as text.
    /// Anything else is returned as it is.
    static String canonical(String host) {
        String bare = host.replaceFirst("^\\[(.*)]$", "$1");
        return !bare.contains("%") && NetUtil.isValidIpV6Address(bare)
                ? text(InetAddress.ofLiteral(bare))
                : host;
    }

    /// Parses an entry of `--seeds` into a `host:port`.
    static String seed(String entry, int usualPort) {
        boolean hasPort = entry.matches("([^:]*|\\[.*]):\\d{1,5}");
        String host = canonical(hasPort ? MachineAddresses.host(entry) : entry);
        int port = hasPort ? MachineAddresses.port(entry) : usualPort;
        if (host.matches(Admissions.HOST) && port >= 1 && port <= PORT_MAX) {
            new MemberSigner().requireHosts(List.of(host));
            return MachineAddresses.withPort(host, port);
        }
        throw new InvalidArgumentException(
                "--seeds has '%s'; it takes HOST or HOST:AGENT_PORT, separated by commas, with ports from 1 to %d"
                        .formatted(ErrorText.value(entry), PORT_MAX));
    }

    static String only(List<String> found) {
        if (found.size() != 1) {
            throw new InvalidArgumentException(
                    "this machine has "
                            + (found.isEmpty()
                                    ? "no network"
                                    : "the addresses " + String.join(", ", found))
                            + "; pass --host with the name or address at which other machines reach it");
        }
        return found.getFirst();
    }

    static boolean isName(String host) {
        return !host.contains(":") && !host.matches("[\\d.]+");
    }

    static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.matches("127(\\.\\d+){3}");
    }

    /// Checks that the host is an address of this machine. A typing error must be caught before the
    /// cluster learns the host.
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
                            + ", which is not an address of this machine; if the address has changed, start once with the new one as --host (docs/MACHINES.md#change-an-address)");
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
