package io.kvasir.formats.csv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.formats.source.ImportSource;
import io.kvasir.formats.source.OpenedSource;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CsvColumnsTest {
    private static final KeySchema KEY = KeySchema.of("id", KeyType.S);
    private static final List<String> FRAGMENTS =
            List.of(
                    "=", "+", "-", "@", "'", "\"", ",", ";", "|", "\t", "\r", "\n", " ", "\\",
                    "\\N", "NULL", "::N", "id", "ID", "7", "[", "{", "\u00a0", "\ufeff", "\u2003",
                    "👍🏿");

    @TempDir Path directory;

    @Test
    void writesPlainCellsAndDeclaresTypesOnlyWhereNeeded() {
        List<Item> items =
                List.of(
                        plain("{'id':'a','name':'Bolt, long','qty':-5,'sum':'=1+1','tags':['x']}"),
                        plain("{'id':'b','@type':'007'}"));

        assertThat(csv(KEY, items, ',').split("\r\n"))
                .containsExactly(
                        "id,'@type::S,name,qty::N,sum::S,tags::JSON",
                        "a,,\"Bolt, long\",-5,'=1+1,\"[\"\"x\"\"]\"",
                        "b,007,,,,");
    }

    @ParameterizedTest
    @ValueSource(chars = {',', '\t'})
    void everyPairOfTypesInAColumnImportsBack(char separator) throws IOException {
        List<AttributeValue> values =
                Stream.of(
                                "{'S':''}",
                                "{'S':'1'}",
                                "{'S':'null'}",
                                "{'N':'1.234'}",
                                "{'N':'-1E-130'}",
                                "{'B':''}",
                                "{'B':'+w=='}",
                                "{'BOOL':false}",
                                "{'NULL':true}",
                                "{'L':[]}",
                                "{'L':[{'N':'1'},{'N':'-2'}]}",
                                "{'L':[{'B':'AA=='}]}",
                                "{'M':{'S':{'S':';=x'}}}",
                                "{'M':{'a':{'NS':['1']}}}",
                                "{'SS':['a','']}",
                                "{'BS':['AA==']}")
                        .map(json ->
                                JsonItems.typedValue(JsonItems.readValue(json.replace('\'', '"'))))
                        .toList();
        for (AttributeValue first : values) {
            for (AttributeValue second : values) {
                assertImportsBack(
                        KeySchema.of("id", KeyType.N),
                        List.of(
                                plain("{'id':-1}").with("v", first),
                                plain("{'id':1.234}").with("v", second),
                                plain("{'id':2}")),
                        separator);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(chars = {',', '\t'})
    void awkwardNamesAndStringsImportBackAndStartNoFormula(char separator) throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 1000; round++) {
            String key = text(random);
            KeySchema schema = KeySchema.of(key, KeyType.S);
            List<Item> items = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                Item item = Item.of(key, AttributeValue.of(text(random)));
                items.add(
                        round % 4 == 0
                                ? item
                                : item.with(text(random), AttributeValue.of(text(random))));
            }

            assertImportsBack(schema, items, separator);
            assertThat(csv(schema, items, separator))
                    .doesNotContainPattern("(\\A|[;\t\r\n])[\" \u00a0]*[=+@-]");
            for (Item item : items) {
                String row = csv(KEY, List.of(Item.of("id", item.get(key))), separator);
                assertThat(row).doesNotContainPattern("\\Aid(::S)?\r\n\"?[=+@\t\r-]");
            }
        }
    }

    @Test
    void declaresAStringThatAnIndexWouldTakeForANumber() {
        CsvColumns columns = new CsvColumns(KEY, List.of(new KeyAttribute("n", KeyType.N)), ',');

        columns.add(plain("{'id':'a','n':'007'}"));

        assertThat(columns.header()).isEqualTo("id,n::S\r\n");
    }

    @Test
    void rejectsMoreColumnsThanASpreadsheetHas() {
        CsvColumns columns = new CsvColumns(KEY, List.of(), ',');
        for (int i = 1; i < 16_384; i++) {
            columns.add(Item.of("c" + i, AttributeValue.of(i)));
        }

        assertThatThrownBy(() -> columns.add(plain("{'more':1}"))).hasMessageContaining("16384");
    }

    private void assertImportsBack(KeySchema schema, List<Item> items, char separator)
            throws IOException {
        String csv = csv(schema, items, separator);
        Path file = Files.writeString(directory.resolve("out.csv"), csv);
        try (OpenedSource source = OpenedSource.open(ImportSource.of(file), schema, "Parts")) {
            for (Item item : items) {
                assertThat(source.next().orElseThrow())
                        .as(csv)
                        .isInstanceOfSatisfying(
                                SourceRecord.Good.class,
                                good -> assertThat(good.item()).as(csv).isEqualTo(item));
            }
            assertThat(source.next()).as(csv).isEmpty();
            assertThat(source.remarks()).as(csv).isEmpty();
        }
    }

    private static String csv(KeySchema schema, List<Item> items, char separator) {
        CsvColumns columns = new CsvColumns(schema, List.of(), separator);
        items.forEach(columns::add);
        return columns.header() + items.stream().map(columns::row).collect(Collectors.joining());
    }

    private static String text(Random random) {
        return random.ints(1 + random.nextInt(4), 0, FRAGMENTS.size())
                .mapToObj(FRAGMENTS::get)
                .collect(Collectors.joining());
    }

    private static Item plain(String json) {
        return JsonItems.read(json.replace('\'', '"'), JsonFormat.PLAIN);
    }
}
