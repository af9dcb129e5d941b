package io.kvasir.chaos.simulation.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedIndexPartitions.Pace;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Index;
import io.kvasir.node.feed.IndexBarriers;
import io.kvasir.node.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A global index whose partitions are slow or silent, or whose backfill competes with writes.
@Tag("long")
class IndexLoadIT {
    private static final int KEYS = 40;

    /// Keeps the changes from fitting into one turn of a feed.
    private static final int PADDING_CHARS = 100_000;

    private static final Duration PAUSE_MAX = Duration.ofMillis(40);
    private static final Duration STEADY = Duration.ofMillis(2);

    private final QuietTable run = new QuietTable();
    private final Index index = run.table.fullIndex;
    private final Bytes middle = GlobalKey.itemCollection(index.keyspace(), Bytes.utf8("group1"));
    private final Predicate<Bytes> second = key -> key.compareTo(middle) >= 0;
    private boolean isWriting = true;

    @Test
    void unresponsiveIndexPartitionDoesNotBlockOthers() {
        writeWhileSecondPartitionIs(Pace.SILENT, FeatureRun.REST);
        run.runFor(Duration.ofSeconds(2));

        assertThat(differences(second.negate())).isEmpty();
        assertThat(differences(second)).isNotEmpty();

        run.feeds.setPaces(_ -> Pace.USUAL);
        run.runFor(FeatureRun.REST);
        assertThat(differences(_ -> true)).isEmpty();
    }

    @Test
    void slowIndexAppliesBackpressureToWrites() {
        writeWhileSecondPartitionIs(Pace.SLOW, Duration.ofMinutes(1));

        assertThat(run.throttled)
                .isNotEmpty()
                .allSatisfy(
                        message -> assertThat(message).contains("index2", "s behind its table"));
        assertThat(run.nowMs() - run.feeds.behindSinceMs().orElse(run.nowMs())).isLessThan(20_000);
        run.runFor(Duration.ofSeconds(30));
        assertThat(differences(_ -> true)).isEmpty();
    }

    @Test
    void distantIndexServesStrongReadsDuringWrites() {
        run.add(index);
        long roundTripNanos = Duration.ofMillis(100).toNanos();
        run.nodes().onEachNode(node -> node.pacer().onRoundTrip(roundTripNanos));
        run.feeds.setPaces(_ -> Pace.SLOW);
        run.every(PAUSE_MAX, () -> run.write(run.random().nextInt(KEYS), 0));
        run.runFor(Duration.ofSeconds(2));

        Replica leader = run.controlPlane().serving().getFirst();
        var written =
                new IndexBarriers.Requirement(
                        run.table.keyspace,
                        index.keyspace(),
                        leader.state().epoch(),
                        leader.state().hybridTime());
        var passed = run.feeds.barriers(leader).pass(leader, written, Long.MAX_VALUE / 2);
        run.runFor(Duration.ofSeconds(5));

        assertThat(passed).isCompletedWithValue(true);
    }

    private void writeWhileSecondPartitionIs(Pace pace, Duration time) {
        run.add(index);
        run.controlPlane().split(middle);
        run.runFor(Duration.ofSeconds(1));
        run.feeds.setPaces(key -> second.test(key) ? pace : Pace.USUAL);
        run.repeat(
                PAUSE_MAX,
                () -> isWriting,
                () -> run.write(run.random().nextInt(KEYS), PADDING_CHARS));
        run.runFor(time);
        isWriting = false;
    }

    private List<String> differences(Predicate<Bytes> selected) {
        return new StoredData(run, run.table).differences(index, selected);
    }

    /// The backfill's smallest share of the time is a quarter.
    @Test
    void backfillYieldsToSlowWritersWithoutStarving() {
        Duration besideFast = backfill(Duration.ofMillis(1));
        Duration besideSlow = backfill(Duration.ofMillis(20));

        assertThat(besideSlow).isBetween(besideFast.multipliedBy(2), besideFast.multipliedBy(8));
    }

    @Test
    void backfillTakesLargerStepsWithoutClients() {
        assertThat(backfill(null)).isLessThan(backfill(Duration.ofMillis(1)).dividedBy(2));
    }

    @Test
    void backfillBesideClientsTakesLargerStepsBetweenDistantNodes() {
        Duration fast = Duration.ofMillis(1);
        assertThat(backfill(fast, Duration.ofMillis(40))).isLessThan(backfill(fast).dividedBy(2));
    }

    private static Duration backfill(Duration latency) {
        return backfill(latency, Duration.ZERO);
    }

    /// @param latency that the nodes report for the concurrent writes; null if they report none
    /// @param roundTrip that the nodes report; the simulated network stays as it is
    private static Duration backfill(Duration latency, Duration roundTrip) {
        QuietTable run = new QuietTable();
        run.nodes().onEachNode(node -> node.pacer().onRoundTrip(roundTrip.toNanos()));
        run.add(run.table.keysOnlyIndex);
        for (int i = 0; i < 4_000; i++) {
            run.write(i, 0);
            run.runFor(STEADY);
        }
        run.runFor(Duration.ofSeconds(1));
        run.every(STEADY, () -> run.write(run.random().nextInt(KEYS), 0));
        if (latency != null) {
            long nanos = latency.toNanos();
            run.every(STEADY, () -> run.nodes().onEachNode(node -> node.pacer().observe(nanos)));
        }
        run.table.add(run.table.fullIndex);
        Replica leader = run.controlPlane().serving().getFirst();
        ScriptedControlPlane.proposeRules(leader, run.table.keyspace, run.table.rules());
        long start = run.simulation().nanoTime();
        run.await(() -> run.isSettled(run.table), "the index is not backfilled");
        return Duration.ofNanos(run.simulation().nanoTime() - start);
    }
}
