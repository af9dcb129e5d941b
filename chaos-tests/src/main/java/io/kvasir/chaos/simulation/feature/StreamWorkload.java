package io.kvasir.chaos.simulation.feature;

import com.google.common.collect.Streams;
import io.kvasir.chaos.simulation.cluster.ShardReader;
import io.kvasir.chaos.simulation.feature.ItemHistory.State;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A table's stream, whose reader must receive each change exactly once, in order for each item.
final class StreamWorkload implements FeatureWorkload {
    private static final String CHECKER = "stream-order";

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
        run.findings.add(CHECKER, "a change does not follow from the previous one", reader.wrong());
        var _ = run.becomesTrue(() -> differences().isEmpty());
        run.findings.add(CHECKER, "the stream differs from the items' history", differences());
    }

    private List<String> differences() {
        List<String> wrong = new ArrayList<>();
        received()
                .forEach((key, changes) -> {
                    List<Optional<Item>> expected = changes(key).stream().map(State::item).toList();
                    List<Optional<Item>> found =
                            changes.stream().map(StreamWorkload::newImage).toList();
                    if (!found.equals(expected)) {
                        wrong.add("expected " + expected + ", found " + found);
                    }
                });
        return wrong;
    }

    /// A deletion that is not marked as an expiration must be a client's.
    @Override
    public void checkHistory() {
        received()
                .forEach((key, changes) ->
                        Streams.forEachPair(
                                changes.stream(),
                                changes(key).stream(),
                                (change, state) -> {
                                    run.findings.require(
                                            CHECKER,
                                            state.isExpiry() || !change.getExpired(),
                                            "a client's change is marked as an expiration",
                                            () -> List.of(state));
                                    if (state.isExpiry() && !change.getExpired()) {
                                        run.clients.writes.requireRequestFor(state);
                                    }
                                }));
    }

    /// The changes that the reader has got for each item of the history.
    private Map<Bytes, List<Change>> received() {
        Map<Bytes, List<Change>> byKey = new TreeMap<>();
        run.history.keys(table.range).forEach(key -> byKey.put(key, new ArrayList<>()));
        for (Change change : reader.received()) {
            byKey.computeIfAbsent(ItemCodec.fromWire(change.getKey()), _ -> new ArrayList<>())
                    .add(change);
        }
        return byKey;
    }

    /// A write that leaves its item as it was is not in the stream.
    private List<State> changes(Bytes key) {
        return run.history.of(key).stream()
                .filter(state -> !state.item().equals(state.before()))
                .toList();
    }

    private static Optional<Item> newImage(Change change) {
        return change.hasNewImage()
                ? Optional.of(ItemCodec.fromBytes(change.getNewImage()))
                : Optional.empty();
    }
}
