package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.RegionCoverage;
import io.kvasir.control.state.Command;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.StrongReplica.Status;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegionCoverageTest {
    private static final Table TABLE =
            new Table(
                    new TableName("tab"),
                    "id",
                    new KeyspaceId(0x50000000),
                    KeySchema.of("id", KeyType.S),
                    Table.State.ACTIVE,
                    Instant.EPOCH);

    private final SmallCluster cluster = new SmallCluster();

    /// The table lies in the last partition.
    @BeforeEach
    void place() {
        cluster.addNodes(2, "a");
        cluster.addNodes(2, "b");
        cluster.addNodes(1, "c");
        cluster.place(List.of(List.of(0, 2, 4), List.of(0, 1, 2)));
    }

    private Status status(String region) {
        return new RegionCoverage(cluster.snapshot(), TABLE).of(region);
    }

    @Test
    void regionLacksTheTableUntilItsReplicasAreMembers() {
        assertThat(status("b")).isEqualTo(Status.NONE);
        assertThat(status("c")).isEqualTo(new Status(100, ""));
        assertThat(status("d").missingPercent()).isEqualTo(100);
        assertThat(status("d").error()).contains("region d has no running node");

        ClusterSnapshot before = cluster.snapshot();
        cluster.place(List.of(List.of(0, 2, 4), List.of(0, 2, 4)));
        ClusterSnapshot assigned =
                new ClusterSnapshot(
                        cluster.state(),
                        before.observed(),
                        before.nowNanos(),
                        before.silenceMax(),
                        before.now());
        assertThat(new RegionCoverage(assigned, TABLE).of("c").missingPercent()).isEqualTo(100);
        assertThat(status("c")).isEqualTo(Status.NONE);
    }

    @Test
    void regionThatIsDownKeepsTheTableAndReportsAnError() {
        cluster.silence(2);
        assertThat(status("b").missingPercent()).isZero();
        assertThat(status("b").error()).contains("behind in 1 of 1 partition");

        cluster.silence(3);
        assertThat(status("b").missingPercent()).isZero();
        assertThat(status("b").error()).contains("no running node");
    }

    @Test
    void regionLosesTheTableWithItsDisk() {
        cluster.submit(new Command.RegisterNode(PlannerTest.nodeOf("n2", "s9", "b")));

        assertThat(status("b").missingPercent()).isEqualTo(100);
    }
}
