package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.health.StopWaits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 0 leads the only partition.
class SafeToStopTest {
    private final SmallCluster cluster = new SmallCluster();
    private final StopWaits waits = new StopWaits();

    @BeforeEach
    void place() {
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(0, 1, 2)));
    }

    @Test
    void onlyTheFullNodeMayStop() {
        cluster.fillDisk(2);

        assertThat(remaining(2, 0)).isEmpty();
        assertThatThrownBy(() -> remaining(1, 0)).hasMessageContaining("nearly full on node n2");
    }

    @Test
    void leaderGetsAReasonIfAllDisksAreFull() {
        IntStream.range(0, 3).forEach(cluster::fillDisk);

        assertThatThrownBy(() -> remaining(0, 0)).hasMessageContaining("enlarge them");
    }

    @Test
    void corruptReplicaIsNoPartOfTheQuorum() {
        cluster.corrupt(2);

        assertThatThrownBy(() -> remaining(1, 0)).hasMessageContaining("no quorum, since node n2");
    }

    @Test
    void waitsForANewLeaderToReportItsMembers() {
        cluster.members();

        assertThat(remaining(1, 0)).isPresent();
    }

    @Test
    void countsAReplicaThatIsAboutToJoin() {
        cluster.members(0, 1, 2);
        cluster.silence(2);
        assertThat(remaining(3, 0)).isEmpty();

        cluster.assign(0, 1, 3);
        assertThatThrownBy(() -> remaining(3, 0)).hasMessageContaining("no quorum");
    }

    @Test
    void waitEndsWhenAnotherNodeFails() {
        assertThat(remaining(0, 0)).contains("leaderships to move: 1");
        cluster.silence(2);

        assertThatThrownBy(() -> remaining(0, 1))
                .hasMessageContainingAll("node n2", "end-maintenance n0");
    }

    @Test
    void waitEndsAMinuteAfterItsLastProgress() {
        cluster.lag(2);
        assertThat(remaining(0, 0)).isPresent();
        cluster.lag();
        assertThat(remaining(0, 50)).isPresent();
        assertThat(remaining(0, 100)).isPresent();

        assertThatThrownBy(() -> remaining(0, 120)).hasMessageContaining("no node has taken");
    }

    private Optional<String> remaining(int node, int second) {
        return waits.remaining(
                cluster.snapshotAfter(Duration.ofSeconds(second)), cluster.node(node));
    }
}
