package io.kvasir.control.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.AutoScaling;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.KeyspaceUse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacitySharesTest {
    private static final TableName NAME = new TableName("Orders");
    private static final Capacity PROVISIONED = new Capacity.Provisioned(100, 7);

    private ClusterState state = ClusterState.EMPTY;
    private CapacityShares shares = new CapacityShares(Enforcement.ALL);
    private int keyspace;
    private long nanos;

    private void run(Command command) {
        state =
                state.apply(
                        state.lastEntry().next(1), Evaluator.evaluate(state, command).records());
    }

    private void create(TableChange.Builder settings) {
        run(new Command.RaiseLevel(Level.OF_BUILD, new ClusterId(7)));
        run(
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("id", KeyType.S),
                        settings.build().appliedTo(TableSettings.DEFAULT),
                        List.of(),
                        Optional.empty(),
                        "id",
                        "",
                        Instant.EPOCH));
        keyspace = table().keyspace().value();
    }

    private Table table() {
        return state.table(NAME).orElseThrow().table();
    }

    private KeyspaceShares report(String node, double reads) {
        KeyspaceUse.Builder use = KeyspaceUse.newBuilder().setKeyspace(keyspace);
        use.getReadBuilder().setDemand(reads).setConsumed(reads);
        return shares.allocate(state, new NodeId(node), List.of(use.build()), nanos).getFirst();
    }

    private Capacity shown() {
        return shares.scaled(table(), nanos).settings().capacity();
    }

    @ParameterizedTest
    @CsvSource({
        "OFF, '', false, false", "OFF, '', true, false", "MAXIMUMS, '', false, true",
                "MAXIMUMS, '', true, false",
        "ALL, '', true, true", "OFF, all, true, true", "OFF, maximums, false, true",
                "ALL, off, false, false",
        "OFF, invalid, true, false", "ALL, invalid, true, true"
    })
    void tagOverridesTheClusterSetting(
            Enforcement cluster, String tag, boolean provisioned, boolean enforced) {
        shares = new CapacityShares(cluster);
        create(
                TableChange.builder()
                        .capacity(provisioned ? PROVISIONED : new Capacity.OnDemand(100, 0))
                        .putTags(tag.isEmpty() ? Map.of() : Map.of(Enforcement.TAG, tag)));

        KeyspaceShares share = report("a", 1);

        assertThat(share.getRead().getEnforced()).isEqualTo(enforced);
        assertThat(share.getRead().getProvisioned()).isEqualTo(provisioned);
        assertThat(share.hasWrite()).isEqualTo(provisioned);
    }

    @Test
    void shareOfSilentNodeGoesToTheOthers() {
        create(TableChange.builder().capacity(PROVISIONED));
        assertThat(report("a", 500).getRead().getRate()).isEqualTo(100);
        assertThat(report("b", 500).getRead().getRate()).isEqualTo(100 * CapacityShares.SHARE_MIN);

        nanos += CapacityShares.CLAIM_TIMEOUT.toNanos() + 1;

        assertThat(report("b", 500).getRead().getRate()).isEqualTo(100);
    }

    @Test
    void deletedTableLosesItsName() {
        create(TableChange.builder());
        assertThat(report("a", 1).getTable()).isEqualTo("Orders");
        run(new Command.DeleteTable(NAME, Instant.EPOCH));
        assertThat(report("a", 1).getTable()).isEmpty();
    }

    @Test
    void autoScalingEnforcesTheMaximumAndShowsUseDividedByTarget() {
        create(
                TableChange.builder()
                        .capacity(PROVISIONED)
                        .throughput(
                                ThroughputChange.ofTable()
                                        .withReadScaling(new AutoScaling(10, 1000, 50))));
        assertThat(shown()).isEqualTo(new Capacity.Provisioned(10, 7));

        assertThat(report("a", 30).getRead().getLimit()).isEqualTo(1000);
        assertThat(report("b", 40).getWrite().getLimit()).isEqualTo(7);
        assertThat(shown()).isEqualTo(new Capacity.Provisioned(140, 7));

        report("a", 900);
        assertThat(shown()).isEqualTo(new Capacity.Provisioned(1000, 7));
        nanos += CapacityShares.CLAIM_TIMEOUT.toNanos() + 1;
        assertThat(shown()).isEqualTo(new Capacity.Provisioned(10, 7));
    }
}
