package io.kvasir.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.StateRecord;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.Table;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of what policies let a user see and do in the console. The table `Pay` has the tag
/// `secret`, and a resource policy that denies everything to the user `eve`.
class ViewerTest {
    private static final Instant NOW = Instant.EPOCH;
    private static final List<Account> ACCOUNTS = List.of(new Account("eu-west-1", "111122223333"));
    private static final String ALLOW_ALL = "{Effect:'Allow',Action:'*',Resource:'*'},";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ann | {Effect:'Allow',Action:'kvasir:ViewConsole',Resource:'*'}                   | all
                    ann | ALL {Effect:'Deny',Action:'dynamodb:*',Resource:'@Pay'}                      | all
                    ann | ALL {Effect:'Deny',Action:'*',Resource:'*',Condition:{Bool:{'aws:SecureTransport':'false'}}} | all
                    ann | ALL {Effect:'Deny',Action:'*',Resource:'@Pay'}                               | [Music, kvasir.jobs]
                    ann | ALL {Effect:'Deny',Action:'*',Resource:'*',Condition:{StringNotEquals:{'aws:RequestedRegion':'eu-west-1'}}} | all
                    ann | ALL {Effect:'Deny',Action:'*',Resource:'*',Condition:{StringEquals:{'aws:PrincipalAccount':'111122223333'}}} | no login
                    ann | ALL {Effect:'Deny',Action:'*',Resource:'@kvasir.*'}                          | [Music, Pay]
                    ann | ALL {Effect:'Deny',Action:'*',Resource:'@Deleted'}                           | [Music, Pay, kvasir.jobs]
                    ann | ALL {Effect:'Deny',Action:'*',Resource:'*',Condition:{Null:{'aws:ResourceTag/secret':'false'}}} | [Music, kvasir.jobs]
                    eve | {Effect:'Allow',Action:'*',Resource:'*'}                                    | [Music, kvasir.jobs]
                    ann | {Effect:'Allow',Action:'*',NotResource:'@Pay'}                              | [Music, kvasir.jobs]
                    ann | {Effect:'Allow',Action:'kvasir:ViewConsole',Resource:'@Mu*'}                | [Music]
                    ann | {Effect:'Allow',Action:'kvasir:ViewConsole',Resource:'@Future'}             | []
                    ann | {Effect:'Allow',Action:'*',Resource:'*',Condition:{Null:{'aws:ResourceTag/secret':'false'}}} | [Pay]
                    ann | {Effect:'Allow',Action:'dynamodb:*',Resource:'*'}                           | no login
                    ann | {Effect:'Allow',Action:'*',Resource:['@Music/index/*','arn:aws:s3:::*']}    | no login
                    ann | {Effect:'Allow',Action:'*',Resource:'arn:aws:dynamodb:us-east-1:*:table/*'} | no login
                    ann | {Effect:'Allow',Action:'*',Resource:'@Music',Condition:{IpAddress:{'aws:SourceIp':'10.0.0.0/8'}}} | no login
                    ann | {Effect:'Allow',Action:'*',Resource:'@Music'},{Effect:'Deny',Action:'kvasir:*',Resource:'*'} | no login
                    """)
    void evaluatesViewConsoleForEachTable(String user, String statements, String shown)
            throws IOException {
        assertThat(shown(viewer(user, statements, ACCOUNTS))).isEqualTo(shown);
    }

    @Test
    void takesTheAccountThatTheClusterHolds() {
        try (RouterLinks routers = new RouterLinks(() -> Level.OF_BUILD)) {
            assertThat(routers.accounts(Map.of())).isEmpty();
            assertThat(
                            routers.accounts(
                                    Map.of(
                                            "dynamodb-region",
                                            "eu-west-1",
                                            "dynamodb-account",
                                            "111122223333")))
                    .isEqualTo(ACCOUNTS);
        }
    }

    @Test
    void assumesThatADenyMatchesUntilARouterHasReportedItsAccount() throws IOException {
        String deny = "ALL {Effect:'Deny',Action:'*',Resource:'@Pay'}";
        String allow = "{Effect:'Allow',Action:'*',Resource:'*'}";

        assertThat(shown(viewer("ann", deny, List.of()))).isEqualTo("[]");
        assertThat(shown(viewer("eve", allow, List.of()))).isEqualTo("[Music, kvasir.jobs]");
        assertThat(viewer("ann", allow, List.of()).filter(ClusterState.EMPTY, NOW))
                .isEqualTo(TableFilter.ALL);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Music | {Effect:'Allow',Action:['dynamodb:Scan','dynamodb:UpdateTimeToLive'],Resource:'@Music'} | [Scan, UpdateTimeToLive]
                    Pay   | {Effect:'Allow',Action:'dynamodb:Scan',Resource:'@Music'}                 | []
                    Music | {Effect:'Allow',Action:['dynamodb:Scan','dynamodb:Query'],Resource:'*',Condition:{'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'ann'}}} | [Query]
                    Music | {Effect:'Allow',Action:'dynamodb:Restore*',Resource:'*'}                  | []
                    Music | {Effect:'Allow',Action:['dynamodb:Restore*','dynamodb:PutItem'],Resource:['@Music/backup/*','@copy-*']} | [RestoreTableFromBackup]
                    ``    | {Effect:'Allow',Action:'dynamodb:Create*',Resource:'@app-*'}              | [CreateTable]
                    ``    | {Effect:'Allow',Action:'dynamodb:CreateBackup',Resource:'*'}              | [CreateBackup]
                    ``    | {Effect:'Allow',Action:'dynamodb:CreateBackup',NotResource:'@Pay'}        | []
                    """)
    void offersOnlyAllowedActions(String table, String statements, String offered)
            throws IOException {
        assertThat(actions(statements).on(table)).hasToString(offered);
    }

    @Test
    void listsABulkJobOnlyIfItsListingWould() throws IOException {
        assertThat(
                        actions("{Effect:'Allow',Action:'dynamodb:*BulkOperation*',Resource:'*'}")
                                .listsBulkJob("1"))
                .isTrue();
        assertThat(
                        actions(
                                        "{Effect:'Allow',Action:'dynamodb:ListBulkOperations',Resource:'*'}")
                                .listsBulkJob("1"))
                .isFalse();
        assertThat(
                        actions(
                                        "{Effect:'Allow',Action:'dynamodb:DescribeBulkOperation',Resource:'*'}")
                                .listsBulkJob("1"))
                .isFalse();
    }

    private static OfferedActions actions(String statements) throws IOException {
        return new OfferedActions(
                viewer("ann", statements, ACCOUNTS), TableFilter.ALL, state(), NOW);
    }

    private static String shown(Viewer viewer) throws IOException {
        return viewer.mayLogIn(NOW)
                ? viewer.filter(state(), NOW)
                        .tables()
                        .map(names -> new TreeSet<>(names).toString())
                        .orElse("all")
                : "no login";
    }

    /// @param statements `ALL` allows everything, and `@` starts a table's ARN
    private static Viewer viewer(String name, String statements, List<Account> accounts) {
        Policy policy = Policy.parseIdentity("p", json(statements));
        return new Viewer(
                new Identity(name, Map.of(), List.of(policy)), "192.0.2.1", true, accounts);
    }

    private static String json(String statements) {
        return ("{Statement:[" + statements.replace("ALL ", ALLOW_ALL) + "]}")
                .replaceAll("(?<=[{,])(\\w+):", "'$1':")
                .replace("@", ACCOUNTS.getFirst().tableArn(""))
                .replace('\'', '"');
    }

    private static ClusterState state() throws IOException {
        Table.Builder pay = table("Pay", 2);
        pay.getSettingsBuilder().addTagsBuilder().setKey("secret").setValue("yes");
        pay.getSettingsBuilder()
                .getResourcePolicyBuilder()
                .setRevision("1")
                .setDocument(
                        json(
                                "{Effect:'Deny',Principal:{AWS:'arn:aws:iam::111122223333:user/eve'},Action:'*',Resource:'*'}"));
        return ClusterState.EMPTY.apply(
                new EntryStamp(1, 1),
                List.of(table("Music", 1), pay, table("kvasir.jobs", 3)).stream()
                        .<StateRecord>map(each ->
                                new StateRecord.TablePut(
                                        new TableEntry(ClusterCodec.fromWire(each.build()), "")))
                        .toList());
    }

    private static Table.Builder table(String name, int keyspace) throws IOException {
        return TextFormat.parse(
                        "state: ACTIVE created_at_ms: 1 key_schema { partition_key { name: 'id' type: S } }",
                        Table.class)
                .toBuilder()
                .setName(name)
                .setId("t" + keyspace)
                .setKeyspace(keyspace);
    }
}
