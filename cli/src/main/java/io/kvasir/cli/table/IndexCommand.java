package io.kvasir.cli.table;

import io.kvasir.cli.index.CheckCommand;
import io.kvasir.cli.index.ViolationsCommand;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `index` command, which creates, checks and deletes secondary indexes.
@Command(
        name = "index",
        description = "Manage secondary indexes: create, create-vector, check, violations, delete.",
        subcommands = {CheckCommand.class, ViolationsCommand.class},
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class IndexCommand {
    private final Screen screen;

    public IndexCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "create",
            description = {
                "Create a global secondary index (GSI) and backfill it.",
                "It is readable once `kvasir table describe` shows it as active."
            },
            mixinStandardHelpOptions = true)
    int create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "TABLE") String table,
            @Parameters(
                            paramLabel = "INDEX",
                            description = "NAME=PARTITION-KEY[/SORT-KEY], as for `table create`.")
                    String index,
            @Option(
                            names = "--show",
                            split = ",",
                            arity = "0..1",
                            fallbackValue = "",
                            paramLabel = "NAME",
                            description =
                                    "Project only the keys and these attributes instead"
                                            + " of whole items; without names, only the keys.")
                    @Nullable List<String> shown) {
        TableIndex wanted = IndexArgument.parse(index);
        if (shown != null) {
            wanted =
                    wanted.showingOnly(
                            shown.stream().filter(name -> !name.isEmpty()).toArray(String[]::new));
        }
        try (KvasirClient client = connection.open()) {
            print(client.createIndex(table, wanted), wanted.name());
        }
        return 0;
    }

    @Command(
            name = "create-vector",
            description = {
                "Create a vector index and backfill it.",
                "`kvasir item search` reads it once it is active."
            },
            mixinStandardHelpOptions = true)
    int createVector(
            @Mixin Connection connection,
            @Parameters(paramLabel = "TABLE") String table,
            @Parameters(paramLabel = "NAME") String name,
            @Mixin VectorIndexOptions options) {
        try (KvasirClient client = connection.open()) {
            print(client.createIndex(table, options.index(name)), name);
        }
        return 0;
    }

    @Command(name = "delete", description = "Delete an index.", mixinStandardHelpOptions = true)
    int delete(
            @Mixin Connection connection,
            @Parameters(paramLabel = "TABLE") String table,
            @Parameters(paramLabel = "NAME") String name) {
        try (KvasirClient client = connection.open()) {
            print(client.deleteIndex(table, name), name);
        }
        return 0;
    }

    private void print(TableDescription table, String name) {
        for (TableIndex index : table.indexes()) {
            if (index.name().equals(name)) {
                screen.out()
                        .println(
                                name
                                        + " of "
                                        + table.name()
                                        + ": "
                                        + index.state().name().toLowerCase(Locale.ROOT));
            }
        }
    }
}
