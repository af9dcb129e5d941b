package io.kvasir.cli.transfer;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/// Options for the names and types of the columns of a delimited text.
final class ColumnsOption {
    @Option(
            names = "--columns",
            split = ",",
            paramLabel = "NAME[:TYPE]",
            description =
                    "CSV: the columns of a file without a header, in order, such as id,name,qty:N.")
    private List<String> columns = new ArrayList<>();

    @Option(
            names = "--column-type",
            paramLabel = "COLUMN=TYPE",
            description =
                    "CSV: S (default), N, B (Base64 or a database's hexadecimal), BOOL, JSON, DYNAMODB (typed JSON, also as the AWS console writes it) or CQL (Cassandra collections). Overrides a"
                            + " header such as qty::N. Table and index keys have their own types.")
    private Map<String, String> types = new LinkedHashMap<>();

    /// @throws InvalidArgumentException if a name is empty
    List<String> names() {
        return columns.stream().map(ColumnsOption::name).toList();
    }

    /// The name of a `ColumnType`, by column.
    Map<String, String> types() {
        Map<String, String> all = new LinkedHashMap<>();
        columns.forEach(column -> type(column).ifPresent(type -> all.put(name(column), type)));
        all.putAll(types);
        return all;
    }

    /// A type follows one colon as in `--partition-key`, or two as in a header.
    private static String name(String column) {
        String name = column.replaceFirst("::?[^:]*$", "").strip();
        if (name.isEmpty()) {
            throw new InvalidArgumentException("--columns has an empty name");
        }
        return name;
    }

    private static Optional<String> type(String column) {
        int colon = column.lastIndexOf(':');
        return colon < 0 ? Optional.empty() : Optional.of(column.substring(colon + 1).strip());
    }
}
