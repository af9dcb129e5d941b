package io.kvasir.cli.dev;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ChangeGroup;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TakenChanges;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.runtime.file.DirectoryLock;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of `kvasir stream run` and `stream failed` against a cluster.
@Timeout(600)
class StreamRunIT {
    private static final Duration WAIT = Duration.ofMinutes(2);

    @TempDir static Path directory;
    private static RunningCluster running;
    private static String endpoint;
    private static KvasirClient client;

    @BeforeAll
    static void start() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        LocalCluster cluster =
                LocalCluster.create(
                        data, LocalLayout.of(1, 1, 1), new LoopbackPorts(new SplittableRandom()));
        running = RunningCluster.start(cluster, DirectoryLock.take(data));
        cluster.servers().forEach(server -> server.awaitServing(WAIT));
        endpoint = cluster.endpoints().getFirst();
        client = client(false);
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        running.close();
    }

    private static KvasirClient client(boolean direct) {
        KvasirClient.Builder builder =
                KvasirClient.builder().endpoints(List.of(endpoint)).timeout(WAIT);
        return direct ? builder.direct().build() : builder.build();
    }

    private static void createTable(String name) {
        client.createTable(
                name,
                KeySchema.of("id", KeyType.S),
                List.of(),
                Optional.of(new StreamSettings(StreamView.NEW_AND_OLD_IMAGES)));
    }

    private static void put(String table, String id, String text) {
        client.put(
                PutItem.into(
                        table,
                        Item.of("id", AttributeValue.of(id))
                                .with("text", AttributeValue.of(text))));
    }

    /// A command on its own thread, stopped as if by Ctrl-C.
    private static final class Running implements AutoCloseable {
        private final ByteArrayOutputStream said = new ByteArrayOutputStream();
        private final CompletableFuture<Integer> status = new CompletableFuture<>();
        private final Thread thread;

        Running(String... arguments) {
            thread =
                    Thread.ofPlatform()
                            .start(() -> {
                                PrintStream screen = new PrintStream(said, true, UTF_8);
                                status.complete(
                                        Kvasir.run(Screen.plain(screen, screen), arguments));
                            });
        }

        String said() {
            return said.toString(UTF_8);
        }

        @Override
        public void close() {
            thread.interrupt();
            assertThat(status).as(said()).succeedsWithin(WAIT).isEqualTo(0);
        }
    }

    private static String command(String... arguments) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream screen = new PrintStream(said, true, UTF_8);
        assertThat(Kvasir.run(Screen.plain(screen, screen), arguments))
                .as(said.toString(UTF_8))
                .isZero();
        return said.toString(UTF_8);
    }

    private static String failed(String table, String... more) {
        List<String> all =
                new ArrayList<>(List.of("stream", "failed", table, "--group", "g", "-e", endpoint));
        all.addAll(List.of(more));
        return command(all.toArray(String[]::new));
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void deliversOnlyTheChangesThatMatchAFilter() {
        createTable("Filtered");
        Path seen = directory.resolve("filtered");
        List.of("skipped", "skipped too", "skipped again", "wanted")
                .forEach(text -> put("Filtered", "a", text));
        String filter = "--filter={\"dynamodb\":{\"NewImage\":{\"text\":{\"S\":[\"wanted\"]}}}}";

        try (var _ =
                new Running(
                        "stream",
                        "run",
                        "Filtered",
                        "--group=g",
                        "--batch=2",
                        filter,
                        "--exec=cat >> " + seen,
                        "--endpoint=" + endpoint)) {
            await().atMost(WAIT).until(() -> read(seen).contains("wanted"));
        }

        assertThat(read(seen)).containsOnlyOnce("Records").containsOnlyOnce("eventName");
    }

    @Test
    void deliversToACommandAndDeadLettersFailuresUntilRetried() throws IOException {
        createTable("Letters");
        Path seen = directory.resolve("seen");
        Path mended = directory.resolve("mended");
        Path script = directory.resolve("handler.sh");
        Files.writeString(
                script,
                """
                event=$(cat)
                case "$event" in *poison*) test -e "$2" || exit 1;; esac
                printf '%s\\n' "$event" >> "$1"
                """);
        String[] run = {
            "stream",
            "run",
            "Letters",
            "--group=g",
            "--exec=sh " + script + " " + seen + " " + mended,
            "--attempts=2",
            "--pause=0.01",
            "--endpoint=" + endpoint
        };
        for (String id : List.of("a", "b", "c", "d", "e")) {
            put("Letters", id, id.equals("c") ? "poison" : "fine");
        }
        try (Running running = new Running(run)) {
            await().atMost(WAIT)
                    .untilAsserted(() ->
                            assertThat(read(seen))
                                    .as(running.said())
                                    .contains("{\"S\":\"a\"}", "{\"S\":\"b\"}")
                                    .contains("{\"S\":\"d\"}", "{\"S\":\"e\"}"));
            await().atMost(WAIT)
                    .untilAsserted(() ->
                            assertThat(failed("Letters"))
                                    .contains("{\"id\":\"c\"}", "ended with status 1")
                                    .contains("1 change set aside"));
            assertThat(read(seen)).doesNotContain("poison");
            assertThat(running.said())
                    .contains("has no group 'g' yet")
                    .containsOnlyOnce("dead-lettered INSERT of {\"id\":\"c\"}")
                    .contains("kvasir stream failed Letters --group g");

            Files.createFile(mended);
            assertThat(failed("Letters", "--retry")).contains("1 change given back");
            await().atMost(WAIT)
                    .untilAsserted(
                            () -> assertThat(failed("Letters")).contains("0 changes set aside"));
            assertThat(read(seen)).contains("poison");
        }
        Files.delete(seen);
        put("Letters", "f", "fine");
        try (Running running = new Running(run)) {
            await().atMost(WAIT)
                    .untilAsserted(() ->
                            assertThat(read(seen)).as(running.said()).contains("{\"S\":\"f\"}"));
        }
        assertThat(read(seen)).as("it goes on where it was").doesNotContain("{\"S\":\"a\"}");
    }

    @Test
    void postsLambdaEventsOnlyToTheGivenUrl() throws IOException {
        createTable("Posts");
        List<String> requested = new CopyOnWriteArrayList<>();
        List<String> events = new CopyOnWriteArrayList<>();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    requested.add(exchange.getRequestURI().getPath());
                    events.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    respond(
                            exchange,
                            List.of(503, 302, 200).get(Math.min(2, requested.size() - 1)));
                });
        server.start();
        put("Posts", "a", "new");
        client.delete(DeleteItem.from("Posts", Item.of("id", AttributeValue.of("a"))));
        try (Running running =
                new Running(
                        "stream",
                        "run",
                        "Posts",
                        "--group=g",
                        "--url=http://127.0.0.1:" + server.getAddress().getPort() + "/hook",
                        "--pause=0.01",
                        "--endpoint=" + endpoint)) {
            await().atMost(WAIT)
                    .untilAsserted(() -> assertThat(requested).as(running.said()).hasSize(3));
            assertThat(running.said()).contains("status 503", "status 302");
        } finally {
            server.stop(0);
        }
        assertThat(requested).containsOnly("/hook");
        assertThat(events).containsOnly(events.getFirst());
        assertThat(events.getFirst())
                .startsWith("{\"Records\":[{\"eventID\":\"")
                .containsSubsequence(
                        "\"eventName\":\"INSERT\"",
                        "\"dynamodb\":{",
                        "\"Keys\":{\"id\":{\"S\":\"a\"}}",
                        "\"NewImage\":{",
                        "\"SequenceNumber\":\"",
                        "\"SizeBytes\":13",
                        "\"StreamViewType\":\"NEW_AND_OLD_IMAGES\"",
                        "\"eventSourceARN\":\"arn:aws:dynamodb:us-east-1:",
                        ":table/Posts/stream/",
                        "\"eventName\":\"REMOVE\"",
                        "\"OldImage\":{");
    }

    private static void respond(HttpExchange exchange, int status) throws IOException {
        exchange.getResponseHeaders().add("Location", "/elsewhere");
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacesADeadMemberWithoutLosingChanges(boolean direct) {
        String table = "Group" + direct;
        createTable(table);
        for (int i = 0; i < 10; i++) {
            put(table, "same", "v" + i);
        }
        List<TakenChange> seen = new ArrayList<>();
        try (KvasirClient dying = client(direct)) {
            // Never closed, to simulate a killed process.
            TakenChanges first = dying.group(table, "g").limit(4).take().orElseThrow();
            assertThat(first.changes()).hasSize(4);
        }
        try (KvasirClient living = client(direct);
                ChangeGroup next = living.group(table, "g").limit(4)) {
            await().atMost(WAIT)
                    .until(() -> {
                        next.take().ifPresent(taken -> seen.addAll(taken.changes()));
                        return seen.size() >= 10;
                    });
        }
        assertThat(seen)
                .extracting(taken -> taken.change().newItem().orElseThrow().get("text"))
                .containsExactlyElementsOf(
                        IntStream.range(0, 10).mapToObj(i -> AttributeValue.of("v" + i)).toList());
        assertThat(seen).extracting(TakenChange::sequenceNumber).isSorted();
    }

    private static Running runScript(String table, String script) throws IOException {
        Path file = Files.writeString(directory.resolve(table + ".sh"), script);
        return new Running(
                "stream",
                "run",
                table,
                "--group=g",
                "--exec=sh " + file + " " + directory.resolve(table),
                "--attempts=2",
                "--pause=0.01",
                "--time-limit=600",
                "--endpoint=" + endpoint);
    }

    @Test
    void retriesFromTheFailedChangeAndDeadLettersOnlyThat() throws IOException {
        createTable("Partial");
        List.of("a", "b", "X", "d", "e").forEach(text -> put("Partial", "same", text));
        String script =
                """
                records=$(awk '{ gsub(/"eventID"/, "\\n"); print }')
                echo "$records" | sed -n 's/.*"NewImage":[^O]*"text":{"S":"\\(.\\)".*/\\1/p' | tr -d '\\n' >> "$1"
                echo >> "$1"
                echo "$records" | grep '"NewImage":[^O]*"X"' |
                  sed 's/.*"SequenceNumber":\\("[0-9]*"\\).*/{"batchItemFailures":[{"itemIdentifier":\\1}]}/'
                """;
        try (Running running = runScript("Partial", script)) {
            await().atMost(WAIT)
                    .untilAsserted(() ->
                            assertThat(read(directory.resolve("Partial")).lines())
                                    .as(running.said())
                                    .containsExactly("abXde", "Xde", "Xde", "X", "X", "de"));
        }
        assertThat(failed("Partial")).contains("1 change set aside");
    }

    @Test
    void endsTheCommandOfAMemberThatLostItsLease() throws IOException {
        createTable("Leases");
        put("Leases", "a", "v1");
        Path pid = directory.resolve("Leases");
        try (Running running =
                runScript("Leases", "trap '' TERM; echo $$ >> \"$1\"; exec sleep 600")) {
            await().atMost(WAIT).until(() -> read(pid).endsWith("\n"));
            ProcessHandle handler =
                    ProcessHandle.of(Long.parseLong(read(pid).lines().findFirst().orElseThrow()))
                            .orElseThrow();
            Query shards =
                    Query.of("kvasir.groups", "group", AttributeValue.of("Leases/g")).strong();
            for (Item shard : client.pages(shards).items().toList()) {
                if (shard.get("lease") != null) {
                    client.put(
                            PutItem.into(
                                    "kvasir.groups",
                                    shard.with("lease", AttributeValue.of("another member"))
                                            .with(
                                                    "leasedUntil",
                                                    AttributeValue.of(Long.MAX_VALUE))));
                }
            }
            // A zombie that nobody has reaped counts as alive, but has no command.
            await().atMost(WAIT).until(() -> handler.info().command().isEmpty());
            assertThat(running.said())
                    .contains("abandoned a batch")
                    .doesNotContain("dead-lettered");
        }
    }

    @Test
    void finishesTheOldStreamAfterItIsEnabledAgain() {
        createTable("Again");
        List<AttributeValue> seen = new ArrayList<>();
        try (ChangeGroup member = client.group("Again", "g").limit(1)) {
            put("Again", "same", "v1");
            put("Again", "same", "v2");
            await().atMost(WAIT).until(() -> member.take().isPresent());
            updateStream("Again", new StreamChange.Disable(), ChangeStream.State.DISABLED);
            updateStream(
                    "Again",
                    new StreamChange.Enable(new StreamSettings(StreamView.NEW_IMAGE)),
                    ChangeStream.State.ENABLED);
            put("Again", "same", "v3");
            await().atMost(WAIT)
                    .until(() -> {
                        member.take().stream()
                                .flatMap(taken -> taken.changes().stream())
                                .forEach(each ->
                                        seen.add(
                                                each.change().newItem().orElseThrow().get("text")));
                        return seen.contains(AttributeValue.of("v3"));
                    });
        }
        assertThat(seen).containsExactly(AttributeValue.of("v2"), AttributeValue.of("v3"));
    }

    @Test
    void listsGroupsWithTheirLag() {
        createTable("Lagging");
        assertThat(command("stream", "groups", "Lagging", "-e", endpoint))
                .contains("no consumer groups");
        put("Lagging", "a", "v1");
        try (ChangeGroup done = client.group("Lagging", "done");
                ChangeGroup late = client.group("Lagging", "late")) {
            await().atMost(WAIT).until(() -> done.take().isPresent());
            done.processed();
            await().atMost(WAIT).until(() -> late.take().isPresent());
        }

        assertThat(command("stream", "groups", "Lagging", "-e", endpoint))
                .containsPattern("done +0.0 s +0 +0 +caught up")
                .containsPattern("late +[0-9.]+ s +1 +0 +behind");
        assertThat(command("stream", "groups", "Lagging", "--json", "-e", endpoint))
                .contains(
                        "{\"group\":\"done\",\"lagMs\":0,\"shardsBehind\":0,\"batchesLeased\":0,\"gap\":false}")
                .containsPattern("\"late\",\"lagMs\":[0-9]+,\"shardsBehind\":1");
    }

    private static void updateStream(String table, StreamChange change, ChangeStream.State state) {
        client.updateStream(table, change);
        await().atMost(WAIT)
                .until(() -> client.describeTable(table).streams().getLast().state() == state);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--group=misspelt", "--group=misspelt --retry", "--group=mis/spelt"})
    void rejectsAnUnknownGroup(String options) {
        String table = "Unknown" + options.length();
        createTable(table);
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream screen = new PrintStream(said, true, UTF_8);
        String line = "stream failed " + table + " -e " + endpoint + " " + options;
        assertThat(Kvasir.run(Screen.plain(screen, screen), line.split(" ", -1))).isEqualTo(2);
        assertThat(said.toString(UTF_8)).containsPattern("group is 'mis/?spelt'");
    }

    @Test
    void rejectsInvalidOptionsByName() {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream screen = new PrintStream(said, true, UTF_8);
        for (String bad : List.of("--attempts=0", "--url=ftp://host/", "--time-limit=-1")) {
            List<String> all =
                    new ArrayList<>(List.of("stream", "run", "Letters", "--group=g", bad));
            all.add("--endpoint=" + endpoint);
            if (!bad.startsWith("--url")) {
                all.add("--exec=true");
            }
            assertThat(Kvasir.run(Screen.plain(screen, screen), all.toArray(String[]::new)))
                    .isEqualTo(2);
            assertThat(said.toString(UTF_8)).contains(bad.substring(0, bad.indexOf('=')) + " is ");
        }
    }
}
