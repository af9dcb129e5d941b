package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.RunningCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// Tests of the stream options of `kvasir table` against the shared cluster.
@ExtendWith(Cluster.class)
class StreamCommandIT {
    private static final String TABLE = "tapped";

    private final RunningCluster cluster;

    StreamCommandIT(RunningCluster cluster) {
        this.cluster = cluster;
    }

    /// @return the exit status and all output
    private String run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(out, true, StandardCharsets.UTF_8);
        String[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--endpoint=" + cluster.endpoint();
        return Kvasir.run(Screen.plain(both, both), all)
                + ": "
                + out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void enablesAndDisablesStreamsAndSetsRetention(DynamoDbClient client) {
        assertThat(
                        run(
                                "table",
                                "create",
                                TABLE,
                                "-p=id",
                                "--stream=NEW_IMAGE",
                                "--stream-retention=48"))
                .startsWith("0: ")
                .contains("NEW_IMAGE (enabled, kept for 48 h)");
        assertThat(run("table", "stream", TABLE, "--retention=72"))
                .startsWith("2: ")
                .contains("stream retention requires a stream view type");
        assertThat(run("table", "stream", TABLE, "NEW_IMAGE", "--retention=721"))
                .startsWith("2: ")
                .contains("retention_hours of a stream is 721; it must be 1 to 720");
        assertThat(run("table", "stream", TABLE, "NEW_IMAGE", "--retention=720"))
                .contains("kept for 720 h");
        assertThat(run("table", "stream", TABLE, "NEW_IMAGE")).contains("kept for 720 h");
        assertThat(run("table", "stream", TABLE, "KEYS_ONLY"))
                .startsWith("2: ")
                .contains("Table already has an enabled stream: TableName: tapped");
        assertThat(run("table", "stream", TABLE)).contains("NEW_IMAGE (disabled", "readable until");
        assertThat(run("table", "stream", TABLE, "KEYS_ONLY"))
                .contains("NEW_IMAGE (disabled", "KEYS_ONLY (enabled");
        client.deleteTable(request -> request.tableName(TABLE));
    }
}
