package io.kvasir.launcher;

import static io.kvasir.launcher.SettingsFile.quoted;

import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A cluster stored in one directory, with a subdirectory for each server. These directories are
/// its only state.
public final class LocalCluster {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    private static final String ARCHIVES = "archives";

    /// The directories that routers create in an archive without backups or exports.
    private static final Set<String> UNUSED_ARCHIVE = Set.of("maps", ".incoming", ".identity");

    private final Path directory;
    private final SequencedMap<String, ServerProcess> servers;

    private LocalCluster(Path directory, SequencedMap<String, ServerProcess> servers) {
        this.directory = directory;
        this.servers = servers;
    }

    /// Opens the cluster in a directory; it has no servers if the directory contains none.
    public static LocalCluster open(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        SequencedMap<String, ServerProcess> servers = new LinkedHashMap<>();
        if (Files.isDirectory(absolute)) {
            for (Role role : Role.values()) {
                for (String name : names(absolute, role)) {
                    servers.put(name, new ServerProcess(name, role, absolute.resolve(name)));
                }
            }
        }
        return new LocalCluster(absolute, servers);
    }

    /// Writes the directories and settings of a new cluster, without starting it.
    ///
    /// @throws InvalidArgumentException if the directory already contains a cluster
    public static LocalCluster create(Path directory, LocalLayout layout, LoopbackPorts ports) {
        LocalCluster before = open(directory);
        if (!before.servers.isEmpty()) {
            throw new InvalidArgumentException(before.directory + " already contains a cluster");
        }
        layout.settings(ports)
                .forEach((name, settings) ->
                        writeSettings(before.directory.resolve(name), settings));
        return open(directory);
    }

    /// Writes the options of a new cluster of `kvasir start`. The caller makes the machines join.
    ///
    /// @param portSettings the names of a machine's ports
    public static LocalCluster ofMachines(
            Path directory, int count, List<String> portSettings, LoopbackPorts ports) {
        LocalCluster cluster =
                new LocalCluster(directory.toAbsolutePath().normalize(), new LinkedHashMap<>());
        for (int i = 1; i <= count; i++) {
            String name = ServerProcess.MACHINE + "-" + i;
            SequencedMap<String, String> settings =
                    new TreeMap<>(
                            Map.of(
                                    "host",
                                    LocalLayout.HOST,
                                    "http-tls",
                                    "require",
                                    "client-tls",
                                    "require"));
            portSettings.forEach(port -> settings.put(port, Integer.toString(ports.next())));
            TrialSettings.limitMemory(settings);
            writeSettings(cluster.directory.resolve(name), settings);
            cluster.servers.put(
                    name, new ServerProcess(name, Role.NODE, cluster.directory.resolve(name)));
        }
        return cluster;
    }

    private static void writeSettings(Path directory, SequencedMap<String, String> settings) {
        // A router stores only its cached partition map.
        boolean stateless = directory.getFileName().toString().startsWith(Role.ROUTER.command());
        settings.put(
                stateless ? "map-cache" : "data",
                quoted(directory.resolve(ServerProcess.DATA).toString()));
        SettingsFile.in(directory).create(settings);
    }

    private static List<String> names(Path directory, Role role) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> Files.exists(SettingsFile.in(entry).path()))
                    .map(entry -> entry.getFileName().toString())
                    .filter(name -> name.startsWith(role.command() + "-"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path directory() {
        return directory;
    }

    public Collection<ServerProcess> servers() {
        return servers.sequencedValues();
    }

    public List<ServerProcess> servers(Role role) {
        return servers.values().stream()
                .filter(server -> server.role() == role || server.isMachine())
                .toList();
    }

    /// @throws InvalidArgumentException if no server has that name
    public ServerProcess server(String name) {
        ServerProcess server = servers.get(name);
        if (server == null) {
            throw new InvalidArgumentException(
                    "no server is named '"
                            + name
                            + "'; the servers are: "
                            + String.join(", ", servers.keySet()));
        }
        return server;
    }

    /// `host:port` of each router's gRPC port.
    public List<String> endpoints() {
        return servers(Role.ROUTER).stream()
                .map(router -> router.host() + ":" + router.setting("grpc-port"))
                .toList();
    }

    /// The directory of the default archive.
    public Path archive() {
        return directory.resolve("archive");
    }

    /// Configures each router that has no archive with one named `local`, in the directory
    /// [#archive()]. This applies from the router's next start.
    public void addArchive() {
        setUnlessPresent(Role.ROUTER, ARCHIVES, quoted("local=" + ArchiveLocation.of(archive())));
    }

    /// Sets the location of the archive `local` for the routers' next start.
    ///
    /// @throws InvalidArgumentException if one is running with another
    public void useArchive(String location) {
        for (ServerProcess router : servers(Role.ROUTER)) {
            if (!router.settingsFile().find(ARCHIVES).equals(Optional.of("local=" + location))) {
                if (router.isRunning()) {
                    throw new InvalidArgumentException(
                            router.name() + " is running with another archive; stop it first");
                }
                router.change(ARCHIVES, quoted("local=" + location));
            }
        }
    }

    public void setUnlessPresent(Role role, String key, String value) {
        servers(role).stream()
                .filter(server -> server.settingsFile().find(key).isEmpty())
                .forEach(server -> server.change(key, value));
    }

    /// Sets the first router's ports for its next start; 0 keeps a port.
    ///
    /// @throws InvalidArgumentException if it is running with other ports
    public void listenOn(int grpcPort, int httpPort, int dynamodbPort) {
        ServerProcess router = servers(Role.ROUTER).getFirst();
        router.listenOn("grpc-port", grpcPort);
        router.listenOn("http-port", httpPort);
        router.listenOn("dynamodb-port", dynamodbPort);
    }

    /// @throws InvalidArgumentException if another process listens on a stopped server's port
    public void requireFreePorts() {
        servers.values().forEach(ServerProcess::requireFreePorts);
    }

    /// Deletes the servers' directories, and the cluster directory if it is then empty. All servers
    /// must be stopped. The archive is kept, unless it has only copies of the map.
    public void delete() throws IOException {
        for (String name : servers.keySet()) {
            DirectoryContent.delete(directory.resolve(name));
        }
        if (Files.isDirectory(archive(), LinkOption.NOFOLLOW_LINKS)
                && hasOnly(archive(), UNUSED_ARCHIVE)) {
            DirectoryContent.delete(archive());
        }
        if (hasOnly(directory, Set.of())) {
            Files.delete(directory);
        }
    }

    private static boolean hasOnly(Path directory, Set<String> names) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.allMatch(entry -> names.contains(entry.getFileName().toString()));
        }
    }

    public void startAll() {
        servers.values().forEach(ServerProcess::start);
    }

    /// Waits until every server is ready.
    ///
    /// @throws ServerNotReadyException if one times out or exits; the message includes the tail of
    ///   its log
    public void awaitReady(Duration timeout) {
        long start = System.nanoTime();
        for (ServerProcess server : servers.values()) {
            server.awaitReady(timeout.minusNanos(System.nanoTime() - start));
        }
    }

    /// Stops all servers, routers first.
    public void stopAll() {
        List<ServerProcess> reversed = new ArrayList<>(servers.values());
        Collections.reverse(reversed);
        reversed.forEach(ServerProcess::requestStop);
        reversed.forEach(server -> server.stop(STOP_TIMEOUT));
    }

    public void killAll() {
        servers.values().forEach(ServerProcess::kill);
    }
}
