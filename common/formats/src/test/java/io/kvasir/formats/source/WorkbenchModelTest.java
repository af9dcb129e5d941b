package io.kvasir.formats.source;

import static io.kvasir.formats.source.InputFile.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.formats.source.InputFile.Read;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkbenchModelTest {
    private static final String MODEL =
            """
            {"ModelName": "Shop", "ModelMetadata": {"Version": "3.0"}, "DataModel": [
              {"TableName": "Parts",
               "KeyAttributes": {"PartitionKey": {"AttributeName": "id", "AttributeType": "S"}},
               "TableData": [{"id": {"S": "a"}},
                             {"id": {"S": "b"}, "n": {"N": "many"}}],
               "TableFacets": [{"FacetName": "bolt", "KeyAttributeAlias": {"PartitionKeyAlias": "x"},
                 "TableData": [{"id": {"S": "a"}}, {"id": {"S": "c"}}]}],
               "GlobalSecondaryIndexes": [{"IndexName": "by-kind",
                 "KeyAttributes": {"PartitionKey": {"AttributeName": "kind", "AttributeType": "S"},
                                   "SortKey": {"AttributeName": "n", "AttributeType": "N"}},
                 "Projection": {"ProjectionType": "INCLUDE", "NonKeyAttributes": ["name"]}}],
               "BillingMode": "PROVISIONED"},
              {"TableName": "Orders",
               "KeyAttributes": {"PartitionKey": {"AttributeName": "id", "AttributeType": "S"},
                                 "SortKey": {"AttributeName": "at", "AttributeType": "B"}}}]}
            """;

    @TempDir Path directory;

    @Test
    void definesTablesAndIndexes() throws IOException {
        WorkbenchModel model = WorkbenchModel.in(ImportSource.of(json(MODEL).path())).orElseThrow();

        assertThat(model.table("Orders").schema())
                .isEqualTo(KeySchema.of("id", KeyType.S, "at", KeyType.B));
        assertThat(model.table("Parts").indexes())
                .containsExactly(
                        new IndexDefinition(
                                "by-kind",
                                List.of(new KeyAttribute("kind", KeyType.S)),
                                List.of(new KeyAttribute("n", KeyType.N)),
                                false,
                                List.of("name")));
        assertThatThrownBy(() -> model.table("Other")).hasMessageContaining("Parts, Orders");
    }

    @Test
    void readsTheItemsOfTheTableAndItsFacetsOnce() throws IOException {
        Read read = json(MODEL).read();

        assertThat(read.records())
                .hasSize(3)
                .contains(
                        new SourceRecord.Good(4, item("id", "a")),
                        new SourceRecord.Good(7, item("id", "c")));
        assertThat(read.bad().getFirst().line()).isEqualTo(5);
        assertThat(read.bad().getFirst().reason()).startsWith("/n: ");
        assertThat(read.warnings()).contains("index by-kind", "not applied: BillingMode");
        assertThat(json(MODEL.replace("\n", "")).read().records()).hasSize(3);
    }

    @Test
    void rejectsAMalformedModelAsAWhole() throws IOException {
        assertThatThrownBy(json(MODEL.replace("\"B\"", "\"BOOL\""))::read)
                .hasMessageContainingAll("line 13", "key at is 'BOOL'");
        assertThatThrownBy(json(MODEL.replace("Orders", "Parts"))::read)
                .hasMessageContaining("defined twice");
        assertThatThrownBy(json(MODEL.replace("BillingMode", "TableData"))::read)
                .hasMessageContaining("Duplicate field 'TableData'");
        assertThatThrownBy(json(MODEL + MODEL)::read).hasMessageContaining("after the model");
    }

    @Test
    void aDocumentWithTheTablesKeyIsAnItem() throws IOException {
        assertThat(json(MODEL).read(KeySchema.of("ModelName", KeyType.S)).items())
                .containsExactly(JsonItems.read(MODEL, JsonFormat.PLAIN));
    }

    private InputFile json(String text) throws IOException {
        return InputFile.of(directory, "model.json", text);
    }
}
