package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;

/// A test of the Kinesis Client Library, the most common stream consumer. It follows shards from
/// parents to children and stores checkpoints in tables.
@ExtendWith(Cluster.class)
class KinesisLibraryIT {
    private static final String TABLE = "streamed-to-kinesis";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> IDS =
            IntStream.range(0, 20).mapToObj(number -> "item-" + number).toList();

    /// The numbers received in stream records, per item and in order.
    private final Map<String, List<Integer>> reported = new ConcurrentHashMap<>();

    private void take(Record record) {
        reported.computeIfAbsent(
                        record.dynamodb().keys().get("id").s(), _ -> new CopyOnWriteArrayList<>())
                .add(Integer.valueOf(record.dynamodb().newImage().get("number").n()));
    }

    private static void write(DynamoDbClient client, int number) {
        IDS.forEach(id -> StreamsClientIT.put(client, TABLE, id, number));
    }

    private void awaitAll(int number) {
        List<Integer> numbers = IntStream.rangeClosed(1, number).boxed().toList();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(reported).hasSize(IDS.size());
                    assertThat(reported.values()).allMatch(each -> each.size() >= number);
                });
        assertThat(reported.values()).containsOnly(numbers);
    }

    @Test
    void workersProcessEachRecordOnceAcrossSplitMergeAndWorkerChange(
            URI endpoint, DynamoDbClient client, RunningCluster cluster) {
        String arn = StreamsClientIT.createTable(client, TABLE, StreamViewType.NEW_IMAGE);
        write(client, 1);
        long whole;
        try (Repartitioner repartitioner = Repartitioner.of(cluster, TABLE);
                KinesisWorker _ = new KinesisWorker(endpoint, "kinesis-test", arn, this::take)) {
            awaitAll(1);
            whole = repartitioner.splitAt(Item.of("id", new StringValue("item-7")));
            write(client, 2);
            awaitAll(2);
            repartitioner.merge(whole);
            write(client, 3);
        }
        write(client, 4);
        try (KinesisWorker _ = new KinesisWorker(endpoint, "kinesis-test", arn, this::take)) {
            awaitAll(4);
        }
        client.deleteTable(request -> request.tableName(TABLE));
    }
}
