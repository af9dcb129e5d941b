package io.kvasir.node.partition.bulk;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The test of whether a table's rules still need a record that is stored under a global key.
@FunctionalInterface
public interface Obsolescence {
    boolean isObsolete(KnownTables tables, Bytes key, Bytes value);

    /// Deletes those of the records that are obsolete.
    ///
    /// @param keys store keys
    /// @param view the store as it will be once all earlier mutations are applied
    default List<Mutation> sweep(
            PartitionState state, List<Bytes> keys, Function<Bytes, @Nullable Bytes> view) {
        List<Mutation> mutations = new ArrayList<>();
        for (Bytes key : keys) {
            // Skip keys outside the range. They belong to a split's child, which may still have to
            // be seeded from this store.
            Bytes value = state.range().contains(Space.inner(key)) ? view.apply(key) : null;
            if (value != null && isObsolete(state.tables(), key, value)) {
                mutations.add(new Mutation.Delete(key));
            }
        }
        return mutations;
    }
}
