package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.client.DeleteItem;
import io.kvasir.client.ExecuteStatement;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.client.Session;
import io.kvasir.client.Statement;
import io.kvasir.client.TableIndex;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.Partition;
import io.kvasir.proto.v1.PartitionStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests that strong reads of global secondary indexes miss no write.
@ExtendWith(Cluster.class)
class StrongIndexReadIT {
    private static final int ROUNDS = 30;
    private static final int CHANGES = 8;

    private final RunningCluster cluster;

    StrongIndexReadIT(RunningCluster cluster) {
        this.cluster = cluster;
    }

    private static Item order(int id, int day) {
        return Item.of("id", AttributeValue.of("o" + id))
                .with("customer", AttributeValue.of("c" + id % 3))
                .with("day", AttributeValue.of(day));
    }

    private static Query ofCustomer(String table, int customer) {
        return Query.of(table, "customer", AttributeValue.of("c" + customer)).index("by-customer");
    }

    private static void create(KvasirClient client, String table) {
        client.createTable(
                table,
                KeySchema.of("id", KeyType.S),
                List.of(
                        TableIndex.global("by-customer", "customer", KeyType.S)
                                .andSortKey("day", KeyType.N)));
    }

    @Test
    void strongGlobalIndexReadSeesAllPriorWrites() {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            create(client, "orders");
            for (int i = 0; i < ROUNDS; i++) {
                Item order = order(i % 10, i);
                client.put(PutItem.into("orders", order));
                assertThat(client.query(ofCustomer("orders", i % 10 % 3).strong()).items())
                        .contains(order);
            }
            assertThat(client.scan(Scan.of("orders").index("by-customer").strong()).items())
                    .hasSize(10);
            Statement statement =
                    Statement.of("SELECT * FROM \"orders\".\"by-customer\" WHERE customer = 'c0'");
            client.put(PutItem.into("orders", order(12, 0)));
            assertThat(client.execute(ExecuteStatement.of(statement).strong()).items())
                    .contains(order(12, 0));
            client.delete(DeleteItem.from("orders", Item.of("id", AttributeValue.of("o4"))));
            assertThat(client.scan(Scan.of("orders").index("by-customer").strong()).items())
                    .hasSize(10);
        }
    }

    @Test
    void strongAndSessionReadsSeePriorWritesDuringLeaderChanges() {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            create(client, "moved");
            Session session = Session.start();
            for (int i = 0; i < CHANGES; i++) {
                for (PartitionStatus status : client.admin().describe().getPartitionsList()) {
                    handOn(client, status.getPartition());
                }
                for (int id = 0; id < 3; id++) {
                    Item order = order(id, i);
                    client.put(PutItem.into("moved", order).in(session));
                    assertThat(client.query(ofCustomer("moved", id).in(session)).items())
                            .containsExactly(order);
                    assertThat(client.query(ofCustomer("moved", id).strong()).items())
                            .containsExactly(order);
                }
            }
        }
    }

    /// Transfers leadership to the partition's next replica.
    private static void handOn(KvasirClient client, Partition partition) {
        List<String> holders =
                partition.getReplicasList().stream()
                        .map(replica -> replica.substring(0, replica.lastIndexOf('.')))
                        .toList();
        int next = (holders.indexOf(partition.getLeader()) + 1) % holders.size();
        client.admin().transferLeader(partition.getId(), holders.get(next));
    }
}
