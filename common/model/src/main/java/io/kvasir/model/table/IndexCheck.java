package io.kvasir.model.table;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.vector.VectorDefinition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validation of a table's index definitions.
public final class IndexCheck {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_.-]+");

    private final Table table;
    private final Map<String, KeyType> types = new HashMap<>();

    private IndexCheck(Table table) {
        this.table = table;
        requireOneType(table.keySchema().partitionKey());
        table.keySchema().sortKey().ifPresent(this::requireOneType);
    }

    /// @throws InvalidArgumentException if a definition is invalid; the message names the index,
    ///   the value and the limit
    public static void check(Table table) {
        IndexCheck check = new IndexCheck(table);
        Set<String> names = new HashSet<>();
        for (Index index : table.indexes()) {
            check.name(index.name());
            if (!names.add(index.name())) {
                throw new InvalidArgumentException("Duplicate index name: " + index.name());
            }
            check.keys(index);
            projection(index);
        }
        check.vectorAttributes();
        check.counts();
    }

    private void name(String name) {
        if (name.length() < Limits.TABLE_NAME_CHARS_MIN
                || name.length() > Limits.TABLE_NAME_CHARS_MAX
                || !NAME.matcher(name).matches()) {
            throw new InvalidArgumentException(
                    "index name '"
                            + name
                            + "' must have "
                            + Limits.TABLE_NAME_CHARS_MIN
                            + " to "
                            + Limits.TABLE_NAME_CHARS_MAX
                            + " characters of a-z, A-Z, 0-9, '_', '-' and '.'");
        }
    }

    private void keys(Index index) {
        List<KeyAttribute> all = index.typedAttributes();
        if (all.stream().map(KeyAttribute::name).distinct().count() < all.size()) {
            throw invalid(index, "names an attribute twice in its key");
        }
        all.forEach(this::requireOneType);
        if (index.isVector()) {
            if (!index.isGlobal()
                    || index.partitionKey().size() > 1
                    || !index.sortKey().isEmpty()) {
                throw invalid(
                        index,
                        "is a vector index, so it must be global, with at most one partition key"
                                + " attribute and no sort key");
            }
            return;
        }
        if (index.isGlobal()) {
            count(index, "partition key", index.partitionKey(), 1);
            count(index, "sort key", index.sortKey(), 0);
            return;
        }
        if (table.keySchema().sortKey().isEmpty()) {
            throw invalid(
                    index, "is a local secondary index, which requires a table with a sort key");
        }
        if (!index.partitionKey().equals(List.of(table.keySchema().partitionKey()))
                || index.sortKey().size() != 1) {
            throw invalid(
                    index,
                    "is a local secondary index, so it must have the table's partition key"
                            + " and exactly one sort key attribute");
        }
    }

    private static void count(Index index, String part, List<KeyAttribute> attributes, int least) {
        if (attributes.size() < least || attributes.size() > Limits.INDEX_KEY_ATTRIBUTES_MAX) {
            throw invalid(
                    index,
                    "has "
                            + attributes.size()
                            + " attributes in its "
                            + part
                            + "; it must have "
                            + least
                            + " to "
                            + Limits.INDEX_KEY_ATTRIBUTES_MAX);
        }
    }

    /// All keys must agree on an attribute's type, because an item has only one value for it.
    private void requireOneType(KeyAttribute key) {
        @Nullable KeyType other = types.putIfAbsent(key.name(), key.type());
        if (other != null && other != key.type()) {
            throw new InvalidArgumentException(
                    "key attribute '"
                            + key.name()
                            + "' has type "
                            + key.type()
                            + " in one key and "
                            + other
                            + " in another");
        }
    }

    private static void projection(Index index) {
        int named = index.projection().attributes().size();
        boolean isNaming = index.projection().kind() == IndexProjection.Kind.INCLUDE;
        if (isNaming && (named < 1 || named > Limits.INDEX_ATTRIBUTES_MAX)) {
            throw invalid(
                    index,
                    "includes "
                            + named
                            + " attributes; it must include 1 to "
                            + Limits.INDEX_ATTRIBUTES_MAX);
        }
    }

    /// No item could be valid for two indexes that disagree on an attribute.
    private void vectorAttributes() {
        Map<String, Integer> dimensions = new HashMap<>();
        for (Index index : table.indexes().stream().filter(Index::isVector).toList()) {
            VectorDefinition vector = index.vector().orElseThrow();
            if (types.containsKey(vector.attribute())) {
                throw invalid(
                        index,
                        "has the vector attribute '"
                                + vector.attribute()
                                + "', which is also a key or filter attribute");
            }
            int other = dimensions.computeIfAbsent(vector.attribute(), name -> vector.dimensions());
            if (other != vector.dimensions()) {
                throw new InvalidArgumentException(
                        AttributeValue.INVALID
                                + "Conflicting attribute definition for '"
                                + vector.attribute()
                                + "'. All VectorIndexes on the same vector attribute must use the same dimensions.");
            }
        }
    }

    private void counts() {
        long global = table.indexes().stream().filter(Index::isGlobal).count();
        long vector = table.indexes().stream().filter(Index::isVector).count();
        atMost("vector indexes", vector, Limits.VECTOR_INDEXES_MAX);
        atMost("global indexes", global - vector, Limits.GLOBAL_INDEXES_MAX);
        atMost("local indexes", table.indexes().size() - global, Limits.LOCAL_INDEXES_MAX);
        atMost(
                "projected non-key attributes across its indexes",
                table.indexes().stream()
                        .mapToLong(index -> index.projection().attributes().size())
                        .sum(),
                Limits.INDEXES_ATTRIBUTES_MAX);
    }

    private static void atMost(String what, long count, int limit) {
        if (count > limit) {
            throw new InvalidArgumentException(
                    "the table has " + count + " " + what + "; the limit is " + limit);
        }
    }

    private static InvalidArgumentException invalid(Index index, String fault) {
        return new InvalidArgumentException("index '" + index.name() + "' " + fault);
    }
}
