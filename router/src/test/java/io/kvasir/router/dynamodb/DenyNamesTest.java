package io.kvasir.router.dynamodb;

import static io.kvasir.router.dynamodb.GuardedTable.DENIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.policy.Account;
import io.kvasir.router.access.DenyReview;
import io.kvasir.router.access.OtherRegions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of a router in `us-east-1` whose tables also have ARNs in `eu-west-1`. In statements, `@E`
/// is that ARN of the table.
class DenyNamesTest {
    private static final String EVERYTHING = "{Effect:'Allow',Action:'*',Resource:'*'}";

    private GuardedTable table;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.WRITES);
    }

    @AfterEach
    void stop() {
        table.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Deny  | Resource:'@E'    | true
                    Deny  | Resource:'@E2'   | false
                    Deny  | NotResource:'@T' | false
                    Deny  | NotResource:'@E' | true
                    Allow | NotResource:'@E' | true
                    Allow | Resource:'@E'    | true
                    Deny  | IF{StringEquals:{'aws:RequestedRegion':'eu-west-1'}}    | false
                    Deny  | IF{StringNotEquals:{'aws:RequestedRegion':'us-east-1'}} | false
                    """)
    void aStretchedClusterWithholdsATableInAllRegions(
            String effect, String members, boolean isDenied) {
        table.control()
                .setOtherRegions(
                        new OtherRegions(
                                () -> List.of("eu-west-1", "us-east-1"),
                                List.of(),
                                (_, _, _) -> Optional.empty()));

        assertThat(denies(effect, members)).isEqualTo(isDenied);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Deny  | Resource:'@E'    | true
                    Deny  | Resource:'@T'    | true
                    Deny  | NotResource:'@E' | false
                    Deny  | NotResource:'@T' | false
                    Allow | NotResource:'@E' | true
                    Allow | Resource:'@E'    | true
                    Deny  | IF{StringEquals:{'aws:RequestedRegion':'eu-west-1'}}        | true
                    Deny  | IF{StringNotEquals:{'aws:RequestedRegion':'eu-west-1'}}     | false
                    Deny  | IF{StringNotEquals:{'aws:RequestedRegion':'us-east-1'}}     | false
                    Deny  | IF{StringNotEquals:{'aws:RequestedRegion':'ap-south-1'}}    | true
                    Allow | IF{ArnNotEquals:{'aws:PrincipalArn':'arn:aws:iam::111122223333:user/ann'}} | true
                    Allow | IF{ArnNotEquals:{'aws:PrincipalArn':'arn:aws:iam::111122223333:user/bob'}} | false
                    Deny  | IF{StringNotEquals:{'aws:PrincipalAccount':'111122223333'}} | false
                    Deny  | IF{ArnEquals:{'aws:PrincipalArn':'arn:aws:iam::111122223333:user/ann'}} | true
                    Deny  | Resource:'@E',Condition:{ArnNotEquals:{'aws:PrincipalArn':'arn:aws:iam::111122223333:user/bob'}} | true
                    """)
    void aRenamedRouterHasBothNamesUntilItRestarts(
            String effect, String members, boolean isDenied) {
        table.control().setClusterAccount(new Account("eu-west-1", "111122223333"));

        assertThat(denies(effect, members)).isEqualTo(isDenied);
    }

    private boolean denies(String effect, String members) {
        String statement =
                "{Effect:'%s',Action:'*',%s}"
                        .formatted(
                                effect,
                                members.replace("IF", "Resource:'*',Condition:")
                                        .replace("@E", "arn:aws:dynamodb:eu-west-1:*:table/tab"));
        table.grant(effect.equals("Deny") ? EVERYTHING + "," + statement : statement);
        return table.asAnn("GetItem", "TableName:'tab',Key:@K").contains(DENIED);
    }

    @Test
    void rejectsAFenceThatLocksOutTheLastAdministrator() {
        DenyReview review = DenyReview.of(table.controlWithoutRoot()).orElseThrow();
        String fence =
                EVERYTHING
                        + ",{Effect:'Deny',Action:'*',Resource:'*',Condition:{StringNotEquals:{'aws:RequestedRegion':'%s'}}}";

        review.checkUsers(table.users(EVERYTHING), table.users(fence.formatted("us-east-1")));
        assertThatThrownBy(() ->
                        review.checkUsers(
                                table.users(EVERYTHING), table.users(fence.formatted("eu-west-1"))))
                .hasMessageContaining("nobody could change the users");
    }
}
