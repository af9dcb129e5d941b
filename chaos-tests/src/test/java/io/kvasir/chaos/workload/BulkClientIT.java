package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.testkit.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BulkClientIT {
    private static final String TABLE = "bulk";

    private final Recorder recorder = new Recorder();

    @Test
    @Tag("soak")
    void bothCheckersReportAForeignItemAndNothingElse(@TempDir Path directory) throws Exception {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        try (RunningCluster cluster =
                        RunningCluster.startNew(
                                Files.createDirectory(directory.resolve("cluster")),
                                server -> {
                                    if (server.role() == ServerProcess.Role.ROUTER) {
                                        server.change("archives", "verify=" + archive.toUri());
                                    }
                                });
                KvasirClient client =
                        KvasirClient.builder()
                                .endpoints(List.of(cluster.endpoint()))
                                .timeout(Duration.ofMinutes(1))
                                .build();
                DynamoDbCaller caller =
                        new DynamoDbCaller(
                                List.of(cluster.dynamoDb().getAuthority()),
                                new Connections(),
                                Duration.ofMinutes(1));
                BulkClient bulk =
                        new BulkClient(
                                TABLE,
                                client,
                                caller,
                                new DirectoryObjectStore(archive),
                                new Seed(1).random("test"),
                                recorder)) {
            client.createTable(TABLE, ItemPlace.SCHEMA);
            client.put(PutItem.into(TABLE, new ItemPlace(TABLE, "foreign").holding("other")));

            bulk.start();
            bulk.finish();
        }

        assertThat(recorder.compared().get("bulk-puts").wrong())
                .singleElement()
                .asString()
                .contains("foreign");
        assertThat(recorder.compared().get("bulk-deletes").wrong())
                .satisfiesExactly(
                        dryRun -> assertThat(dryRun).contains("foreign"),
                        filtered -> assertThat(filtered).contains("foreign"),
                        all -> assertThat(all).contains("should count"));
    }
}
