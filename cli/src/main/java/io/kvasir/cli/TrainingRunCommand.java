package io.kvasir.cli;

import io.kvasir.cli.server.LibraryLogs;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.client.UpdateItem;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.file.DirectoryContent;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The AOT training run. Exercises the startup and first requests of servers and clients, so that
/// the JVM can record a cache that speeds up later starts.
@Command(
        name = "rehearse",
        hidden = true,
        description =
                "Run a short training workload on a temporary cluster, for"
                        + " -XX:AOTCacheOutput.")
public final class TrainingRunCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String TABLE = "Rehearsal";
    private static final String PART = "p";
    private static final String SORT = "s";

    /// The options of the JVM that trains the cache for client commands. They must make it load the
    /// same classes as those commands do.
    private static final List<String> COMMAND_JVM_OPTIONS =
            List.of(
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow",
                    "-XX:+UseCompactObjectHeaders",
                    // Only G1 archives heap objects; other collectors can read them.
                    "-XX:+UseG1GC",
                    "-XX:TieredStopAtLevel=1",
                    "-Dio.netty.transport.noNative=true",
                    "-Dio.netty.jfr.enabled=false",
                    "-Dio.netty.handler.ssl.noOpenSsl=true",
                    // Record no method profiles. With them, every short command would compile all
                    // the methods that the training run compiled.
                    "-XX:+IgnoreUnrecognizedVMOptions",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-AOTRecordTraining");

    private final Screen screen;

    @Option(names = "--rounds", defaultValue = "40")
    private int rounds;

    @Option(
            names = "--for-commands",
            paramLabel = "FILE",
            description =
                    "Also write a smaller AOT cache for short-lived client commands."
                            + " The JVM loads its whole cache at startup.")
    private @Nullable Path forCommands;

    @Option(
            names = "--ask",
            paramLabel = "HOST:PORT",
            description = "Only run client commands against this router.")
    private @Nullable String router;

    public TrainingRunCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        if (router != null) {
            return request(router);
        }
        Path directory = Files.createTempDirectory("kvasir-rehearsal-");
        System.setProperty("kvasir.log.file", directory.resolve("kvasir.log").toString());
        System.setProperty("kvasir.log.appender", "file");
        LibraryLogs.join();
        try (RunningCluster cluster = RunningCluster.startNew(directory)) {
            train(cluster, KvasirClient.builder());
            train(cluster, KvasirClient.builder().direct());
            callDynamoDb(cluster.dynamoDb());
            if (forCommands != null) {
                trainCommands(forCommands, cluster.endpoint());
            }
        } finally {
            DirectoryContent.delete(directory);
        }
        return 0;
    }

    private void train(RunningCluster cluster, KvasirClient.Builder builder) {
        try (KvasirClient client =
                builder.endpoints(List.of(cluster.endpoint())).timeout(TIMEOUT).build()) {
            if (!client.listTables().contains(TABLE)) {
                client.createTable(TABLE, KeySchema.of(PART, KeyType.S, SORT, KeyType.N));
            }
            for (int i = 0; i < rounds; i++) {
                Item key = key(i);
                client.put(PutItem.into(TABLE, key.with("v", new StringValue("value"))));
                client.get(GetItem.from(TABLE, key).strong());
                client.get(GetItem.from(TABLE, key));
                client.update(
                        UpdateItem.in(TABLE, key)
                                .add("n", new NumberValue(Decimal.of(1)))
                                .onlyIfExists(PART));
                client.query(Query.of(TABLE, PART, new StringValue("part")).limit(2));
            }
            client.scan(Scan.of(TABLE).limit(2));
            client.delete(DeleteItem.from(TABLE, key(0)));
            client.describeCluster();
        }
    }

    private static void trainCommands(Path learned, String endpoint) throws Exception {
        List<String> options = new ArrayList<>(COMMAND_JVM_OPTIONS);
        options.add("-XX:AOTCacheOutput=" + learned);
        List<String> command = new ArrayList<>(Build.present().command(options));
        command.addAll(List.of(Build.MAIN_CLASS, "rehearse", "--ask", endpoint));
        int status = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (status != 0) {
            throw new IllegalStateException(
                    "the AOT training run for client commands exited with status " + status);
        }
    }

    /// Runs typical client commands, with table and JSON output.
    private int request(String endpoint) {
        int status = 0;
        for (List<String> words :
                List.of(
                        List.of("table", "list"),
                        List.of("table", "describe", TABLE),
                        List.of("item", "put", TABLE, PART + "=part", SORT + "=1", "Year=1965"),
                        List.of("item", "get", TABLE, PART + "=part", SORT + "=1", "--json"),
                        List.of("item", "query", TABLE, "part"),
                        List.of("cluster", "status"))) {
            List<String> all = new ArrayList<>(words);
            all.addAll(List.of("--endpoint", endpoint));
            status = Math.max(status, Kvasir.run(screen, all.toArray(String[]::new)));
        }
        return status;
    }

    private static Item key(int number) {
        return Item.of(PART, new StringValue("part"))
                .with(SORT, new NumberValue(Decimal.of(number)));
    }

    /// The response is ignored.
    private static void callDynamoDb(URI dynamoDb) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(dynamoDb)
                            .header("X-Amz-Target", "DynamoDB_20120810.ListTables")
                            .header("Content-Type", "application/x-amz-json-1.0")
                            .POST(HttpRequest.BodyPublishers.ofString("{}"))
                            .build();
            http.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }
}
