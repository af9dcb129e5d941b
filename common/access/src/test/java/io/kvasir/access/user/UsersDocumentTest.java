package io.kvasir.access.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UsersDocumentTest {
    private static final String FILE =
"""
{"users": {"ann": {"keys": [{"id": "ann-1", "secret": "TOP-of-ann-0123456789"}]},
           "bob": {"keys": [{"id": "bob-1", "secret": "TOP-of-bob-0123456789"}]}},
 "sessionKeys": %s,
 "issuers": {"staff": {"url": "https://login.example"}},
 "roles": {"guest": {"users": "ann"}},
 "console": {"issuer": "staff", "clientId": "c", "clientSecret": "TOP-of-console", "url": "https://console.example"}}
""";
    private static final String SESSION_KEY = "\"TOP-of-sessions-01234567890123456789\"";

    private final UsersDocument document =
            new UsersDocument(stored(7, FILE.formatted(SESSION_KEY)));

    private static ConfigDocument stored(long version, String text) {
        return ConfigDocument.newBuilder().setVersion(version).setText(text).build();
    }

    @ParameterizedTest
    @ValueSource(strings = {SESSION_KEY, "[" + SESSION_KEY + "]"})
    void hidesAndRestoresEverySecret(String sessionKeys) {
        String file = FILE.formatted(sessionKeys);
        UsersDocument first = new UsersDocument(stored(1, file));

        assertThat(first.redacted()).doesNotContain("TOP");
        assertThat(first.restored(first.redacted()))
                .isEqualTo(UsersDocument.parse(file).toString());
    }

    @ParameterizedTest
    @CsvSource({
        "version-7, version-6",
        "number-3, number-0",
        "ann-1, eve-1",
        "login.example, other.example"
    })
    void rejectsPlaceholdersOfAnotherVersionOrPlace(String from, String to) {
        assertThatThrownBy(() -> document.restored(document.redacted().replace(from, to)))
                .hasMessageContaining("export them again");
    }

    @Test
    void describesChangesWithoutSecrets() {
        String next =
                FILE.formatted(SESSION_KEY)
                        .replace("bob", "eve")
                        .replace("of-sessions", "other-sessions");

        Map<String, String> changes = document.changesTo(next);

        assertThat(changes)
                .containsOnlyKeys("users/bob", "users/eve", "sessionKeys")
                .containsEntry("users/bob", "removed");
        assertThat(changes.toString()).contains("eve-1").doesNotContain("TOP");
    }

    @Test
    void addsAFileOnlyIfNothingIsOverwritten() {
        ObjectNode target = UsersDocument.parse(document.redacted());

        assertThat(
                        UsersDocument.addAll(
                                target,
                                UsersDocument.parse("{\"users\": {\"cy\": {}, \"bob\": {}}}")))
                .containsExactly("users/bob");
        assertThat(UsersDocument.addAll(target, UsersDocument.parse("{\"users\": {\"di\": {}}}")))
                .isEmpty();
        assertThat(Users.parse(target.toString()).all())
                .extracting(User::name)
                .containsExactly("ann", "bob", "di");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"groups\": {}",
                "\"issuers\": {\"i\": {\"url\": \"https://login.example\", \"tokenFile\": \"\\u0000\"}}"
            })
    void anUnreadableVersionDeniesEverybody(String member) {
        ClusterUsers users = new ClusterUsers();
        assertThat(users.update(stored(1, FILE.formatted(SESSION_KEY))).getProblem()).isEmpty();
        assertThat(users.current().secrets()).hasSize(2);

        assertThat(users.update(stored(2, "{\"users\": {}, " + member + "}")).getProblem())
                .contains("denies all");
        assertThat(users.current().secrets()).isEmpty();
    }

    @Test
    void anExportIsNoUsersFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("users.json"), document.redacted());

        assertThatThrownBy(() -> UsersFile.watch(file, new SimpleMeterRegistry()).close())
                .hasMessageContaining("placeholders");
    }
}
