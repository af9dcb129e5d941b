package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BulkUpdateClientIT {
    private static final String TABLE = "updated";
    private static final Duration WAIT = Duration.ofMinutes(2);

    private final Recorder recorder = new Recorder();

    @Test
    @Tag("soak")
    void jobsOutlastACrashOfTheirRouterAndOnlyAForeignItemIsReported(@TempDir Path directory)
            throws Exception {
        List<ServerProcess> servers = new ArrayList<>();
        try (RunningCluster cluster = RunningCluster.startNew(directory, servers::add);
                KvasirClient client =
                        KvasirClient.builder()
                                .endpoints(List.of(cluster.endpoint()))
                                .timeout(WAIT)
                                .build();
                BulkUpdateClient bulk =
                        new BulkUpdateClient(TABLE, client, new Seed(1).random("test"), recorder)) {
            client.createTable(TABLE, ItemPlace.SCHEMA, List.of(BulkUpdateClient.INDEX));
            client.put(PutItem.into(TABLE, new ItemPlace(TABLE, "foreign").holding("other")));

            bulk.start();
            await().atMost(WAIT)
                    .until(() ->
                            client.bulk().list().stream()
                                            .filter(job ->
                                                    job.getChangedItems() > 0
                                                            && job.getEndTimeMs() == 0)
                                            .count()
                                    == 2);
            for (ServerProcess server : servers) {
                if (server.role() == ServerProcess.Role.ROUTER) {
                    server.kill();
                    server.start();
                }
            }
            bulk.finish();

            assertThat(client.admin().table(TABLE).getTable().getManaged().getBulkUpdatesList())
                    .isEmpty();
            assertThat(client.admin().operations().toString()).containsIgnoringCase("split");
        }

        assertThat(recorder.compared().get(BulkUpdateClient.CHECKER).wrong())
                .singleElement()
                .asString()
                .contains("foreign");
    }
}
