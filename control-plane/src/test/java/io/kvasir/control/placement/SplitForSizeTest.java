package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.placement.plan.ElasticLimits;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Tests of the partition count and balance that splits for size produce. To print all sizes:
/// `-Dkvasir.simulation.sizes=true`.
class SplitForSizeTest {
    private static final double GB = 1L << 30;
    private static final double TB = 1L << 40;

    /// More does not fit.
    private static final double OF_ONE_NODE_MAX = 40 * TB;

    private static final long UNBOUNDED = Long.MAX_VALUE;

    /// The default `copy-rate`.
    private static final double BYTES_PER_SECOND = 64 << 20;

    @Test
    void splitsAnOversizedPartitionGraduallyDownToTheDefaultBound() {
        GrowingData data = new GrowingData(3, ElasticLimits.DEFAULT.splitBytes());

        data.growTo(TB, 30);
        assertThat(data.partitions()).isEqualTo(2);
        data.growTo(TB, 90);
        assertThat(data.partitions()).isEqualTo(4);
        assertThat(data.largest()).isEqualTo(TB / 4);

        data.growTo(TB);
        assertThat(data.largest()).isEqualTo(8 * GB);
    }

    @Test
    void doesNotSplitBelowTheBoundIfEveryNodeHoldsAllData() {
        GrowingData data = new GrowingData(3, UNBOUNDED);
        data.growTo(10 * TB);
        assertThat(data.partitions()).isOne();
    }

    @Test
    void honoursSplitSizeSetting() {
        GrowingData data = new GrowingData(3, (long) (10 * GB));
        data.growTo(35 * GB);
        assertThat(data.partitions()).isEqualTo(4);
    }

    @Test
    void largerClusterSplitsEnoughToBalanceDisks() {
        GrowingData data = new GrowingData(20, UNBOUNDED);
        data.growTo(8 * GB);
        assertThat(data.partitions()).as("what is quickly copied whole").isOne();
        data.growTo(5 * TB);
        assertThat(data.partitions()).isBetween(20 * 16 / 3, 20 * 32 / 3);
        assertThat(data.fullest()).isLessThan(1.15);
    }

    @Test
    void smallClusterBalancesDisks() {
        GrowingData data = new GrowingData(4, UNBOUNDED);
        data.growTo(TB);
        assertThat(data.fullest()).isLessThan(1.05);
    }

    @Test
    @Tag("long")
    void aLostNodeIsRebuiltByManyOthers() {
        GrowingData data = new GrowingData(20, UNBOUNDED);
        data.growTo(100 * TB);
        // It held 15 TB, which take a single node three days.
        assertThat(data.rebuilding(BYTES_PER_SECOND)).isLessThan(Duration.ofHours(6));
    }

    @Test
    @EnabledIfSystemProperty(named = "kvasir.simulation.sizes", matches = "true")
    void all() {
        System.out.println("| nodes | data | partitions | fullest node | lost node rebuilt |");
        System.out.println("|--:|--:|--:|--:|--:|");
        for (int nodes : new int[] {3, 10, 100, 1_000, 10_000}) {
            for (double size : new double[] {10 * GB, TB, 100 * TB, 1024 * TB}) {
                if (size * 3 / nodes > OF_ONE_NODE_MAX) {
                    break;
                }
                GrowingData data = new GrowingData(nodes, UNBOUNDED);
                data.growTo(size);
                System.out.printf(
                        Locale.ROOT,
                        "| %,d | %,.0f GB | %,d | %.2f | %s |%n",
                        nodes,
                        size / GB,
                        data.partitions(),
                        data.fullest(),
                        nodes == 3
                                ? "once it is back"
                                : data.rebuilding(BYTES_PER_SECOND).toMinutes() + " min");
            }
        }
    }
}
