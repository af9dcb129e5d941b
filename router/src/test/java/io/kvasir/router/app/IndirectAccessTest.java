package io.kvasir.router.app;

import static io.kvasir.router.app.SecuredRouter.WAIT;
import static io.kvasir.router.app.SecuredRouterTest.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import io.kvasir.access.policy.Account;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.Partition;
import io.kvasir.testkit.cluster.FakeCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of the gRPC methods that reach a table's keys or consumers without reading its items. The
/// user `denied` has a Deny for the table, and the table has one for `banned`.
@Timeout(180)
class IndirectAccessTest {
    private static final String DENIED = "is not authorized to perform";
    private static final String EVERYTHING = statement("Allow", "*", "*");
    private static final String THINGS = Account.DEFAULT.tableArn("things");
    private static final String GROUPS = Account.DEFAULT.tableArn("kvasir.groups");
    private static final String RECORDS = statement("Allow", "dynamodb:GetRecords", "*");
    private static final String LINK =
            statement("Allow", "kvasir:Replicate", "*")
                    + ","
                    + statement("Allow", "kvasir:ManageReplica", "*");
    private static final String POLICY =
            """
            {"Statement": [
              {"Effect": "Deny", "Action": "dynamodb:*", "Resource": "*",
               "Principal": {"AWS": "arn:aws:iam::123456789012:user/banned"}},
              {"Effect": "Deny", "Action": "*", "Resource": "*",
               "Principal": {"AWS": ["arn:aws:iam::123456789012:user/shut-out", "arn:aws:iam::123456789012:user/wide-link"]}},
              {"Effect": "Deny", "Action": "dynamodb:Scan", "Resource": "*",
               "Principal": {"AWS": ["arn:aws:iam::123456789012:user/deputy", "arn:aws:iam::123456789012:user/reading-link"]}},
              {"Effect": "Deny", "Action": ["dynamodb:DeleteTable", "dynamodb:TagResource"], "Resource": "*",
               "Principal": {"AWS": "arn:aws:iam::123456789012:user/link"}},
              {"Effect": "Deny", "Action": "*", "Principal": "*",
               "Resource": "arn:aws:dynamodb:us-east-1:111122223333:table/things"}]}
            """;
    private static final Table TABLE =
            FakeCluster.TABLE.with(
                    TableSettings.DEFAULT.withResourcePolicy(
                            Optional.of(new ResourcePolicy(POLICY, "1"))));

    private static final List<String> REWIND_ACTIONS =
            List.of(
                    "dynamodb:PutItem",
                    "dynamodb:DeleteItem",
                    "dynamodb:Scan",
                    "kvasir:BulkDeleteItems",
                    "kvasir:RewindTable");

    private static SecuredRouter router;

    private static String without(String action) {
        return "no-" + action.replace(':', '-');
    }

    private static String statement(String effect, String action, String resource) {
        return "{'Effect':'%s','Action':'%s','Resource':'%s'}".formatted(effect, action, resource);
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        String ownGroup =
                statement("Allow", "dynamodb:PutItem", GROUPS)
                        .replace(
                                "}",
                                ",'Condition':{'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'things/own'}}}");
        router =
                new SecuredRouter(
                        directory,
                        TABLE,
                        ImmutableMap.<String, String>builder()
                                .put("wide-link", EVERYTHING)
                                .putAll(
                                        REWIND_ACTIONS.stream()
                                                .map(action ->
                                                        Map.entry(
                                                                without(action),
                                                                EVERYTHING
                                                                        + ","
                                                                        + statement(
                                                                                "Deny", action,
                                                                                THINGS)))
                                                .toList())
                                .put(
                                        "tenant",
                                        EVERYTHING.replace(
                                                "}",
                                                ",'Condition':{'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'a'}}}"))
                                .put(
                                        "reading-link",
                                        LINK + "," + statement("Allow", "dynamodb:Scan", "*"))
                                .put(
                                        "deputy",
                                        EVERYTHING
                                                + ","
                                                + statement(
                                                        "Deny",
                                                        "dynamodb:DeleteResourcePolicy",
                                                        "*"))
                                .put(
                                        "no-iterator",
                                        EVERYTHING
                                                + ","
                                                + statement(
                                                        "Deny", "dynamodb:GetShardIterator", "*"))
                                .putAll(
                                        Map.of(
                                                "denied",
                                                EVERYTHING
                                                        + ","
                                                        + statement("Deny", "dynamodb:*", THINGS),
                                                "banned",
                                                EVERYTHING,
                                                "viewer",
                                                statement("Allow", "kvasir:DescribeCluster", "*")
                                                        + ","
                                                        + statement(
                                                                "Allow",
                                                                "dynamodb:DescribeTable",
                                                                "*"),
                                                "reader",
                                                RECORDS,
                                                "member",
                                                RECORDS + "," + ownGroup,
                                                "writer",
                                                EVERYTHING,
                                                "blind",
                                                EVERYTHING.replace(
                                                        "}",
                                                        ",'Condition':{'StringEquals':{'dynamodb:ReturnValues':'NONE'}}}"),
                                                "link",
                                                LINK,
                                                "shut-out",
                                                LINK,
                                                "fenced",
                                                EVERYTHING + "," + statement("Deny", "*", GROUPS)))
                                .buildOrThrow());
    }

    @AfterAll
    static void stop() {
        router.close();
    }

    @ParameterizedTest
    @CsvSource({
        "ListHotKeys, @T, true",
        "ListHotKeys, @T index:'by-text', true",
        "DescribeLoad, @T by:BY_KEY_PREFIX duration_ms:100, true",
        "DescribeLoad, @T index:'by-text' by:BY_KEY_PREFIX duration_ms:100, true",
        "WatchMap, '', false",
        "ListChanged, @T, true",
        "CheckReplicas, @T, true",
        "RestoreItems, @T, true",
        "StartRewind, @T source{time_ms:1} all_items:true dry_run:true, true",
        "RegionLink/Scan, route{@T}, false",
        "ReadLog, route{@T}, false"
    })
    void denyOnTheTableCoversItsKeysAndValues(String method, String request, boolean byTable) {
        assertThat(call(router.as("writer"), method, request)).doesNotContain(DENIED);
        assertThat(call(router.as("denied"), method, request)).contains(DENIED);
        assertThat(call(router.as("banned"), method, request).contains(DENIED)).isEqualTo(byTable);
    }

    @ParameterizedTest
    @CsvSource({"StartRewind, @T source{time_ms:1} all_items:true", "UndoRewind, @T id:'1'"})
    void rewindNeedsEachOfItsActionsOnAllItems(String method, String request) {
        assertThat(call(router.as("writer"), method, request)).doesNotContain(DENIED);
        assertThat(call(router.as("tenant"), method, request)).contains(DENIED);
        assertThat(REWIND_ACTIONS)
                .allSatisfy(action ->
                        assertThat(call(router.as(without(action)), method, request))
                                .contains(DENIED));
    }

    @Test
    void onlyReadersOfATableSeeTheKeysAtWhichItIsSplit() {
        ByteString bound =
                ItemCodec.toWire(
                        GlobalKey.of(TABLE.keyspace(), Bytes.utf8("private"), Bytes.EMPTY));
        MapUpdate.Builder split =
                router.cluster.update(2).toBuilder().setTables(0, ClusterCodec.toWire(TABLE));
        Partition.Builder right = split.getPartitions(0).toBuilder().setId(2);
        right.getRangeBuilder().setStart(bound);
        split.getPartitionsBuilder(0).getRangeBuilder().setEnd(bound);
        router.controlPlane.send(split.addPartitions(right).build());

        await().atMost(WAIT)
                .until(() -> call(router.as("writer"), "DescribeCluster", "").contains("private"));
        for (String user : new String[] {"denied", "banned", "viewer"}) {
            assertThat(call(router.as(user), "DescribeCluster", ""))
                    .contains("start: ")
                    .doesNotContain("private");
        }
    }

    @ParameterizedTest
    @CsvSource({"TakeChanges, limit:9999", "SettleChanges, settlement:0"})
    void readerCannotMoveAConsumerGroup(String method, String invalid) {
        assertThat(call(router.as("reader"), method, "@T group:'own'"))
                .contains(DENIED + ": dynamodb:PutItem");
        assertThat(call(router.as("fenced"), method, "@T group:'own'")).contains(DENIED);
        assertThat(call(router.as("member"), method, "@T group:'other'")).contains(DENIED);
        assertThat(call(router.as("member"), method, "@T group:'own' " + invalid))
                .startsWith("INVALID_ARGUMENT");
        router.awaitAudit("denial", "reader", "kvasir.groups");
    }

    @Test
    void denyOfIteratorsBindsTheReadersThatNeedNone() {
        assertThat(call(router.as("no-iterator"), "SettleChanges", "@T group:'any'"))
                .contains(DENIED, "GetShardIterator");
        assertThat(call(router.as("no-iterator"), "Changes/Watch", "@T"))
                .contains(DENIED, "GetShardIterator");
    }

    @Test
    void transactionNeedsThePermissionForItsReturnValues() {
        assertThat(call(router.as("blind"), "TransactWrite", "actions{delete{@T}}"))
                .doesNotContain(DENIED);
        assertThat(
                        call(
                                router.as("blind"),
                                "TransactWrite",
                                "actions{delete{@T return_values:ALL_OLD}}"))
                .contains(DENIED);
    }

    @Test
    void writerOfATableCanUseItsGroups() {
        assertThat(call(router.as("writer"), "SettleChanges", "@T group:'any'"))
                .contains("INVALID_ARGUMENT", "settlement");
    }

    @Test
    void warnsThoseWhoMayReadAPolicyOfItsForeignArns() {
        assertThat(call(router.as("writer"), "DescribeTable", "@T"))
                .contains("111122223333:table/things matches nothing");
        assertThat(call(router.as("viewer"), "DescribeTable", "@T"))
                .startsWith("OK")
                .doesNotContain("111122223333");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "link, Gossip, leave:true, true",
                "link, Forward, request:'TagResource\\n{}', true",
                "link, Forward, request:'DescribeTable\\n{}', false",
                "link, Forward, request:'GetReplica\\nDeleteTable', true",
                "link, Forward, request:'GetReplica\\nUpdateTable', false",
                "wide-link, Gossip, leave:true, true",
                "wide-link, ReadLog, after:1, false",
                "reading-link, ReadLog, after:1, false",
                "deputy, ReadLog, after:1, true",
                "shut-out, Gossip, leave:true, true",
                "shut-out, Gossip, leave:false, false",
                "shut-out, ReadLog, after:1, false"
            })
    void policyOfATableBindsOtherRegionsButNotReplication(
            String user, String method, String request, boolean isDenied) {
        assertThat(call(router.as(user), method, "route{@T} " + request).contains(DENIED))
                .isEqualTo(isDenied);
    }

    @Test
    void aStoredDenyThatCannotApplyMayStayButNotChange() {
        String update = "@T resource_policy_change{policy{revision:'2' document:'%s'}}";
        String stored = POLICY.replace('\n', ' ');

        assertThat(
                        call(
                                router.as("writer"),
                                "UpdateTable",
                                update.formatted(stored.replace("banned", "other"))))
                .doesNotContain("INVALID_ARGUMENT");
        assertThat(
                        call(
                                router.as("writer"),
                                "UpdateTable",
                                update.formatted(stored.replace("1111", "4444"))))
                .contains("INVALID_ARGUMENT", "cannot apply");
    }
}
