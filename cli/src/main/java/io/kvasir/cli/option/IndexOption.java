package io.kvasir.cli.option;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Query;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--index` option, which selects the table's key or a secondary index's key for a read.
public final class IndexOption {
    @Option(
            names = {"-i", "--index"},
            paramLabel = "NAME",
            description = "Read from this secondary index.")
    private @Nullable String index;

    public Optional<String> index() {
        return Optional.ofNullable(index);
    }

    /// @throws InvalidArgumentException if the table has no such index
    public List<KeyAttribute> partitionKey(TableDescription table) {
        return found(table)
                .map(TableIndex::partitionKey)
                .orElseGet(() -> List.of(table.keySchema().partitionKey()));
    }

    /// The selected key, reduced to the first attribute of its partition key and of its sort key.
    public KeySchema schema(TableDescription table) {
        return found(table)
                .map(found ->
                        new KeySchema(
                                found.partitionKey().getFirst(),
                                found.sortKey().stream().findFirst()))
                .orElse(table.keySchema());
    }

    /// @throws InvalidArgumentException unless there is one value for each partition key attribute
    static void requireValueCount(List<KeyAttribute> attributes, List<String> values) {
        if (attributes.size() == values.size()) {
            return;
        }
        String names = String.join(", ", attributes.stream().map(KeyAttribute::name).toList());
        String problem =
                "expected %s for the partition key (%s), but got %d"
                        .formatted(Plural.of(attributes.size(), "value"), names, values.size());
        if (values.size() < attributes.size()) {
            throw new InvalidArgumentException(problem);
        }
        String example = attributes.size() == 1 ? ": '" + String.join(" ", values) + "'" : "";
        throw new InvalidArgumentException(
                problem
                        + "; put a value that contains spaces in quotes"
                        + example
                        + ". To match a sort key, use --eq");
    }

    /// The query for a value of the selected partition key, which has one text for each attribute.
    public Query query(TableDescription table, List<String> partitionKey, Screen screen) {
        List<KeyAttribute> attributes = partitionKey(table);
        requireValueCount(attributes, partitionKey);
        @Nullable Query query = null;
        for (int i = 0; i < attributes.size(); i++) {
            KeyAttribute attribute = attributes.get(i);
            AttributeValue value =
                    new KeyText(new KeySchema(attribute, Optional.empty()), screen)
                            .partitionKey(partitionKey.get(i));
            query =
                    query == null
                            ? Query.of(table.name(), attribute.name(), value)
                            : query.sortKey(attribute.name(), "=", value);
        }
        Query whole = Objects.requireNonNull(query, "the key must have at least one attribute");
        return index().map(whole::index).orElse(whole);
    }

    private Optional<TableIndex> found(TableDescription table) {
        if (index == null) {
            return Optional.empty();
        }
        if (table.indexes().stream()
                .anyMatch(each -> each.name().equals(index) && each.vector().isPresent())) {
            throw new InvalidArgumentException(
                    "index '" + index + "' is a vector index; use `kvasir item search`");
        }
        return Optional.of(
                table.indexes().stream()
                        .filter(each -> each.name().equals(index))
                        .findFirst()
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "table "
                                                + table.name()
                                                + " has no index '"
                                                + index
                                                + "'")));
    }
}
