package io.kvasir.archive.interchange;

import io.kvasir.archive.text.Dialect;
import io.kvasir.archive.text.RecordSource;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.TableRows;
import io.kvasir.model.Bytes;
import io.kvasir.model.Plural;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.proto.internal.v1.ImportRequest;
import java.io.IOException;
import java.io.Reader;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// A CSV reader with DynamoDB's rules: keys of the table and its indexes have their declared types,
/// all other columns are strings, and empty cells are left out. So is an unnamed first column,
/// which is the row number that pandas and R write.
final class CsvItems implements RecordSource {
    private static final int ROW_CHARS_MAX = 1024 * 1024;

    private final TableRows rows;
    private final Map<String, String> types;
    private final List<String> header;

    CsvItems(Reader text, ImportRequest request) throws IOException {
        char delimiter = request.getDelimiter().isEmpty() ? ',' : request.getDelimiter().charAt(0);
        this.rows = new TableRows(text, delimiter, Dialect.CSV, ROW_CHARS_MAX);
        this.types = request.getKeyTypesMap();
        try {
            this.header =
                    request.getHeaderCount() > 0
                            ? request.getHeaderList()
                            : rows.next().map(CsvItems::cells).orElse(List.of());
        } catch (InvalidArgumentException e) {
            throw new IOException("in the header, " + e.getMessage(), e);
        }
        String key = request.getTable().getKeySchema().getPartitionKey().getName();
        if (!header.isEmpty() && !header.contains(key)) {
            throw new IOException(
                    "the header %s has no column '%s'; check Delimiter ('%s') and HeaderList"
                            .formatted(ErrorText.value(header.toString()), key, delimiter));
        }
        Set<String> names = new HashSet<>();
        for (String name : header) {
            if (!name.isEmpty() && !names.add(name)) {
                throw new IOException(
                        "the header has the column '" + ErrorText.value(name) + "' twice");
            }
        }
    }

    @Override
    public Optional<SourceRecord> next() throws IOException {
        return rows.next()
                .map(row -> {
                    try {
                        return new SourceRecord.Good(row.line(), item(cells(row)));
                    } catch (InvalidArgumentException e) {
                        return new SourceRecord.Bad(row.line(), String.valueOf(e.getMessage()), "");
                    }
                });
    }

    private static List<String> cells(TableRows.Row row) {
        if (row.fault().isPresent()) {
            throw new InvalidArgumentException(row.fault().get().replace(TableRows.CQLSH_HINT, ""));
        }
        return row.cells().stream().map(cell -> ImportObject.readable(cell.text())).toList();
    }

    private Item item(List<String> cells) {
        if (cells.size() < header.size()) {
            throw new InvalidArgumentException(
                    "the row has "
                            + Plural.of(cells.size(), "cell")
                            + ", but the header has "
                            + header.size());
        }
        SequencedMap<String, AttributeValue> attributes = new LinkedHashMap<>();
        for (int i = 0; i < cells.size(); i++) {
            if (cells.get(i).isEmpty() || (i == 0 && header.getFirst().isEmpty())) {
                continue;
            }
            if (i >= header.size() || header.get(i).isEmpty()) {
                throw new InvalidArgumentException(
                        "cell " + (i + 1) + " has no column name in the header");
            }
            attributes.put(header.get(i), value(header.get(i), cells.get(i)));
        }
        return new Item(attributes);
    }

    private AttributeValue value(String column, String cell) {
        try {
            return switch (types.getOrDefault(column, "S")) {
                case "N" -> AttributeValue.of(Decimal.parse(cell.strip()));
                case "B" ->
                        AttributeValue.of(Bytes.ofOwned(Base64.getDecoder().decode(cell.strip())));
                default -> AttributeValue.of(cell);
            };
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException("column " + column + ": " + e.getMessage());
        }
    }
}
