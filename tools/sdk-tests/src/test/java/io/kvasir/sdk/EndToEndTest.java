package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.TransactWrite;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.Server;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;

/// The unit tier's only cluster: a control plane, three storage nodes and a router in this process,
/// used through the AWS SDK and the Java client.
class EndToEndTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PARTITION_KEY = "orders";

    @TempDir Path directory;

    private final SequencedMap<String, AutoCloseable> running = new LinkedHashMap<>();
    private LocalCluster cluster;
    private DynamoDbClient sdk;
    private KvasirClient client;
    private String table;

    /// The number of items written. Their sort keys count up from 0.
    private int written;

    @Test
    void bothClientsKeepDataAcrossRestartAndLeaderLoss() throws Exception {
        cluster =
                LocalCluster.create(
                        directory,
                        LocalLayout.of(1, 3, 1),
                        new LoopbackPorts(new SplittableRandom()));
        start();
        table = TestTables.textAndNumber(sdk);
        writeAndReadBack();

        stop();
        start();
        assertThat(client.listTables()).containsExactly(table);
        writeAndReadBack();

        running.remove(awaitLeader()).close();
        writeAndReadBack();
    }

    private void start() throws IOException {
        for (ServerProcess server : cluster.servers()) {
            Settings settings = Settings.load(Optional.of(server.settings()), Map.of(), Map.of());
            running.put(
                    server.name(),
                    switch (server.role()) {
                        case CONTROL_PLANE -> Server.CONTROL_PLANE.startWith(settings);
                        // Closing this node transfers no leadership, so its peers hold an election.
                        case NODE -> StorageNode.start(NodeConfig.from(settings));
                        case ROUTER -> Server.ROUTER.startWith(settings);
                    });
        }
        cluster.servers().forEach(server -> server.awaitServing(TIMEOUT));
        ServerProcess router = cluster.servers(ServerProcess.Role.ROUTER).getFirst();
        sdk = Cluster.connect(URI.create("http://127.0.0.1:" + router.setting("dynamodb-port")));
        running.put("sdk", sdk);
        client = KvasirClient.builder().endpoints(cluster.endpoints()).timeout(TIMEOUT).build();
        running.put("client", client);
    }

    @AfterEach
    void stop() throws Exception {
        while (!running.isEmpty()) {
            running.pollLastEntry().getValue().close();
        }
    }

    /// Waits until every replica has caught up, then returns the leader of the items' partition.
    private String awaitLeader() {
        await().atMost(TIMEOUT)
                .until(() ->
                        client.describeCluster().getPartitionsList().stream()
                                .allMatch(partition -> partition.getLaggingCount() == 0));
        Repartitioner partitions = new Repartitioner(client, table);
        return await().atMost(TIMEOUT)
                .until(() -> partitions.leaderOf(item(0)), running::containsKey);
    }

    private void writeAndReadBack() {
        client.put(PutItem.into(table, item(written++)));
        client.transactWrite(
                TransactWrite.of()
                        .put(PutItem.into(table, item(written++)))
                        .put(PutItem.into(table, item(written++))));
        var next = Map.of("id", fromS(PARTITION_KEY), "at", fromN(Integer.toString(written++)));
        sdk.putItem(put -> put.tableName(table).item(next));
        assertThatThrownBy(() ->
                        sdk.putItem(put ->
                                put.tableName(table)
                                        .item(next)
                                        .conditionExpression("attribute_not_exists(id)")))
                .isInstanceOf(ConditionalCheckFailedException.class);

        List<Integer> expected = IntStream.range(0, written).boxed().toList();
        Query all = Query.of(table, "id", AttributeValue.of(PARTITION_KEY)).strong();
        assertThat(client.pages(all).items().toList())
                .isEqualTo(expected.stream().map(EndToEndTest::item).toList());
        assertThat(sortKeysFromSdk()).isEqualTo(expected);
    }

    private List<Integer> sortKeysFromSdk() {
        return sdk
                .queryPaginator(query ->
                        query.tableName(table)
                                .consistentRead(true)
                                .limit(3)
                                .keyConditionExpression("id = :id")
                                .expressionAttributeValues(Map.of(":id", fromS(PARTITION_KEY))))
                .items()
                .stream()
                .map(item -> Integer.valueOf(item.get("at").n()))
                .toList();
    }

    private static Item item(int sortKey) {
        return Item.of("id", AttributeValue.of(PARTITION_KEY))
                .with("at", AttributeValue.of(sortKey));
    }
}
