package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.launcher.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.GlobalTableWitnessGroupUpdate;
import software.amazon.awssdk.services.dynamodb.model.MultiRegionConsistency;
import software.amazon.awssdk.services.dynamodb.model.ReplicaDescription;
import software.amazon.awssdk.services.dynamodb.model.ReplicaStatus;
import software.amazon.awssdk.services.dynamodb.model.ReplicationGroupUpdate;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/// Tests of strongly consistent global tables, with the calls that Terraform's provider makes.
@Timeout(300)
class GlobalTableApiIT {
    private static final List<String> REGIONS = Cluster.STRETCHED_OVER;
    private static final String REPLICA = REGIONS.get(1);
    private static final String WITNESS = REGIONS.get(2);

    private String table;

    @Test
    void strongRegionsShareTheTableButKeepTheirOwnSettings(@TempDir Path directory)
            throws IOException {
        try (RunningCluster cluster = Cluster.startStretched(directory);
                DynamoDbClient home = Cluster.connect(cluster.dynamoDb());
                DynamoDbClient replica = Cluster.connect(cluster.dynamoDb(), REPLICA)) {
            table = TestTables.textAndNumber(home);
            setRecovery(home, true);
            assertThatThrownBy(() -> add(home, "mars-1")).hasMessageContaining("two more regions");
            add(home, WITNESS);
            TableDescription global = describe(home);
            assertThat(global.multiRegionConsistency()).isEqualTo(MultiRegionConsistency.STRONG);
            assertThat(global.replicas())
                    .extracting(ReplicaDescription::regionName)
                    .containsExactly(REPLICA);
            assertThat(global.replicas().getFirst().replicaStatus())
                    .isEqualTo(ReplicaStatus.ACTIVE);
            assertThat(global.globalTableWitnesses().getFirst().regionName()).isEqualTo(WITNESS);
            assertThat(describe(replica).replicas())
                    .extracting(ReplicaDescription::regionName)
                    .containsExactly(REGIONS.getFirst());

            setRecovery(replica, false);
            assertThat(List.of(home, replica))
                    .map(this::recovery)
                    .containsExactly("ENABLED", "DISABLED");
            setRecovery(replica, true);
            setRecovery(home, false);
            assertThat(List.of(home, replica))
                    .map(this::recovery)
                    .containsExactly("DISABLED", "ENABLED");
            setRecovery(replica, false);
            assertThat(List.of(home, replica)).map(this::recovery).containsOnly("DISABLED");

            assertThatThrownBy(() -> replica.deleteTable(delete -> delete.tableName(table)))
                    .hasMessageContaining("remove its replicas first");
            replica.updateTable(update -> update.tableName(table).deletionProtectionEnabled(true));
            assertThat(List.of(home, replica))
                    .map(client -> describe(client).deletionProtectionEnabled())
                    .containsExactly(false, true);
            assertThatThrownBy(() -> remove(home))
                    .hasMessageContaining("protected against deletion");
            replica.updateTable(update -> update.tableName(table).deletionProtectionEnabled(false));
            remove(home);
            assertThat(describe(home).replicas()).isEmpty();
        }
    }

    private void add(DynamoDbClient client, String witness) {
        var replicas =
                ReplicationGroupUpdate.builder().create(action -> action.regionName(REPLICA));
        var witnesses =
                GlobalTableWitnessGroupUpdate.builder()
                        .create(action -> action.regionName(witness));
        client.updateTable(update ->
                update.tableName(table)
                        .multiRegionConsistency(MultiRegionConsistency.STRONG)
                        .replicaUpdates(replicas.build())
                        .globalTableWitnessUpdates(witnesses.build()));
    }

    private void remove(DynamoDbClient client) {
        var replicas =
                ReplicationGroupUpdate.builder().delete(action -> action.regionName(REPLICA));
        var witnesses =
                GlobalTableWitnessGroupUpdate.builder()
                        .delete(action -> action.regionName(WITNESS));
        client.updateTable(update ->
                update.tableName(table)
                        .replicaUpdates(replicas.build())
                        .globalTableWitnessUpdates(witnesses.build()));
    }

    private TableDescription describe(DynamoDbClient client) {
        return client.describeTable(describe -> describe.tableName(table)).table();
    }

    private void setRecovery(DynamoDbClient client, boolean enabled) {
        client.updateContinuousBackups(update ->
                update.tableName(table)
                        .pointInTimeRecoverySpecification(
                                recovery -> recovery.pointInTimeRecoveryEnabled(enabled)));
    }

    private String recovery(DynamoDbClient client) {
        return client.describeContinuousBackups(describe -> describe.tableName(table))
                .continuousBackupsDescription()
                .pointInTimeRecoveryDescription()
                .pointInTimeRecoveryStatusAsString();
    }
}
