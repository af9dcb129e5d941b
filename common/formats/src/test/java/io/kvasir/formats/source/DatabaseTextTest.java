package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.InputFile.Read;
import io.kvasir.model.item.AttributeValue;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of importing the delimited text of psql and cqlsh.
class DatabaseTextTest {
    @TempDir Path directory;

    @Test
    void readsPostgresTextWithoutAHeader() throws IOException {
        InputFile file =
                text("a\tx\\ny, z\t\\\\x00ff\tt\t1.234\nb\t\t\\N\tf\t\\N\n\\.\n")
                        .named("id", "v", "b", "ok", "n");

        assertThat(file.type("b", "B").type("ok", "BOOL").type("n", "N").read().items())
                .containsExactly(
                        item("id", "a", "v", "x\ny, z")
                                .with("b", typed("{'B':'AP8='}"))
                                .with("ok", AttributeValue.of(true))
                                .with("n", typed("{'N':'1.234'}")),
                        item("id", "b", "v", "").with("ok", AttributeValue.of(false)));
        assertThat(file.read().warnings()).contains("NAME=BOOL", "NAME=B converts");
    }

    @Test
    void anEscapeShowsThatATextWithoutAHeaderIsADump() throws IOException {
        assertThat(text("a\tx\\ny\n").named("id", "v").read().items())
                .containsExactly(item("id", "a", "v", "x\ny"));
        assertThat(text("a\t\n").named("id", "v").read().warnings()).contains("--format dump");
    }

    @Test
    void postgresCsvDistinguishesNullFromTheEmptyString() throws IOException {
        InputFile file = text("id,v,w\na,\"\",\n\\.,\\N,\\n\n,,\n\\.\n").as(Format.PSQL_CSV);

        assertThat(file.read().items())
                .as("the row of NULLs is left for the import to reject")
                .containsExactly(
                        item("id", "a", "v", ""),
                        item("id", "\\.", "v", "\\N", "w", "\\n"),
                        item());
        assertThat(file.read().remarks()).isEmpty();
        assertThat(file.withNull("\\N").read().items().getFirst())
                .isEqualTo(item("id", "a", "v", "", "w", ""));
    }

    @ParameterizedTest
    @CsvSource({"N, NaN", "BOOL, maybe", "B, \\x0", "CQL, [1", "CQL, [Infinity]", "CQL, {1: 2} x"})
    void aRejectionNamesTheColumn(String type, String cell) throws IOException {
        Read read = text("a," + cell).named("id", "v").type("v", type).read();

        assertThat(read.bad())
                .singleElement()
                .satisfies(bad -> assertThat(bad.reason()).startsWith("column v: "));
    }

    @Test
    void columnsMustFitTheFileAndTheKey() throws IOException {
        assertThatThrownBy(text("a,b,c\n").named("id", "v")::read)
                .hasMessageContaining(
                        "names 2 columns, but the first row has 3, separated by commas");
        assertThatThrownBy(text("a,b\n").named("v", "w")::read).hasMessageContaining("key id");
        assertThatThrownBy(text("a,b\n").named("id", "id")::read).hasMessageContaining("twice");
        assertThatThrownBy(text("a,b\tc\n").named("id", "v")::read)
                .hasMessageContaining("commas or tabs");
        assertThatThrownBy(text("a,b\n")::read).hasMessageContaining("--columns");
        assertThat(text("a,b\nc\n").named("id", "v").read().bad().getFirst().reason())
                .contains("--columns has 2");
    }

    @Test
    void onlyARowThatRepeatsTheColumnsIsAHeader() throws IOException {
        assertThat(text("ID;v\na;b\n").named("id", "v").read().items())
                .containsExactly(item("id", "a", "v", "b"));
        assertThat(text("[1],id\n").named("v", "id").read().items())
                .containsExactly(item("v", "[1]", "id", "id"));
    }

    /// The same values, as written with Python 3.10 or later, and with earlier versions.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,\"x,\\\\n\",say \\\"hi\\\"\r\nb,C:\\\\\\\\new\\\\x01,\r\n",
                "a,\"x,\\n\",say \\\"hi\\\"\r\nb,\"C:\\\\new\\x01\",\r\n"
            })
    void readsBothStylesOfCqlshEscapes(String content) throws IOException {
        Read read = text(content).named("id", "v", "w").read();

        assertThat(read.items())
                .containsExactly(
                        item("id", "a", "v", "x,\n", "w", "say \"hi\""),
                        item("id", "b", "v", "C:\\new\u0001"));
        assertThat(read.description()).contains("cqlsh");
        assertThat(read.warnings()).doesNotContain("Python");
    }

    @Test
    void warnsIfTheStyleOfCqlshEscapesIsUnknown() throws IOException {
        InputFile file = text("a,\"x,\\\\n\"\n").named("id", "v");

        assertThat(file.as(Format.CQLSH).read().warnings()).contains("Python 3.10");
        assertThat(file.read().warnings()).contains("--format cqlsh");
    }

    @Test
    void validCsvIsNeverReadAsCqlshOutput() throws IOException {
        assertThat(text("id,v,w\na,\"C:\\\",\"x\"\n").read().items())
                .containsExactly(item("id", "a", "v", "C:\\", "w", "x"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    BOOL | True | {'BOOL':true}
                    B | 0x00ff | {'B':'AP8='}
                    CQL | [1, 2.5e-05] | {'L':[{'N':'1'},{'N':'0.000025'}]}
                    CQL | {'a, b', 'c: }'} | {'SS':['a, b','c: }']}
                    CQL | {1, 2} | {'NS':['1','2']}
                    CQL | {0x00ff} | {'BS':['AP8=']}
                    CQL | {False, True} | {'L':[{'BOOL':false},{'BOOL':true}]}
                    CQL | {1: [], 2: {}} | {'M':{'1':{'L':[]},'2':{'M':{}}}}
                    CQL | {12:00:00.000000000: 2020-01-31} | {'M':{'12:00:00.000000000':{'S':'2020-01-31'}}}
                    CQL | {city: 'Oslo', zip: } | {'M':{'city':{'S':'Oslo'},'zip':{'NULL':true}}}
                    CQL | (1, , '1') | {'L':[{'N':'1'},{'NULL':true},{'S':'1'}]}
                    """)
    void convertsCassandraValues(String type, String cell, String value) throws IOException {
        InputFile file = text("a,\"" + cell + "\"\n").named("id", "v").as(Format.CQLSH);

        assertThat(file.type("v", type).read().items())
                .containsExactly(item("id", "a").with("v", typed(value)));
        assertThat(file.read().items()).containsExactly(item("id", "a", "v", cell));
        assertThat(file.read().warnings()).contains("NAME=" + type + " converts");
    }

    @Test
    void aQuoteInACollectionIsDoubled() {
        assertThat(CqlLiteral.parse("['it''s', '']"))
                .isEqualTo(JsonItems.readValue("[\"it's\",\"\"]"));
        assertThatThrownBy(() -> CqlLiteral.parse("[".repeat(99_999) + "]"))
                .hasMessageContaining("nesting");
    }

    private static AttributeValue typed(String json) {
        return JsonItems.typedValue(JsonItems.readValue(json.replace('\'', '"')));
    }

    private InputFile text(String content) throws IOException {
        return InputFile.of(directory, "parts.txt", content);
    }
}
