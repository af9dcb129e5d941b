package io.kvasir.cli.local;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.launcher.RegionLinks;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/// The `local` command, which manages a cluster of separate processes on this machine.
@Command(
        name = "local",
        description = {
            "Manage a trial cluster of separate processes on loopback: up, status,"
                    + " kill, stop, start, down.",
            "Servers are named control-plane-N, node-N and router-N. Each has its own"
                    + " directory for settings, data and log.",
            "With several regions, NAME is also REGION/SERVER, or a whole REGION."
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class LocalCommand {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final Screen screen;

    @Option(
            names = "--dir",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            defaultValue = ".kvasir/local",
            description = "The cluster directory (default: .kvasir/local).")
    private Path directory;

    public LocalCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "up",
            description = "Create the cluster if it does not exist, and start all its servers.",
            mixinStandardHelpOptions = true)
    int up(@Mixin Shape shape, @Mixin TrialOptions trial) throws IOException {
        boolean isNew = LocalCluster.open(directory).servers().isEmpty();
        int grpcPort = or(shape.grpcPort, isNew ? 7400 : 0);
        int httpPort = or(shape.httpPort, isNew ? 7480 : 0);
        int dynamodbPort = or(shape.dynamodbPort, isNew ? 8000 : 0);
        trial.validate(
                LocalRegions.open(directory).clusters().size(), grpcPort, httpPort, dynamodbPort);
        if (isNew) {
            trial.requireFreePorts(grpcPort, httpPort, dynamodbPort);
        }
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        boolean hasDefault = isNew && !Objects.equals(shape.grpcPort, 0);
        LocalCluster first = firstRegion(shape, trial.serversDefault(), ports);
        LocalRegions regions = trial.prepare(directory, ports);
        regions.placeConsoles(region -> trial.preferredConsolePort(region, hasDefault), ports);
        first.servers(Role.CONTROL_PLANE)
                .getFirst()
                .listenOn("http-port", trial.requiredConsolePort());
        regions.servers().forEach(ServerProcess::requireFreePorts);
        if (regions.areLinked()) {
            regions.links().startServer();
        }
        regions.clusters().values().forEach(LocalCluster::startAll);
        regions.clusters().values().forEach(cluster -> cluster.awaitReady(READY_TIMEOUT));
        print(regions);
        regions.clusters()
                .forEach((name, cluster) -> {
                    screen.out().println(regions.areLinked() ? "\n" + name : "");
                    screen.out()
                            .println(
                                    "Console at "
                                            + cluster.servers(Role.CONTROL_PLANE)
                                                    .getFirst()
                                                    .url("http-port", "http-tls")
                                            + "/console");
                    screen.out()
                            .println(
                                    "DynamoDB at "
                                            + cluster.servers(Role.ROUTER).getFirst().dynamoDb());
                    screen.out().println("gRPC at " + String.join(", ", cluster.endpoints()));
                });
        return 0;
    }

    /// The options for a cluster's size and ports.
    static final class Shape {
        @Option(
                names = "--control-planes",
                paramLabel = "N",
                description = "Control planes of a new cluster (default: 3).")
        private @Nullable Integer controlPlanes;

        @Option(
                names = "--nodes",
                paramLabel = "N",
                description = "Storage nodes of a new cluster (default: 3).")
        private @Nullable Integer nodes;

        @Option(
                names = "--routers",
                paramLabel = "N",
                description = "Routers of a new cluster (default: 1).")
        private @Nullable Integer routers;

        @Option(
                names = "--grpc-port",
                paramLabel = "PORT",
                description =
                        "gRPC port of router-1 (default: 7400). An existing cluster keeps its ports by default; in a new one, port 0 picks a free port.")
        private @Nullable Integer grpcPort;

        @Option(
                names = "--http-port",
                paramLabel = "PORT",
                description = "HTTP port of router-1 (default: 7480).")
        private @Nullable Integer httpPort;

        @Option(
                names = "--dynamodb-port",
                paramLabel = "PORT",
                description = "DynamoDB port of router-1 (default: 8000).")
        private @Nullable Integer dynamodbPort;
    }

    private LocalCluster firstRegion(Shape shape, int serversDefault, LoopbackPorts ports) {
        LocalCluster cluster = LocalCluster.open(directory);
        if (cluster.servers().isEmpty()) {
            int nodes = or(shape.nodes, serversDefault);
            LocalLayout layout =
                    new LocalLayout(
                            or(shape.controlPlanes, serversDefault),
                            nodes,
                            or(shape.routers, 1),
                            Math.min(3, nodes),
                            or(shape.grpcPort, 7400),
                            or(shape.httpPort, 7480),
                            or(shape.dynamodbPort, 8000));
            return LocalCluster.create(directory, layout, ports);
        }
        screen.err().println("using the cluster in " + cluster.directory());
        requireSize(cluster, Role.CONTROL_PLANE, shape.controlPlanes);
        requireSize(cluster, Role.NODE, shape.nodes);
        requireSize(cluster, Role.ROUTER, shape.routers);
        cluster.listenOn(or(shape.grpcPort, 0), or(shape.httpPort, 0), or(shape.dynamodbPort, 0));
        return cluster;
    }

    private static int or(@Nullable Integer given, int otherwise) {
        return given == null ? otherwise : given;
    }

    private static void requireSize(LocalCluster cluster, Role role, @Nullable Integer wanted) {
        int present = cluster.servers(role).size();
        if (wanted != null && wanted != present) {
            throw new InvalidArgumentException(
                    cluster.directory()
                            + " holds a cluster with "
                            + Plural.of(present, "server")
                            + " of type "
                            + role.command()
                            + ", not "
                            + wanted
                            + "; use another --dir, or delete the cluster with: kvasir"
                            + " local down --delete");
        }
    }

    @Command(
            name = "status",
            description = "Show all servers; exit status 1 if any is not ready.",
            mixinStandardHelpOptions = true)
    int status() {
        return print(existing()) ? 0 : 1;
    }

    @Command(
            name = "kill",
            description = "Kill a server with SIGKILL (kill -9).",
            mixinStandardHelpOptions = true)
    int kill(@Parameters(paramLabel = "NAME") String name) {
        existing().servers(name).forEach(ServerProcess::kill);
        return 0;
    }

    @Command(
            name = "stop",
            description = "Stop a server gracefully and wait for it to exit.",
            mixinStandardHelpOptions = true)
    int stop(@Parameters(paramLabel = "NAME") String name) {
        existing().servers(name).reversed().forEach(server -> server.stop(STOP_TIMEOUT));
        return 0;
    }

    @Command(
            name = "start",
            description = "Start a stopped or killed server and wait until it is ready.",
            mixinStandardHelpOptions = true)
    int start(@Parameters(paramLabel = "NAME") String name) {
        LocalRegions regions = existing();
        List<ServerProcess> servers = regions.servers(name);
        regions.placeConsoles(_ -> 0, new LoopbackPorts(new SecureRandom()));
        servers.forEach(ServerProcess::requireFreePorts);
        servers.forEach(ServerProcess::start);
        servers.forEach(server -> server.awaitReady(READY_TIMEOUT));
        return 0;
    }

    @Command(
            name = "down",
            description = "Stop all servers and keep their data.",
            mixinStandardHelpOptions = true)
    int down(
            @Option(names = "--delete", description = "Also delete their data, except backups.")
                    boolean delete)
            throws IOException {
        LocalRegions regions = existing();
        regions.clusters().values().forEach(LocalCluster::stopAll);
        regions.links().stopServer();
        if (delete) {
            if (regions.areLinked()) {
                DirectoryContent.delete(regions.first().directory().resolve(RegionLinks.DIRECTORY));
            }
            for (LocalCluster cluster : regions.clusters().sequencedValues().reversed()) {
                cluster.delete();
                if (Files.exists(cluster.archive())) {
                    screen.err().println("kept the archive " + cluster.archive());
                }
            }
        }
        return 0;
    }

    private LocalRegions existing() {
        LocalCluster cluster = LocalCluster.open(directory);
        if (cluster.servers().isEmpty()) {
            throw new InvalidArgumentException(
                    cluster.directory() + " contains no cluster; create one with: kvasir local up");
        }
        return LocalRegions.open(directory);
    }

    /// @return whether all servers are ready
    private boolean print(LocalRegions regions) {
        boolean allReady = true;
        TextTable table = new TextTable(List.of("server", "process", "state", "HTTP", "log"));
        for (var region : regions.clusters().entrySet()) {
            for (ServerProcess server : region.getValue().servers()) {
                String state = "down";
                if (server.isRunning()) {
                    state = server.notReady().orElse("ready");
                }
                allReady &= state.equals("ready");
                table.row(
                        List.of(
                                (regions.areLinked() ? region.getKey() + "/" : "") + server.name(),
                                server.pid().map(Object::toString).orElse("-"),
                                state,
                                LocalLayout.HOST + ":" + server.setting("http-port"),
                                server.log().toString()));
            }
        }
        if (regions.areLinked()) {
            Optional<String> pid = regions.links().server().map(Object::toString);
            allReady &= pid.isPresent();
            table.row(
                    List.of(
                            "links",
                            pid.orElse("-"),
                            pid.isPresent() ? "ready" : "down",
                            "-",
                            regions.links().log().toString()));
        }
        screen.out().print(table.rendered(screen.columns()));
        return allReady;
    }
}
