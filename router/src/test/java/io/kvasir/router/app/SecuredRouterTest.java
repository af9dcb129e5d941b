package io.kvasir.router.app;

import static io.kvasir.router.app.SecuredRouter.SECRET;
import static io.kvasir.router.app.SecuredRouter.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.CacheBound;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.RegionLinkGrpc;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.BackupAdminGrpc;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.BulkOperationsGrpc;
import io.kvasir.proto.v1.CacheGrpc;
import io.kvasir.proto.v1.ChangesGrpc;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.ConfigurationGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.ErrorDetail;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.proto.v1.LinkedRegionsGrpc;
import io.kvasir.proto.v1.LoadGrpc;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RegionsGrpc;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.TableWarnings;
import io.kvasir.router.grpc.AccessInterceptor;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.testkit.cluster.FakeCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

@Timeout(180)
class SecuredRouterTest {
    /// Method, action, resource after `table/`, and request. `@T` names the table and `@K` is a
    /// key.
    private static final String ROWS =
            """
            GetItem | dynamodb:GetItem | things | @T key @K
            PutItem | dynamodb:PutItem | things | @T item @K
            UpdateItem | dynamodb:UpdateItem | things | @T key @K update_expression:'REMOVE pk'
            DeleteItem | dynamodb:DeleteItem | things | @T key @K
            Query | dynamodb:Query | things | @T key_condition_expression:'pk=:p' expression_attribute_values{key:':p' value{s:'a'}}
            Query | dynamodb:Query | things/index/none | @T index:'none'
            Scan | dynamodb:Scan | things/index/by-text | @T index:'by-text'
            SearchVectors | dynamodb:SearchVectors | things/index/none | @T index:'none' vector:1 top_k:1
            BatchGetItem | dynamodb:BatchGetItem | things | tables{@T keys @K}
            BatchWriteItem | dynamodb:BatchWriteItem | things | writes{@T put @K}
            TransactWrite | dynamodb:PutItem | things | actions{put{@T}}
            TransactGet | dynamodb:GetItem | things | items{@T key @K}
            ExecuteStatement | dynamodb:PartiQLSelect | things | statement{text:'SELECT * FROM things'}
            BatchExecuteStatement | dynamodb:PartiQLDelete | things | statements{text:"DELETE FROM things WHERE pk='a' AND sk=1"}
            ExecuteTransaction | dynamodb:PartiQLSelect | things | statements{text:"SELECT * FROM things WHERE pk='a' AND sk=1"}
            Exchange | dynamodb:PutItem | things | requests{put_item{@T item @K}}
            ListChanged | dynamodb:GetItem | things | @T
            ListChanged | dynamodb:Query | things/index/by-text | @T index:'by-text'
            Watch | dynamodb:GetRecords | things/stream/1970* | @T start:BEGINNING
            TakeChanges | dynamodb:GetRecords | things/stream/* | @T
            SettleChanges | dynamodb:GetRecords | things/stream/* | @T
            ListGroups | dynamodb:DescribeStream | things/stream/* | @T
            CreateTable | dynamodb:CreateTable | new | table:'new' key_schema{partition_key{name:'k' type:1}}
            DescribeTable | dynamodb:DescribeTable | things | @T
            DeleteTable | dynamodb:DeleteTable | none | table:'none'
            ListTables | dynamodb:ListTables | * |
            ListHotKeys | kvasir:ListHotKeys | things | @T
            RepairIndex | dynamodb:UpdateTable | things | @T
            UpdateTable | dynamodb:UpdateTable | things | @T
            UpdateTable | dynamodb:UpdateTable | things | @T throughput_changes{warm_read_units:1}
            UpdateTable | dynamodb:TagResource | things | @T tags_put{key:'k'}
            UpdateTable | dynamodb:UntagResource | things/stream/* | @T stream_tag_change{stream:1 removed:'k'}
            UpdateTable | dynamodb:UpdateTimeToLive | things | @T time_to_live_attribute:''
            UpdateTable | dynamodb:UpdateContributorInsights | things | @T throughput_changes{insights:1}
            UpdateTable | dynamodb:UpdateTableReplicaAutoScaling | things | @T throughput_changes{read_scaling{}}
            UpdateTable | dynamodb:PutResourcePolicy | things | @T resource_policy_change{policy{}}
            UpdateTable | dynamodb:DeleteResourcePolicy | things/stream/* | @T resource_policy_change{stream:1}
            CreateBackup | dynamodb:CreateBackup | things | tables:'things'
            DescribeBackup | dynamodb:DescribeBackup | */backup/1 | id:'1'
            DeleteBackup | dynamodb:DeleteBackup | */backup/1 | id:'1'
            ListBackups | dynamodb:ListBackups | * |
            DescribeSchedule | dynamodb:ListBackups | * |
            ListRecoverableTables | dynamodb:ListBackups | things | @T
            UpdateRecovery | dynamodb:UpdateContinuousBackups | things | @T
            DescribeRecovery | dynamodb:DescribeContinuousBackups | things | @T
            RestoreTable | dynamodb:RestoreTableToPointInTime | things | source{@T} target_table:'copy'
            RestoreTable | dynamodb:RestoreTableFromBackup | */backup/1 | source{backup_id:'1'} target_table:'copy'
            DescribeRestore | dynamodb:DescribeTable | things | target_table:'things'
            RestoreItems | dynamodb:RestoreTableToPointInTime | things | @T
            StartBulkDelete | dynamodb:DeleteItem | things | @T all_items:true
            StartBulkDelete | dynamodb:Scan | things | @T all_items:true dry_run:true
            StartBulkUpdate | dynamodb:UpdateItem | things | @T all_items:true update_expression:'REMOVE absent'
            StartRewind | dynamodb:RestoreTableToPointInTime | copy | table:'copy' source{time_ms:1} all_items:true
            UndoRewind | dynamodb:PutItem | absent | table:'absent' id:'1'
            DescribeBulkOperation | dynamodb:DescribeBulkOperation | | id:'1'
            CancelBulkOperation | dynamodb:CancelBulkOperation | | id:'1'
            ListBulkOperations | dynamodb:ListBulkOperations | |
            AddReplica | dynamodb:CreateTableReplica | copy | table:'copy'
            RemoveReplica | dynamodb:DeleteTableReplica | copy | table:'copy'
            ListReplicas | dynamodb:DescribeTable | things | @T
            CheckReplicas | dynamodb:Scan | things | @T
            Cut | kvasir:Replicate | things | route{@T}
            RegionLink/Scan | kvasir:Replicate | things | route{@T}
            ReadLog | kvasir:Replicate | things | route{@T}
            WatchLogs | kvasir:Replicate | things | logs{route{table:'copy'}} logs{route{@T}}
            Gossip | kvasir:Replicate | things | route{@T}
            Join | kvasir:ManageReplica | copy | route{table:'copy'}
            Gossip | kvasir:ManageReplica | copy | route{table:'copy'} leave:true
            Forward | kvasir:ManageReplica | copy | route{table:'copy'}
            DescribeCluster | kvasir:DescribeCluster | |
            CheckHealth | kvasir:DescribeCluster | |
            DescribeZones | kvasir:DescribeCluster | |
            GetDiagnostics | kvasir:GetDiagnostics | |
            DescribeLoad | kvasir:GetDiagnostics | | duration_ms:100
            RecoverCluster | kvasir:RecoverCluster | |
            RecoverPartitions | kvasir:RecoverPartitions | |
            ScrubPartitions | kvasir:ScrubPartitions | |
            SetLeaderZone | kvasir:SetLeaderZone | |
            ListMachines | kvasir:DescribeCluster | |
            RemoveMachine | kvasir:RemoveMachine | |
            CreateJoinToken | kvasir:CreateJoinToken | |
            AcceptJoinSecret | kvasir:CreateJoinToken | |
            RevokeJoinTokens | kvasir:RevokeJoinTokens | |
            SetSharedNames | kvasir:SetSharedNames | |
            ChangeSharedNames | kvasir:SetSharedNames | |
            RotateAuthority | kvasir:RotateAuthority | |
            ListRegions | kvasir:DescribeCluster | |
            CreateRegionToken | kvasir:CreateRegionToken | |
            RevokeRegionTokens | kvasir:RevokeRegionTokens | |
            LinkRegion | kvasir:LinkRegion | |
            UnlinkRegion | kvasir:UnlinkRegion | |
            GetUsers | kvasir:GetUsers | |
            PutUsers | kvasir:PutUsers | |
            ListSettings | kvasir:ListSettings | |
            ChangeSettings | kvasir:ChangeSettings | |
            DescribeBackupSetup | kvasir:DescribeBackupSetup | |
            ChangeBackupSetup | kvasir:ChangeBackupSetup | |
            SealArchive | kvasir:ChangeBackupSetup | |
            ConfirmArchive | kvasir:ChangeBackupSetup | |
            DescribeSeal | kvasir:DescribeBackupSetup | |
            RaiseReplicationFactor | kvasir:RaiseReplicationFactor | |
            FinalizeUpgrade | kvasir:FinalizeUpgrade | |
            ChangeControlPlane | kvasir:ChangeControlPlane | |
            WatchMap | kvasir:WatchMap | |
            ListOperations | kvasir:ListOperations | |
            SplitPartition | kvasir:SplitPartition | |
            MergePartitions | kvasir:MergePartitions | |
            MovePartition | kvasir:MovePartition | |
            TransferLeader | kvasir:TransferLeader | |
            ChangeNode | kvasir:ChangeNode | |
            """;

    private static final String KEY =
            "{attributes{key:'pk' value{s:'a'}} attributes{key:'sk' value{n:'1'}}}";
    private static final String GET = "@T key @K";
    private static final String DENIED = "is not authorized to perform";
    private static final String EVERYTHING = "{'Effect':'Allow','Action':'*','Resource':'*'}";

    /// The second actions of methods that need two, on a table that only those use.
    private static final String ON_COPY =
            Stream.of("dynamodb:PutItem", "dynamodb:UpdateTable", "kvasir:Replicate")
                    .map(action -> new Row("", action, "copy", "").statement("Allow"))
                    .collect(Collectors.joining(","));

    private static final String POLICY =
            """
            {"Version": "2012-10-17", "Statement": [{"Sid": "Guests", "Effect": "Allow", "Resource": "*",
              "Action": "dynamodb:DescribeTable", "Principal": {"AWS": "arn:aws:iam::123456789012:user/guest"}}]}
            """;
    private static final Table TABLE =
            FakeCluster.TABLE.with(
                    TableChange.builder()
                            .serverSideEncryption(true)
                            .build()
                            .appliedTo(TableSettings.DEFAULT)
                            .withTags(new LinkedHashMap<>(Map.of(CacheBound.TAG, "5s")))
                            .withResourcePolicy(Optional.of(new ResourcePolicy(POLICY, "1"))));
    private static final List<MethodDescriptor<?, ?>> METHODS =
            Stream.of(
                            DataGrpc.getServiceDescriptor(),
                            CacheGrpc.getServiceDescriptor(),
                            LoadGrpc.getServiceDescriptor(),
                            ChangesGrpc.getServiceDescriptor(),
                            GroupsGrpc.getServiceDescriptor(),
                            BackupsGrpc.getServiceDescriptor(),
                            BulkOperationsGrpc.getServiceDescriptor(),
                            MaintenanceGrpc.getServiceDescriptor(),
                            ConfigurationGrpc.getServiceDescriptor(),
                            BackupAdminGrpc.getServiceDescriptor(),
                            MachinesGrpc.getServiceDescriptor(),
                            RegionsGrpc.getServiceDescriptor(),
                            LinkedRegionsGrpc.getServiceDescriptor(),
                            RegionLinkGrpc.getServiceDescriptor(),
                            TablesGrpc.getServiceDescriptor(),
                            ClusterGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .toList();

    private static SecuredRouter shared;

    record Row(String method, String action, String resource, String request) {
        String user(String prefix) {
            return (prefix + action + resource).replaceAll("\\W", "-");
        }

        String statement(String effect) {
            return "{'Effect':'%s','Action':'%s','Resource':'%s'}"
                    .formatted(
                            effect,
                            action,
                            resource.isEmpty() ? "*" : Account.DEFAULT.tableArn(resource));
        }
    }

    static Stream<Row> rows() {
        return ROWS.lines()
                .map(line -> line.split(" ?\\| ?", -1))
                .map(cells -> new Row(cells[0], cells[1], cells[2], cells[3]));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Map<String, String> users = new LinkedHashMap<>();
        rows().forEach(row -> {
            users.put(row.user("only"), row.statement("Allow") + "," + ON_COPY);
            users.put(row.user("except"), EVERYTHING + "," + row.statement("Deny"));
        });
        users.put(
                "anonymous", "{'Effect':'Allow','Action':'kvasir:DescribeCluster','Resource':'*'}");
        users.put(
                "guest",
                "{'Effect':'Allow','Action':['dynamodb:CreateTable','dynamodb:UntagResource'],'Resource':'*'}");
        users.put("tenant", allowIf("'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'a'}"));
        users.put(
                "secure",
                allowIf(
                        "'Bool':{'aws:SecureTransport':'true'},'IpAddress':{'aws:SourceIp':'127.0.0.1'}"));
        users.put(
                "atomic",
                allowIf("'StringEquals':{'dynamodb:EnclosingOperation':'TransactGetItems'}"));
        shared = new SecuredRouter(directory, TABLE, users);
        change(shared);
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @Test
    void everyMethodOfEveryServedServiceIsCovered() {
        String services =
                new Call(shared.plain, ServerReflectionGrpc.getServerReflectionInfoMethod())
                        .send("list_services:''")
                        .finish();

        assertThat(
                        Pattern.compile("kvasir[\\w.]+")
                                .matcher(services)
                                .results()
                                .map(MatchResult::group))
                // Its callers have no credentials yet, and it reads no data.
                .filteredOn(name -> !name.equals("kvasir.v1.Sessions"))
                .hasSameElementsAs(METHODS.stream().map(MethodDescriptor::getServiceName).toList());
        assertThat(rows().map(row -> method(row.method()).getFullMethodName()))
                .as("a new method needs a rule in MethodRules and a row here")
                .hasSameElementsAs(
                        METHODS.stream().map(MethodDescriptor::getFullMethodName).toList());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void methodNeedsExactlyItsActionOnItsResource(Row row) {
        assertThat(call(shared.as(row.user("except")), row.method(), row.request()))
                .contains(DENIED + ": " + row.action());
        assertThat(call(shared.as(row.user("only")), row.method(), row.request()))
                .doesNotContain(DENIED, "PERMISSION_DENIED", "UNAUTHENTICATED");
        assertThat(call(shared.as("unknown"), row.method(), row.request()))
                .contains("its secret is invalid");
    }

    @Test
    void combinedChangeNeedsEveryAction() {
        Channel guest = shared.as("guest");

        assertThat(call(guest, "UpdateTable", "@T tags_removed:'k' deletion_protection:false"))
                .contains(DENIED + ": dynamodb:UpdateTable");
        assertThat(call(guest, "CreateTable", "@T settings{resource_policy{}}"))
                .contains(DENIED + ": dynamodb:PutResourcePolicy");
        assertThat(call(guest, "CreateTable", "@T settings{tags{key:'k'}}"))
                .contains(DENIED + ": dynamodb:TagResource");
    }

    @Test
    void acceptsOnlyValidCredentialsOverTls() throws IOException {
        for (String header :
                List.of(
                        "",
                        "Bearer x",
                        "Basic !",
                        SecuredRouter.basic("root"),
                        SecuredRouter.basic(":"),
                        SecuredRouter.basic("root:"),
                        SecuredRouter.basic(SECRET + ":root"))) {
            assertThat(call(SecuredRouter.authorized(shared.secure, header), "DescribeCluster", ""))
                    .startsWith("UNAUTHENTICATED")
                    .doesNotContain(SECRET);
        }
        assertThat(
                        call(
                                SecuredRouter.authorized(
                                        shared.plain, SecuredRouter.basic("root:" + SECRET)),
                                "GetItem",
                                GET))
                .contains("UNAUTHENTICATED", "only over TLS");
        shared.awaitAudit("denial", "DescribeCluster", "UNAUTHENTICATED");
        assertThat(shared.audit()).doesNotContain(SECRET);
    }

    @Test
    void callerWithoutCredentialsIsAnonymous() {
        assertThat(call(shared.plain, "DescribeCluster", "")).startsWith("OK");
        assertThat(call(shared.plain, "GetItem", GET))
                .contains("PERMISSION_DENIED", ":user/anonymous ")
                .endsWith(" cause " + FailureCause.NO_CREDENTIALS.number());
    }

    @Test
    void conditionsSeeConnectionAndTransaction() {
        assertThat(call(shared.as("secure"), "GetItem", GET)).startsWith("OK");
        assertThat(call(shared.as("atomic"), "GetItem", GET)).contains(DENIED);
        assertThat(call(shared.as("atomic"), "TransactGet", "items{" + GET + "}"))
                .doesNotContain(DENIED);
        sdkGet(shared, "https", "secure", SECRET);
        assertThatThrownBy(() -> sdkGet(shared, "http", "secure", SECRET))
                .hasMessageContaining(DENIED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Scan", "ListChanged", "ListHotKeys", "Watch", "TakeChanges"})
    void userOfOnePartitionCannotObserveOthers(String method) {
        assertThat(call(shared.as("tenant"), "GetItem", GET)).startsWith("OK");
        assertThat(call(shared.as("tenant"), method, "@T")).contains(DENIED);
    }

    @Test
    void deniedReadDoesNotReachTheCache() throws Exception {
        double lookups = shared.metric("kvasir_cache_reads_total");

        assertThat(call(shared.as("guest"), "GetItem", GET)).contains(DENIED);
        assertThatThrownBy(() -> sdkGet(shared, "https", "guest", SECRET))
                .hasMessageContaining(DENIED);
        assertThat(shared.metric("kvasir_cache_reads_total")).isEqualTo(lookups);

        sdkGet(shared, "https", "root", SECRET);
        assertThat(shared.metric("kvasir_cache_reads_total")).isGreaterThan(lookups);
    }

    @Test
    void descriptionShowsPolicyOnlyToThoseWhoMayReadIt() {
        assertThat(call(shared.as("root"), "DescribeTable", "@T"))
                .contains("Guests")
                .doesNotContain("not enforced");
        assertThat(call(shared.as("guest"), "DescribeTable", "@T"))
                .startsWith("OK")
                .doesNotContain("Guests");
    }

    @Test
    void rejectsInvalidPolicyAndAuditsTheAttempt() {
        assertThat(
                        call(
                                shared.as("root"),
                                "UpdateTable",
                                "@T resource_policy_change{policy{document:'{' revision:'1'}}"))
                .startsWith("INVALID_ARGUMENT");
        shared.awaitAudit(
                "administration", "root", "dynamodb:PutResourcePolicy", "INVALID_ARGUMENT");
    }

    @Test
    void unreadablePolicyOfTableOutsideTheMapDenies() {
        shared.controlPlane.put(
                new Table(
                                new TableName("late"),
                                "t9",
                                KeyspaceId.ofCounter(9),
                                TABLE.keySchema(),
                                Table.State.ACTIVE,
                                Instant.EPOCH)
                        .with(
                                TableSettings.DEFAULT.withResourcePolicy(
                                        Optional.of(new ResourcePolicy("{}", "1")))));

        assertThat(call(shared.as("root"), "DeleteTable", "table:'late'"))
                .contains("explicit deny in a resource-based policy");
    }

    @Test
    void dynamoDbPortServesHttp2OverTls() throws Exception {
        try (SSLSocket socket =
                (SSLSocket)
                        shared.tls()
                                .getSocketFactory()
                                .createSocket("127.0.0.1", shared.router.dynamodbPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout((int) WAIT.toMillis());
            socket.getOutputStream()
                    .write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));

            assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
            assertThat(socket.getInputStream().readNBytes(4)).endsWith(Http2FrameTypes.SETTINGS);
        }
    }

    @Test
    void deniesMethodWithoutRule() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (AuditLog audit =
                AuditLog.open(AuditLevel.OFF, Optional.empty(), Clock.systemUTC(), registry)) {
            AccessControl control =
                    new AccessControl(
                            Optional.empty(),
                            Account.DEFAULT,
                            shared.router.core().tables(),
                            audit,
                            Clock.systemUTC(),
                            WAIT,
                            Optional.empty());
            try (RpcServer server =
                    RpcServer.start(
                            "127.0.0.1",
                            0,
                            List.of(),
                            List.of(new AccessInterceptor(control, new RouterMetrics(registry))))) {
                ManagedChannel channel =
                        Grpc.newChannelBuilderForAddress(
                                        "127.0.0.1", server.port(), TlsMaterial.PLAIN_TEXT)
                                .build();
                String result = new Call(channel, HealthGrpc.getCheckMethod()).send("").finish();
                channel.shutdownNow();

                assertThat(result).contains("PERMISSION_DENIED", "Check has no access rule");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CreateTable, table:'new' settings{server_side_encryption:true}",
        "UpdateTable, table:'other' server_side_encryption:true",
        "RestoreTable, source{@T} target_table:'new' server_side_encryption:true"
    })
    void rejectsEncryptionOnPlainVolumes(String method, String request) {
        assertThat(call(shared.as("root"), method, request))
                .contains("INVALID_ARGUMENT", "encrypted-volumes=true");
    }

    @Test
    void localKeysAloneProtectGrpcToo(@TempDir Path directory) throws IOException {
        try (SecuredRouter keyed = new SecuredRouter(directory, TABLE, Map.of())) {
            assertThat(call(keyed.plain, "GetItem", GET)).contains("PERMISSION_DENIED");
            assertThat(call(keyed.secure, "GetItem", GET)).contains("PERMISSION_DENIED");
            assertThat(call(keyed.as("stranger"), "GetItem", GET)).contains("UNAUTHENTICATED");
            assertThat(call(keyed.as("root"), "GetItem", GET)).startsWith("OK");
            sdkGet(keyed, "http", "root", SECRET);
        }
    }

    @Test
    void insecureRouterWithoutUsersOnlyAuditsAndWarns(@TempDir Path directory) throws IOException {
        try (SecuredRouter open =
                new SecuredRouter(directory, TABLE, Map.of(), /* isInsecure= */ true)) {
            assertThat(call(open.plain, "DescribeTable", "@T"))
                    .contains("encrypted-volumes", "not enforced");
            assertThat(
                            call(
                                    open.plain,
                                    "UpdateTable",
                                    "@T resource_policy_change{policy{revision:'2' document:'%s'}}"
                                            .formatted(POLICY.replace('\n', ' '))))
                    .contains("INVALID_ARGUMENT", "has no users");
            assertThat(call(open.plain, "GetItem", GET)).startsWith("OK");
            open.awaitAudit("read", "grpc", "dynamodb:GetItem", "done");
            sdkGet(open, "http", "root", SECRET);
            assertThatThrownBy(() -> sdkGet(open, "http", "root", "wrong"))
                    .hasMessageContaining("signature");
            open.awaitAudit("denial", "InvalidSignatureException");
        }
        assertThat(new TableWarnings(() -> true, Optional.empty()).of(TABLE))
                .noneMatch(warning -> warning.contains("encrypt"));
    }

    @Test
    void revocationEndsOpenStreams(@TempDir Path directory) throws IOException {
        try (SecuredRouter own =
                new SecuredRouter(
                        directory, TABLE, Map.of("ann", EVERYTHING, "anonymous", EVERYTHING))) {
            change(own);
            String get = "requests{get_item{" + GET + "}}";
            Call exchange = new Call(own.as("ann"), DataGrpc.getExchangeMethod()).send(get);
            Call map = new Call(own.as("ann"), ClusterGrpc.getWatchMapMethod()).send("");
            Call watch =
                    new Call(own.plain, ChangesGrpc.getWatchMethod()).send("@T start:BEGINNING");
            Stream.of(exchange, map, watch).forEach(call -> call.awaitEvent("OK"));
            sdkGet(own, "https", "ann", SECRET);

            own.writeUsers(Map.of("ann", EVERYTHING), "a-replacement-secret");
            await().atMost(WAIT).until(() -> call(own.plain, "GetItem", GET).contains(DENIED));
            change(own);
            own.controlPlane.send(own.cluster.update(2));

            exchange.send(get).awaitEvent("its secret is invalid");
            exchange.awaitEvent("closing: true");
            map.awaitEvent("UNAUTHENTICATED");
            watch.awaitEvent("PERMISSION_DENIED");
            await().atMost(WAIT).until(() -> own.metric("kvasir_change_watches") == 0);
            assertThatThrownBy(() -> sdkGet(own, "https", "ann", SECRET))
                    .hasMessageContaining("signature");
            sdkGet(own, "https", "ann", "a-replacement-secret");
        }
    }

    private static String allowIf(String condition) {
        return "{'Effect':'Allow','Action':'*','Resource':'*','Condition':{" + condition + "}}";
    }

    private static void change(SecuredRouter router) {
        Item item = Item.of("pk", AttributeValue.of("a")).with("sk", AttributeValue.of(1));
        router.cluster.stream()
                .change(Map.of(ItemKeys.ofItem(TABLE, item), ItemCodec.toBytes(item)));
    }

    private static void sdkGet(SecuredRouter router, String scheme, String user, String secret) {
        try (DynamoDbClient client = router.sdk(scheme, user, secret)) {
            client.getItem(
                    get -> get.tableName("things").key(Map.of("pk", fromS("a"), "sk", fromN("1"))));
        }
    }

    static String call(Channel channel, String name, String request) {
        return new Call(channel, method(name)).send(request).finish();
    }

    private static MethodDescriptor<?, ?> method(String name) {
        return METHODS.stream()
                .filter(each -> each.getFullMethodName().matches(".*[./]" + name))
                .findFirst()
                .orElseThrow();
    }

    /// A call of any method in protobuf's text format. Its events are responses, after `OK`, and
    /// the final status.
    private static final class Call extends ClientCall.Listener<Message> {
        private final MethodDescriptor<Message, Message> method;
        private final ClientCall<Message, Message> call;
        private final List<String> events = new CopyOnWriteArrayList<>();

        @SuppressWarnings("unchecked") // All methods use protobuf messages.
        Call(Channel channel, MethodDescriptor<?, ?> any) {
            method = (MethodDescriptor<Message, Message>) any;
            call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        Call send(String text) {
            Message.Builder request =
                    method.parseRequest(InputStream.nullInputStream()).toBuilder();
            try {
                TextFormat.merge(text.replace("@T", "table:'things'").replace("@K", KEY), request);
            } catch (TextFormat.ParseException e) {
                throw new IllegalArgumentException(e);
            }
            call.sendMessage(request.build());
            if (method.getType().clientSendsOneMessage()) {
                call.halfClose();
            }
            return this;
        }

        void awaitEvent(String text) {
            await().atMost(WAIT)
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> events.stream().anyMatch(event -> event.contains(text)));
        }

        /// Returns the first event and ends the call.
        String finish() {
            awaitEvent("");
            call.cancel("finished", null);
            return events.getFirst();
        }

        @Override
        public void onMessage(Message response) {
            // Diagnostics quote the denials of other calls in their metrics and logs.
            events.add(
                    response instanceof Diagnostics
                            ? "OK"
                            : "OK " + TextFormat.printer().printToString(response));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ErrorDetail detail = trailers.get(Errors.DETAIL);
            String cause =
                    detail == null || detail.getCause() == 0 ? "" : " cause " + detail.getCause();
            events.add(status.getCode() + " " + status.getDescription() + cause);
        }
    }
}
