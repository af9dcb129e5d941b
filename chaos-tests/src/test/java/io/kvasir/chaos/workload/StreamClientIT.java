package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.chaos.tls.Connections;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of stream readers on both access paths, against a real cluster whose partitions split and
/// merge.
@Timeout(600)
class StreamClientIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TABLE = "streamed";
    private static final int STEPS = 80;

    @TempDir private Path directory;
    private final Recorder recorder = new Recorder();
    private final RandomGenerator random = new Seed(11).random("test");

    @Test
    void readersReceiveAllWritesAcrossSplitAndMerge() throws Exception {
        try (RunningCluster cluster = RunningCluster.startNew(directory);
                KvasirClient client = KvasirClient.connect(cluster.endpoint());
                RoutingCore core =
                        RoutingCore.start(
                                RoutingConfig.of(List.of(cluster.endpoint())), RoutingEvents.NONE);
                DynamoDbCaller caller =
                        new DynamoDbCaller(
                                List.of(cluster.dynamoDb().getAuthority()),
                                new Connections(),
                                TIMEOUT)) {
            client.createTable(
                    TABLE,
                    ItemPlace.SCHEMA,
                    List.of(),
                    Optional.of(new StreamSettings(StreamView.NEW_AND_OLD_IMAGES)));
            StreamClient readers =
                    new StreamClient(
                            List.of(TABLE),
                            List.of(
                                    new DirectStreamPath(core, random, recorder, TIMEOUT),
                                    new DynamoDbStreamPath(caller, random)),
                            random,
                            recorder);
            write(core, readers);
            PartitionId whole = split(client, core);
            write(core, readers);
            int before = core.map().partitions().size();
            var _ = client.admin().merge(whole.value());
            await().atMost(TIMEOUT).until(() -> core.map().partitions().size() < before);
            write(core, readers);

            assertThat(readers.readAll(client)).isTrue();
            Recorder.Compared compared = recorder.compared().get(StreamOrder.CHECKER);
            assertThat(compared.wrong()).isEmpty();
            assertThat(compared.readings()).isGreaterThan(STEPS);
        }
    }

    private void write(RoutingCore core, StreamClient readers) throws InterruptedException {
        long timeout = TIMEOUT.toMillis();
        AccessPath path = new DirectPath(core.data(), timeout, recorder);
        List<String> tables = List.of(TABLE);
        int number = recorder.operations().size();
        ItemClient items = new ItemClient(number, path, new KeyPool(tables, 8), random, recorder);
        TransactionClient lists =
                new TransactionClient(
                        number, core.data(), new ListKeys(tables), random, recorder, timeout);
        for (int i = 0; i < STEPS; i++) {
            items.run();
            lists.run();
            readers.run();
        }
    }

    private static PartitionId split(KvasirClient client, RoutingCore core) {
        Bytes at =
                GlobalKey.itemCollection(
                        core.map().table(new TableName(TABLE)).orElseThrow().keyspace(),
                        Bytes.utf8("m"));
        PartitionId whole = core.map().at(at).orElseThrow().id();
        var _ = client.admin().split(whole.value(), Optional.of(at));
        await().atMost(TIMEOUT).until(() -> !core.map().at(at).orElseThrow().id().equals(whole));
        return whole;
    }
}
