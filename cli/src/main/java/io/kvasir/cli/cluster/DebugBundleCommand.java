package io.kvasir.cli.cluster;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.files.OwnerOnly;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ListOperationsResponse;
import io.kvasir.proto.v1.ServerInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `cluster debug-bundle` command. It collects what it can, because it is used when servers
/// fail.
@Command(
        name = "debug-bundle",
        description = {
            "Write the servers' status, settings, metrics and recent logs to a zip file.",
            "It has the names of tables and hosts, but no secrets, keys or items."
        },
        mixinStandardHelpOptions = true)
public final class DebugBundleCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int CONCURRENCY = 8;

    private final Queue<String> missing = new ConcurrentLinkedQueue<>();
    private final Screen screen;

    @Mixin private Connection connection;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A new file (default: kvasir-debug-TIME.zip).")
    private Path file = Path.of("kvasir-debug-" + Instant.now().getEpochSecond() + ".zip");

    public DebugBundleCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException {
        if (Files.exists(file)) {
            throw new InvalidArgumentException("'" + file + "' already exists");
        }
        try (KvasirClient client = connection.open(TIMEOUT)) {
            Diagnostics own = client.admin().diagnostics("", "");
            try (ZipOutputStream zip =
                    new ZipOutputStream(Files.newOutputStream(OwnerOnly.createFile(file)))) {
                collect(client.admin(), own, zip);
            }
        }
        missing.forEach(screen::warn);
        screen.out().println("wrote " + file);
        return 0;
    }

    private void collect(ClusterAdmin admin, Diagnostics own, ZipOutputStream zip)
            throws IOException {
        HealthReport health =
                attempt("health", admin::health).orElse(HealthReport.getDefaultInstance());
        put(zip, "health.json", MessageJson.of(health));
        Optional<DescribeClusterResponse> cluster = attempt("status", admin::describe);
        List<ServerInfo> others = new ArrayList<>(health.getServersList());
        if (cluster.isPresent()) {
            put(zip, "status.json", MessageJson.of(withoutUserData(cluster.get())));
            put(
                    zip,
                    "operations.json",
                    MessageJson.of(
                            ListOperationsResponse.newBuilder()
                                    .addAllOperations(
                                            attempt("operations", admin::operations)
                                                    .orElse(List.of()))
                                    .build()));
        } else {
            // The servers are unknown, so ask whichever control plane still runs.
            others.add(ServerInfo.newBuilder().setRole("control-plane").build());
        }
        // This router's diagnostics are already collected, so leave it out of the others. Routers
        // may share an id, so it can be recognized only if no other server has its name.
        List<ServerInfo> same =
                others.stream().filter(each -> name(each).equals(name(own.getServer()))).toList();
        if (same.size() == 1) {
            others.removeAll(same);
        }
        Iterator<Diagnostics> all =
                Stream.concat(
                                Stream.of(own),
                                others.stream()
                                        .gather(
                                                Gatherers.mapConcurrent(
                                                        CONCURRENCY,
                                                        (ServerInfo each) ->
                                                                attempt(
                                                                        name(each),
                                                                        () ->
                                                                                inspect(
                                                                                        admin,
                                                                                        each))))
                                        .flatMap(Optional::stream))
                        .iterator();
        Map<String, Integer> counts = new HashMap<>();
        while (all.hasNext()) {
            Diagnostics server = all.next();
            int count = counts.merge(name(server.getServer()), 1, Integer::sum);
            String directory = name(server.getServer()) + (count == 1 ? "/" : "." + count + "/");
            put(zip, directory + "settings.txt", server.getSettings());
            put(zip, directory + "metrics.txt", server.getMetrics());
            put(zip, directory + "log.txt", server.getLog());
        }
        put(zip, "missing.txt", String.join("\n", missing));
    }

    private Diagnostics inspect(ClusterAdmin admin, ServerInfo server) {
        if (!server.getRole().equals("router")) {
            return admin.diagnostics(server.getRole(), server.getId());
        }
        try (KvasirClient router = connection.openAt(server.getGrpcAddress(), TIMEOUT)) {
            return router.admin().diagnostics("", "");
        }
    }

    private <T> Optional<T> attempt(String subject, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (KvasirException | InvalidArgumentException e) {
            missing.add(subject + " is missing: " + e.getMessage());
            return Optional.empty();
        }
    }

    /// Partition boundaries contain keys, and tags and policies may contain anything.
    private static DescribeClusterResponse withoutUserData(DescribeClusterResponse cluster) {
        DescribeClusterResponse.Builder clean = cluster.toBuilder();
        clean.getPartitionsBuilderList().forEach(each -> each.getPartitionBuilder().clearRange());
        for (var table : clean.getTablesBuilderList()) {
            table.getSettingsBuilder().clearTags().clearResourcePolicy();
            table.getStreamsBuilderList()
                    .forEach(stream -> stream.clearTags().clearResourcePolicy());
            if (table.getManaged().hasReplication()) {
                table.getManagedBuilder().getReplicationBuilder().clearState();
            }
        }
        return clean.build();
    }

    private static String name(ServerInfo server) {
        return Stream.of(server.getRole(), server.getId())
                .map(each -> each.isEmpty() ? "any" : each.replaceAll("[^\\w-]", "_"))
                .collect(Collectors.joining("/"));
    }

    private static void put(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
