package io.kvasir.model.expression;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import java.util.List;
import java.util.Optional;

/// The restrictions on key attributes in expressions.
final class KeyPaths {
    private KeyPaths() {}

    /// Keys are scalars, so no path may descend into a table or index key.
    static void requireScalar(List<Path> paths, Table table) {
        if (!hasNested(paths)) {
            return;
        }
        requireScalar(paths, ItemOrder.of(table).keyNames(), "Key");
        for (Index index : table.indexes()) {
            requireScalar(paths, new ItemOrder(table, Optional.of(index)).keyNames(), "IndexKey");
        }
    }

    private static boolean hasNested(List<Path> paths) {
        for (int i = 0; i < paths.size(); i++) {
            if (paths.get(i).isNested()) {
                return true;
            }
        }
        return false;
    }

    private static void requireScalar(List<Path> paths, List<String> keys, String role) {
        for (String key : keys) {
            for (Path path : paths) {
                if (path.isNested() && path.head().equals(key)) {
                    throw new InvalidArgumentException(
                            "Key attributes must be scalars; list random access '[]' and map lookup '.' are not allowed: "
                                    + role
                                    + ": "
                                    + key);
                }
            }
        }
    }

    /// @param keys the names of the key attributes
    static void requireNone(String parameter, List<Path> paths, List<String> keys) {
        for (String key : keys) {
            for (Path path : paths) {
                if (path.head().equals(key)) {
                    throw new InvalidArgumentException(
                            parameter
                                    + " can only contain non-primary key attributes: Primary key attribute: "
                                    + key);
                }
            }
        }
    }

    static void requireUnchanged(List<Path> changed, Table table) {
        for (String key : ItemOrder.of(table).keyNames()) {
            for (Path path : changed) {
                if (path.head().equals(key)) {
                    throw new InvalidArgumentException(
                            "One or more parameter values were invalid: Cannot update attribute "
                                    + key
                                    + ". This attribute is part of the key");
                }
            }
        }
    }
}
