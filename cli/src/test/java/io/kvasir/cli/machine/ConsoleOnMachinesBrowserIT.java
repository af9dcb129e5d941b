package io.kvasir.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.console.Browser;
import io.kvasir.cli.console.ConsoleDriver;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BulkDelete;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.OutcomeUnknownException;
import io.kvasir.client.PutItem;
import io.kvasir.machine.MachineSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the console in a real browser, against three machines of `kvasir start`. They share the
/// cluster, so those that kill machines run last.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
class ConsoleOnMachinesBrowserIT extends ConsoleDriver {
    private static final int LAST = Integer.MAX_VALUE;

    private final Closing running = new Closing();

    /// The machines that have not been killed, by id.
    private final SequencedMap<String, LoopbackMachine> machines = new TreeMap<>();

    private Map.Entry<String, String> adminKey;
    private Map.Entry<String, String> clerkKey;
    private Path files;

    /// The owner's client on the first machine.
    private KvasirClient client;

    @BeforeAll
    @Timeout(400)
    void start(@TempDir Path directory) throws Exception {
        assumeTrue(
                Browser.find().isPresent(),
                "no browser: install chromium, or name one in KVASIR_BROWSER");
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        LoopbackMachine first = add(directory);
        first.start(LoopbackMachine.firstStart(ports));
        client = running.add(first.client(KvasirClient.builder().timeout(Duration.ofMinutes(1))));
        adminKey = first.directory().userKey("admin").orElseThrow();
        String token = first.ok("kvasir machine token");
        while (machines.size() < 3) {
            add(directory).start(LoopbackMachine.firstStart(ports), Map.of("KVASIR_JOIN", token));
        }
        browser = running.add(new Browser(Browser.find().get(), directory.resolve("browser")));
        browser.ignoreCertificateErrors();
        browser.look(1280, 900, "light");
        Awaitility.await()
                .atMost(LoopbackMachine.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    HealthReport health = client.admin().health();
                    assertThat(health.getVerdict())
                            .as("%s", health)
                            .isEqualTo(HealthReport.Verdict.HEALTHY);
                    assertThat(health.getProblemsList())
                            .noneMatch(each -> each.getCode().equals("one-copy"));
                });
        files = directory;
        addClerk();
    }

    private LoopbackMachine add(Path directory) throws Exception {
        String id = "machine-" + (machines.size() + 1);
        machines.put(id, running.add(new LoopbackMachine(directory.resolve(id))));
        return machines.get(id);
    }

    @AfterAll
    void stop() {
        running.close();
    }

    @Test
    void everyVoterServesTheConsole() throws Exception {
        for (String machine : machines.keySet()) {
            logIn(machine, "admin", adminKey);
            go("servers");
            see("#machines", "machine-1", "machine-2", "machine-3", "voter");
        }
    }

    @Test
    void theBusyTableIsNamedFirst() throws Exception {
        List<String> tables = List.of("Limited", "Salaries", "Orders", "Pages", "Users");
        tables.forEach(name -> client.createTable(name, KeySchema.of("id", KeyType.S)));
        String last =
                Collections.max(
                        tables,
                        Comparator.comparing(
                                name -> client.admin().table(name).getTable().getKeyspace(),
                                Integer::compareUnsigned));
        String names = last + ", \\w+, \\w+ and \\d+ more";
        logIn("machine-1", "admin", adminKey);

        seeWhile(() -> put(last, 0), "#heat-text", "busiest now: p1 \\(" + names + "\\).*");
        go("partitions");
        seeWhile(() -> put(last, 0), "#partitions", "p1\\s+" + names + ".*");
    }

    @Test
    void aBulkJobHasItsTableAndTheIdOfItsCommands() throws Exception {
        client.createTable("Stale", KeySchema.of("id", KeyType.S));
        IntStream.range(0, 50).forEach(id -> put("Stale", id));
        String id = client.bulk().delete(BulkDelete.allItems("Stale").maxWriteUnits(1)).getId();
        try {
            logIn("machine-1", "admin", adminKey);
            see("#operations", "Stale", id);
        } finally {
            client.bulk().cancel(id);
        }
    }

    @Test
    void invalidRequestsCountAsClientErrors() throws Exception {
        client.createTable("Keys", KeySchema.of("id", KeyType.S));
        logIn("machine-1", "admin", adminKey);
        go("activity");

        seeWhile(
                () ->
                        assertThatThrownBy(() ->
                                        client.delete(
                                                DeleteItem.from(
                                                        "Keys",
                                                        Item.of("di", AttributeValue.of("a")))))
                                .isInstanceOf(KvasirException.class),
                "section[aria-label^=Latency]",
                ".*Client errors.*DeleteItem\\s([0-9.]*[1-9][0-9.]*/s)[^/]*\\s\\1\\s0/s\\s0/s.*");
    }

    @Test
    @Order(LAST - 2)
    void aSplitHasItsReason() throws Exception {
        client.createTable("Music", KeySchema.of("id", KeyType.S));
        IntStream.range(0, 20).forEach(id -> put("Music", id));
        client.admin().split(1, Optional.empty());
        logIn("machine-1", "admin", adminKey);

        go("operations");
        eventually(() ->
                assertThat(text("#ended"))
                        .containsPattern(
                                "p2 takes over.*\\s+requested by owner-machine-1\\s+done"));
        go("activity");
        see("#events", "requested by owner-machine-1");
        go("partitions");
        press("p2");
        see("dialog", "requested by owner-machine-1");
    }

    @Test
    @Order(LAST - 1)
    void aNewLeaderInventsNoFigures() throws Exception {
        logIn("machine-1", "admin", adminKey);
        see("#health", "healthy");
        String leader =
                browser.evaluate("import('/console/api.js').then(({ get }) => get('cluster'))")
                        .get("leader")
                        .asText();
        machines.remove(leader).close();
        logIn(machines.firstEntry().getKey(), "admin", adminKey);

        see("#problems", leader + " (127.0.0.1) is down");
        String replicas =
                browser.evaluate("import('/console/api.js').then(({ get }) => get('cluster'))")
                        .get("partitions")
                        .asText();
        eventually(() ->
                assertThat(text("#nodes tr"))
                        .matches("(?s)" + leader + ".*down.*\\s" + replicas + "\\s0\\s–\\s.*"));
        eventually(() -> assertThat(text("#totals")).containsPattern("all replicas\\s+≥"));
        go("operations");

        until("!main.innerText.includes('Loading')");
        assertThat(text("main")).doesNotContain("takes over");
    }

    @Test
    @Order(LAST)
    void withoutAQuorumItAgreesWithTheHealthCommand() throws Exception {
        String survivor = machines.firstEntry().getKey();
        logIn(survivor, "admin", adminKey);
        go("nodes/" + survivor);
        eventually(() -> assertThat(text(".charts")).containsPattern("Busy\\s\\d+%"));
        while (machines.size() > 1) {
            machines.pollLastEntry().getValue().close();
        }
        List<String> lost =
                Stream.of("machine-1", "machine-2", "machine-3")
                        .filter(id -> !id.equals(survivor))
                        .toList();

        see("#health", "unavailable");
        eventually(() -> assertThat(text(".charts")).containsPattern("Busy\\s–"));
        go("");
        assertThat(text("#totals")).doesNotContain("alive");
        List<String> printed =
                machines.get(survivor).run("kvasir cluster health").out().lines().toList();
        assertThat(printed.getFirst()).isEqualTo("unavailable");
        // The rest is the cause of the last failed call, which varies.
        String reason =
                printed.get(1).substring(0, printed.get(1).indexOf("; tables cannot")).strip();
        assertThat(reason).contains("affecting table");
        logIn(survivor, "admin", adminKey);
        see(
                "#problems",
                reason,
                String.join(", ", lost),
                printed.get(2).replace("next:", "").replace("`", "").strip());
        seeLost("#nodes", survivor, lost);
        go("servers");
        seeLost("#machines", survivor, lost);
        for (String page :
                List.of("", "activity", "tables", "operations", "servers", "partitions")) {
            go(page);
            until("!main.innerText.includes('Loading')");
        }

        // The router's text names tables.
        logIn(survivor, "clerk", clerkKey);
        see("#problems", "the cluster reports no-leader", String.join(", ", lost));
        assertThat(fetch("cluster").path("text").asText()).doesNotContain("without a leader");
    }

    private void seeLost(String list, String survivor, List<String> lost) {
        eventually(() -> {
            assertThat(text(list)).containsPattern(survivor + "[\\s–]+reachable");
            for (String machine : lost) {
                assertThat(text(list)).containsPattern(machine + "[\\s–]+unreachable");
            }
        });
    }

    /// The first write of cold JVMs on a busy host can time out, and is safe to repeat.
    private void put(String table, int id) {
        Item item =
                Item.of("id", AttributeValue.of("k" + id))
                        .with("padding", AttributeValue.of("x".repeat(20_000)));
        Awaitility.await()
                .atMost(LoopbackMachine.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreException(OutcomeUnknownException.class)
                .untilAsserted(() -> client.put(PutItem.into(table, item)));
    }

    private void seeWhile(Runnable load, String selector, String pattern) {
        eventually(() -> {
            load.run();
            assertThat(text(selector).replace("\n", "")).matches(pattern);
        });
    }

    /// Opens the overview on a machine.
    ///
    /// @param key an access key id and its secret
    private void logIn(String machine, String user, Map.Entry<String, String> key)
            throws Exception {
        // A browser keeps one login for each origin.
        String host = user.equals("admin") ? "127.0.0.1" : "localhost";
        int port = MachineSettings.stored(machines.get(machine).directory()).port(Port.HTTP);
        browser.visit(
                "https://%s:%s@%s:%d/console/login"
                        .formatted(
                                key.getKey(),
                                URLEncoder.encode(key.getValue(), UTF_8),
                                host,
                                port));
        until("location.host === '" + host + ":" + port + "' && !location.hash");
        see("#user", user);
    }

    /// Adds a user who may do everything, except on the table `Payroll`.
    private void addClerk() throws Exception {
        Path policy =
                Files.writeString(
                        files.resolve("no-payroll.json"),
                        """
                        {"Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}, {"Effect": "Deny",
                          "Action": "*", "Resource": "arn:aws:dynamodb:us-east-1:123456789012:table/Payroll"}]}
                        """);
        List<String> key =
                changeClerk("add clerk --policy " + policy)
                        .lines()
                        .map(line -> line.split("=", 2)[1])
                        .toList();
        clerkKey = Map.entry(key.get(0), key.get(1));
    }

    @Test
    void aUserSeesWhatThePolicyAllows() throws Exception {
        client.admin()
                .changeSettings(
                        ChangeSettingsRequest.newBuilder().putSet("slow-request", "1ms").build());
        List<String> jobs = new ArrayList<>();
        for (String table : List.of("Catalogue", "Payroll")) {
            client.createTable(table, KeySchema.of("id", KeyType.S));
            IntStream.range(0, 30).forEach(id -> put(table, id));
            jobs.add(client.bulk().delete(BulkDelete.allItems(table).maxWriteUnits(1)).getId());
        }
        try {
            logIn("machine-1", "admin", adminKey);
            for (String name :
                    List.of("cluster", "tables", "heat", "partitions", "events", "routers")) {
                eventually(() -> assertThat(loadingPayroll(name)).contains("Payroll"));
            }
            eventually(() ->
                    assertThat(loadingPayroll("traffic?table=Payroll"))
                            .containsPattern("\"writes\":\\[[^]]*[1-9]"));
            // One of them is the leader, and the others forward their requests to it.
            for (String machine : machines.keySet()) {
                logIn(machine, "clerk", clerkKey);
                seeNothingOfPayroll();
            }
            seeTheActionsOfAWriter(jobs.getFirst());
            changeClerk("update clerk --allow read-only --table Catalogue --console");
            seeOnlyTheCatalogueAndNoActions(jobs.getFirst());
        } finally {
            jobs.forEach(id -> client.bulk().cancel(id));
            client.admin()
                    .changeSettings(
                            ChangeSettingsRequest.newBuilder().addReset("slow-request").build());
        }
    }

    /// Runs `kvasir user` on a file, which takes no process, and copies the user to the cluster.
    private String changeClerk(String command) throws Exception {
        Path file = files.resolve("users.json");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Screen screen = Screen.plain(new PrintStream(out, true, UTF_8), System.err);
        assertThat(Kvasir.run(screen, ("user " + command + " --file " + file).split(" "))).isZero();
        var read = client.admin().users();
        ObjectNode users = UsersDocument.parse(read.getDocument());
        users.withObjectProperty("users")
                .set("clerk", UsersDocument.parse(Files.readString(file)).at("/users/clerk"));
        client.admin()
                .putUsers(
                        PutUsersRequest.newBuilder()
                                .setVersion(read.getVersion())
                                .setDocument(users.toString())
                                .build());
        return out.toString(UTF_8);
    }

    private void seeNothingOfPayroll() throws Exception {
        for (String name :
                List.of(
                        "cluster",
                        "tables",
                        "tables?contains=pay",
                        "heat",
                        "partitions",
                        "partitions?id=p1",
                        "events",
                        "routers",
                        "servers",
                        "node?name=machine-1",
                        "actions")) {
            assertThat(loadingPayroll(name)).as(name).doesNotContain("Payroll", "\"error\"");
        }
        assertThat(document("table?name=Payroll"))
                .isEqualTo(document("table?name=Absent").replace("Absent", "Payroll"));
        assertThat(document("traffic?table=Payroll"))
                .doesNotContainPattern("\"writes\":\\[[^]]*[1-9]");
        // These sum up Payroll with other tables.
        assertThat(List.of(document("traffic"), document("latency")))
                .allMatch(each -> each.contains("on all tables"));
        assertThat(document("partitions")).contains("\"partitions\":[]");
        assertThat(document("heat")).contains("\"rows\":[]").doesNotContainPattern("\\[\\[\\d");
        assertThat(document("cluster")).contains("Catalogue").doesNotContain("\"shared\"");
    }

    private void seeTheActionsOfAWriter(String job) throws Exception {
        see("#operations", "Catalogue", job);
        assertThat(text("body"))
                .contains("only some tables")
                .doesNotContain("Payroll", "NaN", "may be old");
        go("operations");
        see("#bulk", "Catalogue");
        assertThat(text("main")).doesNotContain("Payroll");
        go("tables/Catalogue");
        see("main", "Delete table", "Create backup");
        go("tables/Payroll");
        see("#notice", "there is no table");
        go("tables");
        see("main", "Catalogue", "Create table");
        assertThat(text("main")).doesNotContain("Payroll");
    }

    private void seeOnlyTheCatalogueAndNoActions(String job) throws Exception {
        eventually(() -> assertThat(document("actions")).isEqualTo("[\"PartiQLSelect\"]"));
        assertThat(document("tables")).startsWith("{\"tableCount\":1,").contains("Catalogue");
        assertThat(document("routers")).doesNotContain(job);
        go("tables/Catalogue/items");
        press("Open");
        see("dialog", "Close");
        assertThat(text("body")).doesNotContain("Create item", "Save", "Delete");
        for (String page : List.of("tables/Catalogue", "tables", "backups")) {
            go(page);
            browser.evaluate(
                    "import('/console/actions.js').then((module) => Promise.all(['', 'Catalogue'].map(module.allowedActions)))");
            until("!main.innerText.includes('Loading')");
            assertThat(text("main")).doesNotContain("Create ", "Delete", "Change");
        }
    }

    /// Returns a document after a write, because the figures cover only recent requests.
    private String loadingPayroll(String name) throws Exception {
        client.put(
                PutItem.into(
                        "Payroll",
                        Item.of("id", AttributeValue.of("busy"))
                                .with("padding", AttributeValue.of("x".repeat(100_000)))));
        return document(name);
    }

    private JsonNode fetch(String name) throws Exception {
        return browser.evaluate(
                "fetch(location.origin + '/console/api/"
                        + name
                        + "').then(async (response) => ({status: response.status, text: await response.text()}))");
    }

    /// The console responds with 503 during an election, and its pages then ask again.
    private String document(String name) {

        return Awaitility.await()
                .atMost(LoopbackMachine.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> fetch(name), response -> response.path("status").asInt() != 503)
                .path("text")
                .asText();
    }
}
