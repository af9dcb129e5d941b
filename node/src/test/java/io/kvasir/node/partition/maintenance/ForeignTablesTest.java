package io.kvasir.node.partition.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.stream.StreamRule;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ForeignTablesTest {
    private static final KeyspaceId LEFT = new KeyspaceId(0x10000000);
    private static final KeyspaceId SHARED = new KeyspaceId(0x7FFFFFFF);
    private static final KeyspaceId RIGHT = new KeyspaceId(0x90000000);
    private static final KeyspaceId DROPPED = new KeyspaceId(0xFFFFFFFF);
    private static final PartitionId CHILD = new PartitionId(7);

    private final MemoryReplica parent = new MemoryReplica(3, KeyRange.ALL);

    @BeforeEach
    void split() {
        for (KeyspaceId table : List.of(LEFT, SHARED, RIGHT)) {
            parent.log(Maintenance.setRules(parent.state, table, rules("k")));
        }
        parent.log(Maintenance.dropKeyspace(parent.state, DROPPED));
        parent.log(
                Splits.split(
                        parent.state,
                        Epoch.FIRST,
                        Bytes.ofHex("7fffffff80"),
                        CHILD,
                        MemoryReplica.PEERS));
    }

    private static TableRules rules(String key) {
        StreamRule stream = new StreamRule(1, StreamView.KEYS_ONLY, 24, false, List.of());
        return new TableRules(1, Optional.empty(), List.of(), List.of(key))
                .with(new TableStreams(List.of(stream), 0));
    }

    private MemoryReplica child() {
        return parent.child(parent.reloaded().splits().get(CHILD));
    }

    private static void prune(MemoryReplica replica) {
        replica.log(ForeignTables.prune(replica.state, List.of(LEFT, SHARED, RIGHT, DROPPED)));
        assertThat(replica.reloaded().tables()).isEqualTo(replica.state.tables());
    }

    private void merge(MemoryReplica right) {
        parent.log(Merges.begin(parent.state, parent.state.epoch(), CHILD, right.state.range(), 1));
        parent.log(Merges.finish(parent.state, 1, 0, right.state, Map.of(), parent.store::get));
        assertThat(parent.state.range()).isEqualTo(KeyRange.ALL);
    }

    @Test
    void eachHalfKeepsOnlyItsTablesAndAMergeReunitesThem() {
        KnownTables before = parent.state.tables();
        MemoryReplica child = child();
        prune(parent);
        prune(child);
        assertThat(ForeignTables.known(parent.state))
                .containsExactlyInAnyOrder(LEFT.value(), SHARED.value());
        assertThat(ForeignTables.known(child.state))
                .containsExactlyInAnyOrder(SHARED.value(), RIGHT.value(), DROPPED.value());

        merge(child);
        prune(parent);
        assertThat(parent.state.tables()).isEqualTo(before);
    }

    @Test
    void replicaThatSeedsTheChildAfterThePruningSeedsTheSameChild() {
        MemoryReplica early = child();
        prune(parent);
        assertThat(child().store).isEqualTo(early.store);

        // Assignments from before the split.
        parent.log(Maintenance.dropKeyspace(parent.state, RIGHT));
        parent.log(Maintenance.dropKeyspace(parent.state, DROPPED));
        assertThat(child().store).isEqualTo(early.store);
        prune(parent);
        assertThat(child().store).isEqualTo(early.store);
    }

    @Test
    void recoveryFromTheParentGetsThePrunedTablesBack() {
        KnownTables before = parent.state.tables();
        prune(parent);
        parent.write(ForeignTables.restore(parent.reloaded()));
        assertThat(parent.reloaded().tables()).isEqualTo(before);
    }

    @Test
    void prunesRulesOfADroppedTableThatAMergeBroughtBack() {
        MemoryReplica child = child();
        child.log(Maintenance.dropKeyspace(child.state, RIGHT));
        merge(child);
        prune(parent);
        assertThat(parent.state.tables().rules(RIGHT)).isEmpty();
        assertThat(parent.state.isDropped(RIGHT)).isTrue();
    }

    @Test
    void mergeIgnoresTheTrimPointOfAForeignCopy() {
        MemoryReplica child = child();
        TableRules stale = parent.state.tables().rules(RIGHT).orElseThrow();
        parent.log(List.of(stale.with(stale.streams().withoutChangesBelow(5)).mutation(RIGHT)));
        merge(child);
        assertThat(parent.state.tables().rules(RIGHT).orElseThrow().streams().trimmed()).isZero();
    }

    @Test
    void detectsRulesThatAreTooLargeForAMerge() {
        MemoryReplica child = child();
        for (int i = 1; i <= 4; i++) {
            assertThat(Merges.fitsOneEntry(parent.state, child.state)).isTrue();
            child.log(
                    Maintenance.setRules(
                            child.state,
                            new KeyspaceId(RIGHT.value() + i),
                            rules("k".repeat(1 << 20))));
        }
        assertThat(Merges.fitsOneEntry(parent.state, child.state)).isFalse();
    }

    /// A copy of all tables for each one would allocate a hundred times as much.
    @Test
    void loadsTenTimesTheTablesWithAboutTenTimesTheMemory() {
        assertThat(bytesToLoad(5000)).isLessThan(25 * bytesToLoad(500));
    }

    private static long bytesToLoad(int tables) {
        MemoryReplica replica = new MemoryReplica(3, KeyRange.ALL);
        for (int i = 0; i < tables; i++) {
            replica.write(List.of(rules("k").mutation(KeyspaceId.ofCounter(i))));
        }
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(replica.reloaded().tables().rules()).hasSize(tables);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
