package io.kvasir.bench.servers;

import io.kvasir.bench.process.SlowSyncs;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.TcpProxy;
import io.kvasir.machine.MachineSettings.Port;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// A simulated network and simulated disks for the machines of a cluster.
///
/// Each machine listens on one loopback address and advertises another, where a proxy forwards each
/// port. So the machines reach each other through the proxies, while clients call them directly.
public final class Delays implements AutoCloseable {
    private static final String LISTENING = "127.0.0.1";
    private static final String ADVERTISED = "127.0.0.2";

    private final SlowSyncs syncs;
    private final List<TcpProxy> proxies = new ArrayList<>();

    Delays(Path directory) throws IOException {
        syncs = new SlowSyncs(directory);
    }

    /// Call before the machine starts.
    synchronized void add(ServerProcess machine) throws IOException {
        machine.change("host", ADVERTISED);
        machine.change("bind", LISTENING);
        SequencedMap<String, String> variables =
                new LinkedHashMap<>(machine.launch().environment());
        variables.putAll(syncs.environment());
        machine.launchWith(machine.launch().withEnvironment(variables));
        for (Port each : Port.values()) {
            int port = Integer.parseInt(machine.setting(each.setting()));
            proxies.add(
                    TcpProxy.open(
                            new InetSocketAddress(InetAddress.ofLiteral(ADVERTISED), port),
                            new InetSocketAddress(InetAddress.ofLiteral(LISTENING), port)));
        }
    }

    /// Makes this process call a running machine directly. The machine must not be restarted.
    static void bypass(ServerProcess machine) {
        machine.change("host", LISTENING);
    }

    /// @param roundTrip between any two machines
    /// @param sync the least time that a sync takes
    public synchronized void set(Duration roundTrip, Duration sync) throws IOException {
        proxies.forEach(proxy -> proxy.delay(roundTrip.dividedBy(2)));
        syncs.set(sync);
    }

    @Override
    public synchronized void close() {
        proxies.forEach(TcpProxy::close);
    }
}
