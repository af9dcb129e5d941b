package io.kvasir.replication.ratis;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.storage.GroupFiles;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A server's Raft address, and its check against the address in the stored group configurations. A
/// server that listens elsewhere is unreachable, and if several do, no group elects a leader.
///
/// @param address the advertised `host:port`
/// @param bind the host that it binds
/// @param port the port that it listens on
public record OwnAddress(String address, String bind, int port) {
    private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

    /// @param directory the replication server's directory
    /// @throws InvalidArgumentException if all groups record another address
    public void requireKnown(Path directory, ReplicaId self) {
        SequencedMap<GroupId, String> known = known(directory, self);
        List<GroupId> lost =
                known.sequencedKeySet().stream()
                        .filter(group -> !isReachedAt(known.getOrDefault(group, "")))
                        .toList();
        if (!lost.isEmpty() && lost.size() == known.size()) {
            throw new InvalidArgumentException(
                    "Raft address mismatch for "
                            + self.node()
                            + ": its data directory records "
                            + known.firstEntry().getValue()
                            + ", but it is configured as "
                            + address
                            + (address.endsWith(":" + port) ? "" : ", listening on port " + port)
                            + ". Restore the previous host and raft-port.");
        }
        // Some groups were created while the address was different, so no address suits all of
        // them.
        lost.forEach(group ->
                LOG.warn(
                        "{} expects this server at {}, not at {}: its local replica is unreachable",
                        group,
                        known.get(group),
                        address));
    }

    /// The recorded address of this server in each group that has other members, sorted by group.
    static SequencedMap<GroupId, String> known(Path directory, ReplicaId self) {
        SequencedMap<GroupId, String> known = new TreeMap<>();
        if (Files.exists(directory)) {
            GroupFiles files = new GroupFiles(directory);
            for (GroupId group : files.stored()) {
                addressIn(StoredMembers.committed(files, group), self)
                        .or(() -> addressIn(StoredMembers.initial(files, group), self))
                        .ifPresent(address -> known.put(group, address));
            }
        }
        return known;
    }

    /// Empty if there is no other member.
    private static Optional<String> addressIn(List<Member> members, ReplicaId self) {
        return members.stream()
                .filter(member -> members.size() > 1 && member.replica().equals(self))
                .map(Member::raftAddress)
                .findFirst();
    }

    /// Whether a recorded address still reaches this server. If its host is this machine, its port
    /// must be the one that the server listens on. For another host, a proxy may forward to a
    /// different port, so it is compared with the advertised one.
    boolean isReachedAt(String known) {
        List<InetAddress> hosts = resolved(host(known));
        boolean here = hosts.stream().anyMatch(OwnAddress::isHere);
        if (host(known).equals(host(address)) || hosts.stream().anyMatch(ownHosts()::contains)) {
            return port(known).equals(here ? Integer.toString(port) : port(address));
        }
        return here && port(known).equals(Integer.toString(port)) && isBound(hosts);
    }

    private List<InetAddress> ownHosts() {
        return resolved(host(address));
    }

    private boolean isBound(List<InetAddress> hosts) {
        return resolved(bind).stream()
                .anyMatch(bound -> bound.isAnyLocalAddress() || hosts.contains(bound));
    }

    private static boolean isHere(InetAddress host) {
        try {
            return host.isLoopbackAddress()
                    || host.isAnyLocalAddress()
                    || NetworkInterface.getByInetAddress(host) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    private static List<InetAddress> resolved(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private static String host(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    private static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }
}
