package io.kvasir.chaos.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A [ServerLinks] that cuts links with packet filters inside the servers' network namespaces. The
/// host network is not touched.
final class PacketFilters implements ServerLinks {
    private static final byte FAULT_QUEUE = 0;
    private static final byte DISTANCE_QUEUE = 1;

    private final Map<String, String> addresses;
    private final Function<String, Optional<Path>> namespaces;
    private final List<PacketDelay> delays = new ArrayList<>();
    private final List<PacketDelay> distances = new ArrayList<>();

    /// The rules applied since the last healing, by server. A recreated namespace loses them.
    private final SequencedMap<String, List<String>> rules = new LinkedHashMap<>();

    /// @param addresses the addresses of servers and clients, by name
    /// @param namespaces returns the file of a server's namespace; empty while it has none
    PacketFilters(Map<String, String> addresses, Function<String, Optional<Path>> namespaces) {
        this.addresses = addresses;
        this.namespaces = namespaces;
    }

    @Override
    public void cut(String from, String to) {
        if (to.equals(CLIENTS)) {
            filter(from, "-A OUTPUT -d " + Addresses.of(addresses, to) + " -j DROP");
        } else {
            filter(to, "-A INPUT -s " + Addresses.of(addresses, from) + " -j DROP");
        }
    }

    @Override
    public void lose(String server, int percent) {
        String share = "0." + (percent < 10 ? "0" : "") + percent;
        String drop = " lo -m statistic --mode random --probability " + share + " -j DROP";
        filter(server, "-A INPUT ! -i" + drop);
        filter(server, "-A OUTPUT ! -o" + drop);
    }

    @Override
    public void slow(String server, int kilobytesPerSecond, int burstBytes, int queueMillis) {
        String limit = kilobytesPerSecond + "kbps burst " + burstBytes + " latency " + queueMillis;
        run(server, "tc qdisc replace dev eth0 root tbf rate " + limit + "ms");
    }

    @Override
    public void slowPort(String server, int port, List<String> others, int kilobytesPerSecond) {
        // Packets that no filter matches bypass the queue.
        run(server, "tc qdisc replace dev eth0 root handle 1: htb");
        run(
                server,
                "tc class add dev eth0 parent 1: classid 1:1 htb rate %dkbps"
                        .formatted(kilobytesPerSecond));
        for (String other : others) {
            String match =
                    "match ip sport "
                            + port
                            + " 0xffff match ip dst "
                            + Addresses.of(addresses, other);
            run(
                    server,
                    "tc filter add dev eth0 parent 1: protocol ip u32 " + match + " flowid 1:1");
        }
    }

    /// The delay does not survive the recreation of the server's namespace.
    @Override
    public void delay(String server, DelayRange range) {
        Optional<Path> namespace = namespaces.apply(server);
        if (namespace.isPresent()) {
            delays.add(new PacketDelay(namespace.get(), FAULT_QUEUE, range));
            filter(
                    server,
                    "-A OUTPUT ! -o lo -j NFQUEUE --queue-bypass --queue-num " + FAULT_QUEUE);
        }
    }

    /// Uses the `mangle` table, which healing does not flush. Packets wait at the receiver, because
    /// Linux lets a TCP socket queue only a few at the sender, which would limit the bandwidth.
    @Override
    public void separate(String server, List<String> others, DelayRange range) {
        distances.add(
                new PacketDelay(namespaces.apply(server).orElseThrow(), DISTANCE_QUEUE, range));
        String sources =
                others.stream()
                        .map(other -> Addresses.of(addresses, other))
                        .collect(Collectors.joining(","));
        String queue = " -j NFQUEUE --queue-num " + DISTANCE_QUEUE;
        filter(server, "-t mangle -A PREROUTING -s " + sources + queue);
    }

    @Override
    public String clientsAddress() {
        return Addresses.of(addresses, CLIENTS);
    }

    /// Ends the threads that keep the servers' namespaces alive.
    void close() {
        distances.forEach(PacketDelay::close);
    }

    @Override
    public void healAll() {
        rules.clear();
        for (String server : addresses.keySet()) {
            if (!server.equals(CLIENTS)) {
                // There may be no queueing discipline.
                execute(server, "iptables -w -F && (tc qdisc del dev eth0 root || true)");
            }
        }
        delays.forEach(PacketDelay::close);
        delays.clear();
    }

    /// Reapplies a server's rules after its namespace was recreated.
    void again(String server) {
        rules.getOrDefault(server, List.of()).forEach(rule -> execute(server, rule));
    }

    private void filter(String server, String arguments) {
        run(server, "iptables -w " + arguments);
    }

    private void run(String server, String rule) {
        rules.computeIfAbsent(server, _ -> new ArrayList<>()).add(rule);
        execute(server, rule);
    }

    /// Runs a shell command in a server's namespace, unless it has none.
    private void execute(String server, String command) {
        namespaces
                .apply(server)
                .ifPresent(file -> Shell.run("nsenter", "--net=" + file, "/bin/sh", "-c", command));
    }
}
