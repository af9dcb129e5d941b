package io.kvasir.router.access;

import io.kvasir.model.table.Table;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The other regions in which this cluster's policies are evaluated.
///
/// @param stretched the regions of a stretched cluster, which share its tables and their policies
/// @param linked the other clusters, whose replicas have policies of their own

public record OtherRegions(
        Supplier<Collection<String>> stretched, Collection<String> linked, Replicas replicas) {
    /// A reader of the replicas in linked regions.
    public interface Replicas {
        /// Blocks. Empty if the region has no replica.
        ///
        /// @param action what the caller intends, which that region may deny to this one
        Optional<Table> read(Table local, String region, String action);
    }

    static final OtherRegions NONE =
            new OtherRegions(List::of, List.of(), (_, _, _) -> Optional.empty());
}
