package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Query;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests of file imports into tables with secondary indexes.
@ExtendWith(Cluster.class)
class ImportIndexIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final RunningCluster cluster;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    ImportIndexIT(RunningCluster cluster) {
        this.cluster = cluster;
    }

    private int run(String... arguments) {
        PrintStream print = new PrintStream(output, true, StandardCharsets.UTF_8);
        return Kvasir.run(Screen.plain(print, print), arguments);
    }

    @Test
    void createsTableWithIndexesAndRejectsInvalidIndexKeys() throws Exception {
        Path file = directory.resolve("members.csv");
        Files.writeString(
                file, "id,mail,year\n1,a@x,1990\n2,,1991\n3," + "m".repeat(2049) + ",1992\n");
        String[] command = {
            "import",
            "-e",
            cluster.endpoint(),
            "-t",
            "members",
            "-p",
            "id",
            "-i",
            "by-mail=mail",
            "-i",
            "by-year=year:N",
            file.toString()
        };

        assertThat(run(command)).as(output.toString(StandardCharsets.UTF_8)).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("imported 2 items", "line 4", "Size limit exceeded for Index Key mail");

        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            Query byYear = Query.of("members", "year", AttributeValue.of(1991)).index("by-year");
            await().atMost(WAIT)
                    .until(() ->
                            client.query(byYear).items().stream()
                                    .anyMatch(
                                            item -> AttributeValue.of("2").equals(item.get("id"))));
        }
        Files.writeString(file, "id,mail,year\n4,b@x,1993\n");
        assertThat(run(command)).as("the table is there").isZero();
        command[6] = "mail";
        assertThat(run(command)).isEqualTo(2);
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("table 'members' already exists with a different key: id:S");
    }
}
