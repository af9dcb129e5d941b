package io.kvasir.archive.interchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.internal.v1.ImportRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ImportObjectTest {
    private static final String LINE = "{\"Item\":{\"id\":{\"N\":\"1\"}}}\n";

    private final ImportRequest.Builder request = ImportRequest.newBuilder().putKeyTypes("id", "N");

    @BeforeEach
    void nameTheKey() {
        request.getTableBuilder().getKeySchemaBuilder().getPartitionKeyBuilder().setName("id");
    }

    @Test
    void readsSpreadsheetCsvAndTypesOnlyKeys() throws IOException {
        request.setFormat("CSV").setDelimiter(";");
        for (var charset : List.of(UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(
                            read(
                                    "\uFEFFid;zip;note;\r\n 1;007;\"a;\"\"b\"\"\nä\";\r\n;;;\r\n\r\n2;;NULL;"
                                            .getBytes(charset)))
                    .containsExactly(
                            "{\"id\":1,\"zip\":\"007\",\"note\":\"a;\\\"b\\\"\\nä\"}",
                            "{\"id\":2,\"note\":\"NULL\"}");
        }
    }

    @Test
    void leavesOutOnlyAnUnnamedFirstColumn() throws IOException {
        request.setFormat("CSV");

        assertThat(read(",id,,name,\n0,1,,Bolt,\n1,2,y,Nut,\n".getBytes(UTF_8)))
                .satisfiesExactly(
                        good -> assertThat(good).isEqualTo("{\"id\":1,\"name\":\"Bolt\"}"),
                        other -> assertThat(other).contains("cell 3"));
    }

    @Test
    void readsJsonRecordsThatShareALine() throws IOException {
        String braces = "{\"Item\":{\"s\":{\"S\":\"\\\"}}}{\\\\\"}}}";
        String content = LINE.strip() + braces + " " + LINE + "{\"Item\":{\"\n" + LINE;

        assertThat(read(content.getBytes(UTF_8)))
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo("{\"id\":1}"),
                        text -> assertThat(text).isEqualTo("{\"s\":\"\\\"}}}{\\\\\"}"),
                        third -> assertThat(third).isEqualTo("{\"id\":1}"),
                        malformed -> assertThat(malformed).startsWith("4: "),
                        last -> assertThat(last).isEqualTo("{\"id\":1}"));
    }

    @Test
    void reportsBadRowsAndContinues() throws IOException {
        request.setFormat("CSV").addHeader("id").addHeader("a");
        assertThat(
                        String.join(
                                "\n",
                                read(
                                        "x,a\n1\n1,a,b\n1,ä\n1,\"a\"b\n2,a"
                                                .getBytes(StandardCharsets.ISO_8859_1))))
                .containsSubsequence(
                        "1: column id",
                        "2: the row has 1 cell",
                        "3: cell 3",
                        "4: the text is not UTF-8",
                        "5: unexpected text",
                        "{\"id\":2")
                .doesNotContain("--format");
        request.clearHeader();
        assertThat(read("id;a\n1;a\n".getBytes(UTF_8)))
                .singleElement()
                .asString()
                .contains("check Delimiter");
    }

    @Test
    void reportsBadLinesAndContinues() throws IOException {
        assertThat(
                        String.join(
                                "\n",
                                read(
                                        ("{\n\n{\"Keys\":{}}\n{\"Item\":{\"id\":1}}\n" + LINE)
                                                .getBytes(UTF_8))))
                .containsSubsequence("1: not JSON", "3: each line must be", "4: /id", "{\"id\":1}");
    }

    @Test
    void readsNothingOfABackup() throws IOException {
        assertThat(read(("KVAR\1\0\n" + LINE).getBytes(UTF_8)))
                .singleElement()
                .asString()
                .contains("part of a backup");
    }

    @Test
    void distinguishesTruncatedContentFromAFailedStore() throws IOException {
        ExportFile gzip = new ExportFile();
        gzip.add(Item.of("id", AttributeValue.of(1)));
        for (byte[] whole : List.of(gzip.finish(), Zstd.compress(LINE.getBytes(UTF_8)))) {
            assertThat(read(whole)).containsExactly("{\"id\":1}");
            for (int length = 4; length < whole.length; length++) {
                byte[] part = Arrays.copyOf(whole, length);
                InputStream closed = InputStream.nullInputStream();
                closed.close();
                assertThat(read(part).getLast()).contains("the rest of the object is skipped");
                assertThatThrownBy(() ->
                                read(
                                        new SequenceInputStream(
                                                new ByteArrayInputStream(part), closed)))
                        .isInstanceOf(IOException.class);
            }
        }
    }

    private List<String> read(byte[] content) throws IOException {
        return read(new ByteArrayInputStream(content));
    }

    private List<String> read(InputStream content) throws IOException {
        List<String> records = new ArrayList<>();
        try (ImportObject object = new ImportObject(content, request.build())) {
            for (var next = object.next(); next.isPresent(); next = object.next()) {
                records.add(
                        switch (next.get()) {
                            case SourceRecord.Good good ->
                                    JsonItems.write(good.item(), JsonFormat.PLAIN);
                            case SourceRecord.Bad bad -> bad.line() + ": " + bad.reason();
                        });
            }
        }
        return records;
    }

    @Test
    void readsExportsOfDataPipelineAndEmr() throws IOException {
        String content =
                "{'id':{'n':'1'},'Item':{'l':[{'bOOL':true}]}}\nid\3{'n':'2'}\2a\3{'m':{'s':{'s':'x'}}}\n";

        assertThat(read(content.replace('\'', '"').getBytes(UTF_8)))
                .containsExactly("{\"id\":1,\"Item\":[true]}", "{\"id\":2,\"a\":{\"s\":\"x\"}}");
    }
}
