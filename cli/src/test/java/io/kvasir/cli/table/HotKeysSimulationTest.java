package io.kvasir.cli.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Output;
import io.kvasir.control.capacity.CapacityShares;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.capacity.HotKeys;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Evaluator;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.ContributorInsights;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeyspaceHotKeys;
import io.kvasir.proto.v1.HotKey;
import io.kvasir.proto.v1.HotKeyRanking;
import io.kvasir.proto.v1.ListHotKeysResponse;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A deterministic simulation of hot key reports, from the samples of three nodes through
/// heartbeats and the control plane to the command's output.
class HotKeysSimulationTest {
    private static final TableName NAME = new TableName("Orders");
    private static final int READS_PER_SECOND = 6000;
    private static final Item HOT = key("hot", 7);

    private final RandomGenerator random = new SplittableRandom(1);
    private final HotKeys hotKeys = new HotKeys();
    private long nanos;
    private final List<CapacityMeters> nodes =
            Stream.generate(() ->
                            new CapacityMeters(new SimpleMeterRegistry(), () -> nanos, () -> {}))
                    .limit(3)
                    .toList();
    private ClusterState state = ClusterState.EMPTY;

    @BeforeEach
    void createTable() {
        run(new Command.RaiseLevel(Level.OF_BUILD, new ClusterId(1)));
        run(
                new Command.CreateTable(
                        NAME,
                        KeySchema.of("pk", KeyType.S, "sk", KeyType.N),
                        TableSettings.DEFAULT,
                        List.of(),
                        Optional.empty(),
                        "id",
                        "",
                        Instant.EPOCH));
    }

    @Test
    void namesKeyWithFivePercentOfTheLoadWithinTenSeconds() {
        setMode(ContributorInsights.ACCESSED_AND_THROTTLED_KEYS);
        load(20, READS_PER_SECOND, i -> key("earlier", i % 20));

        load(10, READS_PER_SECOND, _ -> random.nextInt(20) == 0 ? HOT : cold());

        HotKeyRanking accessed = list().getAccessed();
        assertThat(accessed.getRequests()).isEqualTo(10 * READS_PER_SECOND);
        assertThat(keys(accessed.getItemsList())).containsExactly(HOT);
        assertThat(keys(accessed.getPartitionKeysList())).containsExactly(HOT.without("sk"));
        assertThat(accessed.getItems(0).getRequests()).isBetween(2700L, 3300L);
    }

    @Test
    void namesPartitionKeyWhoseItemsAreAllCold() {
        setMode(ContributorInsights.ACCESSED_AND_THROTTLED_KEYS);

        load(3, READS_PER_SECOND, i -> i % 20 == 0 ? key("hot", i) : cold());

        assertThat(list().getAccessed().getItemsList()).isEmpty();
        assertThat(keys(list().getAccessed().getPartitionKeysList()))
                .containsExactly(HOT.without("sk"));
    }

    @Test
    void listsNothingUnlessEnabled() {
        load(3, 10, _ -> HOT);
        setMode(ContributorInsights.ACCESSED_AND_THROTTLED_KEYS);
        assertThat(list().getAccessed().getRequests()).isZero();

        load(3, 10, _ -> HOT);
        assertThat(list().getAccessed().getRequests()).isEqualTo(20);

        setMode(ContributorInsights.THROTTLED_KEYS);
        assertThat(list().hasAccessed()).isFalse();
        setMode(ContributorInsights.DISABLED);
        assertThat(HotKeysOutput.json(list(), new Output()))
                .isEqualTo("{\"mode\":\"DISABLED\",\"windowMs\":10000}");
        assertThatThrownBy(() -> hotKeys.list(table(), "absent", nanos))
                .hasMessage("table Orders has no global index absent");
    }

    @Test
    void boundsItsMemoryAndSkipsMalformedKeys() {
        setMode(ContributorInsights.ACCESSED_AND_THROTTLED_KEYS);
        var report = KeyspaceHotKeys.newBuilder().setKeyspace(table().keyspace().value());
        report.getAccessedBuilder()
                .setRequests(1)
                .addItemsBuilder()
                .setKey(ByteString.copyFrom(new byte[1_000_000]));

        Stream.generate(report::build).limit(100).forEach(each -> hotKeys.record(List.of(each), 0));

        assertThat(list().getAccessed().getRequests()).isEqualTo(8);
        assertThat(list().getAccessed().getItemsList()).isEmpty();
    }

    @Test
    void printsControlCharactersAsEscapes() {
        Item hostile = key("\u001b[2J\n\0\u007f\u009b\u202e\udb40\udc41$1", 7);
        String shown = "\"\\u001B[2J\\n\\u0000\\u007F\\u009B\\u202E\\uDB40\\uDC41$1\"";
        setMode(ContributorInsights.ACCESSED_AND_THROTTLED_KEYS);
        load(2, 4, _ -> hostile);

        String json = HotKeysOutput.json(list(), new Output());

        assertThat(JsonItems.readValue(shown)).isEqualTo(hostile.get("pk"));
        assertThat(json).matches("[ -~]*").contains("{\"pk\":" + shown + ",\"sk\":7}");
        assertThat(HotKeysOutput.text(list(), 0).lines())
                .startsWith("4 requests served in the last 10 s")
                .contains(
                        "4         100.0%  partition key  {\"pk\":" + shown + "}",
                        "4         100.0%  item           {\"pk\":" + shown + ",\"sk\":7}")
                .endsWith("0 requests throttled in the last 10 s");
    }

    /// Spreads the reads over all nodes, and sends heartbeats after each second.
    private void load(int seconds, int perSecond, IntFunction<Item> keys) {
        Table table = table();
        CapacityShares shares = new CapacityShares(Enforcement.OFF);
        for (int second = 0; second < seconds; second++) {
            for (int i = 0; i < perSecond; i++) {
                ByteString key = ItemCodec.toWire(ItemKeys.ofKey(table, keys.apply(i)));
                CapacityMeters node = nodes.get(i % nodes.size());
                node.of(table.keyspace().value()).read(1, false).forItem(key).settle(1, List.of());
            }
            nanos += 1_000_000_000;
            for (CapacityMeters node : nodes) {
                hotKeys.record(node.reportHotKeys(), nanos);
                node.accept(shares.allocate(state, new NodeId("n"), node.report(), nanos));
            }
        }
    }

    private void setMode(ContributorInsights mode) {
        ThroughputChange change = ThroughputChange.of(Optional.empty()).withInsights(mode);
        run(
                new Command.UpdateTable(
                        NAME, TableChange.builder().throughput(change).build(), Instant.EPOCH));
        assertThat(table().settings().throughput().insights()).isEqualTo(mode);
    }

    private void run(Command command) {
        state = state.apply(EntryStamp.NONE, Evaluator.evaluate(state, command).records());
    }

    private Table table() {
        return state.table(NAME).orElseThrow().table();
    }

    private ListHotKeysResponse list() {
        return hotKeys.list(table(), "", nanos);
    }

    private Item cold() {
        return key("cold-" + random.nextInt(100_000), 0);
    }

    private static Item key(String partition, long sort) {
        return Item.of("pk", AttributeValue.of(partition)).with("sk", AttributeValue.of(sort));
    }

    private static List<Item> keys(List<HotKey> ranked) {
        return ranked.stream().map(each -> ItemCodec.fromWire(each.getKey())).toList();
    }
}
