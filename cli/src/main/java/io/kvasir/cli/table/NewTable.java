package io.kvasir.cli.table;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableAlreadyExistsException;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options that make a command create its table if it does not exist.
public final class NewTable {
    @Option(
            names = {"-p", "--partition-key"},
            paramLabel = "NAME[:S|N|B]",
            description =
                    "Create the table with this partition key if it does not exist. A key without a type takes it from the file (default: S).")
    private @Nullable String partitionKey;

    @Option(
            names = {"-s", "--sort-key"},
            paramLabel = "NAME[:S|N|B]",
            description = "The sort key of the new table.")
    private @Nullable String sortKey;

    @Option(
            names = {"-i", "--index"},
            paramLabel = "NAME=KEY[/KEY]",
            description = "A secondary index of the new table, as for `table create`.")
    private @Nullable List<String> indexes;

    public boolean isGiven() {
        return partitionKey != null || sortKey != null || indexes != null;
    }

    /// The keys of a table and of its indexes.
    public record Keys(KeySchema schema, List<TableIndex> indexes) {}

    /// Empty if the options describe no table.
    ///
    /// @param untyped the type of a key attribute that is given without one
    /// @throws InvalidArgumentException if an option is malformed, or a sort key or index is given
    ///   without a partition key
    public Optional<Keys> keys(Function<String, KeyType> untyped) {
        if (partitionKey == null) {
            if (isGiven()) {
                throw new InvalidArgumentException(
                        "--sort-key and --index describe a new table and require --partition-key");
            }
            return Optional.empty();
        }
        KeySchema schema =
                new KeySchema(
                        KeyArgument.parse(partitionKey, untyped),
                        Optional.ofNullable(sortKey).map(word -> KeyArgument.parse(word, untyped)));
        List<TableIndex> wanted =
                indexes == null
                        ? List.of()
                        : indexes.stream().map(word -> IndexArgument.parse(word, untyped)).toList();
        return Optional.of(new Keys(schema, wanted));
    }

    /// A key without a type matches any type, so that the command that created a table can resume.
    ///
    /// @throws InvalidArgumentException if the options describe another key
    public void requireKeyOf(TableDescription table) {
        KeySchema present = table.keySchema();
        keys(name ->
                        present.sortKey()
                                .filter(sort -> sort.name().equals(name))
                                .orElse(present.partitionKey())
                                .type())
                .ifPresent(wanted -> requireKey(table, wanted.schema()));
    }

    /// @return false if the table already exists
    /// @throws InvalidArgumentException if it exists with another key
    public static boolean create(
            KvasirClient client, String table, KeySchema schema, List<TableIndex> indexes) {
        try {
            var _ = client.createTable(table, schema, indexes);
            return true;
        } catch (TableAlreadyExistsException e) {
            requireKey(client.describeTable(table), schema);
            return false;
        }
    }

    private static void requireKey(TableDescription table, KeySchema schema) {
        if (!table.keySchema().equals(schema)) {
            throw new InvalidArgumentException(
                    "table '"
                            + table.name()
                            + "' already exists with a different key: "
                            + shown(table.keySchema()));
        }
    }

    /// Such as `id:S and time:N`.
    public static String shown(KeySchema schema) {
        return shown(schema.partitionKey())
                + schema.sortKey().map(sort -> " and " + shown(sort)).orElse("");
    }

    private static String shown(KeyAttribute key) {
        return key.name() + ":" + key.type();
    }
}
