package io.kvasir.cli.option;

import io.kvasir.client.Query;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that put a condition on the sort key.
public final class SortKeyOptions {
    @Option(names = "--eq", paramLabel = "VALUE", description = "Sort key = VALUE.")
    private @Nullable String equalTo;

    @Option(names = "--lt", paramLabel = "VALUE", description = "Sort key < VALUE.")
    private @Nullable String below;

    @Option(names = "--le", paramLabel = "VALUE", description = "Sort key <= VALUE.")
    private @Nullable String atMost;

    @Option(names = "--gt", paramLabel = "VALUE", description = "Sort key > VALUE.")
    private @Nullable String above;

    @Option(names = "--ge", paramLabel = "VALUE", description = "Sort key >= VALUE.")
    private @Nullable String atLeast;

    @Option(
            names = "--begins-with",
            paramLabel = "VALUE",
            description = "Sort key begins with VALUE.")
    private @Nullable String prefix;

    @Option(
            names = "--between",
            arity = "2",
            paramLabel = "VALUE",
            description = "Sort key between the two values, inclusive.")
    private List<String> between = List.of();

    /// The number of conditions given.
    public long count() {
        return between.size() / 2
                + Stream.of(equalTo, below, atMost, above, atLeast, prefix)
                        .filter(Objects::nonNull)
                        .count();
    }

    public Query apply(Query query, KeyText keys) {
        List<Query> given = new ArrayList<>();
        addCompared(given, query, keys, "=", equalTo);
        addCompared(given, query, keys, "<", below);
        addCompared(given, query, keys, "<=", atMost);
        addCompared(given, query, keys, ">", above);
        addCompared(given, query, keys, ">=", atLeast);
        if (prefix != null) {
            given.add(query.sortKeyBeginsWith(name(keys), keys.sortKey(prefix)));
        }
        if (!between.isEmpty()) {
            given.add(
                    query.sortKeyBetween(
                            name(keys),
                            keys.sortKey(between.get(0)),
                            keys.sortKey(between.get(1))));
        }
        if (given.size() > 1) {
            throw new InvalidArgumentException(
                    "a query takes one condition on the sort key; for a range use --between");
        }
        return given.isEmpty() ? query : given.getFirst();
    }

    private static void addCompared(
            List<Query> given, Query query, KeyText keys, String operator, @Nullable String value) {
        if (value != null) {
            given.add(query.sortKey(name(keys), operator, keys.sortKey(value)));
        }
    }

    private static String name(KeyText keys) {
        return keys.sortKeyAttribute().name();
    }
}
