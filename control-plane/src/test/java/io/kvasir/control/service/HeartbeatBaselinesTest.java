package io.kvasir.control.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyspaceId;
import org.junit.jupiter.api.Test;

class HeartbeatBaselinesTest {
    private static final KeyspaceId PLAIN = KeyspaceId.ofCounter(1);
    private static final KeyspaceId RULED = KeyspaceId.ofCounter(10);

    private final ManyTables cluster = new ManyTables(100, Level.OF_BUILD);

    private long items(KeyspaceId table) {
        return cluster.snapshot().size(table).orElseThrow().items();
    }

    @Test
    void aDeltaChangesOnlyTheTablesThatItNames() {
        var put = cluster.delta();
        ManyTables.count(put, PLAIN, 5);
        cluster.send(put);
        assertThat(items(RULED)).isEqualTo(1);
        assertThat(cluster.snapshot().indexLagMs(RULED, PLAIN)).isPresent();

        var drop = cluster.delta();
        ManyTables.holder(drop, RULED).addOutdatedKeyspaces(RULED.value());
        cluster.send(drop);
        assertThat(items(PLAIN)).isEqualTo(5);
        assertThat(items(RULED)).isZero();
        assertThat(cluster.snapshot().indexLagMs(RULED, PLAIN)).isEmpty();
    }

    @Test
    void aCompleteReportReplacesAllTables() {
        cluster.send(cluster.delta().clearBaseline());
        assertThat(items(PLAIN)).isZero();
    }

    @Test
    void appliesADeltaToItsOwnBaselineAfterLostResponses() {
        var reverted = cluster.delta();
        var lost = cluster.delta();
        ManyTables.count(lost, PLAIN, 5);
        cluster.send(lost);
        cluster.send(lost);

        assertThat(cluster.send(reverted).getBaselineUnknown()).isFalse();
        assertThat(items(PLAIN)).isEqualTo(1);
    }

    @Test
    void ignoresADeltaThatOthersHaveOvertaken() {
        var late = cluster.delta();
        ManyTables.count(late, PLAIN, 5);
        cluster.send(cluster.delta());
        cluster.send(cluster.delta());

        assertThat(cluster.send(late).getBaselineUnknown()).isTrue();
        assertThat(items(PLAIN)).isEqualTo(1);
        cluster.send(cluster.complete());
        assertThat(cluster.send(cluster.delta()).getAssignmentsList()).isNotEmpty();
    }

    @Test
    void ignoresTheBaselineOfAnotherControlPlane() {
        assertThat(new ManyTables(1, Level.OF_BUILD).send(cluster.delta()).getBaselineUnknown())
                .isTrue();
    }
}
