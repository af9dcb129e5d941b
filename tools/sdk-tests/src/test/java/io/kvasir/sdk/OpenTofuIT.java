package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.RunningRegions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryDescription;
import software.amazon.awssdk.services.dynamodb.model.ReplicaDescription;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/// Tests of OpenTofu with the unmodified AWS provider. To cover another setting or resource, add it
/// to the configurations in `src/test/tofu`: every plan after an apply must be empty.
@Tag("soak")
class OpenTofuIT {
    private static final String HOME = "us-east-1";
    private static final String AWAY = "eu-west-1";

    private static PointInTimeRecoveryDescription recovery(DynamoDbClient client) {
        return client.describeContinuousBackups(request -> request.tableName("TofuOrders"))
                .continuousBackupsDescription()
                .pointInTimeRecoveryDescription();
    }

    private static TableDescription orders(DynamoDbClient client) {
        return client.describeTable(request -> request.tableName("TofuOrders")).table();
    }

    private static String policy(DynamoDbClient client, TableDescription table) {
        return client.getResourcePolicy(request -> request.resourceArn(table.tableArn())).policy();
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void createsChangesAndDestroysATableWithoutDrift(@TempDir Path data, @TempDir Path directory)
            throws Exception {
        try (RunningCluster cluster = Cluster.startStretched(data);
                DynamoDbClient client = Cluster.connect(cluster.dynamoDb());
                OpenTofu tofu = new OpenTofu(directory, cluster.dynamoDb())) {
            tofu.apply("created.tf", "strong_override.tf");
            assertThat(orders(client).replicas()).hasSize(2);
            changeAndDestroy(tofu, client);
        }
    }

    /// The provider pauses for about 90 seconds after it adds an eventually consistent replica.
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void addsAndRemovesAReplicaInAnotherCluster(@TempDir Path data, @TempDir Path directory)
            throws Exception {
        try (RunningRegions regions = RunningRegions.startNew(data, 2);
                DynamoDbClient client = Cluster.connect(regions.region(HOME).dynamoDb());
                DynamoDbClient replica = Cluster.connect(regions.region(AWAY).dynamoDb(), AWAY);
                OpenTofu tofu = new OpenTofu(directory, regions.region(HOME).dynamoDb())) {
            tofu.apply("created.tf");

            assertThat(recovery(replica).pointInTimeRecoveryStatusAsString()).isEqualTo("DISABLED");
            TableDescription copy = orders(replica);
            assertThat(copy.replicas())
                    .extracting(ReplicaDescription::regionName)
                    .containsExactly(HOME);
            assertThat(replica.listTagsOfResource(tags -> tags.resourceArn(copy.tableArn())).tags())
                    .hasSize(2);

            changeAndDestroy(tofu, client);
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> replica.listTables().tableNames().isEmpty());
        }
    }

    private static void changeAndDestroy(OpenTofu tofu, DynamoDbClient client) throws Exception {
        TableDescription created = orders(client);
        assertThat(created.globalSecondaryIndexes()).hasSize(1);
        assertThat(created.localSecondaryIndexes()).hasSize(1);
        assertThat(created.streamSpecification().streamEnabled()).isTrue();
        assertThat(policy(client, created)).contains("user/nina").doesNotContain("Query");
        assertThat(recovery(client).recoveryPeriodInDays()).isEqualTo(7);

        tofu.apply("changed.tf");
        TableDescription changed = orders(client);
        assertThat(changed.tableId()).as("changed in place").isEqualTo(created.tableId());
        assertThat(changed.billingModeSummary().billingMode()).isEqualTo(BillingMode.PROVISIONED);
        assertThat(changed.warmThroughput().readUnitsPerSecond()).isEqualTo(14_000);
        assertThat(policy(client, changed)).contains("dynamodb:Query");
        assertThat(recovery(client).recoveryPeriodInDays()).isEqualTo(14);
        assertThat(changed.replicas()).isEmpty();
        var scaling =
                client.describeTableReplicaAutoScaling(request -> request.tableName("TofuOrders"))
                        .tableAutoScalingDescription()
                        .replicas()
                        .getFirst();
        assertThat(scaling.replicaProvisionedReadCapacityAutoScalingSettings().maximumUnits())
                .isEqualTo(100);
        assertThat(
                        scaling.globalSecondaryIndexes()
                                .getFirst()
                                .provisionedWriteCapacityAutoScalingSettings()
                                .scalingPolicies()
                                .getFirst()
                                .targetTrackingScalingPolicyConfiguration()
                                .targetValue())
                .isEqualTo(60);

        tofu.destroy();
        assertThatThrownBy(() -> orders(client)).isInstanceOf(ResourceNotFoundException.class);
    }
}
