package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.launcher.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that values in arguments take the type of their key, or draw a warning.
class TypedValuesIT {
    private static final AtomicInteger TABLES = new AtomicInteger();

    private static RunningCluster cluster;

    private final String table = "Table" + TABLES.incrementAndGet();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = RunningCluster.startNew(directory);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    S | 10001 | 10002 | id <> :v                   | 10001
                    S | 10001 | 10002 | :v <> #k                   | "10001"
                    S | 10001 | 10002 | NOT id IN (:v)             | {"S":"10001"}
                    S | 1.10  | 1.1   | NOT id BETWEEN :v AND :v   | 1.10
                    S | 1001  | 2001  | NOT begins_with(id, :v)    | 10
                    S | true  | false | NOT contains(id, :v)       | true
                    N | 7     | 8     | id <> :v                   | "7"
                    B | 1234  | 5678  | id <> :v                   | 1234
                    """)
    void bulkDeleteKeepsTheExceptedKey(
            String type, String kept, String other, String filter, String value) {
        ok("table create T -p id:" + type);
        ok("item put T n=0 id=" + kept);
        ok("item put T n=0 id=" + other);

        Ran ran =
                ok(
                        "bulk delete T --value :v="
                                + value
                                + (filter.contains("#k") ? " --name #k=id" : ""),
                        "--filter",
                        filter);

        assertThat(ran.out()).isEqualToIgnoringNewLines("deleted 1 item of " + table);
        assertThat(ran.err()).doesNotContain("warning");
        ok("item get T --strong " + kept);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    n <> :v              | seven     | the key n has type N
                    NOT id IN (:v)       | ["1"]     | never a list
                    NOT contains(:v, id) | [1]       | all elements
                    id <> :v             | {"N":"1"} | the key id has type S
                    id <> :v OR n <> :v  | 1         | keys of different types
                    """)
    void rejectsAValueThatCannotHaveTheKeysType(String filter, String value, String error) {
        ok("table create T -p id -s n:N");
        ok("item put T id=1 n=1");

        Ran ran = run("bulk delete T --value :v=" + value, "--filter", filter);

        assertThat(ran.status()).isEqualTo(2);
        assertThat(ran.err()).contains(error);
        ok("item get T 1 1 --strong");
    }

    @Test
    void writesAndReadsTypeTheirValuesBySortAndIndexKeys() {
        ok("table create T -p id -s part -i by-zip=zip");
        ok("item put T id=1 part=2 zip=150");
        ok("item update T 1 2 --set zip=151 --if part=2 --if zip=150");
        ok(
                "item update T 1 2 --value :old=151 --value :new=152 --set-expression zip=:new --condition zip=:old");

        assertThat(run("item delete T 1 2 --value :v=2 --condition part<>:v").status())
                .isEqualTo(3);
        assertThat(run("item put T id=1 part=2 --value :v=152 --condition zip<>:v").status())
                .isEqualTo(3);
        assertThat(ok("item scan T --strong --value :v=2 --filter part=:v").err())
                .isEqualToIgnoringNewLines("1 item");
        assertThat(ok("item query T 1 --strong --value :v=152 --filter zip=:v").err())
                .isEqualToIgnoringNewLines("1 item");
        assertThat(ok("bulk delete T 1 --value :v=152 --filter zip<>:v").out())
                .startsWith("deleted 0 items");
    }

    @Test
    void aSearchTypesItsValuesByTheIndex() {
        ok("table create T -p id");
        ok("index create-vector T near --attribute v --dimensions 2 --filter zip");
        ok("item put T id=1 v=[1,0]", "zip=\"150\"");

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(
                                        ok("item search T near [1,0] --value :v=150 --condition zip=:v")
                                                .err())
                                .startsWith("1 item of"));
    }

    @Test
    void statementsTypeTheirParametersByKeys() {
        ok("table create T -p id -s part");
        ok(
                "sql --param 10 --param 20 --param 5",
                "INSERT INTO " + table + " VALUE {'id': ?, 'part': ?, 'n': ?}");
        ok(
                "sql --param 1 --param 10 --param 20",
                "UPDATE " + table + " SET n = n + ? WHERE id = ? AND part = ?");

        Ran found =
                ok(
                        "sql --strong --json --param 10 --param 2 --param 1 --param S",
                        "SELECT n FROM "
                                + table
                                + " WHERE id IN [?] AND begins_with(part, ?) AND size(id) > ? AND attribute_type(id, ?)");

        assertThat(found.out()).contains("{\"n\":6}");
        assertThat(found.err()).isEmpty();
        assertThat(ok("sql --strong --param 6x", "SELECT * FROM " + table + " WHERE n = ?").err())
                .contains("n has type N");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bulk delete T --dry-run --value :v=2025 --filter made<>:v",
                "bulk delete T a --dry-run --value :v=2025 --filter m.made<>:v",
                "item scan T --strong --value :v=2025 --filter contains(years,:v)",
                "item query T a --strong --value :v=2025 --filter made=:v",
                "item update T a --set x=1 --if made=2025",
                "item delete T a --value :v=2025 --condition made=:v"
            })
    void warnsIfTheStoredTypeDiffers(String command) {
        ok("table create T -p id");
        ok("item put T id=a made=\"2025\" m={\"made\":\"2025\"} years=[\"2025\"]");

        assertThat(run(command).err())
                .contains(
                        "warning: ",
                        "is taken as 2025 (N)",
                        "type S in 1 of 1 sampled item;",
                        "'\"2025\"'");
        assertThat(ok(command.replace("=2025", "=\"2025\"")).err()).doesNotContain("warning");
    }

    @Test
    void bulkDeleteWarnsIfNoSampledItemHasTheAttribute() {
        ok("table create T -p id");
        ok("item put T id=a made=2025");

        assertThat(ok("bulk delete T --dry-run --value :v=2025 --filter mdae<>:v").err())
                .contains("no sampled item has mdae");
    }

    @ParameterizedTest
    @ValueSource(strings = {"made <> :v", "not made = :v", "mdae <> :v"})
    void bulkDeleteRejectsANegationThatSelectsByMistake(String filter) {
        ok("table create T -p id");
        ok("item put T id=a made=\"2025\"");

        Ran ran = run("bulk delete T --yes --value :v=2025", "--filter", filter);

        assertThat(ran.status()).isEqualTo(2);
        assertThat(ran.err()).contains("is taken as 2025 (N)", "--unchecked");
        assertThat(ok("bulk delete T --unchecked --value :v=2025", "--filter", filter).out())
                .startsWith("deleted 1 item");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Timeout(120)
    void bulkDeleteShowsItsSelectionOnATerminal() throws Exception {
        ok("table create T -p id");
        ok("item put T id=10001");
        ok("item put T id=10002");

        assertThat(
                        ConfirmationIT.declining(
                                "bulk",
                                "delete",
                                table,
                                "-e",
                                cluster.endpoint(),
                                "--filter",
                                "id <> :keep",
                                "--value",
                                ":keep=10001"))
                .containsSubsequence(
                        "filter: id <> \"10001\" (S)",
                        "would delete 1 of 2 items:",
                        "{\"id\":\"10002\"}",
                        "[y/N]",
                        "nothing was changed");
        ok("item get T 10002 --strong");
    }

    @Test
    void sqlExplainsAnInvalidStatement() {
        Ran ran = run("sql --param 1", "SELECT *\nFROM Music WHERE n = ? LIMIT 10");

        assertThat(ran.status()).isEqualTo(2);
        assertThat(ran.err()).contains("`LIMIT` (line 2, column 24)", "--limit");
    }

    private Ran ok(String words, String... more) {
        Ran ran = run(words, more);
        assertThat(ran.status()).as("%s", ran).isZero();
        return ran;
    }

    /// @param words separated by spaces, with T for this test's table
    private Ran run(String words, String... more) {
        List<String> all = new ArrayList<>(List.of(words.split(" ")));
        all.replaceAll(word -> word.equals("T") ? table : word);
        all.addAll(List.of(more));
        all.addAll(List.of("--endpoint", cluster.endpoint()));
        return KvasirProcess.run(all.toArray(String[]::new));
    }
}
