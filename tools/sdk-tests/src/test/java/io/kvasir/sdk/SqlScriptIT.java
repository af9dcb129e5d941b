package io.kvasir.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.Kvasir;
import io.kvasir.launcher.RunningCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// Tests of `kvasir sql` with piped standard input, against the shared cluster.
@ExtendWith(Cluster.class)
@Timeout(300)
class SqlScriptIT {
    private final RunningCluster cluster;

    SqlScriptIT(RunningCluster cluster) {
        this.cluster = cluster;
    }

    /// @return the exit status and all output
    private String run(String input) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Kvasir.class.getName(),
                                "sql",
                                "--strong",
                                "--json",
                                "--limit=1",
                                "--endpoint=" + cluster.endpoint())
                        .redirectErrorStream(true)
                        .start();
        try {
            process.getOutputStream().write(input.getBytes(UTF_8));
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return process.waitFor() + ": " + output;
        } finally {
            process.destroy();
        }
    }

    @Test
    void printsAllPagesAndStopsAtTheFirstFailure(DynamoDbClient client) throws Exception {
        String script =
                """
                INSERT INTO "TABLE" VALUE {'id': 'a', 'at': 1, 'v': 'one;'};
                INSERT INTO "TABLE" VALUE {'id': 'a', 'at': 2, 'v': 'two'};
                SELECT v FROM "TABLE"
                 WHERE id = 'a';
                INSERT INTO "TABLE" VALUE {'id': 'a', 'at': 1};
                SELECT id FROM "TABLE" WHERE id = 'a';
                """;

        assertThat(run(script.replace("TABLE", TestTables.textAndNumber(client))))
                .startsWith("3: ")
                .containsSubsequence(
                        "[{\"v\":\"one;\"}]",
                        "[{\"v\":\"two\"}]",
                        "error: ",
                        "Duplicate primary key")
                .doesNotContain("\"id\"");
    }

    @Test
    void rejectsInputWithoutAStatement() throws Exception {
        assertThat(run("-- nothing\n")).startsWith("2: ").contains("no STATEMENT argument");
    }
}
