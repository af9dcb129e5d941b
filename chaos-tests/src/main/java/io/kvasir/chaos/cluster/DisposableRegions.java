package io.kvasir.chaos.cluster;

import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/// Independent clusters, one for each region. Their routers reach each other through proxies in
/// this process.
public final class DisposableRegions implements AutoCloseable {
    private final SequencedMap<String, DisposableCluster> clusters = new LinkedHashMap<>();
    private final List<Link> links = new ArrayList<>();

    /// The connections that one region opens to the routers of another.
    public record Link(String from, String to, List<TcpProxy> proxies) {
        public boolean connects(String region) {
            return from.equals(region) || to.equals(region);
        }
    }

    /// Adds a cluster that has not started yet, and takes ownership of it.
    public void add(String region, DisposableCluster cluster) {
        clusters.put(region, cluster);
        // So many JVMs on one machine spend more on profiling and C2 than they gain from it.
        for (ServerProcess server : cluster.all()) {
            List<String> options = new ArrayList<>(server.launch().javaOptions());
            options.add("-XX:TieredStopAtLevel=1");
            server.launchWith(server.launch().withJavaOptions(options));
        }
    }

    /// Links all regions, and starts them in turn.
    public void start() throws IOException {
        for (var region : clusters.entrySet()) {
            StringBuilder peers = new StringBuilder();
            for (var peer : clusters.entrySet()) {
                if (!peer.getKey().equals(region.getKey())) {
                    peers.append(
                            "%s: {plaintext: true, routers: %s}\n"
                                    .formatted(peer.getKey(), link(region, peer)));
                }
            }
            for (ServerProcess router : region.getValue().routers()) {
                Path file =
                        Files.writeString(router.settings().resolveSibling("regions.yaml"), peers);
                router.change("dynamodb-region", region.getKey());
                router.change("regions", quoted(file.toString()));
            }
        }
        clusters.values().forEach(DisposableCluster::start);
    }

    /// Names two clusters of `kvasir start`, and makes each machine announce a proxy as its
    /// address. A machine has only one, so a third region could not be cut off separately.
    public void prepareMachines() throws IOException {
        for (var to : clusters.entrySet()) {
            var from =
                    to.equals(clusters.firstEntry()) ? clusters.lastEntry() : clusters.firstEntry();
            Iterator<String> proxies = link(from, to).iterator();
            for (ServerProcess machine : to.getValue().routers()) {
                machine.change("dynamodb-region", to.getKey());
                machine.change("region-address", proxies.next());
            }
        }
    }

    /// @return the proxies' addresses, quoted for YAML
    private List<String> link(
            Map.Entry<String, DisposableCluster> from, Map.Entry<String, DisposableCluster> to)
            throws IOException {
        String host =
                from.getValue()
                        .backend()
                        .network()
                        .map(ServerLinks::clientsAddress)
                        .orElse("127.0.0.1");
        List<TcpProxy> proxies = new ArrayList<>();
        links.add(new Link(from.getKey(), to.getKey(), proxies));
        for (ServerProcess router : to.getValue().routers()) {
            int port = Integer.parseInt(router.setting("grpc-port"));
            proxies.add(
                    TcpProxy.open(
                            new InetSocketAddress(InetAddress.ofLiteral(host), 0),
                            new InetSocketAddress(InetAddress.ofLiteral(router.host()), port)));
        }
        return proxies.stream().map(proxy -> quoted(host + ":" + proxy.port())).toList();
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    public SequencedMap<String, DisposableCluster> clusters() {
        return Collections.unmodifiableSequencedMap(clusters);
    }

    public DisposableCluster cluster(String region) {
        return Objects.requireNonNull(clusters.get(region));
    }

    public List<Link> links() {
        return List.copyOf(links);
    }

    @Override
    public void close() {
        links.forEach(link -> link.proxies().forEach(TcpProxy::close));
        clusters.values().forEach(DisposableCluster::close);
    }
}
