package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.formats.source.InputFile.Read;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of importing the output of mongoexport.
class ExtendedJsonTest {
    private static final String ID = "0123456789abcdef01234567";
    private static final KeySchema KEY = KeySchema.of("_id", KeyType.S);

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"$numberInt":"-7"} | {"N":"-7"}
                    {"$numberLong":"9223372036854775807"} | {"N":"9223372036854775807"}
                    9007199254740993 | {"N":"9007199254740993"}
                    {"$numberDouble":"1.2345678901234567E+18"} | {"N":"1234567890123456700"}
                    {"$numberDecimal":"0.1234567890123456789012345678901234"} | {"N":"0.1234567890123456789012345678901234"}
                    {"$date":"2020-01-01T10:00:00Z"} | {"S":"2020-01-01T10:00:00.000Z"}
                    {"$date":"2020-01-01T10:00:00.5+0130"} | {"S":"2020-01-01T08:30:00.500Z"}
                    {"$date":{"$numberLong":"-1"}} | {"S":"1969-12-31T23:59:59.999Z"}
                    {"$date":1000} | {"S":"1970-01-01T00:00:01.000Z"}
                    {"$binary":{"subType":"00","base64":"AP8="}} | {"B":"AP8="}
                    {"$type":"80","$binary":"AP8="} | {"B":"AP8="}
                    {"$binary":{"base64":"AAECAwQFBgcICQoLDA0ODw==","subType":"4"}} | {"S":"00010203-0405-0607-0809-0a0b0c0d0e0f"}
                    {"$uuid":"00010203-0405-0607-0809-0a0b0c0d0e0f"} | {"S":"00010203-0405-0607-0809-0a0b0c0d0e0f"}
                    {"$timestamp":{"t":4294967295,"i":2}} | {"M":{"t":{"N":"4294967295"},"i":{"N":"2"}}}
                    {"$regularExpression":{"pattern":"^a","options":"i"}} | {"M":{"pattern":{"S":"^a"},"options":{"S":"i"}}}
                    {"$regex":"^a","$options":""} | {"M":{"pattern":{"S":"^a"},"options":{"S":""}}}
                    {"$symbol":"s"} | {"S":"s"}
                    {"$code":"f()"} | {"S":"f()"}
                    {"$code":"f()","$scope":{"x":{"$numberInt":"1"}}} | {"M":{"code":{"S":"f()"},"scope":{"M":{"x":{"N":"1"}}}}}
                    {"$dbPointer":{"$ref":"c","$id":{"$symbol":"s"}}} | {"M":{"$ref":{"S":"c"},"$id":{"S":"s"}}}
                    {"$ref":"c","$id":{"$numberInt":"1"}} | {"M":{"$ref":{"S":"c"},"$id":{"N":"1"}}}
                    {"$undefined":true} | {"NULL":true}
                    [{"S":"x"},{"$numberLong":"2"}] | {"L":[{"M":{"S":{"S":"x"}}},{"N":"2"}]}
                    """)
    void convertsEveryType(String extended, String typed) throws IOException {
        assertThat(json("{\"_id\":\"a\",\"v\":" + extended + "}").read(KEY).items())
                .containsExactly(
                        item("_id", "a")
                                .with("v", JsonItems.typedValue(JsonItems.readValue(typed))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"$numberDouble\":\"NaN\"}",
                "{\"$numberDouble\":\"-Infinity\"}",
                "{\"$numberDecimal\":\"1E+6000\"}",
                "1E+300",
                "{\"$minKey\":1}",
                "{\"$maxKey\":1}",
                "{\"$oid\":\"abc\"}",
                "{\"$date\":\"2020-01-01T10:00:00\"}",
                "{\"$date\":1.5}",
                "{\"$binary\":\"AP8=\"}",
                "{\"$binary\":{\"base64\":\"!\",\"subType\":\"00\"}}"
            })
    void rejectsWhatCannotBeStoredByLineAndField(String value) throws IOException {
        Read read = json("{\"_id\":\"a\"}\n{\"_id\":\"b\",\"v\":[" + value + "]}\n").read(KEY);

        assertThat(read.bad()).extracting(SourceRecord::line).containsExactly(2L);
        assertThat(read.bad().getFirst().reason()).startsWith("/v/0: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s\n%s\n", "[%s,%s]\n", "[\n%s,\n%s]\n"})
    void readsEveryLayout(String layout) throws IOException {
        for (String document :
                new String[] {
                    "{\"id\":{\"$oid\":\"@\"}}", "{\n\t\"id\": {\n\t\t\"$oid\": \"@\"\n\t}\n}"
                }) {
            String text = document.replace("@", ID);
            Read read = json(layout.replace("%s", text)).read();

            assertThat(read.items()).containsExactly(item("id", ID), item("id", ID));
            assertThat(read.warnings()).contains("ObjectIds become strings");
        }
    }

    @Test
    void otherJsonKeepsItsDollarNames() throws IOException {
        String text = "{\"id\":\"a\",\"v\":{\"$numberLong\":\"1\"}}";

        assertThat(json(text).read().items())
                .containsExactly(JsonItems.read(text, JsonFormat.PLAIN));
        assertThat(json(text).read().warnings()).contains("--format mongodb", "line 1: /v");
        assertThat(json(text).as(Format.MONGODB).read().items())
                .containsExactly(item("id", "a").with("v", AttributeValue.of(1)));

        String exported = text.replace("id", "_id");
        assertThat(json(exported).as(Format.JSON).read(KEY).items())
                .containsExactly(JsonItems.read(exported, JsonFormat.PLAIN));
        assertThat(json("{\"_id\":{\"S\":\"a\"}}").read(KEY).items())
                .containsExactly(item("_id", "a"));
    }

    @Test
    void anObjectIdIsNotDecodedAsABinaryKey() throws IOException {
        assertThat(
                        json("{\"_id\":{\"$oid\":\"" + ID + "\"}}")
                                .read(KeySchema.of("_id", KeyType.B))
                                .items())
                .containsExactly(item("_id", ID));
    }

    private InputFile json(String text) throws IOException {
        return InputFile.of(directory, "parts.json", text);
    }
}
