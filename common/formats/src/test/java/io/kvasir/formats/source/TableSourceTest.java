package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.TextLines;
import io.kvasir.formats.source.InputFile.Read;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableSourceTest {
    private static final Item BOLT = item("id", "A1", "name", "Bolt");
    private static final Item NUT = item("id", "A2", "name", "Nut");

    @TempDir Path directory;

    @Test
    void theFirstLineNamesTheAttributesAndEmptyCellsAreAbsent() throws IOException {
        Read read = csv("id,name\n1,Ann\n2,\n").read(KeySchema.of("id", KeyType.N));

        assertThat(read.items())
                .containsExactly(
                        Item.of("id", AttributeValue.of(1)).with("name", AttributeValue.of("Ann")),
                        Item.of("id", AttributeValue.of(2)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id,name\r\nA1,Bolt\r\nA2,Nut\r\n",
                "id,name\rA1,Bolt\rA2,Nut\r",
                "id,name\r\nA1,Bolt\nA2,Nut",
                "id;name\nA1;Bolt\nA2;Nut\n",
                "id\tname\nA1\tBolt\nA2\tNut\n",
                "id|name\nA1|Bolt\nA2|Nut\n",
                "\"id\",\"name\"\n\"A1\",\"Bolt\"\n\"A2\",\"Nut\"\n",
                "id , name\nA1, Bolt\n A2 ,\"Nut\" \n",
                "id,name,,\nA1,Bolt,,\n,,,\n\n  \nA2,Nut,,\n,,,\n",
                "id,name\nA1,Bolt,\nA2,Nut,\n",
                "sep=;\nid;name\nA1;Bolt\nA2;Nut\n",
                "Parts of the shop;\n;\nid;name\nA1;Bolt\nA2;Nut\n",
                "\uFEFFid,name\nA1,Bolt\nA2,Nut\n",
                "ID,name\nA1,Bolt\nA2,Nut\n",
                "\u200bid\u00a0,name\nA1,Bolt\nA2,Nut\n",
            })
    void readsCommonCsvDialects(String text) throws IOException {
        assertThat(csv(text).read().items()).containsExactly(BOLT, NUT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",id,name\n0,A1,Bolt\n1,A2,Nut\n",
                "\uFEFF;id;name\r\n0;A1;Bolt\r\n1;A2;Nut\r\n",
                "\tid\tname\n0\tA1\tBolt\n1\tA2\tNut\n",
                ",,id,name\nx,0,A1,Bolt\nx,1,A2,Nut\n",
                "\"\",\"id\",\"name\"\n\"0\",\"A1\",\"Bolt\"\n\"1\",\"A2\",\"Nut\"\n",
                "id, ,name\nA1,,Bolt\nA2,1,Nut\n",
            })
    void leavesOutUnnamedColumnsWithAWarning(String text) throws IOException {
        Read read = csv(text).read();

        assertThat(read.items()).containsExactly(BOLT, NUT);
        assertThat(read.warnings()).contains("left out", "--columns");
    }

    @ParameterizedTest
    @ValueSource(strings = {",name", "id,", "id"})
    void columnsOptionCompletesAHeader(String header) throws IOException {
        Read read = csv(header + "\nA1,Bolt\nA2,Nut\n").named("id", "name").read();

        assertThat(read.items()).containsExactly(BOLT, NUT);
    }

    @Test
    void quotedCellsKeepSeparatorsQuotesLineBreaksAndBlanks() throws IOException {
        Read read = csv("id,t\r\n1,\"a, \"\"b\"\"\nc\"\r\n2,\" d \"\r\n").read();

        assertThat(read.items())
                .containsExactly(item("id", "1", "t", "a, \"b\"\nc"), item("id", "2", "t", " d "));
        assertThat(read.records().get(1).line()).isEqualTo(4);
    }

    @Test
    void aBadRecordIsReportedWithItsLineAndTheNextOneIsRead() throws IOException {
        Read read = csv("id,n\na,x\n\nb,7\nc\nd,8,9\ne,8\n").type("n", "N").read();

        assertThat(read.records()).hasSize(5);
        assertThat(read.bad()).extracting(SourceRecord::line).containsExactly(2L, 5L, 6L);
        assertThat(read.bad())
                .extracting(SourceRecord.Bad::reason)
                .satisfiesExactly(
                        number -> assertThat(number).contains("numeric", "x"),
                        few -> assertThat(few).contains("1 cell", "line 1 has 2"),
                        many -> assertThat(many).contains("cell 3 is '9'"));
        assertThat(read.bad())
                .extracting(SourceRecord.Bad::text)
                .containsExactly("a,x", "c", "d,8,9");
    }

    @Test
    void rejectsOnlyTheRecordWithAMisplacedQuote() throws IOException {
        Read read =
                csv("id,t\n1,5\" pipe\n2,\"a\" b\n3,\"5\" pipe\"\n4,\"c\"\"\r\nd,\"\r\n5,e\n")
                        .read();

        assertThat(read.bad()).extracting(SourceRecord::line).containsExactly(3L, 4L);
        assertThat(read.bad().getFirst().reason()).contains("after a closing quote");
        assertThat(read.records())
                .filteredOn(SourceRecord.Good.class::isInstance)
                .extracting(good -> ((SourceRecord.Good) good).item())
                .containsExactly(
                        item("id", "1", "t", "5\" pipe"),
                        item("id", "4", "t", "c\"\r\nd,"),
                        item("id", "5", "t", "e"));
    }

    @Test
    void reportsAnUnclosedQuote() throws IOException {
        Read read = csv("id,t\n1,\"a\n2,b\n").read();

        assertThat(read.records()).hasSize(1);
        assertThat(read.bad().getFirst().line()).isEqualTo(2);
        assertThat(read.bad().getFirst().reason()).contains("unclosed quote");
    }

    @Test
    void stopsAtAQuoteLongerThanAnyItem() throws IOException {
        String text = "id,t\n1,\"a\n" + "2,b\n".repeat(TextLines.LINE_CHARS_MAX / 3);

        assertThatThrownBy(() -> csv(text).read())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("line 2", "quote is open");
    }

    @Test
    void appliesColumnTypes() throws IOException {
        Read read =
                csv("id, qty, tags\na, 10,\"[\"\"x\"\",1]\"\n")
                        .type("qty", "N")
                        .type("tags", "JSON")
                        .read();

        assertThat(read.items().getFirst().get("qty")).isEqualTo(AttributeValue.of(10));
        assertThat(read.items().getFirst().get("tags"))
                .isEqualTo(
                        new AttributeValue.ListValue(
                                List.of(AttributeValue.of("x"), AttributeValue.of(1))));
    }

    @Test
    void rejectsFileWideProblemsBeforeTheFirstRecord() throws IOException {
        assertRejected(csv("id,qty\nA1,10\n").type("Qty", "N"), "unknown column Qty", "id, qty");
        assertRejected(csv("id,qty\nA1,10\n").type("id", "N"), "id", "type S, not N");
        assertRejected(csv("ID2;name\nA1;Bolt\n"), "names the key id", "ID2, name");
        assertRejected(csv("id,a,a\n1,2,3\n"), "line 1", "column a twice");
        assertRejected(csv("id,name,\nA1,Bolt,0\n"), "line 2", "cell 3 is '0'", "--columns");
        assertRejected(csv("A1,id\nid,x\n"), "names the key id and song");
    }

    private void assertRejected(InputFile file, String... parts) {
        KeySchema key =
                parts[0].contains("song")
                        ? KeySchema.of("id", KeyType.S, "song", KeyType.S)
                        : InputFile.KEY;
        assertThatThrownBy(() -> file.open(key))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll(parts);
    }

    @Test
    void ambiguousNumbersRequireADecimalSign() throws IOException {
        assertRejected(csv("id;n\nA1;12,5\n").type("n", "N"), "line 2, column n", "--decimal-sign");
        assertRejected(csv("id;n\nA1;1.234\n").type("n", "N"), "1.234", "--decimal-sign");
        assertRejected(csv("id,n\nA1,\"1,234\"\n").type("n", "N"), "1,234", "--decimal-sign");

        assertThat(numbers("1.234;0.5", '.')).containsExactly("1.234", "0.5");
        assertThat(numbers("1.234;0,5", ',')).containsExactly("1234", "0.5");
        assertThat(numbers("1\u00a0234,5;-2.000.000", ',')).containsExactly("1234.5", "-2000000");
        assertThat(numbers("1,234.5;1'000", '.')).containsExactly("1234.5", "1000");
        assertThat(csv("id;n\nA1;1.234\nA2;1.5\n").type("n", "N").read().items()).hasSize(2);
        assertThat(csv("id;n\nA1;1.5\n").type("n", "N").sign(',').read().bad()).hasSize(1);
    }

    private List<String> numbers(String twoCells, char sign) throws IOException {
        Item item =
                csv("id;a;b\nA1;" + twoCells + "\n")
                        .type("a", "N")
                        .type("b", "N")
                        .sign(sign)
                        .read()
                        .items()
                        .getFirst();
        return List.of("a", "b").stream()
                .map(name -> ((AttributeValue.NumberValue) item.get(name)).value())
                .map(Decimal::toString)
                .toList();
    }

    private InputFile csv(String text) throws IOException {
        return InputFile.of(directory, "parts.csv", text);
    }

    @Test
    void shortRowsNeedTheOptionThatTheErrorNames() throws IOException {
        InputFile file = InputFile.of(directory, "short.csv", "a;Bolt\nb;Nut;yes\nc\n");
        InputFile some = file.named("id", "name", "spare");
        InputFile all = file.named("id", "name", "spare", "note");

        assertThat(some.read().bad())
                .map(bad -> bad.reason().endsWith("--short-rows"))
                .containsExactly(true, false);
        assertThatThrownBy(all::read).hasMessageEndingWith("--short-rows");
        assertThat(some.withShortRows().read().items())
                .isEqualTo(all.withShortRows().read().items())
                .containsExactly(
                        item("id", "a", "name", "Bolt"),
                        item("id", "b", "name", "Nut", "spare", "yes"),
                        item("id", "c"));
    }
}
