package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.MergeLimits;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.split.MergePlanner;
import io.kvasir.control.placement.split.SplitPlanner;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TableSize;
import io.kvasir.model.table.ThroughputSettings;
import io.kvasir.model.table.WarmThroughput;
import io.kvasir.model.table.managed.ManagedState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of pre-splitting on four nodes, with split thresholds of 3,000 reads and 1,000 writes.
class WarmSplitTest {
    private static final TableName NAME = new TableName("Orders");
    private static final ElasticLimits LIMITS =
            new ElasticLimits(
                    true,
                    false,
                    1L << 40,
                    3_000,
                    1_000,
                    Duration.ofSeconds(20),
                    Duration.ofMinutes(5),
                    8,
                    new MergeLimits(true, 1 << 20, Duration.ofMinutes(1)));

    private final SmallCluster cluster = new SmallCluster();

    private KeyspaceId create(WarmThroughput warm) {
        return create(warm, ManagedState.NONE);
    }

    private KeyspaceId create(WarmThroughput warm, ManagedState managed) {
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.submit(new Command.RaiseLevel(Level.OF_BUILD, new ClusterId(7)));
        cluster.submit(
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("id", KeyType.S),
                        TableSettings.DEFAULT.withThroughput(ThroughputSettings.DEFAULT.with(warm)),
                        List.of(),
                        Optional.empty(),
                        "id",
                        "",
                        Instant.EPOCH,
                        managed));
        return cluster.state().table(NAME).orElseThrow().table().keyspace();
    }

    private void splitUntilStable() {
        for (int round = 0; round < 10; round++) {
            Plan.Draft draft = new Plan.Draft(64);
            SplitPlanner.plan(Overview.of(cluster.snapshot()), LIMITS, 1L << 40, draft);
            draft.finish()
                    .actions()
                    .forEach(action -> split((Command.SplitPartition) action.command()));
        }
    }

    private void split(Command.SplitPartition split) {
        PartitionEntry parent = cluster.state().partition(split.partition()).orElseThrow();
        cluster.submit(split);
        KeyRange left = new KeyRange(parent.range().start(), split.at().orElseThrow());
        cluster.submit(
                new Command.FinishSplit(parent.id(), parent.epoch().next(), left, Instant.EPOCH));
    }

    private List<Bytes> boundaries(KeyspaceId keyspace) {
        return cluster.state().overlapping(GlobalKey.keyspaceRange(keyspace)).stream()
                .skip(1)
                .map(entry -> entry.range().start())
                .toList();
    }

    /// The boundaries that the next plan would merge away.
    private List<Bytes> merged() {
        Plan.Draft draft = new Plan.Draft(64);
        MergePlanner.plan(
                Overview.of(cluster.snapshot()), new PlacementLimits(3, 3, 0, 64, LIMITS), draft);
        return draft.finish().actions().stream()
                .map(PlannedCommand::command)
                .map(command -> ((Command.MergePartitions) command).right())
                .map(id -> cluster.state().partition(id).orElseThrow().range().start())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1", "3000, 1000, 1", "3001, 0, 2", "4000, 2500, 3", "0, 1000000, 4"})
    void splitsAtEvenHashesIntoAtMostOnePartitionPerNode(long reads, long writes, int parts) {
        KeyspaceId keyspace = create(new WarmThroughput(reads, writes));

        splitUntilStable();

        assertThat(boundaries(keyspace))
                .isEqualTo(
                        IntStream.range(1, parts)
                                .mapToObj(i -> GlobalKey.segmentRange(keyspace, i, parts).start())
                                .toList());
    }

    @Test
    void mergesKeepThePartitionsUntilTheTableIsDeleted() {
        KeyspaceId keyspace = create(new WarmThroughput(0, 4000));
        splitUntilStable();
        Bytes beyond = Bytes.ofOwned(new byte[] {-1});
        var last = cluster.state().overlapping(new KeyRange(beyond, null)).getFirst().id();
        split(new Command.SplitPartition(last, Optional.of(beyond), false, "", Instant.EPOCH));

        assertThat(merged()).containsExactly(beyond);
        cluster.submit(new Command.DeleteTable(NAME, Instant.EPOCH));
        assertThat(merged()).containsExactly(boundaries(keyspace).getFirst());
    }

    @Test
    void largeFillGetsOnePartitionPerNode() {
        KeyspaceId keyspace = create(new WarmThroughput(0, 0), ManagedState.NONE.withFill("job"));
        cluster.report(keyspace, new TableSize(1, 1 << 20));
        splitUntilStable();
        assertThat(boundaries(keyspace)).isEmpty();

        cluster.report(keyspace, new TableSize(1, 16 << 20));
        splitUntilStable();
        assertThat(boundaries(keyspace)).hasSize(3);
    }
}
