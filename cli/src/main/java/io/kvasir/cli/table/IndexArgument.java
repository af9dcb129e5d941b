package io.kvasir.cli.table;

import io.kvasir.client.TableIndex;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.vector.VectorDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/// A parser of index arguments: `name=partition,…/sort,…` for a GSI, and `name=/sort` for an LSI.
final class IndexArgument {
    private IndexArgument() {}

    /// @throws InvalidArgumentException if the argument is malformed
    static TableIndex parse(String word) {
        return parse(word, _ -> KeyType.S);
    }

    /// @param untyped the type of a key attribute that is given without one
    static TableIndex parse(String word, Function<String, KeyType> untyped) {
        int equals = word.indexOf('=');
        if (equals < 1 || equals == word.length() - 1) {
            throw new InvalidArgumentException(
                    "index '"
                            + word
                            + "' must be NAME=PARTITION-KEY[/SORT-KEY], or NAME=/SORT-KEY"
                            + " for a local index");
        }
        String keys = word.substring(equals + 1);
        int slash = keys.indexOf('/');
        List<KeyAttribute> partition =
                attributes(slash < 0 ? keys : keys.substring(0, slash), untyped);
        return new TableIndex(
                word.substring(0, equals),
                partition.isEmpty() ? TableIndex.Scope.LOCAL : TableIndex.Scope.GLOBAL,
                partition,
                slash < 0 ? List.of() : attributes(keys.substring(slash + 1), untyped),
                true,
                List.of(),
                TableIndex.State.CREATING);
    }

    private static List<KeyAttribute> attributes(String words, Function<String, KeyType> untyped) {
        List<KeyAttribute> attributes = new ArrayList<>();
        for (String word : words.split(",", -1)) {
            if (!word.isEmpty()) {
                attributes.add(KeyArgument.parse(word, untyped));
            }
        }
        return attributes;
    }

    /// The index's keys in the syntax of `parse`, or the definition of a vector index.
    static String shown(TableIndex index) {
        if (index.vector().isPresent()) {
            VectorDefinition vector = index.vector().get();
            return "vector %s[%d] %s"
                            .formatted(
                                    vector.attribute(),
                                    vector.dimensions(),
                                    vector.distance().name().toLowerCase(Locale.ROOT))
                    + (index.partitionKey().isEmpty() ? "" : " per " + shown(index.partitionKey()))
                    + (vector.filters().isEmpty() ? "" : " filters " + shown(vector.filters()));
        }
        return shown(index.partitionKey())
                + (index.sortKey().isEmpty() ? "" : "/" + shown(index.sortKey()));
    }

    private static String shown(List<KeyAttribute> keys) {
        return String.join(",", keys.stream().map(key -> key.name() + ":" + key.type()).toList());
    }
}
