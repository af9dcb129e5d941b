package io.kvasir.router.access;

import io.kvasir.model.table.Table;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// The other regions in which this cluster's policies are evaluated.
///
/// @param stretched the regions of a stretched cluster, which share its tables and their policies
/// @param linked the other clusters, whose replicas have policies of their own
/// @param replicas reads a table's replica from a linked region, and blocks; empty if it has none
public record OtherRegions(
        Supplier<Collection<String>> stretched,
        Collection<String> linked,
        BiFunction<Table, String, Optional<Table>> replicas) {
    static final OtherRegions NONE =
            new OtherRegions(List::of, List.of(), (_, _) -> Optional.empty());
}
