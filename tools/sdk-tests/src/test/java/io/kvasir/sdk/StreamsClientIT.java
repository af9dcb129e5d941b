package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamSpecification;
import software.amazon.awssdk.services.dynamodb.model.StreamStatus;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/// Tests of the SDK's DynamoDB Streams client against a full cluster.
@ExtendWith(Cluster.class)
class StreamsClientIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    static DynamoDbStreamsClient connect(URI endpoint) {
        return DynamoDbStreamsClient.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .credentialsProvider(Cluster.CREDENTIALS)
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .build();
    }

    /// @return the stream's ARN
    static String createTable(DynamoDbClient client, String name, StreamViewType view) {
        client.createTable(table ->
                table.tableName(name)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                AttributeDefinition.builder()
                                        .attributeName("id")
                                        .attributeType(ScalarAttributeType.S)
                                        .build())
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName("id")
                                        .keyType(KeyType.HASH)
                                        .build())
                        .streamSpecification(
                                stream -> stream.streamEnabled(true).streamViewType(view)));
        return TestTables.awaitActive(client, name).latestStreamArn();
    }

    static void put(DynamoDbClient client, String table, String id, int number) {
        client.putItem(request ->
                request.tableName(table)
                        .item(
                                Map.of(
                                        "id", AttributeValue.fromS(id),
                                        "number", AttributeValue.fromN("" + number))));
    }

    /// Stream reads are eventually consistent, so one pass may miss the latest records.
    private static List<Record> drainAtLeast(int count, DynamoDbStreamsClient streams, String arn) {
        return await().atMost(TIMEOUT)
                .until(() -> drain(streams, arn), records -> records.size() >= count);
    }

    /// Reads all current records, each shard after its parent.
    private static List<Record> drain(DynamoDbStreamsClient streams, String arn) {
        List<Record> records = new ArrayList<>();
        for (Shard shard : shards(streams, arn)) {
            String iterator =
                    streams.getShardIterator(request ->
                                    request.streamArn(arn)
                                            .shardId(shard.shardId())
                                            .shardIteratorType(ShardIteratorType.TRIM_HORIZON))
                            .shardIterator();
            while (iterator != null) {
                String next = iterator;
                GetRecordsResponse page =
                        streams.getRecords(request -> request.shardIterator(next).limit(3));
                records.addAll(page.records());
                boolean isAtEnd = page.records().isEmpty() && isOpen(shard);
                iterator = isAtEnd ? null : page.nextShardIterator();
            }
        }
        return records;
    }

    private static List<Shard> shards(DynamoDbStreamsClient streams, String arn) {
        return streams.describeStream(request -> request.streamArn(arn))
                .streamDescription()
                .shards();
    }

    private static boolean isOpen(Shard shard) {
        return shard.sequenceNumberRange().endingSequenceNumber() == null;
    }

    @Test
    void deliversChangesOnceAndInOrderAcrossSplitAndMerge(
            URI endpoint, DynamoDbClient client, RunningCluster cluster) {
        String table = "streamed-changes";
        String arn = createTable(client, table, StreamViewType.NEW_AND_OLD_IMAGES);
        List<String> ids = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        try (DynamoDbStreamsClient streams = connect(endpoint);
                Repartitioner repartitioner = Repartitioner.of(cluster, table)) {
            assertThat(
                            streams.describeStream(request -> request.streamArn(arn))
                                    .streamDescription()
                                    .streamStatus())
                    .isEqualTo(StreamStatus.ENABLED);
            ids.forEach(id -> put(client, table, id, 1));
            int before = shards(streams, arn).size();
            long whole = repartitioner.splitAt(Item.of("id", new StringValue("d")));
            assertThat(shards(streams, arn)).hasSize(before + 2);
            ids.forEach(id -> put(client, table, id, 2));
            repartitioner.merge(whole);
            ids.forEach(id -> put(client, table, id, 3));
            client.deleteItem(request ->
                    request.tableName(table).key(Map.of("id", AttributeValue.fromS("a"))));

            List<Record> records = drainAtLeast(25, streams, arn);
            assertThat(records).hasSize(25);
            Map<String, List<String>> numbers = new LinkedHashMap<>();
            for (Record record : records) {
                numbers.computeIfAbsent(
                                record.dynamodb().keys().get("id").s(), id -> new ArrayList<>())
                        .add(
                                number(record.dynamodb().oldImage())
                                        + number(record.dynamodb().newImage()));
            }
            assertThat(numbers.remove("a")).containsExactly("-1", "12", "23", "3-");
            assertThat(numbers).hasSize(7);
            assertThat(numbers.values()).containsOnly(List.of("-1", "12", "23"));
            assertThat(records)
                    .filteredOn(record -> record.eventName() == OperationType.REMOVE)
                    .hasSize(1);
        }
        client.deleteTable(request -> request.tableName(table));
    }

    @Test
    void streamHasExactlyTheWritesBetweenEnablingAndDisabling(URI endpoint, DynamoDbClient client) {
        String table = "streamed-at-once";
        createTable(client, table, StreamViewType.KEYS_ONLY);
        List<String> ids = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        setStream(client, table, stream -> stream.streamEnabled(false));

        String arn =
                setStream(
                        client,
                        table,
                        stream ->
                                stream.streamEnabled(true)
                                        .streamViewType(StreamViewType.NEW_IMAGE));
        ids.forEach(id -> put(client, table, id, 1));
        setStream(client, table, stream -> stream.streamEnabled(false));
        ids.forEach(id -> put(client, table, id, 2));

        try (DynamoDbStreamsClient streams = connect(endpoint)) {
            assertThat(drainAtLeast(ids.size(), streams, arn))
                    .extracting(record -> number(record.dynamodb().newImage()))
                    .hasSameSizeAs(ids)
                    .containsOnly("1");
        }
        client.deleteTable(request -> request.tableName(table));
    }

    /// @return the ARN of the table's latest stream
    private static String setStream(
            DynamoDbClient client, String table, Consumer<StreamSpecification.Builder> stream) {
        return client.updateTable(request -> request.tableName(table).streamSpecification(stream))
                .tableDescription()
                .latestStreamArn();
    }

    private static String number(Map<String, AttributeValue> image) {
        return image.isEmpty() ? "-" : image.get("number").n();
    }
}
