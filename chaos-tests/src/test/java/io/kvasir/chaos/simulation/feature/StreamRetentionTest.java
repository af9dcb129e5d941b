package io.kvasir.chaos.simulation.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.node.store.Space;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StreamRetentionTest {
    private static final int CHANGES = 20;
    private static final Duration LATER = Duration.ofDays(2);

    private final QuietTable run = new QuietTable(Feature.STREAM);

    @BeforeEach
    void write() {
        for (int i = 0; i < CHANGES; i++) {
            run.write(i, 0);
            run.runFor(Duration.ofMillis(100));
        }
    }

    @Test
    void eachReplicaKeepsOnlyLastExpiredChange() {
        assertThat(recorded()).hasSize(3).allMatch(count -> count > CHANGES / 2);

        run.clocks.skip(LATER);
        run.runFor(FeatureRun.REST);

        assertThat(recorded()).containsExactly(1, 1, 1);
    }

    @Test
    void clusterTimeThatIsAheadOfTheMachinesExpiresNoChange() {
        List<Integer> before = recorded();

        run.nodes().names.forEach(node -> run.clocks.skew(node, (int) LATER.toMillis()));
        run.runFor(FeatureRun.REST);

        assertThat(recorded()).isEqualTo(before).allMatch(count -> count > CHANGES / 2);
    }

    private List<Integer> recorded() {
        return run.nodes().names.stream()
                .map(name -> run.nodes().replica(name).orElseThrow())
                .map(replica -> ClusterScenario.records(replica, Space.CHANGE.all()).size())
                .toList();
    }
}
