package io.kvasir.launcher;

import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.runtime.file.DirectoryLock;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// The clusters of [LocalRegions] and the links between them, running in this process.
public final class RunningRegions implements AutoCloseable {

    private final RegionLinks links;
    private final Map<String, RunningCluster> clusters = new HashMap<>();
    private final Closing parts = new Closing();

    private RunningRegions(RegionLinks links) {
        this.links = links;
    }

    /// Starts linked one-node clusters on free ports and waits until they are ready. They have the
    /// first `count` of [LocalRegions#NAMES].
    ///
    /// @param directory an empty data directory
    public static RunningRegions startNew(Path directory, int count) throws IOException {
        return startNew(directory, count, _ -> {});
    }

    /// @param configure changes each server's settings before it starts
    public static RunningRegions startNew(
            Path directory, int count, Consumer<ServerProcess> configure) throws IOException {
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        LocalCluster.create(directory, LocalLayout.of(1, 1, 1), ports);
        LocalRegions regions = LocalRegions.open(directory).extendTo(count, ports);
        regions.clusters().values().forEach(LocalCluster::addArchive);
        regions.servers().forEach(configure);
        return start(regions, DirectoryLock.take(directory), Server.NODE, Map.of());
    }

    /// @param lock the lock of the first region's directory
    /// @param flags settings that apply to this start only
    public static RunningRegions start(
            LocalRegions regions,
            DirectoryLock lock,
            Server<?> node,
            Map<Role, Map<String, String>> flags)
            throws IOException {
        RunningRegions started = new RunningRegions(regions.links());
        try {
            started.parts.add(lock);
            if (regions.areLinked()) {
                started.parts.add(started.links.serve());
            }
            for (var region : regions.clusters().entrySet()) {
                LocalCluster cluster = region.getValue();
                DirectoryLock own =
                        started.clusters.isEmpty() ? lock : DirectoryLock.take(cluster.directory());
                started.clusters.put(
                        region.getKey(),
                        started.parts.add(RunningCluster.start(cluster, own, node, flags)));
            }
            regions.servers().forEach(server -> server.awaitServing(TrialSettings.READY_TIMEOUT));
            return started;
        } catch (IOException | RuntimeException e) {
            started.close();
            throw e;
        }
    }

    public RunningCluster region(String name) {
        return Objects.requireNonNull(clusters.get(name), name);
    }

    public RegionLinks links() {
        return links;
    }

    @Override
    public void close() {
        parts.close();
    }
}
