package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Server;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.DescribeBackupRequest;
import io.kvasir.proto.v1.DescribeRestoreRequest;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.proto.v1.TablesGrpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The commands that start jobs and wait for them, against a scripted router.
@Timeout(30)
class JobCommandsTest {
    private static final long START_MS = 1_700_000_000_000L;
    private static final String ORDERS =
            "table:'Orders' table_id:'o' windows{from_ms:%d to_ms:%d}"
                    .formatted(START_MS, START_MS + 60_000);
    private static final String COUNTRIES =
            "id:'c' state:AVAILABLE table{name:'Countries'} time_ms:" + (START_MS + 10_000);

    private final Map<String, Function<Object, String>> script = new ConcurrentHashMap<>();
    private final Map<String, String> restores = new ConcurrentHashMap<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private Server router;

    @BeforeEach
    void start() throws IOException {
        respond("ListTables", "");
        respond("ListBackups", "backups{" + COUNTRIES + "}");
        respond("ListRecoverableTables", "tables{" + ORDERS + "}");
        script.put("RestoreTable", request -> restore((RestoreTableRequest) request));
        script.put(
                "DescribeRestore", request -> restores.get(target(request)) + " state:COMPLETED");
        router =
                new ScriptedRouter((method, request) ->
                        script.getOrDefault(method, _ -> null).apply(request))
                        .serving(
                                List.of(
                                        BackupsGrpc.getServiceDescriptor(),
                                        RegionsGrpc.getServiceDescriptor(),
                                        TablesGrpc.getServiceDescriptor()))
                        .start();
    }

    @AfterEach
    void stop() {
        router.shutdownNow();
    }

    @Test
    void restoresEachTablesNewestStateAndWarnsOfTheDifference() {
        assertThat(run("backup restore --all")).isZero();

        assertThat(out())
                .contains(
                        "Orders as of 2023-11-14T22:14:20Z",
                        "Countries as of 2023-11-14T22:13:30Z");
        assertThat(err()).contains("different times", "transaction", "--at common");
    }

    @Test
    void startsRestoresConcurrently() {
        CountDownLatch starts = new CountDownLatch(2);
        script.put(
                "RestoreTable",
                request -> {
                    starts.countDown();
                    return Uninterruptibles.awaitUninterruptibly(starts, Duration.ofSeconds(20))
                            ? restore((RestoreTableRequest) request)
                            : null;
                });

        assertThat(run("backup restore --all")).isZero();
    }

    @Test
    void readsAllPagesOfRecoverableTablesAndRepeatsNone() {
        String carts = "tables{" + ORDERS.replace("Orders", "Carts").replace("'o'", "'p'") + "}";
        script.put(
                "ListRecoverableTables",
                request ->
                        "tables{"
                                + ORDERS
                                + "} "
                                + (((ListRecoverableTablesRequest) request)
                                                .getExclusiveStartId()
                                                .isEmpty()
                                        ? "last_evaluated_id:'o'"
                                        : carts));

        assertThat(run("backup list --recovery --json")).isZero();
        assertThat(out().lines())
                .satisfiesExactly(
                        first -> assertThat(first).contains("Carts"),
                        second -> assertThat(second).contains("Orders"));
    }

    @Test
    void restoresTheCommonMomentOnRequest() {
        assertThat(run("backup restore --all --at common")).isZero();

        assertThat(out()).contains("Orders as of 2023-11-14T22:13:30Z");
        assertThat(err()).isEmpty();
    }

    @Test
    void restoresNothingWithoutACommonMoment() {
        respond("ListBackups", "backups{id:'c' state:AVAILABLE table{name:'Countries'} time_ms:5}");

        assertThat(run("backup restore --all --at common")).isEqualTo(2);
        assertThat(err()).contains("no moment is restorable for all tables");
        assertThat(restores).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    1700000030 | table:'Lost' error:'base is missing'                     | base is missing
                    1700000030 | table:'Lost'                                             | Lost
                    1700000030 | table_id:'lost-id' error:'log is missing'                | lost-id
                    1700000030 | table:'Countries' error:'base is missing'                | base is missing
                    latest     | table:'Cut' windows{from_ms:1 to_ms:2} error:'a segment' | a segment
                    """)
    void failsAfterRestoringTheOthersIfArchivedWritesAreLost(
            String at, String table, String reported) {
        respond("ListRecoverableTables", "tables{" + ORDERS + "} tables{" + table + "}");

        assertThat(run("backup restore --all --at " + at)).isEqualTo(1);
        assertThat(err()).containsPattern("error: .*" + reported);
        assertThat(restores).containsKeys("Orders", "Countries");
    }

    @ParameterizedTest
    @CsvSource({"FAILED, 1", "CREATING, 0"})
    void reportsABackupWithoutAManifestAlsoWhenSelectingByName(String state, int status) {
        String unreadable = " backups{id:'x' error:'manifest is missing' state:" + state + "}";
        script.put(
                "ListBackups",
                request ->
                        "backups{"
                                + COUNTRIES
                                + "}"
                                + (((ListBackupsRequest) request).getIncludeUnreadable()
                                        ? unreadable
                                        : ""));

        assertThat(run("backup restore --all --name nightly")).isEqualTo(status);
        assertThat(err()).contains("manifest is missing");
    }

    @Test
    void succeedsIfOnlyOtherTimesAreLostOrArchived() {
        respond("ListRecoverableTables", "tables{" + ORDERS + " error:'a later segment'}");

        assertThat(run("backup restore --all --at 1700000005")).isZero();
        assertThat(err()).contains("skipped Countries");
    }

    @Test
    void showsTheErrorOfOneRestoreWhileItWaitsForAnother() {
        script.put(
                "DescribeRestore",
                request ->
                        restores.get(target(request))
                                + (err().contains("disk full")
                                        ? " state:COMPLETED"
                                        : target(request).equals("Orders")
                                                ? " state:RUNNING error:'disk full'"
                                                : " state:RUNNING"));

        assertThat(run("backup restore --all")).isZero();
        assertThat(err()).containsOnlyOnce("disk full");
    }

    @ParameterizedTest
    @CsvSource({"CREATING, AVAILABLE, 0", "FAILED, FAILED, 1"})
    void showsTheErrorOfOneBackupWhileItWaitsForAnother(String failing, String last, int status) {
        respond("CreateBackup", "backups{id:'A' state:CREATING} backups{id:'B' state:CREATING}");
        script.put(
                "DescribeBackup",
                request -> {
                    String id = ((DescribeBackupRequest) request).getId();
                    boolean isShown = err().contains("disk full");
                    return "id:'%s' table{name:'%s'} state:".formatted(id, id)
                            + (id.equals("A")
                                    ? (isShown ? "AVAILABLE" : "CREATING")
                                    : (isShown ? last : failing + " error:'disk full'"));
                });

        assertThat(run("backup create A B")).isEqualTo(status);
    }

    @Test
    void showsWhyABackupFailsAndWaitsUntilTheTimeLimit() {
        respond("CreateBackup", "backups{id:'A' state:CREATING}");
        respond("DescribeBackup", "id:'A' state:CREATING error:'mount its volume'");

        assertThat(run("backup create A --time-limit 2")).isEqualTo(4);
        assertThat(err()).contains("mount its volume", "error: a backup did not finish");
    }

    @Test
    void showsTheErrorOfAnyRegionWhileAReplicaIsRemoved() {
        String failing =
                "replicas{region:'eu' state:DELETING local:true}"
                        + " replicas{region:'us' state:ACTIVE error:'us is unreachable'}";
        respond("RemoveReplica", failing);
        script.put("ListReplicas", _ -> err().contains("us is unreachable") ? "" : failing);

        assertThat(run("table replica remove Orders eu --time-limit 20")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "ada --value :s=void, does not use :s",
        "--all-items --name #s=Stage, does not use #s",
        "--filter Stage=:st --value :st=void --value :s=x, does not use :s",
        "ada --between 1 9 --between 2 3, one condition on the sort key"
    })
    void bulkDeleteIgnoresNoPartOfItsSelection(String selection, String error) {
        assertThat(run("bulk delete Orders " + selection)).isEqualTo(2);
        assertThat(err()).contains(error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--all-items | pass one of --at",
                "--at 5m | pass a partition key",
                "--at latest --all-items | needs an earlier time",
                "--at 5m --all-items --index other | cannot select through an index",
                "--undo 1 ada | neither a selection",
                "--undo 1 --dry-run | nor --dry-run"
            })
    void rewindIgnoresNoArgument(String arguments, String error) {
        assertThat(run("table rewind Orders " + arguments)).isEqualTo(2);
        assertThat(err()).contains(error);
    }

    private String restore(RestoreTableRequest request) {
        String table = request.getTargetTable();
        long timeMs =
                request.getSource().hasTimeMs()
                        ? request.getSource().getTimeMs()
                        : START_MS + 10_000;
        restores.put(
                table,
                "table{name:'%s'} source{table:'%s' time_ms:%d}".formatted(table, table, timeMs));
        return restores.get(table) + " state:RUNNING";
    }

    private static String target(Object request) {
        return ((DescribeRestoreRequest) request).getTargetTable();
    }

    private void respond(String method, String response) {
        script.put(method, _ -> response);
    }

    private int run(String line) {
        return Kvasir.run(
                Screen.plain(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8)),
                (line + " -e localhost:" + router.getPort()).split(" ", -1));
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
