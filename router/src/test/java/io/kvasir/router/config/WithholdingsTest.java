package io.kvasir.router.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.policy.Account;
import io.kvasir.access.user.Users;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WithholdingsTest {
    /// A user with one action, and a key for each word.
    private static String user(String name, String action, String keys) {
        return """
        '%s':{'keys':[%s],'policies':{'p':{'Version':'2012-10-17','Statement':[{'Effect':'Allow','Action':'%s','Resource':'*',
          'Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}}}]}}}
        """
                .formatted(
                        name,
                        Stream.of(keys.split(" "))
                                .map(key -> "{'id':'%s','secret':%s}".formatted(key, secret(key)))
                                .collect(Collectors.joining(",")),
                        action);
    }

    private static String secret(String word) {
        return "'" + word.repeat(12) + "'";
    }

    private static String file(String users, String rest) {
        return ("{'users':{" + users + "}" + rest + "}").replace('\'', '"');
    }

    @ParameterizedTest
    @CsvSource({
        "*, old, *, new, true",
        "kvasir:ChangeBackupSetup, old two, kvasir:ChangeBackupSetup, new, true",
        "kvasir:ChangeSettings, old, kvasir:ChangeSettings, new, true",
        "*, old, dynamodb:*, old, true",
        "*, old, *, old new, false",
        "*, old new, *, new, false",
        "dynamodb:*, old, dynamodb:*, new, false",
        "dynamodb:*, old, *, new, false"
    })
    void beginsWhenNoKeyOfAnAdministratorStillAdministers(
            String action, String keys, String nextAction, String nextKeys, boolean begins) {
        assertThat(
                        Withholdings.endsAdministrator(
                                file(user("ops", action, keys), ""),
                                file(user("ops", nextAction, nextKeys), ""),
                                Account.DEFAULT))
                .isEqualTo(begins);
    }

    @Test
    void beginsWithARemovalOrANewSecretUnderTheSameId() {
        String before = file(user("ops", "*", "old"), "");
        assertThat(List.of(file("", ""), before.replace("oldold", "newnew")))
                .allMatch(after -> Withholdings.endsAdministrator(before, after, Account.DEFAULT));
        assertThat(Withholdings.endsAdministrator("", before, Account.DEFAULT)).isFalse();
    }

    @Test
    void aCopyHasTheRemovalsButNoNewSecretOfAnyKind() {
        String rest =
                ",'sessionKeys':[%s],'issuers':{'i':{'url':'https://id.example'}},'console':{'issuer':'i','clientId':'c','url':'https://c.example','clientSecret':%<s}";
        String shop = user("shop", "dynamodb:*", "kept");
        ConfigDocument before =
                ConfigDocument.newBuilder()
                        .setVersion(1)
                        .setText(
                                file(
                                        shop + "," + user("ops", "*", "old"),
                                        rest.formatted(secret("old-session"))))
                        .build();
        ConfigDocument.Builder after =
                before.toBuilder()
                        .setWithholding(Withholdings.begun(before))
                        .setText(
                                file(
                                        shop + "," + user("ops", "*", "new"),
                                        rest.formatted(secret("new-session"))));
        // A second administrator goes before the archive is confirmed.
        after.setWithholding(Withholdings.begun(after.build()));
        ConfigDocument copy = Withholdings.archivable(after.build());
        assertThat(copy.getText()).doesNotContain("new", "old");

        var store =
                new BackupStore(
                        new MemoryObjectStore(), ArchiveKeys.of(List.of(ArchiveKeys.generate())));
        ConfigCopies.write(store, 0, ClusterConfig.newBuilder().setUsers(copy).build());
        Users restored =
                Users.parse(ConfigCopies.newest(store, 0).orElseThrow().getUsers().getText());
        assertThat(restored.secrets()).containsOnlyKeys("kept");
        assertThat(restored.named("ops")).isPresent();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'Action':'*'      | 'Action':'dynamodb:*'           | true
                    ['ann','bob']     | ['ann']                         | true
                    ['red','blue']    | ['red']                         | true
                    'claims':{        | 'claims':{'site':'a',           | true
                    id.example        | other.example                   | true
                    'users':['shop']  | 'users':['till']                | true
                    oldold            | newnew                          | true
                    'sessionKeys':['a | 'sessionKeys':['b               | true
                    ['ann','bob']     | ['ann','bob','cy']              | false
                    ['red','blue']    | ['red','blue','green']          | false
                    'sessionKeys':[   | 'sessionKeys':['cccccccccccccccccccccccccccccccc', | false
                    """)
    void beginsWhenSomebodyLosesAnAdministratorsRole(String old, String next, boolean begins) {
        String before =
                file(
                        user("shop", "dynamodb:*", "old")
                                + ","
                                + user("till", "dynamodb:*", "till"),
                        """
                        ,'sessionKeys':['aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa'],'issuers':{'i':{'url':'https://id.example'}},
                        'roles':{'r':{'issuer':'i','audience':'k','subject':['ann','bob'],'claims':{'team':['red','blue']},
                        'users':['shop'],'policies':{'p':{'Statement':{'Effect':'Allow','Action':'*','Resource':'*'}}}}}
                        """);
        String after = before.replace(old.replace('\'', '"'), next.replace('\'', '"'));
        UnaryOperator<String> demoted =
                text -> text.replace("\"Action\":\"*\"", "\"Action\":\"dynamodb:*\"");

        assertThat(after).isNotEqualTo(before);
        assertThat(Withholdings.endsAdministrator(before, after, Account.DEFAULT))
                .isEqualTo(begins);
        assertThat(
                        Withholdings.endsAdministrator(
                                demoted.apply(before), demoted.apply(after), Account.DEFAULT))
                .isFalse();
    }

    @Test
    void anEarlierVersionCompletesACopyWithTheSecretsThatAreStillValid() {
        ConfigDocument before =
                ConfigDocument.newBuilder().setText(file(user("ops", "*", "old"), "")).build();
        String session = ",'sessionKeys':[%s]".formatted(secret("session"));
        ConfigDocument survivor =
                before.toBuilder()
                        .setWithholding(Withholdings.begun(before))
                        .setText(file(user("ops", "*", "kept removed replaced"), session))
                        .build();
        ConfigDocument newest =
                survivor.toBuilder()
                        .setText(
                                file(user("ops", "*", "kept replaced"), session)
                                        .replace("replacedreplaced", "another"))
                        .build();
        ConfigDocument copy = Withholdings.archivable(newest);

        ConfigDocument completed = Withholdings.completed(copy, survivor);

        assertThat(copy.getWithholding().getKey()).isEmpty();
        assertThat(completed.getText())
                .contains("keptkept", "sessionsession")
                .doesNotContain("removed", "replaced");
        assertThat(completed.getWithholding().getWithheldCount()).isOne();
        assertThat(Withholdings.archivable(completed).getText())
                .doesNotContain("kept", "sessionsession");
    }
}
