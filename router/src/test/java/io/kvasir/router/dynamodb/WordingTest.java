package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of how each operation words the same error, and of which errors become cancellation
/// reasons.
class WordingTest {
    private static final String ENVELOPE = "1 validation error detected: ";
    private static final String NO_NUMBER = "The parameter cannot be converted to a numeric value";

    private static LocalEndpoint endpoint;

    @BeforeAll
    static void start() {
        endpoint = new LocalEndpoint();
        call(
                "CreateTable",
                """
                {"TableName":"tab","BillingMode":"PAY_PER_REQUEST",
                 "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
                 "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}]}\
                """);
    }

    @AfterAll
    static void stop() {
        endpoint.close();
    }

    private static String call(String operation, String body) {
        return endpoint.call(operation, body);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    PutItem | {"TableName":"tab","Item":{"pk":{"S":"a"},"n":{"N":""}}}
                    UpdateItem | {"TableName":"tab","Key":{"pk":{"N":""}}}
                    DeleteItem | {"TableName":"tab","Key":{"pk":{"N":""}}}
                    """)
    void singleItemWritesPrefixValueErrors(String operation, String body) {
        assertThat(call(operation, body)).contains('"' + ENVELOPE + NO_NUMBER + ": \"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    GetItem | {"TableName":"tab","Key":{"pk":{"N":""}}}
                    Query | {"TableName":"tab","KeyConditionExpression":"pk = :p","ExpressionAttributeValues":{":p":{"N":""}}}
                    """)
    void readsReportValueErrorsWithoutPrefix(String operation, String body) {
        assertThat(call(operation, body)).contains('"' + NO_NUMBER + ": \"");
    }

    @Test
    void batchesAndTransactionsUseOlderMessages() {
        assertThat(
                        call(
                                "BatchWriteItem",
                                """
                                {"RequestItems":{"tab":[{"PutRequest":{"Item":{"pk":{"S":"a"},"n":{"N":""}}}}]}}\
                                """))
                .contains('"' + NO_NUMBER + '"');
        assertThat(
                        call(
                                "TransactWriteItems",
                                """
                                {"TransactItems":[{"Update":{"TableName":"tab","Key":{"pk":{"S":"a"}},
                                 "UpdateExpression":"SET s = :s",
                                 "ExpressionAttributeValues":{":s":{"SS":["b","a","b"]}}}}]}\
                                """))
                .contains(
                        "ExpressionAttributeValues contains invalid value: One or more parameter"
                                + " values were invalid: Input collection [b, a, b] contains"
                                + " duplicates. for key :s");
    }

    /// Uses the items `s` (a: "hello"), `ss` (a: {"hello"}), `n` (a: 5) and `none` (no `a`).
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    EQ           | {"S":"hello"}          | s
                    NE           | {"S":"hello"}          | n none ss
                    LT           | {"S":"zzz"}            | s
                    GE           | {"N":"1"}              | n
                    BETWEEN      | {"N":"1"},{"N":"9"}    | n
                    IN           | {"S":"hello"}          | s
                    BEGINS_WITH  | {"S":"he"}             | s
                    CONTAINS     | {"S":"hello"}          | s ss
                    NOT_CONTAINS | {"S":"hello"}          | n
                    NOT_CONTAINS | {"S":"other"}          | n s ss
                    NULL         |                        | none
                    NOT_NULL     |                        | n s ss
                    """)
    void legacyOperatorsHandleMissingAttributesAndOtherTypes(
            String operator, String arguments, String found) {
        for (String item :
                List.of(
                        "{\"pk\":{\"S\":\"s\"},\"of\":{\"S\":\"t\"},\"a\":{\"S\":\"hello\"}}",
                        "{\"pk\":{\"S\":\"ss\"},\"of\":{\"S\":\"t\"},\"a\":{\"SS\":[\"hello\"]}}",
                        "{\"pk\":{\"S\":\"n\"},\"of\":{\"S\":\"t\"},\"a\":{\"N\":\"5\"}}",
                        "{\"pk\":{\"S\":\"none\"},\"of\":{\"S\":\"t\"}}")) {
            call("PutItem", "{\"TableName\":\"tab\",\"Item\":" + item + "}");
        }
        String list = arguments == null ? "" : ",\"AttributeValueList\":[" + arguments + "]";
        String reply =
                call(
                        "Scan",
                        "{\"TableName\":\"tab\",\"AttributesToGet\":[\"pk\"],\"ScanFilter\":{"
                                + "\"of\":{\"ComparisonOperator\":\"NOT_NULL\"},"
                                + "\"a\":{\"ComparisonOperator\":\""
                                + operator
                                + "\""
                                + list
                                + "}}}");
        assertThat(
                        Pattern.compile("\\{\"pk\":\\{\"S\":\"(\\w+)\"}}")
                                .matcher(reply)
                                .results()
                                .map(pk -> pk.group(1))
                                .sorted()
                                .collect(Collectors.joining(" ")))
                .isEqualTo(found);
    }

    @Test
    void updateWithoutExpressionCreatesItem() {
        call("UpdateItem", "{\"TableName\":\"tab\",\"Key\":{\"pk\":{\"S\":\"bare\"}}}");
        assertThat(
                        call(
                                "GetItem",
                                "{\"TableName\":\"tab\",\"ConsistentRead\":true,\"Key\":{\"pk\":{\"S\":\"bare\"}}}"))
                .isEqualTo("{\"Item\":{\"pk\":{\"S\":\"bare\"}}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "Put":{"TableName":"tab","Item":{"pk":{"N":"5"}}} | One or more parameter values were invalid: Type mismatch for key pk expected: S actual: N
                    "Delete":{"TableName":"tab","Key":{"pk":{"N":"5"}}} | The provided key element does not match the schema
                    "Update":{"TableName":"tab","Key":{"pk":{"S":"a"}},"UpdateExpression":"REMOVE pk"} | One or more parameter values were invalid: Cannot update attribute pk. This attribute is part of the key
                    """)
    void invalidKeyCancelsTransaction(String action, String reason) {
        String other = "{\"Put\":{\"TableName\":\"tab\",\"Item\":{\"pk\":{\"S\":\"b\"}}}}";
        assertThat(
                        call(
                                "TransactWriteItems",
                                "{\"TransactItems\":[" + other + ",{" + action + "}]}"))
                .contains("TransactionCanceledException", "[None, ValidationError]", reason);
    }

    @Test
    void emptyKeyFailsTransactionValidation() {
        assertThat(
                        call(
                                "TransactWriteItems",
                                "{\"TransactItems\":[{\"Delete\":{\"TableName\":\"tab\",\"Key\":{\"pk\":{\"S\":\"\"}}}}]}"))
                .contains("#ValidationException", "cannot contain an empty string value. Key: pk");
        assertThat(
                        call(
                                "TransactGetItems",
                                "{\"TransactItems\":[{\"Get\":{\"TableName\":\"tab\",\"Key\":{}}}]}"))
                .contains("TransactionCanceledException", "[ValidationError]");
    }

    @Test
    void limitsTransactionToFourMegabytes() {
        StringBuilder puts = new StringBuilder();
        for (int i = 0; i < 12; i++) {
            puts.append(i == 0 ? "" : ",")
                    .append("{\"Put\":{\"TableName\":\"tab\",\"Item\":{\"pk\":{\"S\":\"big")
                    .append(i)
                    .append("\"},\"text\":{\"S\":\"")
                    .append("x".repeat(350_000))
                    .append("\"}}}}");
        }
        assertThat(call("TransactWriteItems", "{\"TransactItems\":[" + puts + "]}"))
                .contains("#ValidationException", "it must not exceed 4194304");
    }

    @ParameterizedTest
    @ValueSource(strings = {"not-an-arn", "arn:aws:dynamodb:us-east-1:123456789012:tab"})
    void rejectsArnThatIsNotATable(String arn) {
        assertThat(call("ListTagsOfResource", "{\"ResourceArn\":\"" + arn + "\"}"))
                .contains("#ValidationException", "Invalid ResourceArn provided as input " + arn);
    }

    @Test
    void deniesAccessToTableOfAnotherAccount() {
        assertThat(
                        call(
                                "ListTagsOfResource",
                                "{\"ResourceArn\":\"arn:aws:dynamodb:us-east-1:000000000000:table/other\"}"))
                .contains("#AccessDeniedException");
        assertThat(
                        call(
                                "ListTagsOfResource",
                                "{\"ResourceArn\":\"arn:aws:dynamodb:us-east-1:123456789012:table/other\"}"))
                .contains("#ResourceNotFoundException");
    }

    /// Terraform uses all of these when it creates, refreshes and updates a table.
    @Test
    void storesAndReportsSettingsWithoutEffect() {
        String create =
                """
                {"TableName":"plain","BillingMode":"PAY_PER_REQUEST",
                 "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
                 "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
                 "SSESpecification":{"Enabled":true%s}}\
                """;
        String table = "{\"TableName\":\"plain\"}";
        endpoint.encryptVolumes(true);

        assertThat(call("CreateTable", create.formatted(",\"KMSMasterKeyId\":\"mine\"")))
                .contains("KMSMasterKeyId of SSESpecification is not yet supported");
        assertThat(call("CreateTable", create.formatted("")))
                .contains("\"TableStatus\":\"CREATING\"");
        assertThat(call("DescribeTable", table))
                .contains("\"SSEDescription\":{\"Status\":\"ENABLED\",\"SSEType\":\"KMS\"");

        assertThat(
                        call(
                                "UpdateTable",
                                "{\"TableName\":\"plain\",\"SSESpecification\":{\"Enabled\":false}}"))
                .contains("\"TableStatus\":\"UPDATING\"")
                .doesNotContain("SSEDescription");
    }

    @Test
    void recoveryWithoutAnArchiveCanOnlyBeTurnedOff() {
        String update =
                "{\"TableName\":\"tab\",\"PointInTimeRecoverySpecification\":"
                        + "{\"PointInTimeRecoveryEnabled\":%s}}";
        assertThat(call("UpdateContinuousBackups", update.formatted(false)))
                .isEqualTo(call("DescribeContinuousBackups", "{\"TableName\":\"tab\"}"))
                .contains("\"PointInTimeRecoveryStatus\":\"DISABLED\"");
        assertThat(call("UpdateContinuousBackups", update.formatted(true)))
                .contains("ContinuousBackupsUnavailableException", "set `archives`");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    GetItem | {"TableName":"tab","Key":{"pk":{"S":"a"}},"AttributesToGet":["NAME"]}
                    GetItem | {"TableName":"tab","Key":{"pk":{"S":"a"}},"ProjectionExpression":"#n","ExpressionAttributeNames":{"#n":"NAME"}}
                    BatchGetItem | {"RequestItems":{"tab":{"Keys":[{"pk":{"S":"a"}}],"AttributesToGet":["NAME"]}}}
                    Scan | {"TableName":"tab","AttributesToGet":["NAME"]}
                    Scan | {"TableName":"tab","ScanFilter":{"NAME":{"ComparisonOperator":"NULL"}}}
                    Query | {"TableName":"tab","KeyConditions":{"pk":{"ComparisonOperator":"EQ","AttributeValueList":[{"S":"a"}]}},"QueryFilter":{"NAME":{"ComparisonOperator":"NULL"}}}
                    DeleteItem | {"TableName":"tab","Key":{"pk":{"S":"named"}},"Expected":{"NAME":{"Exists":false}}}
                    UpdateItem | {"TableName":"tab","Key":{"pk":{"S":"named"}},"AttributeUpdates":{"NAME":{"Action":"DELETE"}}}
                    """)
    void limitsAttributeNamesInBytes(String operation, String body) {
        String longest = "é".repeat(32_767) + "e";

        assertThat(call(operation, body.replace("NAME", longest))).doesNotContain("Exception");
        assertThat(call(operation, body.replace("NAME", longest + "e")))
                .contains("ValidationException", "Attribute name is too large");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "Select":"COUNT","ProjectionExpression":"pk" | Cannot specify the ProjectionExpression
                    "Select":"ALL_ATTRIBUTES","AttributesToGet":["pk"] | Cannot specify the AttributesToGet
                    "Select":"ALL_PROJECTED_ATTRIBUTES" | ALL_PROJECTED_ATTRIBUTES can be used only
                    "Select":"SPECIFIC_ATTRIBUTES" | Must specify the AttributesToGet
                    """)
    void onlyQueryPrefixesSelectErrors(String members, String expected) {
        String keys =
                """
                "KeyConditions":{"pk":{"ComparisonOperator":"EQ","AttributeValueList":[{"S":"a"}]}}
                """;

        assertThat(call("Query", "{\"TableName\":\"tab\",%s,%s}".formatted(keys, members)))
                .contains('"' + ENVELOPE + expected);
        assertThat(call("Scan", "{\"TableName\":\"tab\",%s}".formatted(members)))
                .contains('"' + expected);
    }

    @Test
    void onlyTransactionalReadOmitsItemWithoutRequestedAttributes() {
        call("PutItem", "{\"TableName\":\"tab\",\"Item\":{\"pk\":{\"S\":\"bare\"}}}");
        String get =
                """
                {"TableName":"tab","Key":{"pk":{"S":"bare"}},"ProjectionExpression":"colour"}
                """;

        assertThat(call("GetItem", get)).isEqualTo("{\"Item\":{}}");
        assertThat(call("TransactGetItems", "{\"TransactItems\":[{\"Get\":" + get + "}]}"))
                .isEqualTo("{\"Responses\":[{}]}");
    }

    @ParameterizedTest
    @CsvSource({
        "this-is-long-enough-but-it-is-not-an-arn-at-all, Invalid StreamArn",
        "arn:aws:dynamodb:us-east-1:123456789012:table/tab, Invalid StreamArn",
        "arn:aws:dynamodb:us-east-1:123456789012:table/tab/index/all, Invalid StreamArn",
        "arn:aws:dynamodb:us-east-1:123456789012:table/tab/stream/, Invalid StreamArn",
        "arn:aws:dynamodb:us-east-1:123456789012:table/tab/stream/2020-01-01T00:00:00.000, ResourceNotFoundException"
    })
    void distinguishesMalformedFromUnknownStreamArn(String arn, String expected) {
        String body =
                """
                {"StreamArn":"%s","ShardId":"shardId-00000000000000000001-00000001","ShardIteratorType":"LATEST"}
                """
                        .formatted(arn);

        assertThat(endpoint.callStreams("DescribeStream", body)).contains(expected);
        assertThat(endpoint.callStreams("GetShardIterator", body)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    UpdateItem | "Key":@K,"AttributeUpdates":{"s":{"Action":"ADD","Value":{"N":"1"}}} | Type mismatch for attribute to update
                    UpdateItem | "Key":@K,"UpdateExpression":"ADD s :n","ExpressionAttributeValues":{":n":{"N":"1"}} | An operand in the update expression has an incorrect data type
                    DeleteItem | "Key":@K,"Expected":{"s":{"Exists":true}} | 1 validation error detected: One or more parameter values were invalid: Value must be
                    DeleteItem | "Key":@K,"Expected":{"s":{"ComparisonOperator":"NULL","Value":{"N":"1"}}} | 1 validation error detected: One or more parameter values were invalid: Invalid number
                    Scan | "ScanFilter":{"s":{"ComparisonOperator":"EQ"}} | One or more parameter values were invalid: Invalid number
                    Scan | "ExclusiveStartKey":{"pk":{"NS":[]}} | One or more parameter values were invalid: An number set
                    Scan | "ExclusiveStartKey":{"pk":{"SS":[]}} | The provided starting key is invalid:
                    """)
    void wordingFollowsTheCauseAndTheParameter(String operation, String members, String start) {
        call(
                "PutItem",
                "{\"TableName\":\"tab\",\"Item\":{\"pk\":{\"S\":\"typed\"},\"s\":{\"S\":\"x\"}}}");
        String request = members.replace("@K", "{\"pk\":{\"S\":\"typed\"}}");

        assertThat(call(operation, "{\"TableName\":\"tab\"," + request + "}"))
                .contains("#ValidationException", ":\"" + start);
    }

    @Test
    void emptyKeyFailsATransactionInsteadOfCancelingIt() {
        assertThat(
                        call(
                                "ExecuteTransaction",
                                """
                                {"TransactStatements":[{"Statement":"DELETE FROM tab WHERE pk = ''"}]}\
                                """))
                .contains("#ValidationException", "cannot contain an empty string");
    }
}
