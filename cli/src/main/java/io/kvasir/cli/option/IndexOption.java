package io.kvasir.cli.option;

import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.List;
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
