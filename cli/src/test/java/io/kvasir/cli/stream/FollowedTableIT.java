package io.kvasir.cli.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Changes;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Watch;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of following a table's changes with the command and the Java client.
@Timeout(600)
class FollowedTableIT {
    private static final Duration WAIT = Duration.ofMinutes(2);

    @TempDir static Path directory;
    private static RunningCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = RunningCluster.startNew(directory);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static KvasirClient client(boolean direct) {
        KvasirClient.Builder builder =
                KvasirClient.builder().endpoints(List.of(cluster.endpoint())).timeout(WAIT);
        return direct ? builder.direct().build() : builder.build();
    }

    private record Ran(int status, String out, String err) {}

    private static Ran run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--endpoint", cluster.endpoint()));
        int status =
                Kvasir.run(
                        Screen.plain(
                                new PrintStream(out, true, StandardCharsets.UTF_8),
                                new PrintStream(err, true, StandardCharsets.UTF_8)),
                        all.toArray(String[]::new));
        return new Ran(
                status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static Item key(String id) {
        return Item.of("id", AttributeValue.of(id));
    }

    @Test
    void tailPrintsChangesAndResumePosition() {
        try (KvasirClient client = client(false)) {
            client.createTable("Plain", KeySchema.of("id", KeyType.S));
            Ran rejected = run("stream", "tail", "Plain");
            assertThat(rejected.status()).isEqualTo(1);
            assertThat(rejected.err()).contains("kvasir table stream Plain NEW_AND_OLD_IMAGES");
            assertThat(run("table", "stream", "Plain", "NEW_AND_OLD_IMAGES").status()).isZero();
            await().atMost(WAIT)
                    .until(() ->
                            client.describeTable("Plain").streams().getLast().state()
                                    == ChangeStream.State.ENABLED);
            client.put(PutItem.into("Plain", key("a").with("n", AttributeValue.of(1))));
            client.put(PutItem.into("Plain", key("a").with("n", AttributeValue.of(2))));
            client.delete(DeleteItem.from("Plain", key("a")));
        }
        Ran all = run("stream", "tail", "Plain", "--from", "beginning", "--limit", "3", "--json");
        assertThat(all.status()).as(all.err()).isZero();
        assertThat(all.out().lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("INSERT", "\"new\":{\"id\":\"a\""),
                        line -> assertThat(line).contains("MODIFY", "\"old\":", "\"n\":2"),
                        line -> assertThat(line).contains("REMOVE", "\"position\":"));
        String position = all.err().replaceAll("(?s).*--from (\\S+).*", "$1");
        run("item", "put", "Plain", "id=b");
        Ran rest = run("stream", "tail", "Plain", "--from", position, "--limit", "1");
        assertThat(rest.out()).contains("INSERT  id=b").doesNotContain("id=a");
        assertThat(run("stream", "tail", "Plain", "--from", "2026-13-01T00:00:00Z").status())
                .isEqualTo(2);
    }

    /// Reads until all writes were seen.
    private static void follow(Changes changes, List<ItemChange> found, int count) {
        while (found.size() < count) {
            found.addAll(changes.next(Duration.ofSeconds(5)));
        }
    }

    @Test
    void deliversEachChangeOnceAcrossSplitsAndMerges() {
        int writes = 600;
        try (KvasirClient client = client(false);
                KvasirClient router = client(false);
                KvasirClient direct = client(true)) {
            client.createTable(
                    "Busy",
                    KeySchema.of("id", KeyType.S),
                    List.of(),
                    Optional.of(new StreamSettings(StreamView.NEW_IMAGE)));
            try (Changes one = router.changes("Busy");
                    Changes other = direct.changes(Watch.of("Busy").fromBeginning())) {
                List<ItemChange> byRouter = new CopyOnWriteArrayList<>();
                List<ItemChange> directly = new CopyOnWriteArrayList<>();
                CompletableFuture<Void> reading =
                        CompletableFuture.allOf(
                                CompletableFuture.runAsync(() -> follow(one, byRouter, writes)),
                                CompletableFuture.runAsync(() -> follow(other, directly, writes)));
                write(client, 0, 100);
                whileSplitting(client, key("k5"), () -> write(client, 100, 250));
                whileSplitting(client, key("k3"), () -> write(client, 250, 400));
                whileMerging(client, () -> write(client, 400, 500));
                write(client, 500, writes);
                assertThat(reading).succeedsWithin(WAIT);
                assertOrdered(byRouter, writes);
                assertOrdered(directly, writes);
                client.updateStream("Busy", new StreamChange.Disable());
                await().atMost(WAIT)
                        .until(() -> one.next(Duration.ofSeconds(1)).isEmpty() && one.isOver());
            }
        }
    }

    private static void write(KvasirClient client, int from, int until) {
        for (int i = from; i < until; i++) {
            client.put(PutItem.into("Busy", key("k" + i % 20).with("n", AttributeValue.of(i))));
        }
    }

    private static Bytes global(KvasirClient client, Item key) {
        Table busy =
                client.describeCluster().getTablesList().stream()
                        .map(ClusterCodec::fromWire)
                        .filter(table -> table.name().value().equals("Busy"))
                        .findFirst()
                        .orElseThrow();
        return ItemKeys.ofKey(busy, key);
    }

    private static Partition holding(KvasirClient client, Bytes key) {
        return client.describeCluster().getPartitionsList().stream()
                .map(status -> ClusterCodec.fromWire(status.getPartition()))
                .filter(each -> each.range().contains(key))
                .findFirst()
                .orElseThrow();
    }

    /// Splits the partition that holds the key, runs the work, then waits for the split.
    private static void whileSplitting(KvasirClient client, Item key, Runnable work) {
        Bytes at = global(client, key);
        client.admin().split(holding(client, at).id().value(), Optional.of(at));
        work.run();
        await().atMost(WAIT).until(() -> holding(client, at).range().start().equals(at));
    }

    /// Merges the table's first partition with the next, runs the work, then waits for the merge.
    private static void whileMerging(KvasirClient client, Runnable work) {
        Bytes first =
                IntStream.range(0, 20)
                        .mapToObj(i -> global(client, key("k" + i)))
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
        Partition left = holding(client, first);
        client.admin().merge(left.id().value());
        work.run();
        await().atMost(WAIT)
                .until(() -> holding(client, left.range().end()).id().equals(left.id()));
    }

    private static void assertOrdered(List<ItemChange> found, int writes) {
        assertThat(found).hasSize(writes);
        Map<Item, Long> latest = new HashMap<>();
        for (ItemChange change : found) {
            long n =
                    ((AttributeValue.NumberValue) change.newItem().orElseThrow().get("n"))
                            .value()
                            .value()
                            .longValue();
            assertThat(latest.getOrDefault(change.key(), -1L)).isLessThan(n);
            latest.put(change.key(), n);
        }
        assertThat(latest).hasSize(20);
    }
}
