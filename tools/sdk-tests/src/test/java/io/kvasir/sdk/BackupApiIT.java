package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BackupDescription;
import software.amazon.awssdk.services.dynamodb.model.BackupNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.BackupSummary;
import software.amazon.awssdk.services.dynamodb.model.BackupTypeFilter;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexDescription;
import software.amazon.awssdk.services.dynamodb.model.InvalidRestoreTimeException;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ListBackupsRequest;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryDescription;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryUnavailableException;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.RestoreTableFromBackupRequest;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableAlreadyExistsException;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/// Tests of backups and point-in-time recovery with AWS's SDK.
@ExtendWith(Cluster.class)
@Timeout(300)
class BackupApiIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final DynamoDbClient client;

    BackupApiIT(DynamoDbClient client) {
        this.client = client;
    }

    @Test
    void restoresABackupWithOverrides() {
        client.createTable(table ->
                table.tableName("Albums")
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                TestTables.defined("id", ScalarAttributeType.S),
                                TestTables.defined("at", ScalarAttributeType.N))
                        .keySchema(TestTables.key("id", KeyType.HASH))
                        .globalSecondaryIndexes(index("kept").build(), index("dropped").build())
                        .tags(Tag.builder().key("team").value("red").build()));
        TableDescription source = TestTables.awaitActive(client, "Albums");
        put("Albums", "before");
        String arn = backUp(source.tableArn());
        put("Albums", "after");
        BackupDescription backup = describe(arn);
        assertThat(arn).startsWith(source.tableArn() + "/backup/");
        assertThat(backup.sourceTableDetails().tableId()).isEqualTo(source.tableId());
        assertThat(backup.sourceTableDetails().itemCount()).isOne();
        assertThat(backup.sourceTableFeatureDetails().globalSecondaryIndexes()).hasSize(2);

        var restore =
                RestoreTableFromBackupRequest.builder().backupArn(arn).targetTableName("Albums");
        ThrowingCallable attempt = () -> client.restoreTableFromBackup(restore.build());
        assertThatThrownBy(attempt).isInstanceOf(TableAlreadyExistsException.class);
        restore.targetTableName("AlbumsCopy").billingModeOverride(BillingMode.PROVISIONED);
        assertThatThrownBy(attempt).hasMessageContaining("requires ProvisionedThroughputOverride");
        var units =
                ProvisionedThroughput.builder()
                        .readCapacityUnits(50L)
                        .writeCapacityUnits(60L)
                        .build();
        restore.provisionedThroughputOverride(units)
                .globalSecondaryIndexOverride(index("other").build());
        assertThatThrownBy(attempt).hasMessageContaining("Index other does not match");
        restore.globalSecondaryIndexOverride(index("kept").provisionedThroughput(units).build());
        assertThat(
                        client.restoreTableFromBackup(restore.build())
                                .tableDescription()
                                .restoreSummary()
                                .restoreInProgress())
                .isTrue();

        TableDescription copy = TestTables.awaitActive(client, "AlbumsCopy");
        assertThat(copy.restoreSummary().sourceBackupArn()).isEqualTo(arn);
        assertThat(copy.restoreSummary().restoreInProgress()).isFalse();
        assertThat(copy.provisionedThroughput().writeCapacityUnits()).isEqualTo(60);
        assertThat(copy.globalSecondaryIndexes())
                .extracting(GlobalSecondaryIndexDescription::indexName)
                .containsExactly("kept");
        assertThat(client.listTagsOfResource(tags -> tags.resourceArn(copy.tableArn())).tags())
                .hasSize(1);
        assertThat(ids("AlbumsCopy")).containsExactly("before");
        await().atMost(TIMEOUT)
                .until(() ->
                        client.scan(scan -> scan.tableName("AlbumsCopy").indexName("kept")).count()
                                == 1);
    }

    @Test
    void listsAndDeletesBackups() {
        String table = TestTables.textAndNumber(client);
        String first = backUp(table);
        String second = backUp(table);
        Instant secondAt = describe(second).backupDetails().backupCreationDateTime();

        assertThat(
                        client.listBackups(list -> list.tableName(table).limit(1))
                                .lastEvaluatedBackupArn())
                .isEqualTo(first);
        assertThat(list(table, list -> list.exclusiveStartBackupArn(first)))
                .containsExactly(second);
        assertThat(list(table, list -> list.timeRangeLowerBound(secondAt))).containsExactly(second);
        assertThat(list(table, list -> list.timeRangeUpperBound(secondAt))).containsExactly(first);
        assertThat(list(table, list -> list.backupType(BackupTypeFilter.SYSTEM))).isEmpty();
        assertThatThrownBy(() -> describe(first.replace(table, "other")))
                .isInstanceOf(BackupNotFoundException.class);
        assertThatThrownBy(() -> backUp("missing")).isInstanceOf(TableNotFoundException.class);

        assertThat(
                        client.deleteBackup(delete -> delete.backupArn(first))
                                .backupDescription()
                                .backupDetails()
                                .backupStatus())
                .isEqualTo(BackupStatus.DELETED);
        assertThatThrownBy(() -> describe(first)).isInstanceOf(BackupNotFoundException.class);
        assertThat(list(table, _ -> {})).containsExactly(second);
        assertThat(client.listTablesPaginator().tableNames()).doesNotContain("kvasir.jobs");
        assertThatThrownBy(() -> put("kvasir.jobs", "forged")).hasMessageContaining("read-only");
        assertThatThrownBy(() -> client.deleteTable(delete -> delete.tableName("kvasir.jobs")))
                .hasMessageContaining("read-only");
    }

    @Test
    void restoresADeletedTableToATimeAndToItsLastWrite() {
        String table = TestTables.textAndNumber(client);
        put(table, "first");
        assertThatThrownBy(() -> restore(table, "Never", Instant.now()))
                .isInstanceOf(PointInTimeRecoveryUnavailableException.class);
        client.updateContinuousBackups(update ->
                update.tableName(table)
                        .pointInTimeRecoverySpecification(recovery ->
                                recovery.pointInTimeRecoveryEnabled(true).recoveryPeriodInDays(7)));
        PointInTimeRecoveryDescription recovery =
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        client.describeContinuousBackups(
                                                        describe -> describe.tableName(table))
                                                .continuousBackupsDescription()
                                                .pointInTimeRecoveryDescription(),
                                found -> found.latestRestorableDateTime() != null);
        assertThat(recovery.recoveryPeriodInDays()).isEqualTo(7);
        assertThat(
                        client.updateContinuousBackups(update ->
                                        update.tableName(table)
                                                .pointInTimeRecoverySpecification(wanted ->
                                                        wanted.pointInTimeRecoveryEnabled(true)))
                                .continuousBackupsDescription()
                                .pointInTimeRecoveryDescription()
                                .recoveryPeriodInDays())
                .as("the period of a request that names none")
                .isEqualTo(35);
        assertThatThrownBy(() -> restore(table, "Never", Instant.EPOCH))
                .isInstanceOf(InvalidRestoreTimeException.class);

        put(table, "last");
        client.deleteTable(delete -> delete.tableName(table));
        client.restoreTableToPointInTime(restore ->
                restore.sourceTableName(table)
                        .targetTableName("AtLastWrite")
                        .useLatestRestorableTime(true));
        restore(table, "AtFirstWrite", recovery.earliestRestorableDateTime());

        assertThat(ids("AtLastWrite")).containsExactlyInAnyOrder("first", "last");
        assertThat(ids("AtFirstWrite")).containsExactly("first");
    }

    private static GlobalSecondaryIndex.Builder index(String name) {
        return GlobalSecondaryIndex.builder()
                .indexName(name)
                .keySchema(TestTables.key("at", KeyType.HASH))
                .projection(projection -> projection.projectionType(ProjectionType.ALL));
    }

    private void put(String table, String id) {
        client.putItem(put -> put.tableName(table).item(Map.of("id", fromS(id), "at", fromN("1"))));
    }

    private List<String> ids(String table) {
        TestTables.awaitActive(client, table);
        return client
                .scanPaginator(scan -> scan.tableName(table).consistentRead(true))
                .items()
                .stream()
                .map(item -> item.get("id").s())
                .toList();
    }

    private String backUp(String table) {
        String arn =
                client.createBackup(create -> create.tableName(table).backupName("nightly"))
                        .backupDetails()
                        .backupArn();
        await().atMost(TIMEOUT)
                .until(() ->
                        describe(arn).backupDetails().backupStatus() == BackupStatus.AVAILABLE);
        return arn;
    }

    private BackupDescription describe(String arn) {
        return client.describeBackup(describe -> describe.backupArn(arn)).backupDescription();
    }

    private List<String> list(String table, Consumer<ListBackupsRequest.Builder> filter) {
        return client
                .listBackups(filter.andThen(list -> list.tableName(table)))
                .backupSummaries()
                .stream()
                .map(BackupSummary::backupArn)
                .toList();
    }

    private void restore(String table, String target, Instant time) {
        client.restoreTableToPointInTime(restore ->
                restore.sourceTableName(table).targetTableName(target).restoreDateTime(time));
    }
}
