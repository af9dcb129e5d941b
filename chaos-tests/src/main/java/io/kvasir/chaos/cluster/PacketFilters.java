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

/// A [Network] that cuts links with packet filters inside the servers' network namespaces. The host
/// network is not touched.
final class PacketFilters implements Network {
    private static final byte FAULT_QUEUE = 0;
    private static final byte DISTANCE_QUEUE = 1;

    private final Map<String, String> addresses;
    private final Function<String, Optional<Path>> namespaces;
    private final List<PacketDelay> delays = new ArrayList<>();
    private final List<PacketDelay> distances = new ArrayList<>();

    /// The rules applied since the last healing, by server. A recreated namespace loses them.
    private final SequencedMap<String, List<List<String>>> rules = new LinkedHashMap<>();

    /// @param addresses the addresses of servers and clients, by name
    /// @param namespaces returns the file of a server's namespace; empty while it has none
    PacketFilters(Map<String, String> addresses, Function<String, Optional<Path>> namespaces) {
        this.addresses = addresses;
        this.namespaces = namespaces;
    }

    /// The command prefix that enters a server's namespace; empty while it has none.
    private Optional<List<String>> enter(String server) {
        return namespaces.apply(server).map(file -> List.of("nsenter", "--net=" + file));
    }

    @Override
    public void cut(String from, String to) {
        if (to.equals(CLIENTS)) {
            filter(from, "-A", "OUTPUT", "-d", Addresses.of(addresses, to), "-j", "DROP");
        } else {
            filter(to, "-A", "INPUT", "-s", Addresses.of(addresses, from), "-j", "DROP");
        }
    }

    @Override
    public void lose(String server, int percent) {
        String share = "0." + (percent < 10 ? "0" : "") + percent;
        for (String chain : List.of("INPUT", "OUTPUT")) {
            filter(
                    server,
                    "-A",
                    chain,
                    "!",
                    chain.equals("INPUT") ? "-i" : "-o",
                    "lo",
                    "-m",
                    "statistic",
                    "--mode",
                    "random",
                    "--probability",
                    share,
                    "-j",
                    "DROP");
        }
    }

    @Override
    public void slow(String server, int kilobytesPerSecond, int burstBytes, int queueMillis) {
        run(
                server,
                List.of(
                        "tc",
                        "qdisc",
                        "replace",
                        "dev",
                        "eth0",
                        "root",
                        "tbf",
                        "rate",
                        kilobytesPerSecond + "kbps",
                        "burst",
                        Integer.toString(burstBytes),
                        "latency",
                        queueMillis + "ms"));
    }

    /// The delay does not survive the recreation of the server's namespace.
    @Override
    public void delay(String server, int millisMin, int millisMax) {
        Optional<Path> namespace = namespaces.apply(server);
        if (namespace.isPresent()) {
            delays.add(new PacketDelay(namespace.get(), FAULT_QUEUE, millisMin, millisMax));
            filter(
                    server,
                    "-A",
                    "OUTPUT",
                    "!",
                    "-o",
                    "lo",
                    "-j",
                    "NFQUEUE",
                    "--queue-num",
                    Byte.toString(FAULT_QUEUE),
                    "--queue-bypass");
        }
    }

    /// Uses the `mangle` table, which healing does not flush. Packets wait at the receiver, because
    /// Linux lets a TCP socket queue only a few at the sender, which would limit the bandwidth.
    @Override
    public void separate(String server, List<String> others, int millis) {
        distances.add(
                new PacketDelay(
                        namespaces.apply(server).orElseThrow(), DISTANCE_QUEUE, millis, millis));
        String sources =
                others.stream()
                        .map(other -> Addresses.of(addresses, other))
                        .collect(Collectors.joining(","));
        filter(
                server,
                "-t",
                "mangle",
                "-A",
                "PREROUTING",
                "-s",
                sources,
                "-j",
                "NFQUEUE",
                "--queue-num",
                Byte.toString(DISTANCE_QUEUE));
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
                enter(server)
                        .ifPresent(entered -> {
                            Shell.run(joined(entered, List.of("iptables", "-w", "-F")));
                            // There may be none.
                            Shell.run(
                                    joined(
                                            entered,
                                            List.of(
                                                    "/bin/sh",
                                                    "-c",
                                                    "tc qdisc del dev eth0 root 2>/dev/null"
                                                            + " || true")));
                        });
            }
        }
        delays.forEach(PacketDelay::close);
        delays.clear();
    }

    /// Reapplies a server's rules after its namespace was recreated.
    void again(String server) {
        for (List<String> rule : rules.getOrDefault(server, List.of())) {
            enter(server).ifPresent(entered -> Shell.run(joined(entered, rule)));
        }
    }

    private void filter(String server, String... arguments) {
        List<String> rule = new ArrayList<>(List.of("iptables", "-w"));
        rule.addAll(List.of(arguments));
        run(server, rule);
    }

    private void run(String server, List<String> rule) {
        rules.computeIfAbsent(server, _ -> new ArrayList<>()).add(rule);
        enter(server).ifPresent(entered -> Shell.run(joined(entered, rule)));
    }

    private static String[] joined(List<String> entered, List<String> command) {
        List<String> all = new ArrayList<>(entered);
        all.addAll(command);
        return all.toArray(String[]::new);
    }
}
