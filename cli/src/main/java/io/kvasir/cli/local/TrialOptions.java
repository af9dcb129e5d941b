package io.kvasir.cli.local;

import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.archive.store.Archives;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.launcher.RegionLinks;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that `dev` and `local up` share: archive, regions and console.
public final class TrialOptions {
    private static final int CONSOLE_PORT_DEFAULT = 7490;
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--archive",
            paramLabel = "LOCATION",
            description =
                    "The directory or s3: location of the first region's backups and exports"
                            + " (default: as before, or `archive` in the cluster's directory).")
    private @Nullable String archive;

    @Option(
            names = "--regions",
            paramLabel = "N",
            description =
                    "Run 1 to 5 linked clusters for global tables: us-east-1, eu-west-1,"
                            + " ap-northeast-1, us-west-2, sa-east-1. Each has the next higher ports,"
                            + " and by default one server of each kind.")
    private @Nullable Integer regions;

    @Option(
            names = "--region-delay",
            paramLabel = "DURATION",
            description = "The one-way delay between regions, 0ms to 2s; see also `kvasir link`.")
    private @Nullable String delay;

    @Option(
            names = "--console-port",
            paramLabel = "PORT",
            description = "The console's port; 0 picks a free one (default: 7490 if it is free).")
    private @Nullable Integer consolePort;

    @Option(
            names = "--console-table-changes",
            negatable = true,
            description = "Let the console change and delete tables (default: as before, or off).")
    private @Nullable Boolean consoleTableChanges;

    public boolean consoleTableChanges() {
        return Boolean.TRUE.equals(consoleTableChanges);
    }

    /// Rejects invalid options before anything is created.
    ///
    /// @param present the number of regions that exist
    /// @param grpcPort of the first router, as are the other ports; 0 for any
    public void validate(int present, int grpcPort, int httpPort, int dynamodbPort) {
        requirePort("--grpc-port", grpcPort);
        requirePort("--http-port", httpPort);
        requirePort("--dynamodb-port", dynamodbPort);
        Set<Integer> taken = new HashSet<>(Set.of(requiredConsolePort()));
        for (int port : List.of(grpcPort, httpPort, dynamodbPort)) {
            if (port != 0 && !taken.add(port)) {
                throw new InvalidArgumentException(
                        "port %d is given twice; --grpc-port, --http-port, --dynamodb-port and --console-port must differ, also from each other's defaults"
                                .formatted(port));
            }
        }
        if (regions != null && (regions < 1 || regions > LocalRegions.NAMES.size())) {
            throw new InvalidArgumentException(
                    "--regions is "
                            + regions
                            + "; it must be from 1 to "
                            + LocalRegions.NAMES.size());
        }
        if (delay().isPresent() && !hasSeveralRegions() && present < 2) {
            throw new InvalidArgumentException("--region-delay requires --regions 2 or more");
        }
        requirePort("--console-port", requiredConsolePort());
        archive()
                .ifPresent(location ->
                        Archives.parse(List.of(("local=" + location).split(",", -1))).close());
    }

    /// Call this before creating a cluster. Its directory stores the ports and the size, and would
    /// keep them even if the cluster could not start.
    public void requireFreePorts(int grpcPort, int httpPort, int dynamodbPort) {
        requireFree("--grpc-port", grpcPort);
        requireFree("--http-port", httpPort);
        requireFree("--dynamodb-port", dynamodbPort);
        requireFree("--console-port", requiredConsolePort());
    }

    /// @param port 0 for any
    public static void requireFree(String option, int port) {
        if (port != 0 && !LoopbackPorts.isFree(port)) {
            throw new InvalidArgumentException(
                    "port "
                            + port
                            + " is in use by another process; stop that process, or choose"
                            + " another port with "
                            + option);
        }
    }

    private static void requirePort(String option, int port) {
        if (port < 0 || port > PORT_MAX) {
            throw new InvalidArgumentException(
                    option + " is " + port + "; it must be from 0 to " + PORT_MAX);
        }
    }

    public boolean hasSeveralRegions() {
        return regions != null && regions > 1;
    }

    /// The default number of nodes or control planes in a new cluster.
    public int serversDefault() {
        return hasSeveralRegions() ? 1 : 3;
    }

    public Optional<String> archive() {
        return Optional.ofNullable(archive).map(ArchiveLocation::of);
    }

    private Optional<Duration> delay() {
        return Optional.ofNullable(delay).map(RegionLinks::parseDelay);
    }

    /// The first region's console port if the user chose one; otherwise 0.
    public int requiredConsolePort() {
        return consolePort == null ? 0 : consolePort;
    }

    /// The port that a region's console has if it is free; 0 for any.
    ///
    /// @param hasDefault false if the user asked for free ports, or the cluster keeps its ports
    public int preferredConsolePort(int regionIndex, boolean hasDefault) {
        int first =
                consolePort == null && hasDefault ? CONSOLE_PORT_DEFAULT : requiredConsolePort();
        return first == 0 || first + regionIndex > PORT_MAX ? 0 : first + regionIndex;
    }

    /// Adds the regions, links and settings that the cluster in a directory still lacks.
    public LocalRegions prepare(Path root, LoopbackPorts ports) throws IOException {
        LocalRegions present = LocalRegions.open(root);
        LocalRegions all =
                present.extendTo(regions == null ? present.clusters().size() : regions, ports);
        delay().ifPresent(all.links()::delay);
        archive().ifPresent(all.first()::useArchive);
        for (LocalCluster cluster : all.clusters().values()) {
            cluster.addArchive();
            cluster.setUnlessPresent(Role.CONTROL_PLANE, "console-data", "true");
            if (consoleTableChanges != null) {
                String value = consoleTableChanges.toString();
                cluster.servers(Role.CONTROL_PLANE)
                        .forEach(each -> each.change("console-table-changes", value));
            }
        }
        return all;
    }
}
