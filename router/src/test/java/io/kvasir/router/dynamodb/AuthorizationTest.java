package io.kvasir.router.dynamodb;

import static io.kvasir.router.dynamodb.GuardedTable.DENIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Deadline;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.policy.Account;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.CopyAccess;
import io.kvasir.router.access.OfflineCheck;
import io.kvasir.router.access.Origin;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.WriteOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class AuthorizationTest {
    /// Requests for items of the partition `ann`: operation, action, resource and members.
    private static final String KEYED =
            """
            GetItem | GetItem | @T | TableName:'tab',Key:@K
            PutItem | PutItem | @T | TableName:'@T',Item:@K
            UpdateItem | UpdateItem | @T | TableName:'tab',Key:@K
            DeleteItem | DeleteItem | @T | TableName:'tab',Key:@K
            Query | Query | @T | TableName:'tab',KeyConditions:{a:{ComparisonOperator:'EQ',AttributeValueList:[{S:'ann'}]}}
            Query | Query | @T/index/gsi | TableName:'tab',IndexName:'gsi',KeyConditionExpression:'a=:a',ExpressionAttributeValues:{':a':{S:'ann'}}
            BatchGetItem | BatchGetItem | @T | RequestItems:{tab:{Keys:[@K]}}
            BatchWriteItem | BatchWriteItem | @T | RequestItems:{tab:[{PutRequest:{Item:@K}}]}
            BatchWriteItem | BatchWriteItem | @T | RequestItems:{tab:[{DeleteRequest:{Key:@K}}]}
            TransactGetItems | GetItem | @T | TransactItems:[{Get:{TableName:'tab',Key:@K}}]
            TransactWriteItems | PutItem | @T | TransactItems:[{Put:{TableName:'tab',Item:@K}}]
            TransactWriteItems | DeleteItem | @T | TransactItems:[{Delete:{TableName:'tab',Key:@K}}]
            TransactWriteItems | UpdateItem | @T | TransactItems:[{Update:{TableName:'tab',Key:@K,UpdateExpression:'REMOVE c'}}]
            TransactWriteItems | ConditionCheckItem | @T | TransactItems:[{ConditionCheck:{TableName:'tab',Key:@K,ConditionExpression:'a<>b'}}]
            ExecuteStatement | PartiQLSelect | @T | Statement:'SELECT * FROM tab WHERE a=? AND b=?',Parameters:[{S:'ann'},{S:'1'}]
            ExecuteStatement | PartiQLSelect | @T/index/lsi | Statement:'SELECT * FROM tab.lsi WHERE a=? AND b>?',Parameters:[{S:'ann'},{S:'1'}]
            ExecuteStatement | PartiQLInsert | @T | Statement:"INSERT INTO tab VALUE {'a':'ann','b':'2'}"
            ExecuteStatement | PartiQLUpdate | @T | Statement:'UPDATE tab SET c=1 WHERE a=? AND b=?',Parameters:[{S:'ann'},{S:'1'}]
            BatchExecuteStatement | PartiQLSelect | @T | Statements:[{Statement:'SELECT * FROM tab WHERE a=? AND b=?',Parameters:[{S:'ann'},{S:'1'}]}]
            BatchExecuteStatement | PartiQLDelete | @T | Statements:[{Statement:'DELETE FROM tab WHERE a=? AND b=?',Parameters:[{S:'ann'},{S:'1'}]}]
            ExecuteTransaction | PartiQLSelect | @T | TransactStatements:[{Statement:'SELECT * FROM tab WHERE a=? AND b=?',Parameters:[{S:'ann'},{S:'1'}]}]
            ExecuteTransaction | PartiQLSelect | @T | TransactStatements:[{Statement:'EXISTS(SELECT * FROM tab WHERE a=? AND b=? AND c=1)',Parameters:[{S:'ann'},{S:'1'}]}]
            ExecuteTransaction | PartiQLDelete | @T | TransactStatements:[{Statement:'DELETE FROM tab WHERE a=? AND b=?',Parameters:[{S:'ann'},{S:'1'}]}]
            """;

    private static final String OTHERS =
            """
            SearchVectors | SearchVectors | @T/index/near | TableName:'tab',IndexName:'near',SearchVector:[{N:'1'}],TopK:1
            Scan | Scan | @T | TableName:'tab'
            Scan | Scan | @T/index/gsi | TableName:'tab',IndexName:'gsi'
            CreateTable | CreateTable | @T2 | TableName:'tab2',KeySchema:[{AttributeName:'a',KeyType:'HASH'}],AttributeDefinitions:[]
            DescribeTable | DescribeTable | @T | TableName:'tab'
            UpdateTable | UpdateTable | @T | TableName:'tab'
            DeleteTable | DeleteTable | @T | TableName:'tab'
            DescribeTimeToLive | DescribeTimeToLive | @T | TableName:'tab'
            DescribeContinuousBackups | DescribeContinuousBackups | @T | TableName:'tab'
            DescribeContributorInsights | DescribeContributorInsights | @T | TableName:'tab'
            ListContributorInsights | ListContributorInsights | @T | TableName:'tab'
            DescribeTableReplicaAutoScaling | DescribeTableReplicaAutoScaling | @T | TableName:'tab'
            UpdateTableReplicaAutoScaling | UpdateTableReplicaAutoScaling | @T | TableName:'tab'
            RegisterScalableTarget | UpdateTableReplicaAutoScaling | @T | ServiceNamespace:'dynamodb',ResourceId:'table/tab',ScalableDimension:'dynamodb:table:ReadCapacityUnits'
            DeregisterScalableTarget | UpdateTableReplicaAutoScaling | @T | ServiceNamespace:'dynamodb',ResourceId:'table/tab',ScalableDimension:'dynamodb:table:ReadCapacityUnits'
            PutScalingPolicy | UpdateTableReplicaAutoScaling | @T | PolicyName:'p',ServiceNamespace:'dynamodb',ResourceId:'table/tab',ScalableDimension:'dynamodb:table:ReadCapacityUnits'
            DeleteScalingPolicy | UpdateTableReplicaAutoScaling | @T | PolicyName:'p',ServiceNamespace:'dynamodb',ResourceId:'table/tab',ScalableDimension:'dynamodb:table:ReadCapacityUnits'
            DescribeScalableTargets | DescribeTableReplicaAutoScaling | @T | ServiceNamespace:'dynamodb',ResourceIds:['table/tab/index/gsi']
            DescribeScalableTargets | DescribeTableReplicaAutoScaling | * | ServiceNamespace:'dynamodb'
            DescribeScalingPolicies | DescribeTableReplicaAutoScaling | @T | ServiceNamespace:'dynamodb',ResourceId:'table/tab',ScalableDimension:'dynamodb:table:ReadCapacityUnits'
            ListTagsForResource | ListTagsOfResource | * | ResourceARN:'arn:aws:application-autoscaling:us-east-1:123456789012:scalable-target/1'
            DescribeKinesisStreamingDestination | DescribeKinesisStreamingDestination | @T | TableName:'tab'
            UpdateTimeToLive | UpdateTimeToLive | @T | TableName:'tab',TimeToLiveSpecification:{Enabled:true,AttributeName:'t'}
            UpdateContinuousBackups | UpdateContinuousBackups | @T | TableName:'tab',PointInTimeRecoverySpecification:{PointInTimeRecoveryEnabled:false}
            UpdateContributorInsights | UpdateContributorInsights | @T/index/gsi | TableName:'tab',IndexName:'gsi',ContributorInsightsAction:'ENABLE'
            ListStreams | ListStreams | @T/stream/* | TableName:'tab'
            DescribeStream | DescribeStream | @S | StreamArn:'@S'
            GetShardIterator | GetShardIterator | @S | StreamArn:'@S',ShardId:'shardId-00000000000000000000-0',ShardIteratorType:'LATEST'
            GetRecords | GetRecords | @S | ShardIterator:'@S|1|AAAA'
            ListTagsOfResource | ListTagsOfResource | @S | ResourceArn:'@S'
            TagResource | TagResource | @T | ResourceArn:'@T',Tags:[{Key:'k',Value:'v'}]
            UntagResource | UntagResource | @T | ResourceArn:'@T',TagKeys:['k']
            PutResourcePolicy | PutResourcePolicy | @T | ResourceArn:'@T',Policy:'{}'
            GetResourcePolicy | GetResourcePolicy | @T | ResourceArn:'@T'
            DeleteResourcePolicy | DeleteResourcePolicy | @T | ResourceArn:'@T'
            DescribeBackup | DescribeBackup | @T/backup/1 | BackupArn:'@T/backup/1'
            DescribeExport | DescribeExport | @T/export/1 | ExportArn:'@T/export/1'
            DescribeImport | DescribeImport | @T/import/1 | ImportArn:'@T/import/1'
            CreateBackup | CreateBackup | @T | TableName:'tab',BackupName:'one'
            DeleteBackup | DeleteBackup | @T/backup/1 | BackupArn:'@T/backup/1'
            RestoreTableFromBackup | RestoreTableFromBackup | @T/backup/1 | BackupArn:'@T/backup/1',TargetTableName:'tab2'
            RestoreTableToPointInTime | RestoreTableToPointInTime | @T | SourceTableArn:'@T',UseLatestRestorableTime:true,TargetTableName:'tab2'
            ExportTableToPointInTime | ExportTableToPointInTime | @T | TableArn:'@T',S3Bucket:'main',S3Prefix:'ann'
            ImportTable | ImportTable | @T2 | S3BucketSource:{S3Bucket:'main',S3KeyPrefix:'ann/'},InputFormat:'CSV',TableCreationParameters:{TableName:'tab2',KeySchema:[{AttributeName:'a',KeyType:'HASH'}],AttributeDefinitions:[]}
            ListExports | ListExports | @T | TableArn:'@T'
            DescribeGlobalTable | DescribeGlobalTable | * | GlobalTableName:'tab'
            DescribeGlobalTableSettings | DescribeGlobalTableSettings | * | GlobalTableName:'tab'
            ListTables | ListTables | * |
            ListStreams | ListStreams | * |
            ListBackups | ListBackups | * |
            ListExports | ListExports | * |
            StartBulkPutItems | BulkPutItems | @T | TableName:'tab',InputS3Configuration:{S3Bucket:'main',S3KeyPrefix:'ann/',InputFormat:'DYNAMODB_JSON'},OutputS3Configuration:{S3Bucket:'main',S3KeyPrefix:'ann',OutputType:['ERROR']}
            DescribeBulkOperation | DescribeBulkOperation | arn:aws:dynamodb:us-east-1:123456789012:bulk-operation/1 | BulkOperationArn:'arn:aws:dynamodb:us-east-1:123456789012:bulk-operation/1'
            CancelBulkOperation | CancelBulkOperation | arn:aws:dynamodb:us-east-1:123456789012:bulk-operation/1 | BulkOperationArn:'arn:aws:dynamodb:us-east-1:123456789012:bulk-operation/1'
            ListBulkOperations | ListBulkOperations | arn:aws:dynamodb:us-east-1:123456789012:bulk-operation/* |
            ListImports | ListImports | * |
            ListGlobalTables | ListGlobalTables | * |
            DescribeEndpoints | DescribeEndpoints | * |
            DescribeLimits | DescribeLimits | * |
            """;

    private static final String EVERYTHING = "{Effect:'Allow',Action:'*',Resource:'*'}";
    private static final String OTHER_END_OF_COPIES =
            "{Effect:'Allow',Action:['dynamodb:PutItem','dynamodb:StartBulkOperation','s3:*'],Resource:['@T2','arn:aws:dynamodb:*:*:bulk-operation/*','arn:aws:s3:::main/ann/*']}";
    private static final String OWN_ITEMS =
            "'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'${aws:username}'}";
    private static final String GET = "TableName:'tab',Key:@K";

    record Row(String operation, String action, String resource, String request) {
        static Row parse(String line) {
            String[] cells = line.split(" \\| ?", -1);
            return new Row(cells[0], cells[1], cells[2], cells[3]);
        }

        String statement(String effect) {
            return "{Effect:'%s',Action:'dynamodb:%s',Resource:'%s'}"
                    .formatted(effect, action, resource);
        }
    }

    private GuardedTable table;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.WRITES);
    }

    @AfterEach
    void stop() {
        table.close();
    }

    static Stream<Row> keyed() {
        return KEYED.lines().map(Row::parse);
    }

    static Stream<Row> all() {
        return (KEYED + OTHERS).lines().map(Row::parse);
    }

    private void allowIf(String condition) {
        table.grant("{Effect:'Allow',Action:'*',Resource:'*',Condition:{" + condition + "}}");
    }

    private static ApiOperations operations() {
        MemoryCluster cluster = new MemoryCluster();
        return ApiOperations.of(
                cluster,
                cluster,
                cluster.streams(),
                LocalEndpoint.FEATURES,
                TableArn.DEFAULT,
                Duration.ofMinutes(1),
                InstantSource.system());
    }

    @Test
    void everyOperationIsCovered() {
        ApiOperations operations = operations();

        assertThat(all().map(Row::operation))
                .as("a new operation needs a row here")
                .hasSameElementsAs(operations.names());
        assertThat(OTHERS.lines().map(Row::parse))
                .as("a rule may block on the control plane")
                .allMatch(row -> operations.find(row.operation()).blocks());
    }

    @ParameterizedTest
    @MethodSource("all")
    void operationNeedsExactlyItsActionOnItsResource(Row row) {
        table.grant(EVERYTHING + "," + row.statement("Deny"));
        assertThat(table.asAnn(row.operation(), row.request()))
                .contains(DENIED, "dynamodb:" + row.action());

        table.grant(row.statement("Allow") + "," + OTHER_END_OF_COPIES);
        assertThat(table.asAnn(row.operation(), row.request())).doesNotContain(DENIED);
    }

    /// Without the requests that an action and a table do not describe.
    static Stream<Row> plain() {
        return Stream.concat(
                        keyed(),
                        OTHERS.lines()
                                .map(Row::parse)
                                .filter(row -> row.operation().equals(row.action())))
                .filter(row ->
                        !row.action().equals("ListTagsOfResource")
                                && !row.request().contains("EXISTS"));
    }

    /// The offline check gets the resource as a user would type it: the table, its index or none.
    @ParameterizedTest
    @MethodSource("plain")
    void offlineCheckAgreesWithTheRouter(Row row) {
        String allowIf = "{Effect:'Allow',Action:'*',Resource:'*',Condition:{%s}}";
        String deny = EVERYTHING + ",{Effect:'Deny',Action:'dynamodb:%s',Resource:'%s'}";
        String typed =
                row.resource()
                        .replace("@S", "@T")
                        .replaceFirst("/(stream|backup|export|import)/.*", "")
                        .replace("@T", GuardedTable.ARN);
        List<String> keys = keyed().anyMatch(row::equals) ? List.of("ann") : List.of();
        for (String policy :
                List.of(
                        "{Effect:'Allow',Action:'*',Resource:'arn:aws:dynamodb:*:*:table/*'}",
                        "{Effect:'Allow',Action:'*',Resource:'@T'}",
                        "{Effect:'Allow',Action:'*',Resource:'@T/*'}",
                        allowIf.formatted(OWN_ITEMS),
                        allowIf.formatted(
                                "StringEquals:{'dynamodb:ReturnConsumedCapacity':'NONE'}"),
                        allowIf.formatted(
                                "StringEqualsIfExists:{'dynamodb:Select':'SPECIFIC_ATTRIBUTES'}"),
                        deny.formatted("Scan", "@T"),
                        deny.formatted("*", "@T"),
                        deny.formatted("CreateTable", "*"))) {
            if (policy.contains("CreateTable") && row.operation().startsWith("Restore")) {
                continue; // The check does not know the target.
            }
            table.grant(policy + "," + OTHER_END_OF_COPIES);
            var check =
                    new OfflineCheck(
                            table.ann(),
                            Account.DEFAULT,
                            Instant.now(),
                            Optional.empty(),
                            keys,
                            _ -> {});

            assertThat(check.decide("dynamodb:" + row.action(), typed).isAllowed())
                    .as(policy)
                    .isEqualTo(!table.asAnn(row.operation(), row.request()).contains(DENIED));
        }
    }

    /// A forwarded request runs without a guard. Those that are accepted find no table here.
    @Test
    void otherRegionsReachOnlyRegionalSettings() {
        ApiOperations operations = operations();
        Stream<Row> accepted =
                all().filter(row -> {
                    String request = row.operation() + "\n" + table.json(row.request());
                    byte[] response =
                            operations.handleForwarded(
                                    new TableName("tab"), request.getBytes(StandardCharsets.UTF_8));
                    return !new String(response, StandardCharsets.UTF_8)
                            .endsWith("can be forwarded");
                });

        assertThat(accepted.map(Row::operation))
                .containsExactlyInAnyOrder(
                        "DescribeTable",
                        "DescribeContinuousBackups",
                        "UpdateContinuousBackups",
                        "ListTagsOfResource",
                        "TagResource",
                        "UntagResource");
    }

    @Test
    void replicaUpdatesNeedTheirOwnActions() {
        String update = "TableName:'tab',ReplicaUpdates:[{ACTION:{RegionName:'eu-west-1'}}]";
        table.grant("{Effect:'Allow',Action:'dynamodb:UpdateTable',Resource:'*'}");
        for (String action : List.of("Create", "Delete")) {
            assertThat(table.asAnn("UpdateTable", update.replace("ACTION", action)))
                    .contains(DENIED, action + "TableReplica");
        }
        table.grant(EVERYTHING + ",{Effect:'Deny',Action:'dynamodb:Scan',Resource:'@T'}");
        assertThat(table.asAnn("UpdateTable", update.replace("ACTION", "Create"))).contains(DENIED);
    }

    @ParameterizedTest
    @CsvSource({
        "Create, CreateTableReplica",
        "Create, CreateTable",
        "Delete, DeleteTableReplica",
        "Delete, DeleteTable"
    })
    void denyForAnotherRegionBindsChangesOfItsReplica(String change, String action) {
        table.grant(
                EVERYTHING
                        + ",{Effect:'Deny',Action:'dynamodb:%s',Resource:'arn:aws:dynamodb:eu-west-1:*:table/tab'}"
                                .formatted(action));
        String update = "TableName:'tab',ReplicaUpdates:[{CHANGE:{RegionName:'eu-west-1'}}]";

        assertThat(table.asAnn("UpdateTable", update.replace("CHANGE", change)))
                .contains(DENIED, action);
    }

    /// The export writes the prefix `ann/`. The import reads it, and its job checks each object.
    @ParameterizedTest
    @CsvSource({
        "Deny, Resource, main/ann/private/*, true",
        "Deny, Resource, main/ann/pay.json, true",
        "Deny, Resource, ma?n/*/pay.json, true",
        "Deny, Resource, main/anna/*, false",
        "Deny, Resource, main/ann, false",
        "Allow, NotResource, main/ann/private/*, true",
        "Allow, NotResource, main/bob/*, false"
    })
    void exceptionBelowAPrefixBindsTheJobsOnThatPrefix(
            String effect, String element, String objects, boolean isDenied) {
        table.grant(
                "{Effect:'Allow',Action:'%s',Resource:'*'},{Effect:'%s',Action:'s3:*',%s:'arn:aws:s3:::%s'}"
                        .formatted(
                                effect.equals("Deny") ? "*" : "dynamodb:*",
                                effect,
                                element,
                                objects));

        assertThat(copies().filter(row -> !row.operation().startsWith("Restore")))
                .map(row -> table.asAnn(row.operation(), row.request()).contains(DENIED))
                .containsExactly(isDenied, false);
        Caller ann =
                table.control()
                        .begin(
                                new Origin(
                                        "dynamodb",
                                        "ImportTable",
                                        new RemoteEnd("127.0.0.1", true)),
                                "ann-key",
                                "NONE")
                        .caller(Deadline.after(1, TimeUnit.MINUTES));
        assertThat(CopyAccess.restrictedOwner(ann, "main", "ann/").isPresent()).isEqualTo(isDenied);
    }

    @Test
    void conditionsSeeTheUserAgent() {
        table.grant(
                EVERYTHING
                        + ",{Effect:'Deny',Action:'*',Resource:'*',Condition:{StringLike:{'aws:UserAgent':'Java-http-client/*'}}}");

        assertThat(table.asAnn("GetItem", GET)).contains(DENIED);
    }

    static Stream<Row> copies() {
        return all().filter(row -> row.operation().matches("(Restore|Export|Import).*"));
    }

    @ParameterizedTest
    @MethodSource("copies")
    void copyCannotGetRoundPoliciesOfSourceOrTarget(Row row) {
        table.grant(row.statement("Allow"));
        assertThat(table.asAnn(row.operation(), row.request())).contains(DENIED);
        allowIf(OWN_ITEMS);
        assertThat(table.asAnn(row.operation(), row.request())).contains(DENIED);
        table.grant(EVERYTHING + ",{Effect:'Deny',Action:'dynamodb:GetItem',Resource:'@T'}");
        assertThat(table.asAnn(row.operation(), row.request()).contains(DENIED))
                .isEqualTo(!row.operation().startsWith("Import"));
        table.grant(EVERYTHING + ",{Effect:'Deny',Action:'dynamodb:CreateTable',Resource:'@T2'}");
        assertThat(table.asAnn(row.operation(), row.request()).contains(DENIED))
                .isEqualTo(!row.operation().startsWith("Export"));
    }

    @Test
    void leadingKeysConfineSearchesToTheHashValue() throws IOException {
        String index =
                "VectorAttribute:{AttributeName:'e'},Dimensions:1,DistanceFunction:'COSINE',Projection:{ProjectionType:'ALL'}";
        assertThat(
                        table.asRoot(
                                "CreateTable",
                                "TableName:'vec',BillingMode:'PAY_PER_REQUEST',KeySchema:[{AttributeName:'a',KeyType:'HASH'}],AttributeDefinitions:[{AttributeName:'a',AttributeType:'S'}],"
                                        + "VectorIndexes:[{IndexName:'whole',"
                                        + index
                                        + "},{IndexName:'own',SearchSchema:[{AttributeName:'a',SearchSchemaElementType:'HASH'}],"
                                        + index
                                        + "}]"))
                .doesNotContain("Exception");
        allowIf(OWN_ITEMS);
        String search = "TableName:'vec',SearchVector:[{N:'1'}],TopK:1,IndexName:";
        String own =
                search
                        + "'own',SearchConditionExpression:'a=:a',ExpressionAttributeValues:{':a':{S:'ann'}}";

        assertThat(table.asAnn("SearchVectors", own)).contains("SearchResults");
        assertThat(table.asAnn("SearchVectors", own.replace("ann", "bob"))).contains(DENIED);
        assertThat(table.asAnn("SearchVectors", search + "'whole'")).contains(DENIED);
        assertThat(table.auditLines())
                .as("this log omits reads, so a permitted search is not in it")
                .filteredOn(line -> line.get("action").asText().endsWith("SearchVectors"))
                .map(line -> line.get("audit").asText())
                .containsExactly("denial", "denial");
    }

    @Test
    void operationCannotBeDeclaredWithoutRule() {
        Shape.Structure input = Shape.structure("SearchVectorsInput");

        assertThatThrownBy(() -> ApiOperation.blocking(input, null, (_, _) -> new byte[0]))
                .hasMessage("SearchVectors has no access rule");
    }

    @Test
    void deniesCallerWithoutGuard() {
        MemoryCluster cluster = new MemoryCluster();
        Scan scan = new Scan(new TableName("tab"), PageOptions.DEFAULT);
        Caller unguarded = Caller.anonymous("Scan", Deadline.after(1, TimeUnit.MINUTES));

        assertThatThrownBy(
                        () -> DataPlane.await(AccessControl.guard(cluster).scan(scan, unguarded)))
                .hasMessageStartingWith("PERMISSION_DENIED");
    }

    @ParameterizedTest
    @MethodSource("all")
    void denialDoesNotRevealWhetherTheTableExists(Row row) {
        String whileItExists = table.asAnn(row.operation(), row.request());
        assertThat(table.asRoot("DeleteTable", "TableName:'tab'")).contains("DELETING");

        assertThat(table.asAnn(row.operation(), row.request()))
                .contains(DENIED)
                .isEqualTo(whileItExists);
    }

    @ParameterizedTest
    @MethodSource("keyed")
    void leadingKeysConfineUserAndHideWhetherOtherItemsExist(Row row) {
        allowIf(OWN_ITEMS);
        String foreign =
                row.request().replace("@K", "{a:{S:'ann'},b:{S:'1'}}").replace("'ann'", "'bob'");
        String whileAbsent = table.asAnn(row.operation(), foreign);
        table.asRoot("PutItem", "TableName:'tab',Item:{a:{S:'bob'},b:{S:'1'}}");

        assertThat(table.asAnn(row.operation(), foreign)).contains(DENIED).isEqualTo(whileAbsent);
        assertThat(table.asAnn(row.operation(), row.request()))
                .doesNotContain(DENIED, "Validation");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Scan | TableName:'tab'
                    GetRecords | ShardIterator:'@S'
                    ExecuteStatement | Statement:"SELECT * FROM tab WHERE a='ann' OR b='1'"
                    ExecuteStatement | Statement:"SELECT * FROM tab WHERE a IN ['ann','bob']"
                    BatchGetItem | RequestItems:{tab:{Keys:[@K,{a:{S:'bob'},b:{S:'1'}}]}}
                    BatchWriteItem | RequestItems:{tab:[{PutRequest:{Item:@K}},{PutRequest:{Item:{a:{S:'bob'},b:{S:'1'}}}}]}
                    TransactWriteItems | TransactItems:[{Put:{TableName:'tab',Item:@K}},{Put:{TableName:'tab',Item:{a:{S:'bob'},b:{S:'1'}}}}]
                    """)
    void requestThatReachesOtherKeysIsDeniedAsAWhole(String operation, String request) {
        allowIf(OWN_ITEMS);

        assertThat(table.asAnn(operation, request)).contains(DENIED);
        assertThat(table.asRoot("GetItem", GET)).isEqualTo("{}");
    }

    /// Each request is allowed with the third cell in place of `%`, and denied with the fourth.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    GetItem | Key:@K,% | ProjectionExpression:'c.d' | ConsistentRead:true
                    GetItem | Key:@K,ProjectionExpression:'#n',ExpressionAttributeNames:{'#n':'%'} | c | pay
                    GetItem | Key:@K,AttributesToGet:['%'] | c | pay
                    BatchGetItem | RequestItems:{tab:{Keys:[@K],ProjectionExpression:'%'}} | c | pay
                    Scan | ProjectionExpression:'c',FilterExpression:'attribute_exists(%)' | c | pay
                    Scan | IndexName:'gsi',% | ProjectionExpression:'c' | Limit:1
                    PutItem | Item:{a:{S:'1'},b:{S:'1'},%:{S:'1'}} | c | pay
                    UpdateItem | Key:@K,UpdateExpression:'REMOVE %' | c | pay
                    UpdateItem | Key:@K,UpdateExpression:'SET c = if_not_exists(%, a)' | c | pay
                    UpdateItem | Key:@K,ConditionExpression:'attribute_not_exists(%)' | c | pay
                    UpdateItem | Key:@K,ReturnValues:'%' | UPDATED_NEW | ALL_NEW
                    UpdateItem | Key:@K,ConditionExpression:'a=b',ReturnValuesOnConditionCheckFailure:'%' | NONE | ALL_OLD
                    ExecuteStatement | Statement:"SELECT % FROM tab WHERE a='1' AND b='1'" | c | *
                    ExecuteStatement | Statement:"SELECT % FROM tab WHERE a='1' AND b='1'" | c | pay
                    ExecuteStatement | Statement:"SELECT c FROM tab WHERE a='1' AND b='1' AND %>1" | c | pay
                    ExecuteStatement | Statement:"UPDATE tab SET c=1 WHERE a='1' AND b='1' RETURNING % NEW *" | MODIFIED | ALL
                    """)
    void attributeConditionsSeeEveryUse(
            String operation, String members, String allowed, String denied) {
        allowIf(
                "'ForAllValues:StringEquals':{'dynamodb:Attributes':['a','b','c']},"
                        + "StringEqualsIfExists:{'dynamodb:Select':'SPECIFIC_ATTRIBUTES','dynamodb:ReturnValues':['NONE','UPDATED_NEW']}");
        String request = "TableName:'tab'," + members;

        assertThat(table.asAnn(operation, request.replace("%", allowed)))
                .doesNotContain(DENIED, "Validation");
        assertThat(table.asAnn(operation, request.replace("%", denied))).contains(DENIED);
    }

    /// Each request is allowed with the second cell in place of `%`, and denied with the third.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    StringEquals:{'dynamodb:EnclosingOperation':'%'} | TransactGetItems | ExecuteTransaction | TransactGetItems | TransactItems:[{Get:{TableName:'tab',Key:@K}}]
                    Null:{'dynamodb:EnclosingOperation':'%'} | true | false | GetItem | Key:@K
                    Bool:{'dynamodb:FullTableScan':'%'} | true | false | ExecuteStatement | Statement:'SELECT * FROM tab'
                    Bool:{'dynamodb:FullTableScan':'%'} | false | true | ExecuteStatement | Statement:"SELECT * FROM tab WHERE a='1'"
                    StringEquals:{'dynamodb:Select':'%'} | ALL_PROJECTED_ATTRIBUTES | ALL_ATTRIBUTES | Scan | IndexName:'gsi'
                    StringEquals:{'dynamodb:Select':'%'} | COUNT | ALL_ATTRIBUTES | Scan | Select:'COUNT'
                    StringEquals:{'dynamodb:ReturnConsumedCapacity':'%'} | TOTAL | NONE | Scan | ReturnConsumedCapacity:'TOTAL'
                    IpAddress:{'aws:SourceIp':'%'} | 127.0.0.0/8 | 192.0.2.0/24 | GetItem | Key:@K
                    Bool:{'aws:SecureTransport':'%'} | false | true | GetItem | Key:@K
                    StringEquals:{'aws:ResourceTag/team':'%'} | red | blue | GetItem | Key:@K
                    StringEquals:{'aws:RequestTag/k':'%'} | v | w | TagResource | ResourceArn:'@T',Tags:[{Key:'k',Value:'v'}]
                    'ForAllValues:StringEquals':{'aws:TagKeys':'%'} | k | team | UntagResource | ResourceArn:'@T',TagKeys:['k']
                    """)
    void conditionKeyDescribesTheRequest(
            String condition, String actual, String other, String operation, String members) {
        allowIf(condition.replace("%", actual));
        assertThat(table.asAnn(operation, "TableName:'tab'," + members))
                .doesNotContain("Exception");

        allowIf(condition.replace("%", other));
        assertThat(table.asAnn(operation, "TableName:'tab'," + members)).contains(DENIED);
    }

    @Test
    void systemTablesMatchNoWildcard() {
        table.grant(EVERYTHING);

        assertThat(table.asAnn("Scan", "TableName:'kvasir.groups'")).contains(DENIED);
        assertThat(table.asAnn("DeleteTable", "TableName:'kvasir.groups'")).contains(DENIED);
        assertThat(table.asRoot("Scan", "TableName:'kvasir.groups'")).contains("ResourceNotFound");
    }

    @Test
    void auditsAdministrationDenialsAndWrites() throws IOException {
        allowIf(OWN_ITEMS);
        table.asAnn("GetItem", GET);
        table.asAnn("PutItem", "TableName:'tab',Item:@K");
        table.asAnn("DeleteItem", GET + ",ConditionExpression:'a=b'");
        table.asAnn("GetItem", "TableName:'tab',Key:{a:{S:'bob'},b:{S:'1'}}");

        List<JsonNode> lines = table.auditLines();
        assertThat(lines)
                .map(line ->
                        Stream.of("audit", "user", "action", "outcome")
                                .map(field -> line.get(field).asText())
                                .collect(Collectors.joining(" ")))
                .containsExactly(
                        "administration root dynamodb:CreateTable done",
                        "administration root dynamodb:TagResource done",
                        "write ann dynamodb:PutItem done",
                        "write ann dynamodb:DeleteItem ConditionalCheckFailedException",
                        "denial ann dynamodb:GetItem PERMISSION_DENIED");
        assertThat(lines.getLast().toString())
                .contains(GuardedTable.ARN, "127.0.0.1", "ann-key", "keyHashes")
                .doesNotContain("bob");
    }

    @Test
    void auditsTheParametersOfAdministrationAndTheOutcomeOfEachStatement() throws IOException {
        table.asRoot("UpdateTable", "TableName:'tab',DeletionProtectionEnabled:false,Unknown:1");
        table.asRoot(
                "BatchExecuteStatement",
                """
                Statements:[{Statement:"UPDATE tab SET c=1 WHERE a='absent' AND b='1'"},
                  {Statement:"INSERT INTO tab VALUE {'a':'new','b':'1'}"},
                  {Statement:"DELETE FROM tab WHERE a='no sort key'"}]
                """);

        List<JsonNode> lines = table.auditLines();

        assertThat(lines.getFirst().at("/request/Tags/0/Value").asText()).isEqualTo("red");
        assertThat(lines.get(2).get("request"))
                .hasToString("{\"TableName\":\"tab\",\"DeletionProtectionEnabled\":false}");
        assertThat(lines.subList(3, lines.size()))
                .noneMatch(line -> line.has("request"))
                .map(line -> line.get("action").asText() + " " + line.get("outcome").asText())
                .containsExactly(
                        "dynamodb:PartiQLUpdate ConditionalCheckFailedException",
                        "dynamodb:PartiQLInsert done",
                        "dynamodb:PartiQLDelete ValidationException");
    }

    @Test
    void auditsAFailedWriteOfARestoreThatSucceeds() throws IOException {
        MemoryCluster cluster = table.endpoint().cluster();
        RequestGuard guard =
                table.control(cluster)
                        .begin(
                                new Origin(
                                        "grpc", "RestoreItems", new RemoteEnd("127.0.0.1", true)),
                                "root",
                                "TOTAL");
        Item key = Item.of("a", AttributeValue.of("ann")).with("b", AttributeValue.of("1"));
        WriteOptions ifExists = WriteOptions.DEFAULT.withCondition("attribute_exists(c)");

        assertThat(
                        AccessControl.guard(cluster)
                                .delete(
                                        new DeleteItem(new TableName("tab"), key, ifExists),
                                        guard.caller(Deadline.after(1, TimeUnit.MINUTES))))
                .failsWithin(Duration.ofMinutes(1));
        guard.end("done");

        assertThat(table.auditLines().getLast().toString())
                .contains("DeleteItem", "CONDITION_FAILED");
    }
}
