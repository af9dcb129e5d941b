package io.kvasir.control.console;

import com.google.common.collect.ImmutableSet;
import io.kvasir.control.state.Catalog;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The tables that a user of the console may view.
///
/// A restricted filter lists what is shown, so a table that is newer than the filter, or deleted,
/// is hidden. So is every figure to which a hidden table may contribute, because the user could
/// subtract the visible tables from it: the cluster's totals, and a partition that holds one.
///
/// @param tables their names; empty for no restriction
public record TableFilter(Optional<ImmutableSet<String>> tables) {
    public static final TableFilter ALL = new TableFilter(Optional.empty());

    private static final Pattern PARTITION = Pattern.compile("\\bp(\\d{1,18})\\b");

    public static TableFilter only(Collection<String> tables) {
        return new TableFilter(Optional.of(ImmutableSet.copyOf(tables)));
    }

    public boolean isRestricted() {
        return tables.isPresent();
    }

    /// @param names a table, or `TABLE/INDEX`; or several with commas between, which must all be
    ///   shown
    boolean shows(String names) {
        return tables.isEmpty()
                || Arrays.stream(names.split(",", -1))
                        .allMatch(name -> tables.get().contains(name.split("/", 2)[0]));
    }

    /// Tests whether a range holds a visible table and no hidden one. The predicate caches its
    /// results, because a range can hold thousands of tables.
    Predicate<KeyRange> ranges(Catalog catalog) {
        if (tables.isEmpty()) {
            return _ -> true;
        }
        Map<KeyRange, Boolean> known = new HashMap<>();
        return range ->
                known.computeIfAbsent(
                        range,
                        _ ->
                                catalog.keyspacesIn(range).findAny().isPresent()
                                        && catalog.keyspacesIn(range)
                                                .allMatch(each -> shows(each.name())));
    }

    /// Tests whether all the partitions that a text names are shown.
    Predicate<String> partitionsIn(ClusterState state) {
        if (tables.isEmpty()) {
            return _ -> true;
        }
        Predicate<KeyRange> ranges = ranges(state.catalog());
        return text ->
                PARTITION
                        .matcher(text)
                        .results()
                        .map(id -> Long.parseLong(id.group(1)))
                        .allMatch(id ->
                                id > 0
                                        && state.partition(new PartitionId(id))
                                                .filter(entry -> ranges.test(entry.range()))
                                                .isPresent());
    }
}
