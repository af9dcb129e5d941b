package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvasir.router.dynamodb.operation.Emulation;
import io.kvasir.router.dynamodb.operation.TableArn;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of an endpoint that isolates its callers and is lenient.
class EmulationTest {
    private static final String ARN = TableArn.DEFAULT.of("tab");
    private static final String KEY = "{a:{S:'1'},b:{S:'1'}}";
    private static final String ON_DEMAND = "BillingMode:'PAY_PER_REQUEST',";

    private final LocalEndpoint endpoint =
            new LocalEndpoint(new Emulation(true, true, false, false));
    @RegisterExtension private final IndexedTable table = new IndexedTable(endpoint);

    private JsonNode streams(String operation, String members) {
        return IndexedTable.json(
                endpoint.callStreams(operation, IndexedTable.json("{" + members + "}").toString()));
    }

    @Test
    void eachKeyAndRegionHasItsOwnTables() {
        for (String caller : List.of("a us-east-1", "b us-east-1", "a eu-west-1")) {
            endpoint.signAs(caller.split(" ", -1)[0]);
            endpoint.signFor(caller.split(" ", -1)[1]);
            assertThat(table.send("ListTables", ""))
                    .isEqualTo(IndexedTable.json("{TableNames:[]}"));
            assertThat(streams("ListStreams", "").required("Streams")).isEmpty();
            assertThat(table.call("DescribeTable", "").toString()).contains("Table: tab not found");

            table.create(
                    ON_DEMAND
                            + "StreamSpecification:{StreamEnabled:true,StreamViewType:'KEYS_ONLY'}",
                    "");
            table.call("PutItem", "Item:{a:{S:'%s'},b:{S:'1'}}".formatted(caller));

            assertThat(table.send("ListTables", ""))
                    .isEqualTo(IndexedTable.json("{TableNames:['tab']}"));
            assertThat(table.call("Scan", "").findValuesAsText("S")).containsExactly(caller, "1");
        }
    }

    @Test
    void everyWayToNameATableReachesTheCallersOwn() {
        table.create(
                ON_DEMAND + "StreamSpecification:{StreamEnabled:true,StreamViewType:'KEYS_ONLY'}",
                "");
        assertThat(table.described("/TableArn").asText()).isEqualTo(ARN);
        table.send(
                "TransactWriteItems",
                "ClientRequestToken:'t',TransactItems:[{Put:{TableName:'%s',Item:%s}}]"
                        .formatted(ARN, KEY));
        JsonNode items = IndexedTable.json("[" + KEY + "]");

        assertThat(
                        table.send("BatchGetItem", "RequestItems:{tab:{Keys:[%s]}}".formatted(KEY))
                                .at("/Responses/tab"))
                .isEqualTo(items);
        assertThat(table.send("ExecuteStatement", "Statement:'SELECT * FROM tab'").path("Items"))
                .isEqualTo(items);
        assertThat(table.send("ListTagsOfResource", "ResourceArn:'%s'".formatted(ARN)).has("Tags"))
                .isTrue();
        String stream = "StreamArn:" + table.described("/LatestStreamArn");
        JsonNode shard = streams("DescribeStream", stream).findPath("ShardId");
        JsonNode iterator =
                streams(
                                "GetShardIterator",
                                stream + ",ShardIteratorType:'TRIM_HORIZON',ShardId:" + shard)
                        .required("ShardIterator");
        assertThat(streams("GetRecords", "ShardIterator:" + iterator).has("Records")).isTrue();
        assertThat(table.send("Scan", "TableName:'%s'".formatted("t".repeat(239))).toString())
                .contains("limit for isolated tables is 238");
    }

    /// A key's prefix is a hash, so these keys have prefixes that start with various digits.
    @Test
    void everyKeyCanUseItsArns() {
        for (int key = 0; key < 24; key++) {
            endpoint.signAs("suite" + key);
            table.createOnDemand();

            assertThat(table.send("ListTagsOfResource", "ResourceArn:'%s'".formatted(ARN)))
                    .hasToString("{\"Tags\":[]}");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1234-ab, arn:aws:kms:us-east-1:123456789012:key/1234-ab",
        "alias/shop, arn:aws:kms:us-east-1:123456789012:alias/shop",
        "arn:aws:kms:eu-west-1:111122223333:key/k, arn:aws:kms:eu-west-1:111122223333:key/k"
    })
    void echoesACustomerKeyUntilItIsReplaced(String key, String arn) {
        table.create(
                ON_DEMAND
                        + "SSESpecification:{Enabled:true,SSEType:'KMS',KMSMasterKeyId:'%s'}"
                                .formatted(key),
                "");

        assertThat(table.described("/SSEDescription/KMSMasterKeyArn").asText()).isEqualTo(arn);
        assertThat(
                        table.send("ListTagsOfResource", "ResourceArn:'%s'".formatted(ARN))
                                .required("Tags"))
                .isEmpty();

        table.call("UpdateTable", "SSESpecification:{Enabled:true}");
        assertThat(table.described("/SSEDescription/KMSMasterKeyArn").asText())
                .endsWith("alias/aws/dynamodb");
    }

    @Test
    void storesAnyConditionButChecksTheRestOfAPolicy() {
        table.createOnDemand();
        String policy =
                IndexedTable.json(
                                "{Statement:[{Effect:'Allow',Principal:'*',Action:'dynamodb:GetItem',Resource:'*',Condition:{StringEquals:{'aws:SourceVpc':'vpc-1'},BinaryEquals:{'aws:Other':'AA=='}}}]}")
                        .toString();
        String arn = "ResourceArn:'%s'".formatted(ARN);

        table.send("PutResourcePolicy", arn + ",Policy:'" + policy + "'");

        assertThat(table.send("GetResourcePolicy", arn).path("Policy").asText()).isEqualTo(policy);
        assertThat(
                        table.send(
                                        "PutResourcePolicy",
                                        arn + ",Policy:'" + policy.replace("Allow", "Permit") + "'")
                                .toString())
                .contains("ValidationException");
    }
}
