package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RewindClientIT {

    @Test
    @Tag("soak")
    void reportsAForeignItemAndNothingElse(@TempDir Path directory) throws Exception {
        Recorder recorder = new Recorder();
        try (RunningCluster cluster = RunningCluster.startNew(directory);
                KvasirClient client =
                        KvasirClient.builder()
                                .endpoints(List.of(cluster.endpoint()))
                                .timeout(Duration.ofMinutes(1))
                                .build();
                RewindClient toTime =
                        new RewindClient(
                                "time", true, client, new Seed(1).random("time"), recorder);
                RewindClient toBackup =
                        new RewindClient(
                                "backup", false, client, new Seed(1).random("backup"), recorder)) {
            client.createTable("time", ItemPlace.SCHEMA);
            client.createTable("backup", ItemPlace.SCHEMA);
            client.put(PutItem.into("backup", new ItemPlace("backup", "foreign").holding("other")));
            toTime.start();
            toBackup.start();
            toTime.finish();
            toBackup.finish();
        }
        assertThat(recorder.compared().get(RewindClient.CHECKER).wrong())
                .isNotEmpty()
                .allMatch(each -> each.contains("foreign"));
    }
}
