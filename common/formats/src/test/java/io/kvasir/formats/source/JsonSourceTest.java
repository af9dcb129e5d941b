package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.text.RecordCondition;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.archive.text.TextLines;
import io.kvasir.formats.source.InputFile.Read;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSourceTest {
    private static final Item BOLT = item("id", "A1", "name", "Bolt");
    private static final Item NUT = item("id", "A2", "name", "Nut");

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'id':'A1','name':'Bolt'}\n{'id':'A2','name':'Nut'}\n",
                "\uFEFF{'id':'A1','name':'Bolt'}\r\n\r\n{'id':'A2','name':'Nut'}",
                "{'id':'A1','name':'Bolt'}\r{'id':'A2','name':'Nut'}\r",
                "{'id':'A1','name':'Bolt'}{'id':'A2','name':'Nut'}",
                "[{'id':'A1','name':'Bolt'},{'id':'A2','name':'Nut'}]",
                "[\n{'id':'A1','name':'Bolt'},\n{'id':'A2','name':'Nut'}\n]\n",
                "{\n  'id': 'A1',\n  'name': 'Bolt'\n}\n{\n  'id': 'A2',\n  'name': 'Nut'\n}\n",
                // Exports to S3.
                "{'Item':{'id':{'S':'A1'},'name':{'S':'Bolt'}}}\n{'Item':{'id':{'S':'A2'},'name':{'S':'Nut'}}}",
                // aws dynamodb scan, query, execute-statement; pages of them.
                "{\n 'Items': [\n  {'id': {'S': 'A1'}, 'name': {'S': 'Bolt'}},\n  {'id': {'S': 'A2'},"
                        + " 'name': {'S': 'Nut'}}\n ],\n 'Count': 2,\n 'ScannedCount': 2,\n 'ConsumedCapacity': null\n}",
                "{'Items':[{'id':'A1','name':'Bolt'}],'Count':1,'LastEvaluatedKey':{'id':'A1'}}\n"
                        + "{'Items':[{'id':'A2','name':'Nut'}],'Count':1}",
                // aws dynamodb get-item, and put-item --cli-input-json.
                "{\n 'Item': {'id': {'S': 'A1'}, 'name': {'S': 'Bolt'}}\n}\n"
                        + "{'TableName':'Parts','Item': {'id': {'S': 'A2'}, 'name': {'S': 'Nut'}}}",
                // aws dynamodb put-item --item.
                "{\n 'id': {'S': 'A1'}, 'name': {'S': 'Bolt'}\n}\n{\n 'id': {'S': 'A2'}, 'name': {'S': 'Nut'}}",
                // aws dynamodb batch-write-item --request-items and --cli-input-json.
                "{'Other':[{'PutRequest':{'Item':{'id':{'S':'A1'},'name':{'S':'Bolt'}}}},\n"
                        + "{'PutRequest':{'Item':{'id':{'S':'A2'},'name':{'S':'Nut'}}}}]}",
                "{'RequestItems':{'Parts':[{'PutRequest':{'Item':{'id':{'S':'A1'},'name':{'S':'Bolt'}}}},\n"
                        + "{'PutRequest':{'Item':{'id':{'S':'A2'},'name':{'S':'Nut'}}}}]}}",
                // aws dynamodb batch-get-item and transact-get-items.
                "{'Responses':{'Parts':[{'id':{'S':'A1'},'name':{'S':'Bolt'}},{'id':{'S':'A2'},'name':{'S':'Nut'}}]},"
                        + "'UnprocessedKeys':{}}",
                "{'Responses':[{'Item':{'id':{'S':'A1'},'name':{'S':'Bolt'}}},{'Item':{'id':{'S':'A2'},'name':{'S':'Nut'}}}]}",
            })
    void readsItemsFromEveryLayout(String text) throws IOException {
        Read read = json(text).read();

        assertThat(read.items()).containsExactly(BOLT, NUT);
        assertThat(read.remarks()).isEmpty();
    }

    @Test
    void reportsTheFirstLineOfEachRecord() throws IOException {
        assertThat(json("\n{'id':'a'}\r\n\n{'id':'b'}").read().records())
                .extracting(SourceRecord::line)
                .containsExactly(2L, 4L);
        assertThat(json("[\n{'id':'a',\n'n':1},{'id':'b'},\n{'id':'c'}]").read().records())
                .extracting(SourceRecord::line)
                .containsExactly(2L, 3L, 4L);
    }

    @Test
    void doesNotTreatNestedDocumentsAsItems() throws IOException {
        Read read =
                json("{\n 'shop': 'Red',\n 'orders': [\n  {'id': 'inner', 'qty': 2}\n ]\n}\n")
                        .read();
        assertThat(read.items()).containsExactly(shop());

        Read order = json("{'id':'o1','Items':[{'id':'i1'}]}\n{'Items':[],'id':'o2'}").read();
        assertThat(order.items())
                .extracting(item -> item.get("id"))
                .containsExactly(AttributeValue.of("o1"), AttributeValue.of("o2"));
    }

    /// Without the key: the import rejects it.
    private static Item shop() {
        return io.kvasir.archive.json.JsonItems.read(
                "{\"shop\":\"Red\",\"orders\":[{\"id\":\"inner\",\"qty\":2}]}",
                io.kvasir.archive.json.JsonFormat.PLAIN);
    }

    @Test
    void rejectsAMultiLineDocumentInJsonLines() throws IOException {
        assertThatThrownBy(() -> json("{'id':'a'}\n{\n 'o': [\n {'id':'x'}\n ]\n}").read())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("line 2 starts a multi-line JSON document");
    }

    @Test
    void numbersStayExactInsideArrays() throws IOException {
        String digits = "1234567890123456789012345678901234567.8";
        Item item = json("[{'id':'a','n':" + digits + ",'e':1.50E+3}]").read().items().getFirst();

        assertThat(item.get("n")).isEqualTo(AttributeValue.of(Decimal.parse(digits)));
        assertThat(item.get("e")).isEqualTo(AttributeValue.of(1500));
    }

    @Test
    void doesNotTreatAnInvalidTypedItemAsPlain() throws IOException {
        Read read = json("{'id':{'S':'a'},'n':{'N':5}}").read();

        assertThat(read.bad().getFirst().reason()).contains("/n", "'N' must be a string");
    }

    @Test
    void rejectsOnlyTheBadRecord() throws IOException {
        Read lines = json("{'id':'a',}\n{'id':'b'}\n'x'\n{'id':'c'} {'id':'d'}\n{'id':'e'}").read();
        assertThat(lines.bad()).extracting(SourceRecord::line).containsExactly(1L, 3L, 4L);

        Read array = json("[{'id':'a','id':'b'},\n7,\n{'id':'c','n':1e999},{'id':'d'}]").read();
        assertThat(array.bad()).extracting(SourceRecord::line).containsExactly(1L, 2L, 3L);
        assertThat(array.records().getLast()).isEqualTo(new SourceRecord.Good(3, item("id", "d")));
    }

    @Test
    void rejectsOnlyTheLineThatIsNotJson() throws IOException {
        assertThat(json("// parts\n{'id':'a'}\n").read().records()).hasSize(2);
        assertThat(json("```json\n{'id':'a'}\n```\n").read().bad()).hasSize(2);
    }

    @Test
    void rejectsAnInvalidDocumentBeforeAnyItem() throws IOException {
        assertThatThrownBy(() -> json("{\n 'id': 'a',\n 'n': 1,\n}\n").open(InputFile.KEY))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("line 4", "not JSON");
        assertThatThrownBy(() -> json("[{'id':'a'},\n{'id':'b'},\n]").read())
                .hasMessageContainingAll("line 3", "not JSON");
    }

    @Test
    void reportsItemsForOtherTables() throws IOException {
        String requests =
                "{'Other':[{'PutRequest':{'Item':{'id':{'S':'x'}}}}],"
                        + "'%s':[{'PutRequest':{'Item':{'id':{'S':'a'}}}},"
                        + "{'DeleteRequest':{'Key':{'id':{'S':'b'}}}}]}";

        Read own = json(requests.formatted("Parts")).read();
        assertThat(own.records().getFirst()).isEqualTo(new SourceRecord.Good(1, item("id", "a")));
        assertThat(own.remarks()).containsExactly("line 1: Other was left out");
        assertThatThrownBy(() -> json(requests.formatted("Third")).read())
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("Other, Third", "none for Parts");
    }

    @Test
    void membersBesideAWrappedItemAreReported() throws IOException {
        assertThat(json("{'Item':{'id':'a'},'qty':3}").read().warnings())
                .contains("left out", "line 1: 'qty'");
    }

    @Test
    void warnsOfAPartialResult() throws IOException {
        assertThat(json("{'Items':[{'id':{'S':'a'}}],'NextToken':'eyJ'}").read().remarks())
                .containsExactly(
                        "the file is a partial result: more items remain, according to its"
                                + " NextToken");
    }

    @Test
    void reportsAnUnpairedSurrogateWithTheOriginalRecord() throws IOException {
        String text = "{\"id\":\"a\",\"t\":[\"\\ud83d\"]}";

        assertThat(json(text).read().bad())
                .singleElement()
                .satisfies(bad -> {
                    assertThat(bad.reason()).startsWith("/t/0 has half of a surrogate pair");
                    assertThat(bad.text()).isEqualTo(text);
                });
    }

    @Test
    void rejectsAnOverlongLineAndContinues() throws IOException {
        String text = "{'id':'a'}\n" + "x".repeat(TextLines.LINE_CHARS_MAX + 1) + "\n{'id':'b'}\n";

        Read read = json(text).read();

        assertThat(read.records()).hasSize(3);
        assertThat(read.bad().getFirst().reason()).contains("longer than");
    }

    @Test
    void rejectsOnlyTheRecordWithInvalidBytes() throws IOException {
        byte[] text =
                "{\"id\":\"a\"}\n{\"id\":\"b?\"}\n{\"id\":\"c\"}\n"
                        .getBytes(StandardCharsets.UTF_8);
        text[19] = (byte) 0xfc;

        Read lines = InputFile.of(directory, "parts.jsonl", text).encoding("UTF-8").read();

        assertThat(lines.records()).hasSize(3);
        assertThat(lines.bad().getFirst())
                .isEqualTo(new SourceRecord.Bad(2, "the record is not UTF-8", ""));
    }

    private InputFile json(String text) throws IOException {
        return InputFile.of(directory, "parts.json", text.replace('\'', '"'));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'id':{'s':'A1'},'n':{'nS':['3']},'m':{'m':{'s':{'l':[{'bOOL':true},{'nULLValue':true},{'b':'AQ=='}]}}}}\n",
                "id\3{'s':'A1'}\2n\3{'nS':['3']}\2m\3{'m':{'s':{'l':[{'bOOL':true},{'nULL':true},{'b':'AQ=='}]}}}\n"
            })
    void readsExportsOfDataPipelineAndEmrWithTheirTypes(String text) throws IOException {
        Read typed =
                json("{'id':{'S':'A1'},'n':{'NS':['3']},'m':{'M':{'s':{'L':[{'BOOL':true},{'NULL':true},{'B':'AQ=='}]}}}}")
                        .read();

        assertThat(InputFile.of(directory, "part-00000", text.replace('\'', '"')).read().items())
                .isEqualTo(typed.items())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'Item':{'id':{'S':'a'}},CONDITION:{':v':{'N':'3'}}}",
                "[{'Put':{'TableName':'Parts','Item':{'id':{'S':'a'}},CONDITION:{':v':{'N':'3'}}}}]",
                "{CONDITION:{':v':3},'Item':{'id':'a'}}"
            })
    void readsTheConditionBesideAnItem(String text) throws IOException {
        String members =
                "'ConditionExpression':'#n < :v','ExpressionAttributeNames':{'#n':'n'},'ExpressionAttributeValues'";
        var condition =
                new RecordCondition(
                        "#n < :v", Map.of("#n", "n"), Map.of(":v", AttributeValue.of(3)));

        Read read = json(text.replace("CONDITION", members)).read();

        assertThat(((SourceRecord.Good) read.records().getFirst()).condition()).contains(condition);
        assertThat(read.remarks()).isEmpty();
        assertThat(json(condition.written(item("id", "a"))).read().records())
                .isEqualTo(read.records());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Expected':{'id':{'Exists':false}}",
                "'ConditionExpression':{}",
                "'ConditionExpression':''",
                "'ExpressionAttributeNames':{'#n':'n'}"
            })
    void rejectsAConditionThatItCannotApply(String members) throws IOException {
        assertThat(json("{'Item':{'id':{'S':'a'}}," + members + "}").read().bad()).hasSize(1);
    }
}
