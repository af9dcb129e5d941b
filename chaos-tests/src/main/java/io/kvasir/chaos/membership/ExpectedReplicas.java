package io.kvasir.chaos.membership;

import io.kvasir.proto.v1.TableReplica.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/// A checker of whether the requested changes of a table's replicas are complete.
final class ExpectedReplicas {
    enum ExpectedState {
        STAYS,
        /// It was removed without force, and keeps its table only if no other region stays.
        REMOVED,
        /// It received `DeleteTable`.
        DELETED,
        /// It was removed by force, and may keep a leftover table.
        FORCED_OUT,
        /// It lost its source while it was joining, and counts only if a remaining region lists it.
        ORPHANED
    }

    private final SequencedMap<String, ExpectedState> fates = new TreeMap<>();

    void expect(String region, ExpectedState fate) {
        fates.put(region, fate);
    }

    /// @param views the replicas that each region with a table lists, including its own
    /// @return the regions that remain; empty while a change is incomplete
    Optional<List<String>> remaining(Map<String, Map<String, State>> views) {
        boolean allLeft = !fates.containsValue(ExpectedState.STAYS);
        List<String> remaining =
                fates.keySet().stream().filter(region -> remains(region, allLeft, views)).toList();
        for (var expected : fates.entrySet()) {
            String region = expected.getKey();
            Map<String, State> view = views.getOrDefault(region, Map.of());
            boolean isComplete;
            if (remaining.contains(region)) {
                // Regions that all left may each keep an ordinary table.
                isComplete =
                        Set.copyOf(view.values()).equals(Set.of(State.ACTIVE))
                                && remaining.containsAll(view.keySet())
                                && (allLeft || view.size() == remaining.size());
            } else {
                ExpectedState fate = expected.getValue();
                isComplete =
                        view.isEmpty()
                                || fate == ExpectedState.FORCED_OUT
                                || fate == ExpectedState.ORPHANED;
            }
            if (!isComplete) {
                return Optional.empty();
            }
        }
        return Optional.of(remaining);
    }

    private boolean remains(String region, boolean allLeft, Map<String, Map<String, State>> views) {
        return switch (fates.getOrDefault(region, ExpectedState.DELETED)) {
            case STAYS -> true;
            case REMOVED -> allLeft && views.containsKey(region);
            case DELETED, FORCED_OUT -> false;
            case ORPHANED ->
                    views.entrySet().stream()
                            .anyMatch(view ->
                                    fates.get(view.getKey()) == ExpectedState.STAYS
                                            && view.getValue().containsKey(region));
        };
    }

    @Override
    public String toString() {
        return fates.toString();
    }
}
