package io.kvasir.control.placement.plan;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The candidate nodes for new replicas, grouped by zone and sorted by replica count. A selection
/// examines only the first few per zone, regardless of cluster size.
public final class Targets {
    private static final Comparator<Place> EMPTIEST_FIRST =
            Comparator.comparing(Place::avoided)
                    .thenComparingInt(Place::replicas)
                    .thenComparing(place -> place.node().id());

    private final Plan.Draft draft;
    private final boolean stretched;
    private final TreeMap<String, NavigableSet<Place>> byZone = new TreeMap<>();

    /// The nodes that accept no more replicas for now.
    private final TreeMap<String, List<Node>> busyByZone = new TreeMap<>();

    /// @param avoided whether the node is avoided. It is then chosen last, but not excluded,
    ///   because a slow replica is better than none.
    /// @param capacity how many more replicas fit
    private record Place(Node node, boolean avoided, int replicas, int capacity) {}

    public Targets(Overview overview, Plan.Draft draft) {
        this.draft = draft;
        this.stretched = overview.snapshot().zones().isStretched();
        for (Node node : overview.placeableNodes()) {
            int replicas = overview.snapshot().state().replicasOn(node.id());
            add(
                    new Place(
                            node,
                            overview.isAvoided(node.id()),
                            replicas,
                            overview.replicaCapacity(node.id())));
        }
    }

    private void add(Place place) {
        if (place.capacity() > 0) {
            zone(place.node().zone()).add(place);
        }
    }

    private NavigableSet<Place> zone(String name) {
        return byZone.computeIfAbsent(name, _ -> new TreeSet<>(EMPTIEST_FIRST));
    }

    /// Picks the node with the fewest replicas, in a preferred zone if one has a candidate, and
    /// counts the new replica against it. Returns empty while all preferred candidates are busy,
    /// because falling back to another zone would misplace the replica permanently. A stretched
    /// cluster never falls back: one region would hold a quorum.
    ///
    /// @param isOpen whether a node accepts more replicas; one that does not is not tested again
    /// @param mayHold whether a node may hold this replica
    public Optional<Node> take(
            Predicate<String> isZoneWanted, Predicate<NodeId> isOpen, Predicate<Node> mayHold) {
        return takeOf(emptiest(isZoneWanted, isOpen, mayHold))
                .or(() ->
                        stretched || isAnyBusy(isZoneWanted, mayHold)
                                ? Optional.empty()
                                : takeOf(emptiest(_ -> true, isOpen, mayHold)));
    }

    /// Like `take`, but never falls back to another zone.
    public Optional<Node> takeIn(
            Predicate<String> isZoneWanted, Predicate<NodeId> isOpen, Predicate<Node> mayHold) {
        return takeOf(emptiest(isZoneWanted, isOpen, mayHold));
    }

    /// Whether any node may receive this replica, now or later.
    public boolean isAny(Predicate<Node> mayHold) {
        return emptiest(_ -> true, _ -> true, mayHold) != null;
    }

    private boolean isAnyBusy(Predicate<String> isZoneWanted, Predicate<Node> mayHold) {
        return busyByZone.entrySet().stream()
                .anyMatch(zone ->
                        isZoneWanted.test(zone.getKey())
                                && zone.getValue().stream().anyMatch(mayHold));
    }

    private @Nullable Place emptiest(
            Predicate<String> isZoneWanted, Predicate<NodeId> isOpen, Predicate<Node> mayHold) {
        @Nullable Place best = null;
        for (Map.Entry<String, NavigableSet<Place>> zone : byZone.entrySet()) {
            if (isZoneWanted.test(zone.getKey())) {
                @Nullable Place first = first(zone.getValue(), isOpen, mayHold);
                if (first != null && (best == null || EMPTIEST_FIRST.compare(first, best) < 0)) {
                    best = first;
                }
            }
        }
        return best;
    }

    private Optional<Node> takeOf(@Nullable Place place) {
        if (place == null) {
            return Optional.empty();
        }
        zone(place.node().zone()).remove(place);
        add(new Place(place.node(), place.avoided(), place.replicas() + 1, place.capacity() - 1));
        return Optional.of(place.node());
    }

    private @Nullable Place first(
            NavigableSet<Place> places, Predicate<NodeId> isOpen, Predicate<Node> mayHold) {
        for (Iterator<Place> each = places.iterator(); each.hasNext(); ) {
            Place place = each.next();
            draft.examined(1);
            if (!isOpen.test(place.node().id())) {
                each.remove();
                busyByZone
                        .computeIfAbsent(place.node().zone(), _ -> new ArrayList<>())
                        .add(place.node());
            } else if (mayHold.test(place.node())) {
                return place;
            }
        }
        return null;
    }
}
