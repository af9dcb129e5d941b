package io.kvasir.chaos.simulation.feature;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.kvasir.chaos.simulation.cluster.ShardReader;
import io.kvasir.model.Bytes;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.proto.ItemCodec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A table's stream, whose reader must receive each change exactly once, in order for each item.
final class StreamWorkload implements FeatureWorkload {
    /// Short enough for idle hours to trim the stream.
    private static final int RETENTION_HOURS = 1;

    private final FeatureRun run;
    private final SimulatedTable table;
    private final ShardReader reader;

    StreamWorkload(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.table = table;
        this.reader =
                new ShardReader(
                        run.nodes(),
                        table.keyspace,
                        run.controlPlane()::serving,
                        run.simulation().random("stream reader of " + table.number));
        table.enable(
                new StreamRule(
                        ShardReader.STREAM,
                        StreamView.NEW_AND_OLD_IMAGES,
                        RETENTION_HOURS,
                        false,
                        List.of()));
    }

    @Override
    public void start() {
        reader.start();
    }

    @Override
    public void checkAtRest() {
        Map<Bytes, ByteString> items = new TreeMap<>();
        run.storedItems(table.range)
                .forEach((key, item) -> items.put(key, ItemCodec.toWire(item.attributes())));
        boolean caughtUp = run.becomesTrue(() -> reader.items().equals(items));
        run.findings.add(
                "stream-order", "a change does not follow from the previous one", reader.wrong());
        run.findings.add(
                "stream-order",
                "the stream does not match the items",
                caughtUp ? List.of() : List.of(Maps.difference(reader.items(), items).toString()));
    }
}
