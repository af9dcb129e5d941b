package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HungDiskRepairTest {
    @Test
    void replacesNodeWhoseDiskHangsForRepairAfterAlthoughItSendsHeartbeats() {
        SmallCluster cluster = new SmallCluster();
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.lag(2);

        cluster.slow(2, Duration.ofMinutes(4));
        cluster.submit(cluster.plan(64));
        assertThat(cluster.first().replicas()).isEqualTo(cluster.replicas(0, 1, 2));

        cluster.slow(2, Duration.ofMinutes(6));
        cluster.submit(cluster.plan(64));
        assertThat(cluster.first().replicas()).isEqualTo(cluster.replicas(0, 1, 3));
    }
}
