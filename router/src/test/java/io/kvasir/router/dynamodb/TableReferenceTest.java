package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the errors for names that are wrong in more than one way.
class TableReferenceTest {
    @RegisterExtension private final IndexedTable table = new IndexedTable();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "table/tab/index/gsi",
                "table/tab/stream/2030",
                "stream/tab",
                "table/",
                "table/a b c"
            })
    void arnOfAnythingButATableIsInvalid(String resource) {
        table.createOnDemand();
        String arn = "arn:aws:dynamodb:us-east-1:123456789012:" + resource;
        List<JsonNode> responses =
                List.of(
                        table.send("Scan", "TableName:'%s'".formatted(arn)),
                        table.send("DescribeTable", "TableName:'%s'".formatted(arn)),
                        table.send(
                                "BatchGetItem",
                                "RequestItems:{'%s':{Keys:[{a:{S:'1'},b:{S:'1'}}]}}"
                                        .formatted(arn)));

        assertThat(responses)
                .allSatisfy(response ->
                        assertThat(response.toString())
                                .contains("ValidationException", "is not the ARN of a table"));
    }

    @ParameterizedTest
    @CsvSource({"w, 65536", "é, 32768"})
    void longNameIsReportedByItsPlaceholder(String letter, int count) {
        table.createOnDemand();
        String request = "ProjectionExpression:'#n',ExpressionAttributeNames:{'#n':'%s'}";

        assertThat(
                        table.call("Scan", request.formatted(letter.repeat(count)))
                                .path("message")
                                .asText())
                .endsWith("Attribute name is too large, must be less than 65536 bytes for key #n");
        assertThat(table.call("Scan", request.formatted(letter.repeat(count - 1))).has("Items"))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Global", "Local"})
    void misspeltIndexKeyIsUndefinedRatherThanUnused(String scope) {
        String request =
                """
                BillingMode:'PAY_PER_REQUEST',KeySchema:[%2$s,{AttributeName:'b',KeyType:'RANGE'}],
                AttributeDefinitions:[{AttributeName:'a',%3$s},{AttributeName:'b',%3$s},{AttributeName:'day',%3$s}],
                %1$sSecondaryIndexes:[{IndexName:'idx',Projection:{ProjectionType:'ALL'},
                  KeySchema:[%2$s,{AttributeName:'dya',KeyType:'RANGE'}]}]
                """
                        .formatted(
                                scope, "{AttributeName:'a',KeyType:'HASH'}", "AttributeType:'S'");

        assertThat(table.call("CreateTable", request).toString())
                .contains("not defined in AttributeDefinitions. Keys: [a, dya]");
    }
}
