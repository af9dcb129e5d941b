package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.ratis.TestCluster.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LowDiskFollowerIT {
    @TempDir Path root;

    private volatile Node low;

    private RatisConfig withDisk(RatisConfig config) {
        return config.withDisk(() ->
                low != null && low.id.equals(config.self()) ? DiskPressure.LOW : DiskPressure.NONE);
    }

    @Test
    void fallsBehindUntilTheQuorumNeedsIt() {
        try (TestCluster cluster = TestCluster.of(3, root, this::withDisk)) {
            cluster.write("one");
            low = cluster.except(cluster.leader()).getFirst();
            await().atMost(LONG).until(() -> cluster.leader().log.hasFullFollower());
            await().atMost(LONG)
                    .until(() -> {
                        cluster.writeLarge("a", 1, 500_000);
                        return cluster.leader().state.texts().size() - low.state.texts().size() > 8;
                    });

            cluster.leader().stop();
            cluster.write("two");

            cluster.awaitTexts(low, cluster.leader().state.texts());
            assertThat(low.state.installs).isEmpty();
        }
    }
}
