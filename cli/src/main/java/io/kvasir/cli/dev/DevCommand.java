package io.kvasir.cli.dev;

import io.kvasir.cli.local.TrialOptions;
import io.kvasir.cli.server.LibraryLogs;
import io.kvasir.cli.server.UntilStopped;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.embedded.EphemeralCluster;
import io.kvasir.embedded.EphemeralCluster.Ports;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.launcher.RegionLinks;
import io.kvasir.launcher.RunningRegions;
import io.kvasir.launcher.Server;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.launcher.TcpProxy;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.node.app.StorageNode;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.file.DirectoryLock;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `dev` command, which runs a whole cluster in this process.
@Command(
        name = "dev",
        description = {
            "Run a whole cluster in one process, for development: a control plane, storage nodes"
                    + " and a router.",
            "Data is replicated and durable, as in a production cluster. Ctrl-C stops"
                    + " it, and the next start reopens the data."
        },
        mixinStandardHelpOptions = true)
public final class DevCommand implements Callable<Integer> {

    private static final int REPLICAS_MAX = 3;
    private static final String HOST = "127.0.0.1";

    /// Bind addresses that are reachable at `127.0.0.1`, but perhaps not at `::1`.
    private static final Set<String> IPV4_LOOPBACK = Set.of(HOST, "0.0.0.0");

    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(1);
    private static final String LOG_LEVEL = "KVASIR_LOG_LEVEL";

    private final Screen screen;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Storage nodes of a new cluster (default: 3). The replication"
                            + " factor is 3, or the number of nodes if that is lower.")
    private int nodes;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The data directory (default: ./data).")
    private @Nullable Path data;

    @Option(
            names = "--ephemeral",
            description = "Run one storage node that starts quickly, and delete its data on exit.")
    private boolean ephemeral;

    @Option(
            names = "--index-lag",
            paramLabel = "DURATION",
            description =
                    "Make index reads eventually consistent, as in production, and delay each"
                            + " change to a global secondary index: 0ms to 5s. By default, index"
                            + " reads see all earlier writes.")
    private @Nullable String indexLag;

    @Option(
            names = "--sample-data",
            description =
                    "Load a small generated shop into the tables Customers, Products and Orders,"
                            + " unless one of them exists.")
    private boolean sampleData;

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            defaultValue = "7400",
            description = "The gRPC port; 0 picks a free one (default: 7400).")
    private int grpcPort;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            defaultValue = "7480",
            description = "The HTTP port; 0 picks a free one (default: 7480).")
    private int httpPort;

    @Option(
            names = "--dynamodb-port",
            paramLabel = "PORT",
            defaultValue = "8000",
            description = "The DynamoDB port; 0 picks a free one (default: 8000).")
    private int dynamodbPort;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            defaultValue = HOST,
            description = {
                "The address to listen on (default: 127.0.0.1 and ::1, this machine only).",
                "0.0.0.0 listens on all addresses, as a container requires. Anyone with"
                        + " network access can then read and write all data."
            })
    private String host;

    @Option(
            names = "--enforce-capacity",
            description =
                    "Throttle requests above a table's provisioned capacity or on-demand maximum, as DynamoDB does.")
    private boolean enforceCapacity;

    @Option(
            names = "--isolate",
            description =
                    "Give each access key and region its own tables at the DynamoDB endpoint, so that test suites can run in parallel.")
    private boolean isolate;

    @Mixin private TrialOptions trial = new TrialOptions();

    public DevCommand(Screen screen) {
        this.screen = screen;
    }

    /// A cluster that serves requests.
    ///
    /// @param regions the ports of each region
    /// @param directory its directory, if `kvasir link` needs it
    /// @param endpoint the `host:port` at which this machine reaches its gRPC API
    /// @param summary its size and the location of its data
    /// @param stopped the last line of output
    private record Started(
            AutoCloseable servers,
            List<Ports> regions,
            Optional<Path> directory,
            String endpoint,
            String summary,
            String stopped) {}

    @Override
    public Integer call() throws Exception {
        Optional<Duration> lag = Optional.ofNullable(indexLag).map(DevCommand::parseLag);
        Path directory = (data == null ? Path.of("data") : data).toAbsolutePath().normalize();
        int present = ephemeral ? 0 : LocalRegions.open(directory).clusters().size();
        trial.validate(present, grpcPort, httpPort, dynamodbPort);
        TrialOptions.requireFree("--console-port", trial.requiredConsolePort());
        if (ephemeral || LocalCluster.open(directory).servers().isEmpty()) {
            trial.requireFreePorts(grpcPort, httpPort, dynamodbPort);
        }
        if (isolate && (sampleData || trial.hasSeveralRegions() || present > 1)) {
            throw new InvalidArgumentException(
                    "--isolate shares no table, so it cannot be combined with --sample-data or --regions, or used on the data of several regions");
        }
        Started cluster = ephemeral ? startEphemeral(lag) : startIn(directory, lag);
        Deque<AutoCloseable> running = new ArrayDeque<>(List.of(cluster.servers()));
        AutoCloseable stop =
                () -> {
                    for (AutoCloseable each : running) {
                        each.close();
                    }
                };
        try {
            List<Ports> regions = new ArrayList<>();
            for (Ports ports : cluster.regions()) {
                regions.add(
                        publish(
                                ports,
                                trial.preferredConsolePort(regions.size(), grpcPort != 0),
                                running));
            }
            boolean hasSampleData = sampleData && loadSampleData(cluster.endpoint());
            new ReadyMessage(
                            cluster.summary(),
                            IPV4_LOOPBACK.contains(host) ? HOST : host,
                            regions,
                            cluster.directory(),
                            hasSampleData)
                    .print(screen.out());
        } catch (IOException | RuntimeException e) {
            stop.close();
            throw e;
        }
        if (!host.equals(HOST)) {
            screen.err()
                    .println(
                            "warning: listening on "
                                    + host
                                    + "; anyone with network access can read and write"
                                    + " all data");
        }
        UntilStopped.run(stop, () -> screen.out().println(cluster.stopped()));
        return 0;
    }

    /// Starts proxies for the console's usual port, and for all ports on `::1`. The console itself
    /// listens on a free port. If another process takes the usual one, only the proxy fails, so
    /// concurrent starts do not fail because of it.
    private Ports publish(Ports ports, int consolePort, Deque<AutoCloseable> running)
            throws IOException {
        int console = ports.console();
        if (consolePort != 0 && consolePort != console) {
            try {
                running.push(
                        TcpProxy.open(
                                new InetSocketAddress(
                                        IPV4_LOOPBACK.contains(host) ? host : HOST, consolePort),
                                new InetSocketAddress(Ipv6Loopback.IPV4, console)));
                console = consolePort;
            } catch (BindException taken) {
                // The port is taken, so the ready message shows the control plane's own port.
            }
        }
        if (IPV4_LOOPBACK.contains(host)) {
            // Warn of a taken port only when bound to 127.0.0.1. A socket on 0.0.0.0 usually
            // listens on ::1 too, so there the port is taken by the cluster itself.
            running.push(
                    Ipv6Loopback.open(
                            List.of(ports.grpc(), ports.http(), ports.dynamoDb(), console),
                            host.equals(HOST) ? screen.err()::println : _ -> {}));
        }
        return new Ports(ports.grpc(), ports.http(), ports.dynamoDb(), console);
    }

    private static Duration parseLag(String text) {
        return Settings.load(Optional.empty(), Map.of(), Map.of("index-lag", text))
                .duration(
                        "index-lag", Duration.ZERO, Duration.ZERO, EphemeralCluster.INDEX_LAG_MAX);
    }

    private Started startEphemeral(Optional<Duration> lag) throws IOException {
        if (data != null) {
            throw new InvalidArgumentException(
                    "--ephemeral keeps no data, so it cannot be combined with --data");
        }
        if (nodes != 0 && nodes != 1) {
            throw new InvalidArgumentException(
                    "--nodes is " + nodes + ", but --ephemeral runs exactly 1 node");
        }
        if (trial.hasSeveralRegions()) {
            return startTemporary(lag);
        }
        // There is no log file. Must be set before the first logger is created.
        System.setProperty(LOG_LEVEL, System.getenv().getOrDefault(LOG_LEVEL, "WARN"));
        LibraryLogs.join();
        ProcessEnd.watchThreads();
        EphemeralCluster.Builder options =
                EphemeralCluster.builder()
                        .consoleData()
                        .host(host)
                        .ports(grpcPort, httpPort, dynamodbPort);
        lag.ifPresent(options::indexLag);
        if (trial.consoleTableChanges()) {
            options.consoleTableChanges();
        }
        if (isolate) {
            options.isolate();
        }
        if (enforceCapacity) {
            options.enforceCapacity();
        }
        trial.archive().ifPresent(options::archive);
        EphemeralCluster cluster = options.start();
        return new Started(
                cluster,
                List.of(cluster.ports()),
                Optional.empty(),
                cluster.grpcEndpoint(),
                "1 storage node, replication 1, data is deleted on exit",
                "stopped; the data is deleted");
    }

    /// Links need settings files and stable ports, so regions run in a temporary directory.
    private Started startTemporary(Optional<Duration> lag) throws IOException {
        Path directory = DirectoryContent.newDirectory(null, "kvasir-ephemeral");
        try {
            Started started = startIn(directory, lag);
            AutoCloseable stop =
                    () -> {
                        started.servers().close();
                        DirectoryContent.delete(directory);
                    };
            return new Started(
                    stop,
                    started.regions(),
                    Optional.of(directory),
                    started.endpoint(),
                    started.summary() + " until exit",
                    "stopped; the data is deleted");
        } catch (IOException | RuntimeException e) {
            DirectoryContent.delete(directory);
            throw e;
        }
    }

    private Started startIn(Path directory, Optional<Duration> lag) throws IOException {
        Files.createDirectories(directory);
        // Must be set before the first logger is created.
        System.setProperty("kvasir.log.file", directory.resolve("kvasir.log").toString());
        System.setProperty("kvasir.log.appender", "file");
        LibraryLogs.join();
        ProcessEnd.watchThreads();
        DirectoryLock lock = DirectoryLock.take(directory);
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        LocalCluster first = cluster(directory, ports);
        LocalRegions regions = trial.prepare(directory, ports);
        configure(regions, ports);
        StorageNode.Hooks hooks = StorageNode.Hooks.NONE.withIndexLag(lag.orElse(Duration.ZERO));
        RunningRegions running =
                RunningRegions.start(
                        regions,
                        lock,
                        Server.node(
                                config -> StorageNode.start(config, ProcessEnd::inDoubt, hooks)),
                        Map.of(
                                Role.ROUTER,
                                Map.of(
                                        "strong-index-reads",
                                        Boolean.toString(lag.isEmpty()),
                                        "dynamodb-lenient",
                                        "true",
                                        "dynamodb-exact-counts",
                                        Boolean.toString(!enforceCapacity),
                                        "dynamodb-isolate",
                                        Boolean.toString(isolate))));
        int count = first.servers(Role.NODE).size();
        String linked =
                regions.areLinked()
                        ? regions.clusters().size()
                                + " regions, "
                                + regions.links().delay().toMillis()
                                + " ms apart, each with "
                        : "";
        return new Started(
                running,
                regions.clusters().values().stream().map(DevCommand::ports).toList(),
                Optional.ofNullable(data).map(_ -> directory),
                first.endpoints().getFirst(),
                linked
                        + Plural.of(count, "storage node")
                        + ", replication "
                        + Math.min(count, REPLICAS_MAX)
                        + ", data in "
                        + directory,
                "stopped; the data is in " + directory);
    }

    /// Runs on every start, so that a later start without `--host` binds to loopback again.
    private void configure(LocalRegions regions, LoopbackPorts ports) throws IOException {
        Optional<String> enforced = enforceCapacity ? Optional.of("all") : Optional.empty();
        for (LocalCluster cluster : regions.clusters().values()) {
            cluster.servers(Role.ROUTER).getFirst().change("host", host);
            cluster.servers(Role.CONTROL_PLANE)
                    .forEach(each -> each.change("enforce-capacity", enforced));
            cluster.requireFreePorts();
        }
        if (regions.areLinked()) {
            // Create the links again, because their targets include the host, which may have
            // changed.
            RegionLinks.create(regions.first().directory(), regions.clusters(), ports);
        }
    }

    private LocalCluster cluster(Path directory, LoopbackPorts ports) {
        LocalCluster cluster = LocalCluster.open(directory);
        if (cluster.servers().isEmpty()) {
            int wanted = nodes == 0 ? trial.serversDefault() : nodes;
            return LocalCluster.create(
                    directory,
                    new LocalLayout(
                            1,
                            wanted,
                            1,
                            Math.min(wanted, REPLICAS_MAX),
                            grpcPort,
                            httpPort,
                            dynamodbPort),
                    ports);
        }
        int present = cluster.servers(Role.NODE).size();
        if (nodes != 0 && nodes != present) {
            throw new InvalidArgumentException(
                    directory
                            + " holds a cluster of "
                            + Plural.of(present, "node")
                            + "; for a cluster of "
                            + Plural.of(nodes, "node")
                            + ", use another --data directory");
        }
        cluster.listenOn(grpcPort, httpPort, dynamodbPort);
        return cluster;
    }

    private static Ports ports(LocalCluster cluster) {
        ServerProcess router = cluster.servers(Role.ROUTER).getFirst();
        ServerProcess controlPlane = cluster.servers(Role.CONTROL_PLANE).getFirst();
        return new Ports(
                Integer.parseInt(router.setting("grpc-port")),
                Integer.parseInt(router.setting("http-port")),
                Integer.parseInt(router.setting("dynamodb-port")),
                Integer.parseInt(controlPlane.setting("http-port")));
    }

    /// @return whether all sample tables exist now
    private boolean loadSampleData(String endpoint) throws InterruptedException {
        try (KvasirClient client =
                KvasirClient.builder().endpoints(List.of(endpoint)).timeout(LOAD_TIMEOUT).build()) {
            List<String> present = new SampleShop().loadUnlessPresent(client);
            if (!present.isEmpty()) {
                screen.warn(
                        "the sample data is not loaded, because these tables exist: "
                                + String.join(", ", present));
            }
            return present.isEmpty() || present.containsAll(SampleShop.TABLES);
        }
    }
}
