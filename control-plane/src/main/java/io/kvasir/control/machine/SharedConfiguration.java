package io.kvasir.control.machine;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.ListedMachines;
import io.kvasir.proto.internal.v1.MachineAddress;
import io.kvasir.proto.internal.v1.MemberList;
import io.netty.util.NetUtil;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The configuration that all machines of a cluster can share: a join secret, and the addresses
/// that it admits.
///
/// @param addresses given as `HOST` or `HOST:AGENT_PORT`, in any order. They are kept sorted,
///   normalized and with their ports, so that equal lists compare as equal.
public record SharedConfiguration(JoinSecret secret, List<String> addresses) {
    private static final int ADDRESSES_MAX = 100;
    private static final int AGENT_PORT = 7700;
    private static final int PORT_MAX = 65_535;
    private static final Pattern ENTRY = Pattern.compile("([^:]+|\\[.+])(?::(\\d{1,5}))?");

    public SharedConfiguration {
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
            throw new InvalidArgumentException(
                    "--machines has %d addresses; it must have from 1 to %d"
                            .formatted(addresses.size(), ADDRESSES_MAX));
        }
        addresses = addresses.stream().map(each -> entry(parse(each))).sorted().toList();
        for (int i = 1; i < addresses.size(); i++) {
            if (addresses.get(i).equals(addresses.get(i - 1))) {
                throw new InvalidArgumentException("--machines has " + addresses.get(i) + " twice");
            }
        }
    }

    /// The host and agent port of an entry of the list.
    public static MachineAddress parse(String entry) {
        if (entry.contains(JoinSecret.PREFIX)) {
            throw new InvalidArgumentException("--machines takes addresses, not the join secret");
        }
        String text = entry.strip();
        Matcher parts =
                ENTRY.matcher(
                        NetUtil.isValidIpV6Address(text) ? MachineAddresses.bracketed(text) : text);
        if (parts.matches()) {
            String host = parts.group(1);
            int port = parts.group(2) == null ? AGENT_PORT : Integer.parseInt(parts.group(2));
            if (isHost(host) && port > 0 && port <= PORT_MAX) {
                return MachineAddress.newBuilder()
                        .setHost(normalized(host))
                        .setAgentPort(port)
                        .build();
            }
        }
        throw new InvalidArgumentException(
                "--machines has '%s'; it takes HOST or HOST:AGENT_PORT, separated by commas, with ports from 1 to %d"
                        .formatted(ErrorText.value(entry), PORT_MAX));
    }

    /// gRPC can dial only what is a host in a URI, which `10.0.0.256` is not.
    private static boolean isHost(String host) {
        return NetUtil.isValidIpV6Address(host)
                || (host.matches(Admissions.HOST) && URI.create("//" + host).getHost() != null);
    }

    /// The entry that a list has for a machine at this address.
    public static String entry(MachineAddress address) {
        return MachineAddresses.withPort(normalized(address.getHost()), address.getAgentPort());
    }

    /// The one spelling of a host that lists use: lower case, and IPv6 in its shortest form.
    public static String normalized(String host) {
        return NetUtil.isValidIpV6Address(host)
                ? NetUtil.bytesToIpAddress(NetUtil.createByteArrayFromIpAddressString(host))
                : host.toLowerCase(Locale.ROOT);
    }

    /// Whether a cluster has exactly this secret and list.
    public boolean isAcceptedBy(MemberList members) {
        return members.getListed().getSecret().equals(secret.text())
                && members.getListed().getAddressesList().equals(addresses);
    }

    public ListedMachines stored() {
        return ListedMachines.newBuilder()
                .setSecret(secret.text())
                .addAllAddresses(addresses)
                .addKeys(secret.fingerprint())
                .build();
    }
}
