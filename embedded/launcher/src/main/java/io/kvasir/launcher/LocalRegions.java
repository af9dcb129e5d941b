package io.kvasir.launcher;

import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// The clusters of a trial set-up, one for each region. The first region is in the root directory,
/// so a single cluster can be extended. The others are in subdirectories named after them.
///
/// @param clusters by region; the first has no servers if the directory contains no cluster
public record LocalRegions(SequencedMap<String, LocalCluster> clusters) {
    public static final List<String> NAMES =
            List.of("us-east-1", "eu-west-1", "ap-northeast-1", "us-west-2", "sa-east-1");

    private static final int PORT_MAX = 65_535;

    public static LocalRegions open(Path root) {
        SequencedMap<String, LocalCluster> clusters = new LinkedHashMap<>();
        clusters.put(NAMES.getFirst(), LocalCluster.open(root));
        for (String name : NAMES.subList(1, NAMES.size())) {
            LocalCluster cluster = LocalCluster.open(root.resolve("region-" + name));
            if (!cluster.servers().isEmpty()) {
                clusters.put(name, cluster);
            }
        }
        return new LocalRegions(Collections.unmodifiableSequencedMap(clusters));
    }

    /// Adds regions until there are `count`, and links each region to the others. Nothing is
    /// started. A new region has as many servers as the first. Its first router's ports are those
    /// of the first region plus the region's index, or free ports if those are taken.
    ///
    /// @throws InvalidArgumentException if there are more regions already, or new ones are needed
    ///   while servers run
    public LocalRegions extendTo(int count, LoopbackPorts ports) throws IOException {
        Path root = first().directory();
        if (count < clusters.size()) {
            throw new InvalidArgumentException(
                    root
                            + " holds "
                            + clusters.size()
                            + " regions; use another directory for "
                            + count);
        }
        if (count > clusters.size()
                && (links().server().isPresent()
                        || servers().stream().anyMatch(ServerProcess::isRunning))) {
            throw new InvalidArgumentException(
                    "regions cannot be added to a running cluster; stop it with: kvasir local down");
        }
        for (int i = 1; i < count; i++) {
            if (!clusters.containsKey(NAMES.get(i))) {
                LocalCluster.create(
                        root.resolve("region-" + NAMES.get(i)), open(root).layout(i, ports), ports);
            }
        }
        LocalRegions extended = open(root);
        if (extended.areLinked()) {
            RegionLinks.create(root, extended.clusters, ports);
        }
        return extended;
    }

    private LocalLayout layout(int offset, LoopbackPorts ports) {
        usedPorts().forEach(ports::keep);
        List<ServerProcess> routers = first().servers(Role.ROUTER);
        ToIntFunction<String> following =
                setting -> {
                    int port = Integer.parseInt(routers.getFirst().setting(setting)) + offset;
                    return port <= PORT_MAX && ports.claim(port) ? port : 0;
                };
        int nodes = first().servers(Role.NODE).size();
        return new LocalLayout(
                first().servers(Role.CONTROL_PLANE).size(),
                nodes,
                routers.size(),
                Math.min(3, nodes),
                following.applyAsInt("grpc-port"),
                following.applyAsInt("http-port"),
                following.applyAsInt("dynamodb-port"));
    }

    /// The ports in the settings of all servers.
    private Set<Integer> usedPorts() {
        return servers().stream()
                .flatMap(server -> server.role().ports().stream().map(server::setting))
                .map(Integer::valueOf)
                .collect(Collectors.toSet());
    }

    /// Chooses the port of each region's console, which is the HTTP port of its first control
    /// plane. The console gets the preferred port if that is free. Otherwise it keeps its current
    /// port, or gets a new one if that is taken too. A running control plane is not changed.
    ///
    /// @param preferred the port by the region's index; 0 for none
    public void placeConsoles(IntUnaryOperator preferred, LoopbackPorts ports) {
        usedPorts().forEach(ports::keep);
        List<LocalCluster> all = List.copyOf(clusters.values());
        for (int i = 0; i < all.size(); i++) {
            ServerProcess server = all.get(i).servers(Role.CONTROL_PLANE).getFirst();
            int wanted = preferred.applyAsInt(i);
            if (server.isRunning()) {
                continue;
            }
            if (wanted != 0 && ports.claim(wanted)) {
                server.listenOn("http-port", wanted);
            } else if (!LoopbackPorts.isFree(Integer.parseInt(server.setting("http-port")))) {
                server.listenOn("http-port", ports.next());
            }
        }
    }

    public LocalCluster first() {
        return clusters.sequencedValues().getFirst();
    }

    public boolean areLinked() {
        return clusters.size() > 1;
    }

    public RegionLinks links() {
        return new RegionLinks(first().directory());
    }

    public List<ServerProcess> servers() {
        return clusters.values().stream().flatMap(cluster -> cluster.servers().stream()).toList();
    }

    /// @param name a server of the first region, `REGION/SERVER`, or a region for all its servers
    public List<ServerProcess> servers(String name) {
        String[] parts = name.split("/", 2);
        LocalCluster region = clusters.get(parts[0]);
        if (region == null) {
            return List.of(first().server(name));
        }
        return parts.length == 1 ? List.copyOf(region.servers()) : List.of(region.server(parts[1]));
    }
}
