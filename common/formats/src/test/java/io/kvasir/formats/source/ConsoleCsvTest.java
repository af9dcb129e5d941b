package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.formats.csv.Cells;
import io.kvasir.formats.csv.CsvColumns;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.InputFile.Read;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of importing the CSV files that the AWS console saves.
class ConsoleCsvTest {
    private static final String LIST = "[{'S':'red'}]";

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'g':{'N':'12'},'ok':{'BOOL':true}} | {'M':{'g':{'N':'12'},'ok':{'BOOL':true}}}
                    [  { 'M' : { 'a' : { 'SS' : ['x'] } } } ] | {'L':[{'M':{'a':{'SS':['x']}}}]}
                    {'S':{'N':'1'}}                     | {'M':{'S':{'N':'1'}}}
                    {'M':{'S':'medium'}}                | {'M':{'M':{'S':'medium'}}}
                    {'Item':{'M':{}}}                   | {'M':{'Item':{'M':{}}}}
                    []                                  | {'L':[]}
                    {}                                  | {'M':{}}
                    {'a','b:c'}                         | {'SS':['a','b:c']}
                    { 1, 2.5 }                          | {'NS':['1','2.5']}
                    """)
    void restoresMapsListsAndSets(String cell, String typed) throws IOException {
        InputFile file = file("id|v", "a|" + cell, "b|" + LIST);
        Item wanted = typed("{'id':{'S':'a'},'v':" + typed + "}");

        assertThat(file.read().items()).contains(wanted);
        assertThat(file.type("v", "JSON").read().items()).contains(wanted);
        assertThat(file.as(Format.CSV).type("v", "DYNAMODB").read().items()).contains(wanted);
        assertThat(file.type("v", "S").read().items()).contains(item("id", "a", "v", json(cell)));
    }

    @Test
    void keepsKeysAndOtherTextAndNamesWhatHasNoType() throws IOException {
        Read read = file("id|v|text|n|ok|none", "[]|" + LIST + "|{'a':1}|12|true|null").read();

        assertThat(read.items().getFirst())
                .isEqualTo(
                        item("id", "[]", "text", "{\"a\":1}", "n", "12", "ok", "true")
                                .with("none", item("x", "null").get("x"))
                                .with("v", typed("{'v':{'L':" + LIST + "}}").get("v")));
        assertThat(read.warnings()).contains("AWS console", "NAME=N", "NAME=BOOL", "NAME=JSON");
    }

    @Test
    void bracketsAloneDoNotShowTheConsole() throws IOException {
        Read read = file("id|v|w|n", "a|[]|{1,2}|7").read();

        assertThat(read.items())
                .containsExactly(item("id", "a", "v", "[]", "w", "{1,2}", "n", "7"));
        assertThat(read.warnings()).contains("NAME=DYNAMODB", "column w").doesNotContain("NAME=N");
    }

    @Test
    void warnsOfTypedCellsInAFileThatAnotherProgramSaved() throws IOException {
        InputFile file = InputFile.of(directory, "a.csv", "id,v\na," + Cells.quoted(json(LIST)));

        assertThat(file.read().items()).containsExactly(item("id", "a", "v", json(LIST)));
        assertThat(file.read().warnings()).contains("NAME=DYNAMODB");
        assertThat(file.type("v", "JSON").read().warnings()).contains("NAME=DYNAMODB");
    }

    @Test
    void takesTypesFromTheHeaderOfTheEarlierConsole() throws IOException {
        InputFile file =
                file(
                        "id (S)|n (N)|ok (BOOL)|l (L)|s (S)|b (BS)|no (NULL)",
                        "a|1|true|[]|" + LIST + "|{ 'AP8=' } |true");

        assertThat(file.read().items())
                .containsExactly(
                        typed(
                                        "{'id':{'S':'a'},'n':{'N':'1'},'ok':{'BOOL':true},'l':{'L':[]},'b':{'BS':['AP8=']},'no':{'NULL':true}}")
                                .with("s", item("s", json(LIST)).get("s")));
        assertThat(file("id|size (S)", "a|b").read().items())
                .containsExactly(item("id", "a", "size (S)", "b"));
    }

    @Test
    void anExportIsNotTakenForTheConsolesFile() throws IOException {
        KeySchema key = KeySchema.of("a,b", KeyType.S);
        Item item = item("a,b", "k", "c,d", json(LIST));
        CsvColumns columns = new CsvColumns(key, List.of(), ',');
        columns.add(item);

        Read read =
                InputFile.of(directory, "a.csv", columns.header() + columns.row(item)).read(key);

        assertThat(read.items()).containsExactly(item);
        assertThat(read.remarks()).isEmpty();
    }

    /// A file with every cell in quotes, from rows whose cells are separated by `|`.
    private InputFile file(String... rows) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String row : rows) {
            text.append(
                    Stream.of(json(row).split("\\|", -1))
                            .map(Cells::quoted)
                            .collect(Collectors.joining(",", "", "\n")));
        }
        return InputFile.of(directory, "results.csv", text.toString());
    }

    private static Item typed(String item) {
        return JsonItems.read(json(item), JsonFormat.DYNAMODB);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
