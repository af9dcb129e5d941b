package io.kvasir.chaos.simulation.feature;

import com.google.common.collect.Comparators;
import io.kvasir.chaos.simulation.feature.ItemHistory.State;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// A query or a scan, of a table or of an index, and the checker of its pages.
///
/// A page covers the positions after its start key, up to its last evaluated key. It is no
/// snapshot, so each item is judged by itself: the page must show it as it was at some time during
/// the read.
///
/// @param keys the key condition of a query; none for a scan
/// @param projection the attributes to return; empty for all
record RangeRead(
        SimulatedTable table,
        Optional<Index> index,
        Condition keys,
        int segment,
        int segments,
        boolean backward,
        Condition filter,
        List<String> projection,
        boolean countOnly) {
    private static final int SEGMENTS_MAX = 3;
    private static final List<String> SOME =
            List.of(
                    SimulatedTable.COLLECTION,
                    SimulatedTable.NAME,
                    SimulatedTable.GROUP,
                    SimulatedTable.NUMBER,
                    SimulatedTable.WRITER);

    static RangeRead whole(SimulatedTable table, Optional<Index> index) {
        return new RangeRead(
                table, index, Condition.NONE, 0, 1, false, Condition.NONE, List.of(), false);
    }

    /// @param near the item whose partition key a query uses
    static RangeRead random(
            SimulatedTable table, Optional<Index> index, Item near, RandomGenerator random) {
        boolean isQuery = random.nextInt(3) > 0;
        int segments = isQuery ? 1 : 1 + random.nextInt(SEGMENTS_MAX);
        boolean hasAll = index.map(by -> by.projection().equals(IndexProjection.ALL)).orElse(true);
        int shape = random.nextInt(10);
        return new RangeRead(
                table,
                index,
                isQuery ? keyCondition(table, index, near, random) : Condition.NONE,
                random.nextInt(segments),
                segments,
                isQuery && random.nextBoolean(),
                hasAll && random.nextInt(4) == 0
                        ? Condition.equal(
                                SimulatedTable.OTHER, AttributeValue.of(random.nextInt(2)))
                        : Condition.NONE,
                hasAll && shape == 0 ? SOME : List.of(),
                shape == 1);
    }

    private static Condition keyCondition(
            SimulatedTable table, Optional<Index> index, Item near, RandomGenerator random) {
        String attribute =
                index.filter(Index::isGlobal).isPresent()
                        ? SimulatedTable.GROUP
                        : SimulatedTable.COLLECTION;
        Condition partition =
                Condition.equal(
                        attribute,
                        near.attributes().getOrDefault(attribute, SimulatedTable.anyGroup(random)));
        if (random.nextBoolean() || index.filter(by -> by.sortKey().isEmpty()).isPresent()) {
            return partition;
        }
        return partition.and(
                index.isPresent()
                        ? Condition.compare(
                                SimulatedTable.NUMBER, SimulatedTable.anyNumber(random), random)
                        : Condition.compare(
                                SimulatedTable.NAME,
                                AttributeValue.of(table.anyItem(random)),
                                random));
    }

    boolean isGlobal() {
        return index.filter(Index::isGlobal).isPresent();
    }

    /// @param page has the limits, the start key and the consistency
    DataRequest<Page> request(PageOptions page) {
        PageOptions options =
                page.withFilter(filter.text())
                        .withProjection(String.join(", ", projection))
                        .withCountOnly(countOnly)
                        .withSubstitutions(
                                new Substitutions(Map.of(), keys.valuesWith(filter.values())));
        Optional<ByIndex> by = index.map(each -> new ByIndex(each.name(), false));
        return keys.text().isEmpty()
                ? new Scan(table.name, by, segment, segments, options)
                : new Query(table.name, by, keys.text(), backward, options);
    }

    /// @return what is wrong with a page
    List<String> differences(PageOptions asked, Page page, Observation observation) {
        KeyRange covered = covered(asked.exclusiveStartKey(), page.lastEvaluatedKey());
        List<String> wrong = new ArrayList<>();
        Set<Bytes> returned = new HashSet<>();
        List<Bytes> positions = new ArrayList<>();
        for (EncodedItem each : page.items()) {
            Bytes key = key(each.item());
            returned.add(key);
            position(each.item()).ifPresent(positions::add);
            Optional<State> state =
                    observation.first(
                            key, view -> shown(view, covered).equals(Optional.of(each.item())));
            if (state.isEmpty()) {
                wrong.add("it has " + each + ", and not one of " + observation.states(key));
            } else if (!isGlobal()) {
                observation.session().saw(key, state.get());
            }
        }
        if (!Comparators.isInStrictOrder(
                backward ? positions.reversed() : positions, Comparator.naturalOrder())) {
            wrong.add("it is out of order, or repeats an item");
        }
        List<Bytes> all = observation.history().keys(table.range);
        List<Bytes> due =
                all.stream().filter(key -> isDue(observation.views(key), covered)).toList();
        if (!countOnly) {
            due.stream()
                    .filter(key -> !returned.contains(key))
                    .forEach(key -> wrong.add("it lacks " + observation.states(key)));
        }
        long countMax =
                !countOnly
                        ? positions.size()
                        : all.stream()
                                .mapToLong(key -> places(observation.views(key), covered))
                                .sum();
        if (page.count() < Math.max(due.size(), page.items().size())
                || page.count() > Math.min(countMax, page.scannedCount())
                || page.scannedCount() > asked.limit()) {
            wrong.add("its counts are wrong: %d to %d items pass".formatted(due.size(), countMax));
        }
        return wrong;
    }

    /// Whether a page must have an item. One that moves within an index may be missed in both
    /// places.
    private boolean isDue(List<Optional<Item>> views, KeyRange covered) {
        return views.stream().allMatch(view -> shown(view, covered).isPresent())
                && places(views, covered) == 1;
    }

    /// The number of positions at which a page may have an item.
    private long places(List<Optional<Item>> views, KeyRange covered) {
        return views.stream()
                .flatMap(view -> shown(view, covered).flatMap(this::position).stream())
                .distinct()
                .count();
    }

    /// An item as a page shows it; empty if the page omits it.
    private Optional<Item> shown(Optional<Item> view, KeyRange covered) {
        return view.filter(keys.test())
                .filter(filter.test())
                .filter(item -> position(item).filter(covered::contains).isPresent())
                .map(item -> index.map(by -> SimulatedTable.projected(by, item)).orElse(item))
                .map(item -> projection.isEmpty() ? item : SimulatedTable.only(projection, item));
    }

    private KeyRange covered(Optional<Item> start, Optional<Item> last) {
        KeyRange whole =
                GlobalKey.segmentRange(
                        index.map(Index::keyspace).orElse(table.keyspace), segment, segments);
        UnaryOperator<Bytes> bound = backward ? key -> key : Bytes::successor;
        Optional<Bytes> low = (backward ? last : start).flatMap(this::position).map(bound);
        Optional<Bytes> high = (backward ? start : last).flatMap(this::position).map(bound);
        return new KeyRange(low.orElse(whole.start()), high.orElse(whole.end()));
    }

    private Optional<Bytes> position(Item item) {
        return index.isEmpty()
                ? Optional.of(key(item))
                : SimulatedTable.position(index.get(), key(item), item);
    }

    private Bytes key(Item item) {
        return table.key(
                item.get(SimulatedTable.NAME) instanceof AttributeValue.StringValue(String name)
                        ? name
                        : "");
    }

    @Override
    public String toString() {
        return "a read of " + table.name + index.map(by -> " by " + by.name()).orElse("");
    }
}
