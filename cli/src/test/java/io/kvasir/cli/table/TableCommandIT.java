package io.kvasir.cli.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableIndex;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.ContributorInsights;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.ResourcePolicyChange;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.model.table.WarmThroughput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of `kvasir table`, `item`, `import` and `export` against a cluster.
class TableCommandIT {
    private static final int WRONG_INPUT = 2;

    private static RunningCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = RunningCluster.startNew(directory);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void deletesATableOnlyAfterProtectionIsRemoved() {
        ok("table", "create", "Kept", "-p", "id");
        ok("table", "update", "Kept", "--deletion-protection", "true", "--tag", "team=a");

        assertThat(run("table", "delete", "Kept").status).isNotZero();
        assertThat(ok("table", "list")).contains("Kept");

        ok("table", "update", "Kept", "--deletion-protection", "false", "--remove-tag", "team");
        ok("table", "delete", "Kept");
        assertThat(ok("table", "list")).doesNotContain("Kept");
    }

    @Test
    void showsHotKeysOfATableAndItsIndexOnceEnabled() {
        ok("table", "create", "Hot", "-p", "id", "-s", "n:N", "-i", "by-city=city,zip:N");
        String[] table = {"table", "hot-keys", "Hot", "--json"};
        String[] index = {"table", "hot-keys", "Hot", "--index", "by-city"};
        assertThat(ok(index)).contains("kvasir table hot-keys Hot --index by-city --enable");

        ok("table", "hot-keys", "Hot", "--enable");
        ok("table", "hot-keys", "Hot", "--index", "by-city", "--enable");

        AtomicInteger writes = new AtomicInteger();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    String change = "v=" + writes.incrementAndGet();
                    ok("item", "put", "Hot", "id=a", "n=1", "city=Oslo", "zip=150", change);
                    assertThat(ok(table)).contains("\"items\":[{\"key\":{\"id\":\"a\",\"n\":1}");
                    assertThat(ok(index))
                            .contains("partition key  {\"city\":\"Oslo\",\"zip\":150}");
                });
        ok("table", "hot-keys", "Hot", "--disable");
        assertThat(ok(table)).contains("DISABLED").doesNotContain("items");
        assertThat(run("table", "hot-keys", "Hot", "--index", "no").status).isEqualTo(WRONG_INPUT);
        assertThat(run("table", "hot-keys", "Hot", "--enable", "--disable").status)
                .isEqualTo(WRONG_INPUT);
    }

    @Test
    void describesTheResourcePolicyAndWarnsOfWhatIsNotEnforced() {
        ok("table", "create", "Guarded", "-p", "id");
        String document =
                """
                {"Statement": {"Effect": "Deny", "Principal": "*",
                  "Action": "dynamodb:Scan", "Resource": "*"}}
                """;
        var policy =
                new ResourcePolicyChange(
                        OptionalInt.empty(),
                        Optional.of(new ResourcePolicy(document, "7")),
                        Optional.empty());
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            client.updateTable(
                    "Guarded",
                    TableChange.builder()
                            .serverSideEncryption(true)
                            .resourcePolicy(policy)
                            .build());
        }

        var described = run("table", "describe", "Guarded");
        assertThat(described.out).containsPattern("resource policy +revision 7: .*Statement");
        assertThat(described.err).contains("encrypted-volumes", "not enforced");
        assertThat(ok("table", "describe", "Guarded", "--json"))
                .contains("\"resourcePolicy\":{\"revision\":\"7\"", "\"warnings\":[\"");
    }

    @Test
    void describesEverySetting() {
        ok("table", "create", "Set", "-p", "id", "--index", "by-mail=mail");
        assertThat(ok("table", "describe", "Set"))
                .containsPattern("deletion protection +off")
                .containsPattern("tags +none");
        Capacity units = new Capacity.Provisioned(5, 6);
        TableChange change =
                TableChange.builder()
                        .capacity(units)
                        .deletionProtection(true)
                        .putTags(Map.of("team", "a"))
                        .throughput(
                                ThroughputChange.ofTable()
                                        .withReadScaling(new AutoScaling(5, 50, 70)))
                        .throughput(
                                ThroughputChange.ofIndex("by-mail")
                                        .withWarm(new WarmThroughput(20, 0))
                                        .withInsights(ContributorInsights.THROTTLED_KEYS))
                        .build()
                        .with(List.of(new IndexChange.Update("by-mail", units)));
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            client.updateTable("Set", change);
        }

        assertThat(ok("table", "describe", "Set").replaceAll(" +", " ").lines())
                .contains(
                        "deletion protection on",
                        "tag team=a",
                        "capacity provisioned, 5 read and 6 write units/s",
                        "read auto scaling 5 to 50 units/s, target 70%",
                        "index by-mail projection ALL",
                        "index by-mail warm throughput 20 read and 6 write units/s",
                        "index by-mail contributor insights throttled keys");
        assertThat(ok("table", "describe", "Set", "--json").replaceAll("[\\s\"]", ""))
                .contains(
                        "deletionProtection:true",
                        "tags:{team:a}",
                        "capacity:{mode:PROVISIONED,readUnits:5,writeUnits:6}",
                        "autoScaling:{read:{unitsMin:5,unitsMax:50,targetPercent:70.0}}",
                        "warmThroughput:{readUnits:20,writeUnits:6}",
                        "contributorInsights:THROTTLED_KEYS");
    }

    @Test
    void countsAndTruncatesATable() {
        ok("table", "create", "Full", "-p", "id", "-s", "n:N");
        for (int i = 0; i < 30; i++) {
            ok("item", "put", "Full", "id=a", "n=" + i, "more=text");
        }
        assertThat(ok("table", "count", "Full", "--strong").strip()).isEqualTo("30");

        assertThat(ok("table", "truncate", "Full")).contains("deleted 30 items of Full");

        assertThat(ok("table", "count", "Full", "--strong").strip()).isEqualTo("0");
        assertThat(ok("table", "describe", "Full")).contains("n (N)");
    }

    @Test
    void showsAllColumnsOutsideATerminal() {
        ok("table", "create", "Wide", "-p", "id");
        String[] put = {"item", "put", "Wide", "id=a", "c1=1", "c2=2", "c3=3", "c4=4", "c5=5"};
        ok(
                Stream.concat(Stream.of(put), Stream.of("c6=6", "c7=7", "c8=8", "c9=9"))
                        .toArray(String[]::new));

        assertThat(ok("item", "scan", "Wide", "--strong")).contains("c1", "c9");
    }

    @Test
    void saysThatThereIsMoreUnlessAllPagesWerePrinted() {
        ok("table", "create", "Paged", "-p", "id", "-s", "n");
        ok("item", "put", "Paged", "id=a", "n=one");
        ok("item", "put", "Paged", "id=a", "n=two");

        for (String read :
                List.of("item scan Paged", "item query Paged a", "sql SELECT~*~FROM~Paged")) {
            Function<String, String> errors =
                    options ->
                            run(Stream.of((read + " --strong " + options).split(" ", -1))
                                            .map(word -> word.replace('~', ' '))
                                            .toArray(String[]::new))
                                    .err();
            assertThat(errors.apply("--limit 1 --json")).contains("more: --all, or --cursor ");
            assertThat(errors.apply("--limit 1")).containsOnlyOnce("more: --all");
            assertThat(errors.apply("--limit 1 --all")).doesNotContain("more:");
            assertThat(errors.apply("--json")).isEmpty();
        }
    }

    @Test
    void rejectsAnEmptyUpdate() {
        Ran update = run("table", "update", "Any");

        assertThat(update.status).isEqualTo(WRONG_INPUT);
        assertThat(update.err).contains("nothing to change", "--deletion-protection");
    }

    @Test
    void argumentsAreStoredAsTypedOrWithAWarning(@TempDir Path directory) throws IOException {
        String key = "@" + Files.writeString(directory.resolve("arguments"), "other");
        ok("table", "create", "Typed", "-p", "id");

        Ran put = run("item", "put", "Typed", "id=" + key, "Tags=[a,b]");
        ok("item", "put", "Typed", "id=@@x");
        Ran update =
                run(
                        "item", "update", "Typed", "id=u", "--set", "v=1", "--set", "v=1.10",
                        "--if", "w=[x]");

        assertThat(put.err).contains("warning: Tags is taken as a string");
        assertThat(update.err).contains("v is given more than once", "number 1.1", "w is taken as");
        assertThat(ok("item", "query", "Typed", key, "--strong")).contains("[a,b]");
        assertThat(ok("item", "get", "Typed", "@@x", "--strong")).contains("@@x");
    }

    @Test
    void aCsvExportImportsBackToTheSameItems(@TempDir Path directory) throws IOException {
        ok("table", "create", "Out", "-p", "id");
        ok("item", "put", "Out", "id==1+1", "n=-5", "city=Łódź ", "l=[1,null]");
        ok("item", "put", "Out", "{\"id\":{\"S\":\"b\"},\"n\":{\"SS\":[\"x\"]}}");
        ok("table", "create", "Back", "-p", "id");

        for (String name : List.of("a.CSV", "a.tsv", "a.csv.gz")) {
            String file = directory.resolve(name).toString();
            ok("export", "Out", file);
            assertThat(Files.getPosixFilePermissions(Path.of(file)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            ok("table", "truncate", "Back");

            assertThat(run("import", "Back", file).err)
                    .contains("columns separated by " + (name.endsWith(".tsv") ? "tabs" : "commas"))
                    .contains(name.endsWith(".gz") ? "gzip" : "UTF-8")
                    .doesNotContain("warning");
            assertThat(ok("export", "Back").lines().map(TableCommandIT::item))
                    .containsExactlyInAnyOrderElementsOf(
                            ok("export", "-t", "Out").lines().map(TableCommandIT::item).toList());
        }
        assertThat(Files.readString(directory.resolve("a.CSV"))).startsWith("\uFEFFid::S,city,");
        assertThat(directory.toFile().list()).hasSize(3);
    }

    @Test
    void anImportReportsKeysThatItMerges(@TempDir Path directory) throws IOException {
        String file =
                Files.writeString(directory.resolve("a.csv"), "id, v\na, 1\na , 2\n").toString();

        assertThat(run("import", "-t", "Merged", "-p", "id", file).err)
                .contains("is trimmed", "line 3: the key 'a' is also on line 2");
        assertThat(run("import", "-t", "Merged", "--trim", file).err).contains("duplicate keys");
        assertThat(run("import", "-t", "Merged", "--no-trim", file).err)
                .doesNotContain("duplicate");
        assertThat(ok("table", "count", "Merged", "--strong").strip()).isEqualTo("2");
    }

    @Test
    void aRejectedRecordMayHaveAnUnpairedSurrogate(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("a.json"), "[{\"id\":\"\\ud83d\"},{\"id\":\"b\"}]");

        Ran ran = run("import", "-t", "Halves", "-p", "id", file.toString());

        assertThat(ran.out).contains("imported 1 item in");
        assertThat(ran.err).contains("1 record rejected", "half of a surrogate pair");
    }

    @Test
    void importAppliesTheConditionsOfRecords(@TempDir Path directory) throws IOException {
        String records =
                """
                {"id":"a","n":9}
                {"Item":{"id":"a","n":3},"ConditionExpression":"attribute_not_exists(id)"}
                {"Item":{"id":"a","n":10},"ConditionExpression":"n = :n","ExpressionAttributeValues":{":n":9}}
                {"Item":{"id":"a","n":4},"ConditionExpression":"n ="}
                """;
        Path file = Files.writeString(directory.resolve("a.jsonl"), records);

        Ran ran = run("import", "Checked", file.toString(), "-p", "id");

        assertThat(ran.err).contains("2 records rejected", "line 2: ", "line 4: ");
        assertThat(item(ok("export", "Checked").strip()))
                .isEqualTo(JsonItems.read("{\"id\":\"a\",\"n\":10}", JsonFormat.PLAIN));
    }

    @Test
    void importsAFileWithoutAHeader(@TempDir Path directory) throws IOException {
        String file = Files.writeString(directory.resolve("a.txt"), "a\t7\tt\t\\N\n").toString();

        ok("import", "Rows", file, "-p", "id", "--columns", "id,qty:N,ok::BOOL,note");

        assertThat(item(ok("export", "Rows").strip()))
                .isEqualTo(
                        JsonItems.read("{\"id\":\"a\",\"qty\":7,\"ok\":true}", JsonFormat.PLAIN));
    }

    @Test
    void aWorkbenchModelCreatesItsTables(@TempDir Path directory) throws IOException {
        String model =
                """
                {"ModelName": "Shop", "DataModel": [
                  {"TableName": "Carts", "KeyAttributes": KEY,
                   "GlobalSecondaryIndexes": [{"IndexName": "by-id", "KeyAttributes": KEY,
                     "Projection": {"ProjectionType": "KEYS_ONLY"}}],
                   "TableData": [{"id": {"S": "a"}}, {"other": {"S": "b"}}]},
                  {"TableName": "Shelves", "KeyAttributes": KEY, "TableData": [{"id": {"S": "c"}}]}]}
                """
                        .replace(
                                "KEY,",
                                "{\"PartitionKey\": {\"AttributeName\": \"id\", \"AttributeType\": \"S\"}},");
        String file = Files.writeString(directory.resolve("shop.json"), model).toString();

        assertThat(run("import", "Shelves", file).err).contains("created table Shelves");
        assertThat(ok("table", "list")).doesNotContain("Carts");
        Ran all = run("import", file);

        assertThat(all.status).isEqualTo(1);
        assertThat(all.out).contains("1 item into Carts", "1 item into Shelves");
        assertThat(directory.resolve("shop.json.Carts.rejected.jsonl"))
                .content()
                .contains("\"line\":5");
        assertThat(ok("table", "describe", "Carts")).contains("by-id");
        assertThat(ok("item", "get", "Shelves", "c", "--strong")).contains("c");
    }

    @Test
    void anIncompleteImportCommandCreatesNothing(@TempDir Path directory) throws IOException {
        String file = Files.writeString(directory.resolve("a.csv"), "id\na\n").toString();

        assertThat(run("import", file).err).contains("kvasir import TABLE FILE");
        assertThat(run("import", "Never", file + ".missing", "-p", "id").err)
                .contains("file not found");
        assertThat(ok("table", "list")).doesNotContain("Never");
    }

    @Test
    void anAttributeCannotBeDefinedWithTwoTypes() {
        Ran create = run("table", "create", "Twice", "-p", "id", "-i", "one=c:N", "-i", "two=c:S");

        assertThat(create.status).isEqualTo(WRONG_INPUT);
        assertThat(create.err).contains("'c' has type S in one key and N in another");
    }

    @Test
    void anIndexCannotIncludeAnAttributeTwice() {
        TableIndex index = TableIndex.global("by-c", "c", KeyType.S).showingOnly("x", "x");
        KeySchema key = KeySchema.of("id", KeyType.S);
        ok("table", "create", "Later", "-p", "id");

        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            assertThatThrownBy(() -> client.createTable("Included", key, List.of(index)))
                    .hasMessageContaining("includes attribute 'x' twice");
            assertThatThrownBy(() -> client.createIndex("Later", index))
                    .hasMessageContaining("includes attribute 'x' twice");
        }
    }

    private static Item item(String line) {
        return JsonItems.read(line, JsonFormat.DYNAMODB);
    }

    private record Ran(int status, String out, String err) {}

    private static String ok(String... arguments) {
        Ran ran = run(arguments);
        assertThat(ran.status).as(ran.err).isZero();
        return ran.out;
    }

    private static Ran run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--endpoint", cluster.endpoint()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Screen screen =
                Screen.plain(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8));
        int status = Kvasir.run(screen, all.toArray(String[]::new));
        return new Ran(
                status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
