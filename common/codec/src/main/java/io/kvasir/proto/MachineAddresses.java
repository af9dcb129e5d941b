package io.kvasir.proto;

import io.kvasir.proto.internal.v1.Location;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAddress;

/// The addresses of the machines of `kvasir start`. A host is a DNS name, an IPv4 address, or an
/// IPv6 address without brackets.
public final class MachineAddresses {
    private MachineAddresses() {}

    /// The address at which a machine is now. `Machine.getAddress` is only its name (decision 56).
    public static MachineAddress current(Machine machine) {
        return machine.hasLocation()
                ? machine.getAddress().toBuilder().setHost(machine.getLocation().getHost()).build()
                : machine.getAddress();
    }

    /// Whether a location replaces another. A crash can leave two with the same number of moves,
    /// and all machines must then choose the same.
    public static boolean isNewer(Location location, Location other) {
        return location.getMoves() == other.getMoves()
                ? location.getHost().compareTo(other.getHost()) > 0
                : location.getMoves() > other.getMoves();
    }

    /// The form of a host in front of a port or in a URL, such as `[fd00::1]`.
    public static String bracketed(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    public static String withPort(String host, int port) {
        return bracketed(host) + ":" + port;
    }

    /// The host of a `host:port`.
    public static String host(String address) {
        return address.replaceFirst(":\\d+$", "").replaceFirst("^\\[(.*)]$", "$1");
    }

    /// The port of a `host:port`.
    public static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }
}
