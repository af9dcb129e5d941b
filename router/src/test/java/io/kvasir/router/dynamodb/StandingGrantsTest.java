package io.kvasir.router.dynamodb;

import static io.kvasir.router.dynamodb.GuardedTable.DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.policy.Account;
import io.kvasir.router.access.OtherRegions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a decision is reused only until the first request for which it could differ.
class StandingGrantsTest {
    private static final String EVERYTHING = "{Effect:'Allow',Action:'*',Resource:'*'}";
    private static final String GET = "TableName:'tab',Key:@K";

    private GuardedTable table;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.OFF);
    }

    @AfterEach
    void close() {
        table.close();
    }

    private void grantAndRead(String statements) {
        table.grant(statements);
        assertThat(List.of(get(), get())).containsOnly("{}");
    }

    private String get() {
        return table.asAnn("GetItem", GET);
    }

    @Test
    void changedPolicyAppliesToTheNextRequest() {
        grantAndRead(EVERYTHING);

        table.grant("{Effect:'Allow',Action:'dynamodb:PutItem',Resource:'*'}");

        assertThat(get()).contains(DENIED);
    }

    @Test
    void revokedKeyFailsTheNextRequest() {
        grantAndRead(EVERYTHING);

        table.removeUsers();

        assertThat(get()).contains("the access key id or its secret is invalid");
    }

    @Test
    void resourcePolicyAppliesToTheNextRequest() {
        grantAndRead(EVERYTHING);

        String deny = "{Effect:'Deny',Principal:'*',Action:'dynamodb:GetItem',Resource:'@T'}";
        table.asRoot("PutResourcePolicy", "ResourceArn:'@T',Policy:" + table.policy(deny));

        assertThat(get()).contains(DENIED);
    }

    @Test
    void changedTagAppliesToTheNextRequest() {
        grantAndRead(
                "{Effect:'Allow',Action:'*',Resource:'*',Condition:{StringEquals:{'aws:ResourceTag/team':'red'}}}");

        table.asRoot("TagResource", "ResourceArn:'@T',Tags:[{Key:'team',Value:'blue'}]");

        assertThat(get()).contains(DENIED);
    }

    @Test
    void newNamesOfTheTableApplyToTheNextRequest() {
        String policy =
                EVERYTHING
                        + ",{Effect:'Deny',Action:'*',Resource:'arn:aws:dynamodb:far:*:table/tab'}";
        grantAndRead(policy);
        table.control().setClusterAccount(new Account("far", Account.DEFAULT.id()));
        assertThat(get()).contains(DENIED);

        table.control().setClusterAccount(Account.DEFAULT);
        grantAndRead(policy);
        List<String> regions = List.of(Account.DEFAULT.region(), "far");
        table.control()
                .setOtherRegions(
                        new OtherRegions(() -> regions, List.of(), (_, _, _) -> Optional.empty()));
        assertThat(get()).contains(DENIED);
    }

    @Test
    void grantCoversOnlyItsActionAndResource() {
        grantAndRead("{Effect:'Allow',Action:['dynamodb:GetItem','dynamodb:Scan'],Resource:'@T'}");

        assertThat(table.asAnn("Scan", "TableName:'tab'")).doesNotContain(DENIED);
        assertThat(table.asAnn("Scan", "TableName:'tab',IndexName:'gsi'")).contains(DENIED);
        assertThat(table.asAnn("DeleteItem", GET)).contains(DENIED);
    }

    @Test
    void conditionOfTheResourcePolicyIsDecidedForEachRequest() {
        String deny =
                "{Effect:'Deny',Principal:'*',Action:'dynamodb:GetItem',Resource:'@T',Condition:{'ForAnyValue:StringEquals':{'dynamodb:LeadingKeys':'bob'}}}";
        table.asRoot("PutResourcePolicy", "ResourceArn:'@T',Policy:" + table.policy(deny));
        grantAndRead(EVERYTHING);

        assertThat(table.asAnn("GetItem", "TableName:'tab',Key:{a:{S:'bob'},b:{S:'1'}}"))
                .contains(DENIED);
    }

    @Test
    void variableOfAResourceIsResolvedForEachRequest() {
        table.grant(
                "{Effect:'Allow',Action:'*',Resource:\"arn:aws:dynamodb:*:*:table/${dynamodb:EnclosingOperation, 'tab'}\"}");

        assertThat(get()).isEqualTo("{}");
        assertThat(table.asAnn("TransactGetItems", "TransactItems:[{Get:{" + GET + "}}]"))
                .contains(DENIED);
    }

    @Test
    void raisedAuditLevelRecordsTheNextRequestWithItsKeys() throws IOException {
        grantAndRead(EVERYTHING);

        table.control().setAuditLevel(AuditLevel.ALL);
        get();

        assertThat(table.auditLines().getLast().toString())
                .contains("dynamodb:GetItem", "keyHashes\":[\"");
    }
}
