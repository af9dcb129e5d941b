package io.kvasir.cli.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Deadline;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.session.SessionToken;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests without client request tokens or retries, during splits, merges and a move on real
/// servers. Each client has its own items, so nothing may fail.
class UninterruptedRequestsIT {
    private static final TableName TABLE = new TableName("Counters");
    private static final int CLIENTS = 16;

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong rounds = new AtomicLong();
    private volatile boolean stopping;

    @Test
    void splitsMergesAndMovesOnlyDelayRequests(@TempDir Path directory) throws Exception {
        try (ElasticCluster world =
                new ElasticCluster(directory, 1, ElasticCluster.byOrderOnly())) {
            world.client().createTable(TABLE.value(), KeySchema.of("id", KeyType.S));
            world.awaitRest(1);
            List<Thread> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                String name = "client" + i;
                clients.add(Thread.ofVirtual().start(() -> work(world.core().data(), name)));
            }
            try {
                awaitProgress();
                reshape(world);
            } finally {
                stopping = true;
                for (Thread client : clients) {
                    client.join();
                }
            }
            assertThat(failures).isEmpty();
        }
    }

    private void reshape(ElasticCluster world) {
        ClusterAdmin admin = world.client().admin();
        Table table = world.core().map().table(TABLE).orElseThrow();
        List<Bytes> keys =
                IntStream.range(0, CLIENTS)
                        .mapToObj(i -> ItemKeys.ofKey(table, key("client" + i)))
                        .sorted()
                        .toList();
        admin.split(world.map().getFirst().id().value(), Optional.of(keys.get(2 * CLIENTS / 3)));
        awaitDone(world, 2);
        long first = world.map().getFirst().id().value();
        admin.split(first, Optional.of(keys.get(CLIENTS / 3)));
        awaitDone(world, 3);

        Partition moved = world.map().getLast();
        Set<String> holders = ElasticCluster.nodesOf(moved);
        String free =
                ElasticCluster.NODES.stream()
                        .filter(node -> !holders.contains(node))
                        .findFirst()
                        .orElseThrow();
        admin.move(moved.id().value(), world.leader(moved.id().value()), free);
        awaitDone(world, 3);
        assertThat(ElasticCluster.nodesOf(world.map().getLast())).contains(free);

        admin.merge(first);
        awaitDone(world, 2);
        admin.merge(first);
        awaitDone(world, 1);
    }

    private void awaitDone(ElasticCluster world, int partitions) {
        world.awaitRest(partitions);
        awaitProgress();
    }

    private void awaitProgress() {
        long wanted = rounds.get() + CLIENTS;
        await().atMost(Duration.ofMinutes(2))
                .until(() -> rounds.get() >= wanted || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    /// Each round adds 1 to two items in a transaction, and 1 to a third item by itself.
    private void work(DataPlane data, String name) {
        List<String> pair = List.of(name + "a", name + "b");
        TransactWrite add =
                new TransactWrite(
                        pair.stream()
                                .<TransactWrite.Action>map(
                                        id -> new TransactWrite.Action.Update(increment(id)))
                                .toList(),
                        "");
        TransactGet get =
                new TransactGet(
                        pair.stream()
                                .map(id -> new GetItem(TABLE, key(id), ReadOptions.STRONG))
                                .toList());
        SessionToken session = SessionToken.NONE;
        try {
            for (long round = 1; !stopping; round++) {
                AttributeValue count = AttributeValue.of(round);
                assertThat(DataPlane.await(data.transactWrite(add, caller())))
                        .isInstanceOf(TransactionOutcome.Committed.class);
                assertThat(DataPlane.await(data.transactGet(get, caller())).items())
                        .extracting(found -> found.item().orElseThrow().item().get("n"))
                        .containsExactly(count, count);
                session =
                        session.merge(
                                DataPlane.await(data.update(increment(name), caller()))
                                        .info()
                                        .session());
                GetItem own =
                        new GetItem(TABLE, key(name), ReadOptions.EVENTUAL.withSession(session));
                assertThat(
                                DataPlane.await(data.get(own, caller()))
                                        .item()
                                        .orElseThrow()
                                        .item()
                                        .get("n"))
                        .isEqualTo(count);
                rounds.incrementAndGet();
            }
        } catch (RuntimeException | AssertionError e) {
            failures.add(e);
        }
    }

    private static UpdateItem increment(String id) {
        var one = new Substitutions(Map.of(), Map.of(":one", AttributeValue.of(1)));
        return new UpdateItem(
                TABLE, key(id), "ADD n :one", WriteOptions.DEFAULT.withCondition("", one));
    }

    private static Item key(String id) {
        return Item.of("id", AttributeValue.of(id));
    }

    private static Caller caller() {
        return Caller.anonymous("test", Deadline.after(60, TimeUnit.SECONDS));
    }
}
