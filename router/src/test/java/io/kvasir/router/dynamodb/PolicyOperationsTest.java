package io.kvasir.router.dynamodb;

import static io.kvasir.router.dynamodb.GuardedTable.DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.policy.Account;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyOperationsTest {
    private static final String TABLE = "ResourceArn:'@T'";
    private static final String SCAN = "TableName:'tab',IndexName:'gsi'";

    private GuardedTable table;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.WRITES);
    }

    @AfterEach
    void stop() {
        table.close();
    }

    private String forAnn(String effect) {
        return table.policy(
                "{Effect:'%s',Principal:{AWS:'%s'},Action:'dynamodb:*',Resource:'*'}"
                        .formatted(effect, Account.DEFAULT.userArn("ann")));
    }

    @Test
    void policyGrantsUntilItIsDeleted() {
        String put = table.asRoot("PutResourcePolicy", TABLE + ",Policy:" + forAnn("Allow"));

        assertThat(table.asAnn("Scan", SCAN)).contains("Items");
        assertThat(table.asAnn("GetResourcePolicy", TABLE)).contains(forAnn("Allow"));
        assertThat(table.asAnn("DescribeStream", "StreamArn:'@S'")).contains(DENIED);
        assertThat(table.asRoot("DeleteResourcePolicy", TABLE))
                .contains("RevisionId")
                .isEqualTo(put);
        assertThat(table.asAnn("Scan", SCAN)).contains(DENIED);
    }

    @Test
    void streamHasItsOwnPolicy() {
        table.asRoot("PutResourcePolicy", "ResourceArn:'@S',Policy:" + forAnn("Allow"));

        assertThat(table.asAnn("DescribeStream", "StreamArn:'@S'")).contains("Shards");
        assertThat(table.asAnn("Scan", SCAN)).contains(DENIED);
    }

    @Test
    void replacesOnlyTheExpectedRevision() {
        String expecting = TABLE + ",Policy:" + forAnn("Allow") + ",ExpectedRevisionId:";
        String first = table.asRoot("PutResourcePolicy", expecting + "'NO_POLICY'");
        String current = expecting + IndexedTable.json(first).required("RevisionId");

        assertThat(table.asRoot("PutResourcePolicy", current)).isEqualTo(first);
        assertThat(table.asRoot("PutResourcePolicy", expecting + "'NO_POLICY'"))
                .contains(
                        "but a policy exists with revision id "
                                + IndexedTable.json(first).required("RevisionId").asText());
        assertThat(table.asRoot("PutResourcePolicy", current.replace("Allow", "Deny")))
                .contains("RevisionId")
                .isNotEqualTo(first);
        assertThat(table.asRoot("PutResourcePolicy", current)).contains("PolicyNotFoundException");
    }

    @Test
    void staleRevisionIsReportedWithThePresentOne() {
        String stale = TABLE + ",ExpectedRevisionId:'17'";
        assertThat(table.asRoot("DeleteResourcePolicy", stale))
                .contains("id 17, but table tab has no associated policy");
        String revision =
                IndexedTable.json(
                                table.asRoot(
                                        "PutResourcePolicy", TABLE + ",Policy:" + forAnn("Allow")))
                        .required("RevisionId")
                        .asText();

        assertThat(table.asRoot("DeleteResourcePolicy", stale))
                .contains("has revision id " + revision);
        assertThat(table.asRoot("PutResourcePolicy", stale + ",Policy:" + forAnn("Deny")))
                .contains("has revision id " + revision);
    }

    @Test
    void onlyAStreamsPolicyMayNameStreamActions() {
        String policy =
                ",Policy:"
                        + table.policy(
                                "{Effect:'Allow',Principal:'*',Action:['dynamodb:DescribeStream','dynamodb:getrecords'],Resource:'*'}");

        assertThat(table.asRoot("PutResourcePolicy", TABLE + policy))
                .contains("ValidationException", "DescribeStream", "getrecords");
        assertThat(table.asRoot("PutResourcePolicy", "ResourceArn:'@S'" + policy))
                .contains("RevisionId");
    }

    @ParameterizedTest
    @CsvSource({"@T, dynamodb:ListStreams", "@S, dynamodb:ListStreams", "@S, DynamoDB:liststreams"})
    void noPolicyMayNameListStreams(String arn, String action) {
        String policy =
                table.policy(
                        "{Effect:'Allow',Principal:'*',Action:['%s'],Resource:'*'}"
                                .formatted(action));

        assertThat(table.asRoot("PutResourcePolicy", "ResourceArn:'" + arn + "',Policy:" + policy))
                .contains("ValidationException", "action names are invalid", action);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Action", "NotAction"})
    void noPolicyMayNameAnActionThatRelease050CannotRead(String member) {
        String policy =
                table.policy(
                        "{Effect:'Allow',Principal:'*',%s:'kvasir:ChangeBackupSetup',Resource:'*'}"
                                .formatted(member));

        assertThat(table.asRoot("PutResourcePolicy", "ResourceArn:'@T',Policy:" + policy))
                .contains("ValidationException", "action names are invalid", "ChangeBackupSetup");
    }

    @Test
    void lockingOneselfOutNeedsConfirmation() {
        table.grant("{Effect:'Allow',Action:'dynamodb:*',Resource:'*'}");
        String request = TABLE + ",Policy:" + forAnn("Deny");

        assertThat(table.asAnn("PutResourcePolicy", request))
                .contains(DENIED, "ConfirmRemoveSelfResourceAccess");
        assertThat(
                        table.asAnn(
                                "PutResourcePolicy",
                                request + ",ConfirmRemoveSelfResourceAccess:true"))
                .contains("RevisionId");
        assertThat(table.asAnn("Scan", SCAN)).contains("explicit deny in a resource-based policy");
    }

    @Test
    void creatingATableWithAPolicyNeedsBothActions() {
        table.grant("{Effect:'Allow',Action:'dynamodb:CreateTable',Resource:'*'}");
        String request =
                "TableName:'tab2',BillingMode:'PAY_PER_REQUEST',KeySchema:[{AttributeName:'a',KeyType:'HASH'}],"
                        + "AttributeDefinitions:[{AttributeName:'a',AttributeType:'S'}],ResourcePolicy:";

        assertThat(table.asAnn("CreateTable", request + forAnn("Allow")))
                .contains(DENIED, "dynamodb:PutResourcePolicy");
        assertThat(table.asRoot("CreateTable", request + forAnn("Permit")))
                .contains("ValidationException");
        assertThat(table.asRoot("CreateTable", request + forAnn("Allow"))).contains("CREATING");
        assertThat(table.asAnn("Scan", "TableName:'tab2'")).contains("Items");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    GetResourcePolicy | ResourceArn:'@T' | #PolicyNotFoundException
                    GetResourcePolicy | ResourceArn:'@T-2' | #ResourceNotFoundException
                    GetResourcePolicy | ResourceArn:'@T/stream/2020' | #ResourceNotFoundException
                    GetResourcePolicy | ResourceArn:'@T/index/gsi' | #ValidationException
                    PutResourcePolicy | ResourceArn:'@T',Policy:'{' | #ValidationException
                    PutResourcePolicy | ResourceArn:'@T',Policy:'{}',ConfirmRemoveSelfResourceAccess:true | #ValidationException
                    DeleteResourcePolicy | ResourceArn:'@T' | {}
                    DeleteResourcePolicy | ResourceArn:'@T',ExpectedRevisionId:'1' | #PolicyNotFoundException
                    """)
    void reportsMissingAndInvalidPolicies(String operation, String request, String response) {
        assertThat(table.asRoot(operation, request)).contains(response);
    }

    /// `@F` is the table's ARN in a foreign account, and `@I` the start of an IAM ARN there.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Principal:'*',Resource:'@F'                                    | account 123456789012
                    Principal:'*',Resource:'arn:aws:dynamodb:eu-west-1:*:table/*'  | us-east-1
                    Principal:'*',Resource:'arn:aws-cn:dynamodb:*:*:table/tab'     | aws-cn
                    Principal:'*',Resource:['@F','@T/index/*']                     | 111122223333
                    Principal:'*',Resource:['@F','@T']                             |
                    Principal:'*',Resource:['@T','@S']                             |
                    Principal:'*',Resource:'@T2'                                   | tab2
                    Principal:'*',Resource:'@S'                                    | stream
                    Principal:'*',Resource:'arn:aws:dynamodb:*:*:table/t?b/index/g*' |
                    Principal:'*',Resource:'arn:aws:dynamodb:*:*:table/${aws:SourceVpc}' | aws:SourceVpc
                    Principal:'*',NotResource:'@F'                                 |
                    Principal:{AWS:'111122223333'},Resource:'*'                    | 111122223333
                    Principal:{AWS:['@Iuser/ann','arn:aws:iam::123456789012:user/bob']},Resource:'*' | user/ann
                    Principal:{AWS:['@Iuser/ann','123456789012']},Resource:'*'     |
                    Principal:{AWS:'arn:aws:iam::123456789012:user/sales/ann'},Resource:'*' | sales/ann
                    Principal:{AWS:'arn:aws:iam::123456789012:user/region/eu'},Resource:'*' |
                    IF{StringEquals:{'aws:SourceVpc':'vpc-1'}}                     | aws:SourceVpc
                    IF{StringNotEquals:{'aws:SourceVpc':'vpc-1'}}                  |
                    IF{Bool:{'aws:MultiFactorAuthPresent':'false'}}                | MultiFactorAuthPresent
                    IF{BoolIfExists:{'aws:MultiFactorAuthPresent':'false'}}        |
                    IF{StringEquals:{'aws:RequestedRegion':'eu-west-1'}}           | aws:RequestedRegion
                    IF{StringNotEquals:{'aws:RequestedRegion':'us-east-1'}}        |
                    IF{StringEquals:{'aws:PrincipalAccount':'111122223333'}}       | aws:PrincipalAccount
                    IF{ArnLike:{'aws:PrincipalArn':'@Iuser/*'}}                    | 111122223333
                    IF{StringLike:{'aws:PrincipalArn':'*:user/ann'}}               |
                    IF{StringEquals:{'aws:PrincipalType':'FederatedUser'}}         | aws:PrincipalType
                    IF{StringEquals:{'aws:PrincipalType':'AssumedRole'}}           |
                    IF{StringLike:{'aws:userid':'AROAEXAMPLE0123456789:*'}}        | aws:userid
                    IF{NumericGreaterThan:{'aws:EpochTime':'soon'}}                | aws:EpochTime
                    IF{StringEquals:{'dynamodb:LeadingKeys':'${www.amazon.com:user_id}'}} | user_id
                    """)
    void rejectsADenyThatCannotApply(String members, String reason) {
        String statement =
                members.replace("IF", "Principal:'*',Resource:'*',Condition:")
                        .replace("@F", "arn:aws:dynamodb:us-east-1:111122223333:table/tab")
                        .replace("@I", "arn:aws:iam::111122223333:");
        String policy = table.policy("{Effect:'Deny',Action:'dynamodb:Scan'," + statement + "}");

        assertThat(table.asRoot("PutResourcePolicy", TABLE + ",Policy:" + policy))
                .contains(reason == null ? List.of("RevisionId") : List.of("cannot apply", reason));
    }

    @Test
    void rejectsADenyThatCannotApplyOnANewTableAndOnAStream() {
        String policy = table.policy("{Effect:'Deny',Principal:'*',Action:'*',Resource:'@T'}");

        assertThat(table.asRoot("PutResourcePolicy", "ResourceArn:'@S',Policy:" + policy))
                .contains("ValidationException", "cannot apply");
        assertThat(
                        table.asRoot(
                                "CreateTable",
                                "TableName:'tab2',BillingMode:'PAY_PER_REQUEST',KeySchema:[{AttributeName:'a',KeyType:'HASH'}],"
                                        + "AttributeDefinitions:[{AttributeName:'a',AttributeType:'S'}],ResourcePolicy:"
                                        + policy))
                .contains("ValidationException", "cannot apply");
    }

    @Test
    void rejectsATablesDenyThatAlsoNamesItsStream() {
        String put =
                TABLE
                        + ",Policy:"
                        + table.policy(
                                "{Effect:'Deny',Principal:{AWS:'arn:aws:iam::123456789012:user/ann'},Action:'dynamodb:*',Resource:['@T','@T/PART/*']}");

        assertThat(table.asRoot("PutResourcePolicy", put.replace("PART", "stream")))
                .contains("cannot apply", "attach the statement to the stream");
        assertThat(table.asRoot("PutResourcePolicy", put.replace("PART", "index")))
                .contains("RevisionId");
    }

    @Test
    void routerWithoutUsersRejectsAPolicy() {
        try (LocalEndpoint open = new LocalEndpoint()) {
            new IndexedTable(open).create("BillingMode:'PAY_PER_REQUEST'", "");

            assertThat(
                            open.call(
                                    "PutResourcePolicy",
                                    table.json(TABLE + ",Policy:" + forAnn("Deny"))))
                    .contains("ValidationException", "has no users");
        }
    }
}
