package io.kvasir.formats.source;

import io.kvasir.archive.text.SourceRecord;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An input file for the table `Parts` with the key `id`, and the result of parsing it.
record InputFile(
        Path path,
        Map<String, String> types,
        Charset encoding,
        Character sign,
        Format format,
        Boolean trim,
        String nullMarker,
        List<String> columns,
        boolean hasShortRows) {
    static final KeySchema KEY = KeySchema.of("id", KeyType.S);

    static InputFile of(Path directory, String name, byte[] content) throws IOException {
        return new InputFile(
                Files.write(directory.resolve(name), content),
                Map.of(),
                null,
                null,
                Format.AUTO,
                null,
                null,
                List.of(),
                false);
    }

    static InputFile of(Path directory, String name, String content) throws IOException {
        return of(directory, name, content.getBytes(StandardCharsets.UTF_8));
    }

    InputFile type(String column, String type) {
        Map<String, String> all = new LinkedHashMap<>(types);
        all.put(column, type);
        return new InputFile(
                path, all, encoding, sign, format, trim, nullMarker, columns, hasShortRows);
    }

    InputFile encoding(String name) {
        return new InputFile(
                path,
                types,
                Charset.forName(name),
                sign,
                format,
                trim,
                nullMarker,
                columns,
                hasShortRows);
    }

    InputFile sign(char decimal) {
        return new InputFile(
                path, types, encoding, decimal, format, trim, nullMarker, columns, hasShortRows);
    }

    InputFile as(Format given) {
        return new InputFile(
                path, types, encoding, sign, given, trim, nullMarker, columns, hasShortRows);
    }

    InputFile trimming(boolean trims) {
        return new InputFile(
                path, types, encoding, sign, format, trims, nullMarker, columns, hasShortRows);
    }

    InputFile withNull(String marker) {
        return new InputFile(
                path, types, encoding, sign, format, trim, marker, columns, hasShortRows);
    }

    InputFile named(String... names) {
        return new InputFile(
                path,
                types,
                encoding,
                sign,
                format,
                trim,
                nullMarker,
                List.of(names),
                hasShortRows);
    }

    InputFile withShortRows() {
        return new InputFile(path, types, encoding, sign, format, trim, nullMarker, columns, true);
    }

    /// @param remarks the warnings after reading the whole file
    record Read(String description, List<SourceRecord> records, List<String> remarks) {
        List<Item> items() {
            return records.stream().map(record -> ((SourceRecord.Good) record).item()).toList();
        }

        String warnings() {
            return String.join("\n", remarks);
        }

        List<SourceRecord.Bad> bad() {
            return records.stream()
                    .filter(SourceRecord.Bad.class::isInstance)
                    .map(SourceRecord.Bad.class::cast)
                    .toList();
        }
    }

    OpenedSource open(KeySchema key) throws IOException {
        ImportSource source =
                new ImportSource(
                        Optional.of(path),
                        format,
                        columns,
                        types,
                        Optional.ofNullable(encoding),
                        Optional.ofNullable(sign),
                        Optional.ofNullable(trim),
                        Optional.ofNullable(nullMarker),
                        hasShortRows,
                        List.of());
        return OpenedSource.open(source, key, "Parts");
    }

    Read read() throws IOException {
        return read(KEY);
    }

    Read read(KeySchema key) throws IOException {
        try (OpenedSource source = open(key)) {
            List<SourceRecord> records = new ArrayList<>();
            Optional<SourceRecord> record = source.next();
            while (record.isPresent()) {
                records.add(record.get());
                record = source.next();
            }
            return new Read(source.description(), records, source.remarks());
        }
    }

    /// An item of string attributes.
    static Item item(String... namesAndValues) {
        Map<String, AttributeValue> attributes = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            attributes.put(namesAndValues[i], AttributeValue.of(namesAndValues[i + 1]));
        }
        return new Item(new LinkedHashMap<>(attributes));
    }
}
