package io.kvasir.cli.index;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The selection of indexes that a command applies to.
final class IndexSelection {
    private IndexSelection() {}

    /// @param name null for all indexes of the table except vector indexes
    /// @throws InvalidArgumentException if no index matches
    static List<TableIndex> of(TableDescription table, @Nullable String name) {
        List<TableIndex> chosen =
                table.indexes().stream()
                        .filter(index -> name == null || index.name().equals(name))
                        .filter(index -> index.vector().isEmpty())
                        .toList();
        if (table.indexes().stream()
                .anyMatch(index -> index.name().equals(name) && index.vector().isPresent())) {
            throw new InvalidArgumentException(
                    "index " + name + " is a vector index, which this command does not support");
        }
        if (chosen.isEmpty()) {
            throw new InvalidArgumentException(
                    "table "
                            + table.name()
                            + (name == null ? " has no secondary index" : " has no index " + name));
        }
        return chosen;
    }

    /// The selected indexes that are readable; the others are reported on standard error.
    ///
    /// @throws InvalidArgumentException if none is readable
    static List<TableIndex> active(Screen screen, TableDescription table, @Nullable String name) {
        List<TableIndex> chosen = of(table, name);
        List<TableIndex> active =
                chosen.stream().filter(index -> index.state() == TableIndex.State.ACTIVE).toList();
        for (TableIndex index : chosen) {
            if (index.state() != TableIndex.State.ACTIVE) {
                String state = index.state().name().toLowerCase(Locale.ROOT);
                String what = "index " + index.name() + " is " + state + " and cannot be read";
                if (active.isEmpty()) {
                    throw new InvalidArgumentException(what);
                }
                screen.err().println(what);
            }
        }
        return active;
    }
}
