package io.kvasir.formats.source;

import io.kvasir.archive.text.Dialect;
import io.kvasir.formats.csv.ColumnType;
import io.kvasir.model.error.InvalidArgumentException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The input of an import and its parsing options. Unspecified options are detected.
///
/// @param file empty for standard input
/// @param columnNames for delimited text without a header; empty if it has one
/// @param columnTypes for delimited text: the name of a `ColumnType`, by column
/// @param decimalSign of numbers in columns: a point or a comma; the other one groups thousands
/// @param trim whether to remove whitespace around unquoted cells; empty to follow the header
/// @param nullMarker the text of an unquoted cell that stands for an absent attribute
/// @param hasShortRows whether a row may omit its last cells
/// @param indexes of the target table; their key types are the defaults for those columns
public record ImportSource(
        Optional<Path> file,
        Format format,
        List<String> columnNames,
        Map<String, String> columnTypes,
        Optional<Charset> encoding,
        Optional<Character> decimalSign,
        Optional<Boolean> trim,
        Optional<String> nullMarker,
        boolean hasShortRows,
        List<IndexDefinition> indexes) {
    /// The format of the records.
    public enum Format {
        AUTO,
        JSON,
        DYNAMODB,
        MONGODB,
        WORKBENCH,
        CSV,
        DUMP,
        PSQL_CSV,
        CQLSH;

        /// The spelling on the command line.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /// Empty unless this is a format of delimited text.
        Optional<Dialect> dialect() {
            return switch (this) {
                case AUTO, JSON, DYNAMODB, MONGODB, WORKBENCH -> Optional.empty();
                case CSV -> Optional.of(Dialect.CSV);
                case DUMP -> Optional.of(Dialect.DUMP);
                case PSQL_CSV -> Optional.of(Dialect.PSQL_CSV);
                case CQLSH -> Optional.of(Dialect.CQLSH);
            };
        }
    }

    public ImportSource {
        columnTypes = Map.copyOf(columnTypes);
        columnNames = List.copyOf(columnNames);
        indexes = List.copyOf(indexes);
        columnTypes.forEach((column, type) -> {
            if (Stream.of(ColumnType.values()).noneMatch(known -> known.name().equals(type))) {
                throw new InvalidArgumentException(
                        "the type of column '"
                                + column
                                + "' is '"
                                + type
                                + "'; it must be S, N, B, BOOL, JSON, DYNAMODB or CQL");
            }
        });
        decimalSign.ifPresent(sign -> {
            if (sign != '.' && sign != ',') {
                throw new InvalidArgumentException(
                        "the decimal sign is '" + sign + "'; it must be . or ,");
            }
        });
    }

    public ImportSource into(List<IndexDefinition> targetIndexes) {
        return new ImportSource(
                file,
                format,
                columnNames,
                columnTypes,
                encoding,
                decimalSign,
                trim,
                nullMarker,
                hasShortRows,
                targetIndexes);
    }

    public ImportSource as(Format other) {
        return new ImportSource(
                file,
                other,
                columnNames,
                columnTypes,
                encoding,
                decimalSign,
                trim,
                nullMarker,
                hasShortRows,
                indexes);
    }

    /// The type of an attribute that is a key of an index.
    Optional<String> indexType(String attribute) {
        return indexes.stream()
                .flatMap(index ->
                        Stream.concat(index.partitionKey().stream(), index.sortKey().stream()))
                .filter(key -> key.name().equals(attribute))
                .map(key -> key.type().name())
                .findFirst();
    }

    /// A file with all options detected.
    public static ImportSource of(Path file) {
        return new ImportSource(
                Optional.of(file),
                Format.AUTO,
                List.of(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                List.of());
    }

    /// A description of the column options; empty if none is set.
    String columns() {
        return (columnNames.isEmpty() ? "" : ", columns " + columnNames)
                + (columnTypes.isEmpty() ? "" : ", column types " + new TreeMap<>(columnTypes))
                + decimalSign.map(sign -> ", decimal sign " + sign).orElse("")
                + trim.map(trims -> trims ? ", trimmed" : ", untrimmed").orElse("")
                + nullMarker.map(marker -> ", null marker " + marker).orElse("")
                + (hasShortRows ? ", short rows" : "");
    }
}
