package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests that the throughput settings of a table and its GSI read back as they were written.
class ThroughputTest {
    private static final String INDEX = "/GlobalSecondaryIndexes/0";

    @RegisterExtension private final IndexedTable table = new IndexedTable();

    private JsonNode updateIndex(String members) {
        return table.call(
                "UpdateTable",
                "GlobalSecondaryIndexUpdates:[{Update:{IndexName:'gsi'," + members + "}}]");
    }

    private static String units(int read, int write) {
        return "ProvisionedThroughput:{ReadCapacityUnits:%d,WriteCapacityUnits:%d}"
                .formatted(read, write);
    }

    private void assertWarm(String owner, int read, int write) {
        assertThat(table.described(owner + "/WarmThroughput"))
                .isEqualTo(
                        IndexedTable.json(
                                "{ReadUnitsPerSecond:%d,WriteUnitsPerSecond:%d,Status:'ACTIVE'}"
                                        .formatted(read, write)));
    }

    @Test
    void warmThroughputDefaultsToTheCapacity() {
        table.createOnDemand();
        assertWarm("", 12_000, 4_000);
        assertWarm(INDEX, 12_000, 4_000);
        assertThat(table.described("/LocalSecondaryIndexes/0").has("WarmThroughput")).isFalse();

        table.call("DeleteTable", "");
        table.create(units(5, 6), units(7, 8));
        assertWarm("", 5, 6);
        assertWarm(INDEX, 7, 8);
    }

    @Test
    void warmThroughputKeepsTheValueThatAnUpdateOmits() {
        table.create(
                units(5, 6) + ",WarmThroughput:{ReadUnitsPerSecond:50}",
                units(7, 8) + ",WarmThroughput:{WriteUnitsPerSecond:80}");
        assertWarm("", 50, 6);
        assertWarm(INDEX, 7, 80);

        table.call("UpdateTable", "WarmThroughput:{WriteUnitsPerSecond:60}");
        updateIndex("WarmThroughput:{ReadUnitsPerSecond:70}");

        assertWarm("", 50, 60);
        assertWarm(INDEX, 70, 80);
        assertThat(table.described(INDEX + "/ProvisionedThroughput/ReadCapacityUnits").asInt())
                .isEqualTo(7);
    }

    @Test
    void rejectsWarmThroughputBelowTheCurrentValue() {
        assertThat(
                        table.create(
                                        "BillingMode:'PAY_PER_REQUEST',WarmThroughput:{ReadUnitsPerSecond:0}",
                                        "")
                                .toString())
                .contains("ReadUnitsPerSecond for WarmThroughput for table is lower than initial");
        assertThat(
                        table.create(
                                        units(5, 5),
                                        units(5, 5) + ",WarmThroughput:{WriteUnitsPerSecond:4}")
                                .toString())
                .contains(
                        "for index gsi is lower than WriteCapacityUnits of ProvisionedThroughput");
        table.createOnDemand();

        assertThat(table.call("UpdateTable", "WarmThroughput:{WriteUnitsPerSecond:-1}").toString())
                .contains("for table is lower than current WarmThroughput");
        assertThat(updateIndex("WarmThroughput:{ReadUnitsPerSecond:11999}").toString())
                .contains("for index gsi is lower than current WarmThroughput");
        assertThat(updateIndex("WarmThroughput:{ReadUnitsPerSecond:1000000000001}").toString())
                .contains("out of bounds");
    }

    @Test
    void onDemandMaximumsChangeSeparatelyAndUnsetOnesAreOmitted() {
        String limits = "OnDemandThroughput:{MaxReadRequestUnits:8,MaxWriteRequestUnits:9}";
        table.create("BillingMode:'PAY_PER_REQUEST'," + limits, limits);

        table.call("UpdateTable", "OnDemandThroughput:{MaxReadRequestUnits:-1}");
        updateIndex("OnDemandThroughput:{MaxReadRequestUnits:70}");

        assertThat(table.described("/OnDemandThroughput"))
                .isEqualTo(IndexedTable.json("{MaxWriteRequestUnits:9}"));
        assertThat(table.described(INDEX + "/OnDemandThroughput"))
                .isEqualTo(IndexedTable.json("{MaxReadRequestUnits:70,MaxWriteRequestUnits:9}"));
        updateIndex("OnDemandThroughput:{MaxReadRequestUnits:-1,MaxWriteRequestUnits:-1}");
        assertThat(table.described(INDEX).has("OnDemandThroughput")).isFalse();
    }

    @Test
    void emptyOnDemandThroughputKeepsTheBillingMode() {
        table.create(units(5, 6), units(7, 8));
        JsonNode before = table.described("");

        table.call("UpdateTable", "OnDemandThroughput:{}");
        updateIndex("OnDemandThroughput:{}");

        assertThat(table.described("")).isEqualTo(before);
        assertThat(before.has("BillingModeSummary")).isFalse();
    }

    @Test
    void reportsWhenSettingsChanged() {
        table.createOnDemand();
        table.call(
                "UpdateTable",
                "BillingMode:'PROVISIONED',"
                        + units(5, 5)
                        + ",GlobalSecondaryIndexUpdates:[{Update:{IndexName:'gsi',"
                        + units(5, 5)
                        + "}}]");
        table.call("UpdateTable", units(6, 5) + ",TableClass:'STANDARD_INFREQUENT_ACCESS'");
        table.call("UpdateTable", "TableClass:'STANDARD'");
        updateIndex(units(5, 4));

        assertThat(table.described("/BillingModeSummary/BillingMode").asText())
                .isEqualTo("PROVISIONED");
        assertThat(table.described("/BillingModeSummary/LastUpdateToPayPerRequestDateTime"))
                .isEqualTo(table.described("/CreationDateTime"));
        assertThat(table.described("/ProvisionedThroughput").toString())
                .contains("LastIncreaseDateTime")
                .doesNotContain("LastDecreaseDateTime");
        assertThat(table.described(INDEX + "/ProvisionedThroughput").toString())
                .contains("LastDecreaseDateTime")
                .doesNotContain("LastIncreaseDateTime");
        assertThat(table.described("/TableClassSummary").toString())
                .contains("\"STANDARD\"", "LastUpdateDateTime");
    }

    private JsonNode replica() {
        return table.call("DescribeTableReplicaAutoScaling", "")
                .requiredAt("/TableAutoScalingDescription/Replicas/0");
    }

    private static String scaling(int min, int max, double target) {
        return "{MinimumUnits:%d,MaximumUnits:%d,ScalingPolicyUpdate:{TargetTrackingScalingPolicyConfiguration:{TargetValue:%s}}}"
                .formatted(min, max, target);
    }

    private String scaleWrites(String update) {
        return table.call(
                        "UpdateTableReplicaAutoScaling",
                        "ProvisionedWriteCapacityAutoScalingUpdate:" + update)
                .toString();
    }

    @Test
    void autoScalingReadsBack() {
        table.create(units(5, 6), units(7, 8));
        JsonNode disabled =
                replica().required("ReplicaProvisionedWriteCapacityAutoScalingSettings");
        assertThat(disabled.required("AutoScalingDisabled").asBoolean()).isTrue();
        String bounds = "MinimumUnits:1,MaximumUnits:10,AutoScalingRoleArn:'role'";
        String policy =
                "{PolicyName:'p',TargetTrackingScalingPolicyConfiguration:{DisableScaleIn:true,ScaleInCooldown:0,ScaleOutCooldown:30,TargetValue:62.5}}";

        table.call(
                "UpdateTableReplicaAutoScaling",
                """
                ProvisionedWriteCapacityAutoScalingUpdate:{%s,ScalingPolicyUpdate:%s},
                GlobalSecondaryIndexUpdates:[{IndexName:'gsi',ProvisionedWriteCapacityAutoScalingUpdate:%s}],
                ReplicaUpdates:[{RegionName:'us-east-1',ReplicaProvisionedReadCapacityAutoScalingUpdate:%s,
                ReplicaGlobalSecondaryIndexUpdates:[{IndexName:'gsi',ProvisionedReadCapacityAutoScalingUpdate:%s}]}]
                """
                        .formatted(
                                bounds,
                                policy,
                                scaling(2, 20, 70),
                                scaling(3, 30, 70),
                                scaling(4, 40, 70)));

        assertThat(replica().get("ReplicaProvisionedWriteCapacityAutoScalingSettings"))
                .isEqualTo(IndexedTable.json("{" + bounds + ",ScalingPolicies:[" + policy + "]}"));
        assertThat(
                        List.of(
                                INDEX + "/ProvisionedWrite",
                                "/ReplicaProvisionedRead",
                                INDEX + "/ProvisionedRead"))
                .map(owner ->
                        replica().at(owner + "CapacityAutoScalingSettings/MaximumUnits").asInt())
                .containsExactly(20, 30, 40);
        scaleWrites("{AutoScalingDisabled:true}");
        assertThat(replica().get("ReplicaProvisionedWriteCapacityAutoScalingSettings"))
                .isEqualTo(disabled);
    }

    @Test
    void rejectsInvalidAutoScaling() {
        table.create(units(5, 6), units(7, 8));
        JsonNode before = replica();

        assertThat(scaleWrites("{MinimumUnits:1}"))
                .contains("'MaximumUnits', 'ScalingPolicyUpdate' are required");
        assertThat(scaleWrites("{AutoScalingDisabled:true,MinimumUnits:1}"))
                .contains("'MinimumUnits' must be left blank");
        assertThat(scaleWrites(scaling(9, 8, 70))).contains("ValidationException", "from 9 to 8");
        assertThat(scaleWrites(scaling(1, 8, 91))).contains("ValidationException", "20 to 90");
        assertThat(scaleWrites("null")).contains("at least one update parameter");
        assertThat(scaleWrites(scaling(1, 8, 70) + ",ReplicaUpdates:[{RegionName:'mars'}]"))
                .contains("ResourceNotFoundException", "us-east-1");
        assertThat(
                        scaleWrites(
                                "null,GlobalSecondaryIndexUpdates:[{IndexName:'none',ProvisionedWriteCapacityAutoScalingUpdate:"
                                        + scaling(1, 8, 70)
                                        + "}]"))
                .contains("ResourceNotFoundException", "Index: none");
        assertThat(replica()).isEqualTo(before);
    }

    @Test
    void contributorInsightsAreSetPerTableAndIndex() {
        table.createOnDemand();
        assertThat(table.call("DescribeContributorInsights", ""))
                .isEqualTo(
                        IndexedTable.json(
                                "{TableName:'tab',ContributorInsightsStatus:'DISABLED'}"));

        table.call(
                "UpdateContributorInsights",
                "IndexName:'gsi',ContributorInsightsAction:'ENABLE',ContributorInsightsMode:'THROTTLED_KEYS'");

        assertThat(table.call("DescribeContributorInsights", "IndexName:'gsi'").toString())
                .contains("\"ENABLED\"", "\"THROTTLED_KEYS\"", "LastUpdateDateTime");
        assertThat(table.call("DescribeContributorInsights", "").toString()).contains("DISABLED");
        assertThat(table.call("DescribeContributorInsights", "IndexName:'lsi'").toString())
                .contains("ResourceNotFoundException");
        table.call(
                "UpdateContributorInsights", "IndexName:'gsi',ContributorInsightsAction:'DISABLE'");
        assertThat(
                        table.call("ListContributorInsights", "")
                                .required("ContributorInsightsSummaries"))
                .isEmpty();
    }

    @Test
    void listsEnabledContributorInsightsInPages() {
        for (int i = 0; i < 120; i++) {
            table.send(
                    "CreateTable",
                    "TableName:'a"
                            + (100 + i)
                            + "',BillingMode:'PAY_PER_REQUEST',AttributeDefinitions:[{AttributeName:'a',AttributeType:'S'}],KeySchema:[{AttributeName:'a',KeyType:'HASH'}]");
        }
        table.createOnDemand();
        table.send(
                "UpdateContributorInsights", "TableName:'a199',ContributorInsightsAction:'ENABLE'");
        table.call("UpdateContributorInsights", "ContributorInsightsAction:'ENABLE'");
        table.call(
                "UpdateContributorInsights", "IndexName:'gsi',ContributorInsightsAction:'ENABLE'");

        List<String> listed = new ArrayList<>();
        JsonNode token = null;
        do {
            JsonNode page =
                    table.send("ListContributorInsights", "MaxResults:1,NextToken:" + token);
            assertThat(page.required("ContributorInsightsSummaries")).hasSizeLessThan(2);
            for (JsonNode entry : page.required("ContributorInsightsSummaries")) {
                listed.add(
                        entry.path("TableName").asText() + " " + entry.path("IndexName").asText());
            }
            token = page.get("NextToken");
        } while (token != null);

        assertThat(listed).containsExactly("a199 ", "tab ", "tab gsi");
        assertThat(table.send("ListContributorInsights", "NextToken:'?'").toString())
                .contains("Invalid NextToken");
    }

    @Test
    void warmThroughputKeepsItsHighestValue() {
        table.create(units(80, 6), units(7, 60));
        table.call("UpdateTable", units(8, 9));
        updateIndex(units(70, 6));
        table.call("UpdateTable", units(5, 5));

        assertWarm("", 80, 9);
        assertWarm(INDEX, 70, 60);
        assertThat(table.call("UpdateTable", "WarmThroughput:{ReadUnitsPerSecond:79}").toString())
                .contains("lower than current WarmThroughput");
    }
}
