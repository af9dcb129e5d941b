package io.kvasir.cli.transfer;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The table and the file on the command line of `import` or `export`: `TABLE FILE`, or `--table
/// TABLE FILE`.
record TableAndFile(Optional<String> table, Optional<String> file) {
    /// Matches an argument that looks like a file. A table may have such a name, but swapped
    /// arguments or a shell glob are far more likely.
    private static final Pattern FILE_NAME =
            Pattern.compile("(?i)-|.*[/\\\\].*|.*\\.(jsonl?|ndjson|csv|tsv|txt|gz|zip)");

    /// A single argument is the file.
    static TableAndFile ofImport(@Nullable String option, List<String> arguments) {
        return option == null && arguments.size() == 1
                ? new TableAndFile(Optional.empty(), Optional.of(arguments.getFirst()))
                : of("import", option, arguments);
    }

    /// A single argument is the table. If `--table` is given, it is the file.
    static TableAndFile ofExport(@Nullable String option, List<String> arguments) {
        return of("export", option, arguments);
    }

    private static TableAndFile of(
            String command, @Nullable String option, List<String> arguments) {
        if (arguments.size() > 2) {
            throw new InvalidArgumentException(
                    "expected a table and one file, but got %d arguments; use: kvasir %s TABLE FILE"
                            .formatted(arguments.size(), command));
        }
        if (option != null) {
            if (arguments.size() > 1) {
                throw new InvalidArgumentException(
                        "the table is given twice, as --table %s and as %s; use: kvasir %s TABLE FILE"
                                .formatted(option, arguments.getFirst(), command));
            }
            return new TableAndFile(Optional.of(option), arguments.stream().findFirst());
        }
        Optional<String> table = arguments.stream().findFirst();
        if (table.isPresent() && FILE_NAME.matcher(table.get()).matches()) {
            throw new InvalidArgumentException(
                    "the first argument is the table, but %s looks like a file; use: kvasir %s TABLE FILE, or --table for a table of that name"
                            .formatted(table.get(), command));
        }
        return new TableAndFile(table, arguments.stream().skip(1).findFirst());
    }
}
