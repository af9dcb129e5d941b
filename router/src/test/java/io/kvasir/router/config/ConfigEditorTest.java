package io.kvasir.router.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.access.policy.Account;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConfigEditorTest {
    private static final String ADMIN =
"""
{"users": {"ann": {"keys": [{"id": "ann-1", "secret": "0123456789abcdef"}], "policies": {"p": %s}}}}
"""
                    .formatted(User.ADMIN_POLICY);

    private static void check(String after, String... localKeys) {
        new ConfigEditor(
                        null,
                        null,
                        Account.DEFAULT,
                        Set.of(localKeys),
                        new PrivateFiles(List.of(Path.of("data"))),
                        null)
                .check(ADMIN, after);
    }

    @Test
    void keepsTheLastAdministratorUnlessTheRouterHasALocalKey() {
        assertThatThrownBy(() -> check(UsersDocument.EMPTY))
                .hasMessageContaining("nobody could change the users");
        check(UsersDocument.EMPTY, "owner");
        check(ADMIN.replace("ann", "bob"));
    }

    @Test
    void rejectsARegionInWhichEveryAdministratorIsDenied() {
        String fence =
                """
                "fence": {"Statement": {"Effect": "Deny", "Action": "*", "Resource": "*",
                  "Condition": {"StringNotEquals": {"aws:RequestedRegion": ["us-east-1", "us-east-2"]}}}}, "p":
                """;
        Users users = Users.parse(ADMIN.replace("\"p\":", fence));

        assertThatThrownBy(() -> rename(users, "eu-west-1"))
                .hasMessageContainingAll("eu-west-1", "nobody could change the users");
        rename(users, "us-east-2");
        rename(Users.parse(UsersDocument.EMPTY), "eu-west-1");
    }

    @Test
    void acceptsUsersThatAreRestoredForAnotherAccount() {
        String fence =
                """
                "fence": {"Statement": {"Effect": "Deny", "Action": "*", "Resource": "*",
                  "Condition": {"StringNotEquals": {"aws:PrincipalAccount": "111122223333"}}}}, "p":
                """;

        check(ADMIN.replace("\"p\":", fence));
    }

    private static void rename(Users users, String region) {
        ConfigEditor.requireAdministratorKept(
                users, Account.DEFAULT, new Account(region, Account.DEFAULT.id()));
    }

    @Test
    void rejectsALocalKey() {
        assertThatThrownBy(() -> check(ADMIN, "ann-1"))
                .hasMessageContaining("dynamodb-credentials");
    }

    @Test
    void rejectsAnIssuerThatWouldReceiveAPrivateFile() {
        String file =
                """
                {"users": {}, "issuers": {"i": {"url": "https://id.example", "tokenFile": "%s/token"}}}
                """;
        assertThatThrownBy(() -> check(file.formatted("data"), "owner"))
                .hasMessageContaining("private to the router");
        check(file.formatted("elsewhere"), "owner");
    }

    @Test
    void rejectsUsersThatExceedALogEntry() {
        assertThatThrownBy(() ->
                        check(ADMIN.replace("ann-1", "a".repeat(ConfigEditor.USERS_BYTES_MAX))))
                .hasMessageContaining("at most 1000000");
    }

    @Test
    void aRestoreThatLeavesNoAdministratorKeepsOnlyTheCallersKey() {
        var editor =
                new ConfigEditor(null, null, Account.DEFAULT, Set.of(), PrivateFiles.NONE, null);
        String present =
                ADMIN.replace("}],", "}, {\"id\": \"ann-2\", \"secret\": \"fedcba9876543210\"}],");
        String withheld = ADMIN.replaceFirst("\\[\\{.*?}]", "[]");
        for (String restored : List.of(withheld, withheld.replace("ann", "bob"))) {
            String kept = editor.keepingCaller(present, restored, "ann-2");

            editor.check(present, kept);
            assertThat(Users.parse(kept).secrets()).containsOnlyKeys("ann-2");
        }
        String complete = ADMIN.replace("ann", "bob");
        assertThat(editor.keepingCaller(present, complete, "ann-2")).isEqualTo(complete);
    }
}
