package io.kvasir.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.access.user.User;
import io.kvasir.client.BulkDelete;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One session in a real browser, on a cluster with users. `-Dkvasir.console.screenshots=DIRECTORY`
/// saves screenshots.
class ConsoleBrowserIT extends ConsoleDriver {
    private static final String HOSTILE = "'\"><img src=x onerror=window.attacked=1>";
    private static final String SECRET = "0123456789abcdef";
    private static final String USERS =
            """
            {"users": {
              "anonymous": {"policies": {"p": %1$s}},
              "admin": {"keys": [{"id": "admin", "secret": "%2$s"}], "policies": {"p": %1$s}},
              "reader": {"keys": [{"id": "reader", "secret": "%2$s"}], "policies": {"p": {"Statement": {
                "Effect": "Allow", "Resource": "*",
                "Action": ["kvasir:ViewConsole", "dynamodb:Scan", "dynamodb:GetItem"]}}}}}}
            """
                    .formatted(User.ADMIN_POLICY, SECRET);
    private static final Item KEY = Item.of(HOSTILE, AttributeValue.of(HOSTILE));
    private static final Item ITEM =
            KEY.with("status", AttributeValue.of("open"))
                    .with("__proto__", AttributeValue.of("a\r\nb" + "c".repeat(400)))
                    .with("total", AttributeValue.of(Decimal.parse("1".repeat(38))));

    @TempDir Path directory;
    private KvasirClient client;
    private String port;

    @Test
    void showsTheClusterAndChangesDataUnderTheUsersPolicies() throws Exception {
        assumeTrue(
                Browser.find().isPresent(),
                "no browser: install chromium, or name one in KVASIR_BROWSER");
        Files.writeString(directory.resolve("users"), USERS);
        try (Browser opened = new Browser(Browser.find().get(), directory.resolve("browser"))) {
            browser = opened;
            browser.look(1280, 900, "light");
            try (RunningCluster cluster =
                            RunningCluster.startNew(
                                    Files.createDirectory(directory.resolve("cluster")),
                                    this::configure);
                    KvasirClient connected = KvasirClient.connect(cluster.endpoint())) {
                client = connected;
                browser.visit("http://127.0.0.1:" + port + "/console#/partiql");
                see("main", "Log in to access data");
                logIn("admin", "127.0.0.1");
                explainInvalidStatement();
                createTableByKeyboard();
                editItem();
                findItems();
                runStatements();
                restoreBackup();
                viewTraffic();
                joinSlowRequests();
                findTenantAndScanner();
                viewBulkJob();
                changeTable();
                new EditsAndQueries(browser, client).run();
                viewServers();
                viewLargeClusterInTrouble();
                assertThat(browser.evaluate("'attacked' in window").asBoolean()).isFalse();
                denyTheReadersChanges();
                // The status 503 means an election. A page can poll a table while it is deleted.
                assertThat(browser.complaints())
                        .allMatch(complaint ->
                                complaint.matches(".*status of (503|404.*name=Idle).*"));
            }
            see("#trouble", "may be old");
            see("#health", "unknown");
        }
        assertThat(Files.readAllLines(directory.resolve("ROUTER.audit")))
                .anySatisfy(line -> assertThat(line).contains("reader", "console", "DeleteItem"))
                .anySatisfy(line -> assertThat(line).contains("reader", "console", "DeleteTable"))
                .anySatisfy(line ->
                        assertThat(line)
                                .contains("admin", "console", "UpdateTable", "deletion_protection"))
                .anySatisfy(line ->
                        assertThat(line)
                                .contains("admin", "console", "DeleteTable", "Idle", "done"));
    }

    private void configure(ServerProcess server) {
        if (server.role() != ServerProcess.Role.NODE) {
            server.change("users", directory.resolve("users").toString());
            server.change(
                    "audit-file", directory.resolve(server.role().name() + ".audit").toString());
        }
        if (server.role() == ServerProcess.Role.CONTROL_PLANE) {
            port = server.setting("http-port");
            server.change("console-table-changes", "true");
        } else {
            server.change("slow-request", "1ms");
        }
    }

    private void logIn(String user, String host) throws Exception {
        browser.visit("http://%s:%s@%s:%s/console/login".formatted(user, SECRET, host, port));
        see("#user", user);
        see("#nodes", "alive", ProcessRecord.VERSION);
    }

    private void createTableByKeyboard() throws Exception {
        go("tables");
        press("Create table");
        browser.type("Orders");
        browser.press("Tab");
        browser.type(HOSTILE);
        press("Add global index");
        browser.type("by-status");
        browser.press("Tab");
        browser.press("Tab");
        browser.type("status");
        requireReadable("create");
        browser.press("Enter");
        see("#settings", HOSTILE);
        see("#totals", "active");
        see("#indexes", "by-status", "active");
    }

    private void editItem() throws Exception {
        client.put(PutItem.into("Orders", ITEM));
        go("tables/Orders/items");
        see("#items", HOSTILE, "1".repeat(38), "a\\r\\nb");
        press("Open");
        enter("[aria-label='Value of status']", "paid");
        requireReadable("editor");
        press("Save");
        see("dialog:last-of-type", "Change this item", "paid");
        assertThat(stored("Orders")).contains(ITEM);
        client.put(PutItem.into("Orders", ITEM.with("status", AttributeValue.of("other"))));
        press("Change");
        see("dialog", "This change was not saved");
        client.put(PutItem.into("Orders", ITEM));
        press("Save");
        press("Change");
        see("#items", "paid");
        assertThat(stored("Orders")).contains(ITEM.with("status", AttributeValue.of("paid")));
    }

    private void findItems() throws Exception {
        press("Create item");
        enter("dialog textarea", "second");
        press("Add attribute");
        browser.type("nested");
        browser.evaluate("document.activeElement.nextSibling.value = 'L'");
        enter(
                "dialog [aria-label='Value of the new attribute']",
                "[{\"M\": {\"a\": {\"NS\": [\"1\"]}}}, {\"BOOL\": false}, {\"NULL\": true}, {\"L\": []}, {\"B\": \"AQ==\"}]");
        press("Save");
        press("Add");
        see("#result-status", "2 items");
        see("#items", "[{a: <<1>>}, false, null, [], AQ==]");
        press("Add filter");
        browser.type(HOSTILE);
        enter("#filters [name=value]", "second");
        press("Run");
        see("#result-status", "1 item of 2 read");
        press("Remove");
        browser.evaluate(
                "document.querySelector('[name=source]').value = 'by-status'; document.querySelector('[value=Query]').click()");
        enter("#keys [name=value]", "paid");
        press("Run");
        see("#items", HOSTILE);
        see("#result-status", "1 item in");
        requireReadable("items");
    }

    private void runStatements() throws Exception {
        go("partiql");
        enter(
                "#statement",
                "UPDATE Orders SET n = 4711 WHERE \""
                        + HOSTILE.replace("\"", "\"\"")
                        + "\" = 'second'");
        press("Run");
        see("dialog", "It may change data", "4711");
        press("Run");
        see("#result-status", "The statement succeeded");
        enter("#statement", "SELECT * FROM Orders");
        press("Run");
        see("#items", "4711", HOSTILE);
        requireReadable("partiql");
    }

    private void explainInvalidStatement() throws Exception {
        go("partiql");
        enter("#statement", "SELECT *\nFROM Pages-restored");
        press("Run");
        until("main.querySelector('[role=alert]').textContent !== ''");
        assertThat(text("main [role=alert]"))
                .contains("`-` (line 2, column 11)", "write \"Pages-restored\"");
    }

    private void restoreBackup() throws Exception {
        go("backups");
        press("Create backup");
        press("Back up");
        see("#backups", "Orders", "available");
        see("section[aria-label=Schedule]", "kvasir backup schedule");
        requireReadable("backups");
        press("Restore");
        see("dialog", "to a new table?");
        press("Restore");
        see("#totals", "active");
        assertThat(stored("Orders-restored")).isEqualTo(stored("Orders"));
        go("tables/Orders-restored/items");
        press("Open");
        deleteOpenItem();
        see("#result-status", "1 item in");
    }

    private void viewTraffic() throws Exception {
        client.createTable("Idle", KeySchema.of("id", KeyType.S));
        go("tables");
        seeUnderLoad("#tables", ".*Idle[^/]*\t0/s\t0/s.*Orders[^/]*/s\t[0-9.]*[1-9].*by-status.*");
        requireReadable("tables");
        assertThat(text("#tables")).doesNotContain("kvasir.jobs");
        click("[name=system]");
        see("#tables", "kvasir.jobs", "Idle");
        click("[name=system]");
        enter("[type=search]", "IDL");
        until("tables.rows.length === 1 && tables.innerText.includes('Idle')");
        go("tables/Orders");
        seeUnderLoad(".charts", ".*Writes [0-9.]*[1-9].*p99 \\d.*");
        see(
                "main",
                "No consumer group",
                "no replicas in other regions",
                "Contributor Insights is off");
        requireReadable("table");
        go("");
        see("#health", "healthy");
        see("#nodes", "alive", "free", ProcessRecord.VERSION);
        seeUnderLoad(".charts", ".*Item requests [0-9.]*[1-9].*p99 \\d.*");
        seeUnderLoad("#heat-text", "busiest now: p.* and [1-9][0-9,]* write units.*");
        // The busiest cell has the last colour of the scale.
        until(
                "new Uint32Array(heat.getContext('2d').getImageData(0, 0, heat.width, heat.height).data.buffer).includes(0xff3d0f4b)");
        requireReadable("overview");
        browser.evaluate("heat.focus()");
        browser.press("ArrowDown");
        assertThat(text("#heat-text")).matches("p\\d+.* read and .*");
        viewCauses();
        go("partitions");
        press("p1");
        see("dialog", "Partition p1");
        until("document.querySelectorAll('dialog .reasons li').length > 0");
        requireReadable("partitions");
        browser.press("Escape");
        until("!document.querySelector('dialog')");
    }

    /// Every request is slow here, by the servers' settings.
    private void viewCauses() throws Exception {
        go("activity");
        seeUnderLoad("#latency", ".*PutItem\\s[0-9.]+/s\\s[0-9.]+ m?s.*");
        seeUnderLoad("#slow", ".*Orders\\s+PutItem\\s+anonymous\\s+router-1\\sp\\d+\\snode-\\d.*");
        assertThat(text("#slow")).doesNotContain("onerror", "xxx", "kvasir.jobs");
        see("#events", "election");
        requireReadable("activity");
        click("#slow a");
        see("#title", "node-");
        see("#totals", "Replicas");
        see("#partitions", "p1", "Orders");
        eventually(() ->
                assertThat(text(".charts").replace("\n", ""))
                        .matches(".*Busy \\d+%.*Disk sync \\d.*Partitions \\d.*"));
        requireReadable("node");
    }

    private void findTenantAndScanner() throws Exception {
        try (var _ = new TenantLoad(client, () -> {}, HOSTILE)) {
            // The cluster has no TLS, so only the page can send requests as a user.
            browser.evaluate(
                    "import('/console/api.js').then(({ call }) => { window.scans = setInterval(() => call('Scan', { table: 'Tenants' }), 500); })");
            go("load");
            eventually(() ->
                    assertThat(text("#load"))
                            .containsPattern("anonymous\\s+Tenants\\s+GetItem")
                            .containsPattern("admin\\s+Tenants\\s+Scan"));
            requireReadable("load");
            for (String dimension : List.of("TABLE", "OPERATION", "KEY_PREFIX")) {
                click("[value=BY_" + dimension + "]");
            }
            see("main", "name a table");
            enter("[name=table]", TenantLoad.TABLE);
            press("Show");
            eventually(() ->
                    assertThat(text("#load")).containsSubsequence("anonymous", "acme#*", HOSTILE));
            requireReadable("load-keys");
            browser.evaluate("clearInterval(scans)");
            go("tables");
        }
        client.deleteTable(TenantLoad.TABLE);
    }

    /// The three entries of one slow write, and three that belong to no other entry.
    private void joinSlowRequests() throws Exception {
        JsonNode rows =
                browser.evaluate(
                        """
                        import('/console/slow.js').then(({ joinSlowRequests }) => {
                          const entry = (atMs, totalMs, stages, more) =>
                            ({ atMs, totalMs, stages, server: 'r', table: 'T', operation: 'write', partition: 'p1', node: 'n', ...more });
                          return joinSlowRequests(
                            [entry(1000, 200, { router_queue: 20, storage: 180 }, { operation: 'PutItem', partition: '', node: '' }),
                              entry(999, 170, { node_call: 170 }), entry(3000, 170, { node_call: 170 })],
                            [entry(1300, 160, { write_queue: 10, replication: 150, disk: 100 }), entry(998, 160, { other: 160 }, { table: 'U' }),
                              entry(3000, 160, { disk_queue: 160 }, { operation: 'read_strong' })],
                          ).map((row) => `${row.tables} ${row.operation} ${row.node} ${Object.entries(row.stages).flat().join(' ')}`);
                        })
                        """);
        assertThat(rows)
                .map(JsonNode::asText)
                .containsExactly(
                        "T PutItem n router_queue 20 storage 10 node_call 10 write_queue 10 replication 50 disk 100",
                        "T write n node_call 170",
                        "U write n other 160",
                        "T read_strong n disk_queue 160");
    }

    private void viewBulkJob() throws Exception {
        client.bulk().delete(BulkDelete.allItems("Orders").dryRun());
        go("operations");
        see("#bulk", "delete, dry run", "Orders", "completed");
        requireReadable("operations");
    }

    private void changeTable() throws Exception {
        go("tables/Idle");
        press("Change capacity");
        enter("[name=readUnitsMax]", "70");
        press("Save");
        see("#settings", "at most 70 read units/s");
        press("Change stream");
        press("Turn on");
        see("#settings", "new and old images, kept for 24 h");
        press("Change TTL");
        enter("[name=attribute]", HOSTILE);
        confirm("Idle", "Turn on");
        see("#settings", HOSTILE);
        press("Change deletion protection");
        press("Turn on");
        until("/protection\\s+on/.test(settings.innerText)");
        press("Delete table");
        confirm("Orders", "Delete");
        see("dialog [role=alert]", "To confirm, type Idle");
        confirm("Idle", "Delete");
        see("dialog [role=alert]", "protect");
        requireReadable("delete");
        press("Cancel");
        press("Change deletion protection");
        press("Turn off");
        press("Delete table");
        confirm("Idle", "Delete");
        until("window.tables?.rows.length > 0 && !tables.innerText.includes('Idle')");
        go("tables/Orders");
        press("Delete by-status");
        confirm("by-status", "Delete");
        see("main", "no secondary indexes");
    }

    private void confirm(String name, String verb) throws Exception {
        enter("[name=confirmation]", name);
        press(verb);
    }

    private void viewServers() throws Exception {
        go("servers");
        see("#routers", "router-1", "alive", ProcessRecord.VERSION, "TLS is off");
        see("#control-planes", "leader");
    }

    /// Edits the real responses, because such a cluster would take minutes to build.
    private void viewLargeClusterInTrouble() throws Exception {
        browser.evaluate(
                """
                const edits = {
                  cluster: ({ nodes }) => nodes.push(...Array(300).fill(nodes[0]), { ...nodes[0], id: 'lost', health: 'dead' }),
                  events: ({ events }) => events.push({ at: Date.now(), kind: 'silent', node: 'lost', text: '' }),
                  servers({ machines, servers }) {
                    machines.push({ id: 'node-1', host: 'h', state: 'ACTIVE', alive: false, voter: true, replicas: 3 });
                    servers.forEach((each) => each.certificates.push({ setting: 'tls-certificate', expiresAt: 1, issuer: `%s`, names: ['h'] }));
                  },
                };
                const { json } = Response.prototype;
                Response.prototype.json = async function () {
                  const found = await json.call(this);
                  if (this.ok) edits[new URL(this.url).pathname.split('/').pop()]?.(found);
                  return found;
                };
                """
                        .formatted(HOSTILE));
        see("#machines", "down", "voter", "expired");
        click("#routers button");
        see("dialog", "tls-certificate", HOSTILE);
        requireReadable("servers");
        go("activity");
        see("#events", "down");
        go("");
        until("/^lost.*down/s.test(nodes.rows[0]?.innerText) && nodes.rows.length < 20");
        click(".more:not([hidden])");
        until("nodes.rows.length > 300");
    }

    /// The pages offer the reader no change, and the router denies one all the same.
    private void denyTheReadersChanges() throws Exception {
        logIn("reader", "localhost");
        go("tables/Orders/items");
        press("Open");
        see("dialog", "Close");
        assertThat(text("body")).doesNotContain("Create item", "Save", "Delete");
        assertThat(
                        failure(
                                "DeleteItem",
                                "{ table: 'Orders', key: { attributes: { id: { s: 'a' } } } }"))
                .contains("reader", "dynamodb:DeleteItem");
        assertThat(failure("DeleteTable", "{ table: 'Orders' }"))
                .contains("reader", "dynamodb:DeleteTable");
    }

    private String failure(String method, String request) throws Exception {
        return browser.evaluate(
                        "import('/console/api.js').then(({ call }) => call('%s', %s)).catch((failure) => failure.message)"
                                .formatted(method, request))
                .asText();
    }

    private void deleteOpenItem() throws Exception {
        press("Delete");
        see("dialog:last-of-type", "Delete this item");
        press("Delete");
    }

    private Optional<Item> stored(String table) {
        return client.get(GetItem.from(table, KEY).strong()).item();
    }

    private void seeUnderLoad(String selector, String pattern) {
        eventually(() -> {
            client.put(
                    PutItem.into(
                            "Orders", ITEM.with("padding", AttributeValue.of("x".repeat(20_000)))));
            assertThat(text(selector).replace("\n", "")).matches(pattern);
        });
    }
}
