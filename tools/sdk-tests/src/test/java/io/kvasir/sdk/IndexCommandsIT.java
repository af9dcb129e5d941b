package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TableIndex.State;
import io.kvasir.engines.index.OnlineIndexCheck;
import io.kvasir.engines.index.OnlineIndexCheck.Result;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests of `kvasir index` against the shared cluster.
@ExtendWith(Cluster.class)
class IndexCommandsIT {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int ITEMS = 60;

    private final RunningCluster cluster;

    IndexCommandsIT(RunningCluster cluster) {
        this.cluster = cluster;
    }

    private record Ran(int status, String out) {}

    private Ran run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--endpoint=" + cluster.endpoint();
        int status =
                Kvasir.run(
                        Screen.plain(
                                new PrintStream(out, true, StandardCharsets.UTF_8),
                                new PrintStream(err, true, StandardCharsets.UTF_8)),
                        all);
        return new Ran(status, out.toString(StandardCharsets.UTF_8) + err);
    }

    private static Item item(int number, KeyType sort) {
        return Item.of("id", AttributeValue.of("i" + number % 7))
                .with(
                        "at",
                        switch (sort) {
                            case S -> AttributeValue.of("s" + number);
                            case N -> AttributeValue.of(number - 1);
                            case B -> AttributeValue.of(Bytes.utf8("b" + number));
                        })
                .with("group", AttributeValue.of("g" + number % 2))
                .with("note", AttributeValue.of(number));
    }

    @Test
    void checkPassesConsistentIndexesOfEveryKeyType() {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            for (KeyType sort : KeyType.values()) {
                String table = "checked-" + sort;
                client.createTable(
                        table,
                        KeySchema.of("id", KeyType.S, "at", sort),
                        List.of(
                                TableIndex.global("by-group", "group", KeyType.S),
                                TableIndex.global("by-time", "at", sort).showingOnly("note"),
                                TableIndex.local("by-note", "note", KeyType.N)));
                for (int i = 0; i < ITEMS; i++) {
                    client.put(PutItem.into(table, item(i, sort)));
                }
                Ran check = run("index", "check", table);
                assertThat(check.status()).as(check.out()).isZero();
                assertThat(check.out())
                        .contains(
                                "by-group: no difference; 120 items and entries read",
                                "by-time: no difference; 120 items and entries read",
                                "by-note: no difference; 120 items and entries read");
            }
        }
    }

    @Test
    void checkDetectsProjectionMismatch() {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            TableDescription table =
                    client.createTable(
                            "differing",
                            KeySchema.of("id", KeyType.S),
                            List.of(TableIndex.global("by-group", "group", KeyType.S)));
            client.put(PutItem.into("differing", item(1, KeyType.S)));
            client.put(PutItem.into("differing", item(2, KeyType.S)));
            // The check expects a keys-only projection, but the actual index projects all
            // attributes.
            TableIndex other = table.indexes().getFirst().showingOnly();
            Result found = new OnlineIndexCheck(client, table, other, Duration.ZERO).run();
            assertThat(found.differences())
                    .extracting(difference -> difference.key().get("id"))
                    .contains(AttributeValue.of("i1"), AttributeValue.of("i2"));
        }
    }

    @Test
    void listsItemsSkippedByBackfill() {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            client.createTable("passing", KeySchema.of("id", KeyType.S));
            client.put(PutItem.into("passing", item(1, KeyType.S)));
            client.put(
                    PutItem.into(
                            "passing", item(2, KeyType.S).with("note", AttributeValue.of(""))));
            client.createIndex("passing", TableIndex.global("by-note", "note", KeyType.N));
            await().atMost(WAIT)
                    .until(() ->
                            client.describeTable("passing").indexes().getFirst().state()
                                    == State.ACTIVE);
            Ran violations = run("index", "violations", "passing");
            assertThat(violations.status()).isEqualTo(1);
            assertThat(violations.out())
                    .contains("i2", "note is of type S; the index needs N", "1 item passed over");
            assertThat(run("index", "check", "passing", "by-note").status()).isZero();
            Ran unknown = run("index", "check", "passing", "by-mail");
            assertThat(unknown.status()).isEqualTo(2);
            assertThat(unknown.out()).contains("table passing has no index by-mail");
        }
    }
}
