package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Session;
import io.kvasir.launcher.RunningRegions;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.launcher.TcpProxy;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the commands for backups and global tables, against two regions that share an archive.
@Timeout(300)
class BackupAndReplicaCommandsIT {
    private static final String HOME = "us-east-1";
    private static final String OTHER = "eu-west-1";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir static Path directory;
    private static Path archive;
    private static RunningRegions regions;

    @BeforeAll
    static void start() throws IOException {
        archive = directory.resolve("odd, name?");
        regions =
                RunningRegions.startNew(
                        directory,
                        2,
                        server -> {
                            if (server.role() == Role.NODE) {
                                server.change("heartbeat", "100ms");
                            }
                            if (server.role() == Role.ROUTER) {
                                server.change("archives", "local=" + ArchiveLocation.of(archive));
                            }
                        });
    }

    @AfterAll
    static void stop() {
        regions.close();
    }

    private static Ran run(String region, String line) {
        return KvasirProcess.run(
                (line + " --timeout 60 -e " + regions.region(region).endpoint()).split(" ", -1));
    }

    private static String ok(String region, String line) {
        Ran ran = run(region, line);
        assertThat(ran.status()).as("%s%n%s", line, ran).isZero();
        return ran.out();
    }

    private static String field(String json, String name) {
        return JsonItems.shown(JsonItems.read(json, JsonFormat.PLAIN).get(name));
    }

    @Test
    void restoresABackupIntoAnotherClusterAndRejectsACorruptOne() throws IOException {
        ok(HOME, "table create Users -p id -i by-city=city");
        ok(HOME, "item put Users id=ada city=London");
        String id = field(ok(HOME, "backup create Users --name nightly --json"), "id");
        assertThat(run(HOME, "backup restore nightly").err())
                .contains("name it with --to", "TABLE_ALREADY_EXISTS");
        assertThat(run(HOME, "backup restore nightly --to Users").err())
                .contains("choose a name that no table has")
                .doesNotContain("--to");

        assertThat(ok(OTHER, "backup restore --all --name nightly")).contains("into Users: 1 item");
        assertThat(ok(OTHER, "item get Users ada --strong")).contains("London");
        assertThat(ok(OTHER, "table describe Users")).contains("by-city");
        assertThat(run(OTHER, "backup restore --all --name nightly").err())
                .contains("the table exists");

        String[] verify = {"backup", "verify", archive.toString(), "--backup", id};
        assertThat(KvasirProcess.ok(verify).out()).contains("intact");
        Path object;
        try (Stream<Path> files = Files.walk(archive)) {
            object =
                    files.filter(Files::isRegularFile)
                            .filter(file -> file.toString().contains("backup-data/" + id))
                            .findFirst()
                            .orElseThrow();
        }
        Files.writeString(object, "x", StandardOpenOption.APPEND);
        for (Ran ran :
                List.of(
                        KvasirProcess.run(verify),
                        run(HOME, "backup restore " + id + " --to Broken"))) {
            assertThat(ran.status()).isEqualTo(1);
            assertThat(ran.out() + ran.err()).contains(object.getFileName().toString());
        }

        ok(HOME, "backup delete nightly");
        assertThat(ok(HOME, "backup list Users --json")).isEmpty();
    }

    @Test
    void restoresATableAndItemsToATime() {
        ok(HOME, "table create Orders -p user -s n:N");
        ok(HOME, "item put Orders user=ada n=1 total=10");
        ok(HOME, "table recovery Orders on --days 7");
        Pattern window = Pattern.compile("restorable +\\S+ to (\\S+)");
        Matcher found =
                await().atMost(TIMEOUT)
                        .until(
                                () -> window.matcher(ok(HOME, "table describe Orders")),
                                Matcher::find);
        String source = "--table Orders --at " + found.group(1);
        assertThat(ok(HOME, "backup restore " + source + " --to Earlier")).contains("1 item");
        ok(HOME, "item put Orders user=ada n=1 total=0");
        ok(HOME, "item put Orders user=ada n=2");

        String items = "restore items " + source;
        assertThat(ok(HOME, items + " ada"))
                .contains("total: then 10, now 0", "\"n\":2", "was created");
        assertThat(run(HOME, items + " {\"user\":\"ada\",\"N\":1} --apply").err())
                .contains("n is missing");
        assertThat(field(ok(HOME, items + " ada 1 --apply --json"), "outcome"))
                .isEqualTo("APPLIED");
        assertThat(ok(HOME, items + " ada")).contains("was created").doesNotContain("total");
        String rewind = "table rewind Orders ada --at " + found.group(1);
        assertThat(ok(HOME, rewind + " --dry-run"))
                .contains("would rewind 1 item", "delete   {", "\"n\":2");
        String id = field(ok(HOME, rewind + " --json"), "id");
        assertThat(ok(HOME, items + " ada")).isEmpty();
        assertThat(ok(HOME, "table rewind Orders --undo " + id)).contains("1 put back");
        assertThat(field(ok(HOME, "table recovery Orders off --json"), "enabled"))
                .isEqualTo("false");
    }

    @Test
    void replicatesAcrossACutLink() {
        ok(HOME, "table create Carts -p id");
        ok(HOME, "item put Carts id=a state=first");
        ok(HOME, "table replica add Carts " + OTHER);
        assertThat(ok(OTHER, "item get Carts a --strong")).contains("first");

        KvasirProcess.ok("link", "cut", OTHER, "--dir=" + directory);
        ok(OTHER, "item put Carts id=a state=second");
        assertThat(ok(HOME, "item get Carts a --strong")).contains("first");
        KvasirProcess.ok("link", "heal", "--dir=" + directory);

        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(ok(HOME, "item get Carts a --strong")).contains("second");
                    assertThat(ok(HOME, "table replica check Carts")).contains("1 item equal");
                    assertThat(ok(HOME, "table describe Carts"))
                            .containsPattern("replica eu-west-1 +ACTIVE, lag \\d+ ms, 0 conflicts");
                });
        assertThat(ok(HOME, "table replica remove Carts " + OTHER)).doesNotContain(OTHER);
    }

    @Test
    void listsConflictingIndexesUntilOneIsDeleted() {
        ok(HOME, "table create Parts -p id");
        ok(HOME, "table replica add Parts " + OTHER);
        KvasirProcess.ok("link", "cut", OTHER, "--dir=" + directory);
        ok(HOME, "index create Parts by-text=code");
        ok(OTHER, "index create Parts by-number=code:N");
        ok(HOME, "item put Parts id=a code=text");
        KvasirProcess.ok("link", "heal", "--dir=" + directory);

        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(ok(HOME, "table replica list Parts"))
                            .contains(
                                    "cannot apply index/by-number: key attribute 'code' has type N",
                                    "cannot apply index/by-text",
                                    "remedy: delete index by-number");
                    assertThat(ok(OTHER, "table replica list Parts --json"))
                            .contains("rejectedSettings", "index/by-text");
                    assertThat(ok(OTHER, "table replica check Parts")).contains("1 item equal");
                });

        ok(OTHER, "index delete Parts by-number");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(ok(HOME, "table replica list Parts")).doesNotContain("cannot apply");
                    assertThat(ok(OTHER, "table describe Parts"))
                            .contains("by-text")
                            .doesNotContain("cannot apply");
                });
    }

    @Test
    @Tag("soak")
    void removalOutlivesItsTimeLimit() {
        ok(HOME, "table create Slow -p id");
        assertThat(run(HOME, "table replica add Slow --time-limit 0 " + OTHER).status())
                .isEqualTo(2);
        ok(HOME, "table replica add Slow " + OTHER);
        KvasirProcess.ok("link", "cut", OTHER, "--dir=" + directory);
        Ran removal = run(OTHER, "table replica remove Slow --time-limit 1 " + OTHER);
        KvasirProcess.ok("link", "heal", "--dir=" + directory);

        assertThat(removal.status()).as("%s", removal).isEqualTo(4);
        assertThat(removal.err()).contains("--time-limit");
        await().atMost(TIMEOUT).until(() -> !ok(HOME, "table replica list Slow").contains(OTHER));
    }

    @Test
    void clientFailsOverWithItsSession() throws IOException {
        ok(OTHER, "table create Visits -p id");
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (TcpProxy lost = TcpProxy.open(anyPort, anyPort)) {
            lost.cut(true);
            try (KvasirClient client =
                    KvasirClient.builder()
                            .endpoints(List.of("127.0.0.1:" + lost.port()))
                            .timeout(TIMEOUT)
                            .failoverAfter(Duration.ofMillis(500))
                            .failover(
                                    KvasirClient.builder()
                                            .endpoints(List.of(regions.region(OTHER).endpoint())))
                            .build()) {
                Session session = Session.start();
                Item item = Item.of("id", AttributeValue.of("a"));
                client.put(PutItem.into("Visits", item).in(session));
                assertThat(client.get(GetItem.from("Visits", item).in(session)).item())
                        .contains(item);
            }
        }
    }
}
