package io.kvasir.chaos.cluster;

import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// A backend that runs each server in its own Linux network namespace, joined by a bridge in a
/// further namespace; this process reaches them through a link from outside. Links are cut inside
/// the servers' namespaces, so the only change to the host network is that link's address. The
/// namespaces' names are mounted privately and disappear with the run, however it ends.
public final class Namespaces implements Backend {
    private static final int CLIENTS_ADDRESS = 254;
    private static final int SECOND_ADDRESSES = 100;

    /// The directory in which `ip` registers network namespaces.
    private static final String NAMES = "/run/netns";

    private static final String HUB = "hub";

    private static final AtomicInteger INSTANCES = new AtomicInteger();

    private final String outside =
            "kv" + ProcessHandle.current().pid() + "o" + INSTANCES.incrementAndGet();
    private final String subnet;
    private final SequencedMap<String, String> addresses = new LinkedHashMap<>();
    private final PacketFilters filters =
            new PacketFilters(
                    addresses, server -> Optional.of(mounts().reached(Path.of(NAMES, server))));
    private MountNamespace mounts = MountNamespace.ofMachine();

    private Namespaces(String subnet) {
        this.subnet = subnet;
    }

    /// @throws IllegalStateException if this machine or user cannot create namespaces
    public static Namespaces make() {
        missing()
                .ifPresent(reason -> {
                    throw new IllegalStateException("backend namespaces: " + reason);
                });
        return new Namespaces(Addresses.freeSubnet());
    }

    /// The missing prerequisite of this backend, if any.
    public static Optional<String> missing() {
        if (!Shell.isRoot()) {
            return Optional.of("creating network namespaces requires root");
        }
        for (String command : List.of("ip", "iptables", "nsenter")) {
            if (!Shell.has(command)) {
                return Optional.of(
                        "the command "
                                + command
                                + " is missing (Debian: iproute2, iptables, util-linux)");
            }
        }
        return MountNamespace.missing().or(() -> Probe.UNAVAILABLE_REASON);
    }

    /// A one-time check: in a container, even root may lack the permission.
    private static final class Probe {
        private static final Optional<String> UNAVAILABLE_REASON = unavailableReason();

        private static Optional<String> unavailableReason() {
            try (MountNamespace space = MountNamespace.open(Path.of(NAMES))) {
                hideNames(space);
                return space.unavailableReason("ip", "netns", "add", "probe")
                        .or(() ->
                                space.unavailableReason(
                                        "ip", "netns", "exec", "probe", "iptables", "--list"));
            } catch (IllegalStateException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
    }

    /// Makes network namespaces created from now on visible only in the given mount namespace.
    private static void hideNames(MountNamespace space) {
        space.run("mkdir", "-p", NAMES);
        space.run("mount", "-t", "tmpfs", "netns", NAMES);
    }

    @Override
    public String name() {
        return "namespaces";
    }

    @Override
    public void prepare(LocalCluster servers) {
        mounts = MountNamespace.open(servers.directory());
        hideNames(mounts);
        ip("netns", "add", HUB);
        ip("-n", HUB, "link", "add", "br0", "type", "bridge");
        ip("-n", HUB, "link", "set", "br0", "up");
        joinClients();
        int number = 1;
        for (ServerProcess server : servers.servers()) {
            join(server, number++);
        }
        Addresses.give(servers, addresses);
        for (ServerProcess server : servers.servers()) {
            List<String> entering = new ArrayList<>(mounts.entering());
            entering.add("--net=" + mounts.reached(Path.of(NAMES, server.name())));
            server.launchWith(server.launch().withPrefix(entering));
        }
    }

    private void joinClients() {
        ip("link", "add", outside, "type", "veth", "peer", "name", "clients", "netns", HUB);
        ip("-n", HUB, "link", "set", "clients", "master", "br0", "up");
        ip("addr", "add", subnet + CLIENTS_ADDRESS + "/24", "dev", outside);
        ip("link", "set", outside, "up");
        addresses.put(ServerLinks.CLIENTS, subnet + CLIENTS_ADDRESS);
    }

    private void join(ServerProcess server, int number) {
        String space = server.name();
        String port = "p" + number;
        ip("netns", "add", space);
        ip("-n", HUB, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", space);
        ip("-n", HUB, "link", "set", port, "master", "br0", "up");
        ip("-n", space, "addr", "add", subnet + number + "/24", "dev", "eth0");
        ip("-n", space, "link", "set", "eth0", "up");
        ip("-n", space, "link", "set", "lo", "up");
        addresses.put(server.name(), subnet + number);
    }

    @Override
    public String secondAddress(ServerProcess server) {
        String first = Addresses.of(addresses, server.name());
        String second =
                subnet + (Integer.parseInt(first.substring(subnet.length())) + SECOND_ADDRESSES);
        ip("-n", server.name(), "addr", "replace", second + "/24", "dev", "eth0");
        return second;
    }

    @Override
    public Optional<ServerLinks> network() {
        return Optional.of(filters);
    }

    @Override
    public MountNamespace mounts() {
        return mounts;
    }

    private void ip(String... arguments) {
        mounts.run(Stream.concat(Stream.of("ip"), Stream.of(arguments)).toArray(String[]::new));
    }

    @Override
    public void close() {
        // The kernel removes a deleted namespace's links and their peers asynchronously. Delete the
        // host's end now, so that it can be recreated.
        var _ = Shell.unavailableReason("ip", "link", "del", outside);
        filters.close();
        mounts.close();
    }
}
