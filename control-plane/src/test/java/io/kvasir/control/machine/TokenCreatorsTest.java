package io.kvasir.control.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.role.Session;
import io.kvasir.access.role.Sessions;
import io.kvasir.access.user.Users;
import io.kvasir.control.state.Registry;
import io.kvasir.proto.v1.JoinTokenStatus;
import io.kvasir.proto.v1.TokenCreator;
import io.kvasir.runtime.tls.PinnedKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenCreatorsTest {
    private static final Instant NOW = Instant.parse("2030-06-15T12:00:00Z");
    private static final String FILE =
            """
            {"users": {"ann": {"keys": [{"id": "ann-1", "secret": "sixteen-characters"}],
                "policies": {"p": {"Statement": {"Effect": "Allow", "Action": "kvasir:Create*", "Resource": "*",
                  "Condition": {"IpAddress": {"aws:SourceIp": "10.0.0.0/8"}, "StringLike": {"aws:PrincipalTag/team": "db*"},
                    "StringEquals": {"aws:PrincipalAccount": "111122223333"},
                    "DateLessThan": {"aws:CurrentTime": "2030-06-15T13:30:00Z"}}}}},
                "tags": {"team": "dba"}},
              "anonymous": {"policies": {"p": {"Statement": {"Effect": "Allow", "Action": "kvasir:*Token", "Resource": "*"}}}}},
             "sessionKeys": ["0123456789abcdef0123456789abcdef"],
             "roles": {"ops": {"users": ["ann"],
               "policies": {"p": {"Statement": {"Effect": "Allow", "Action": "kvasir:*", "Resource": "*"}}}}}}
            """;

    private final Users users = Users.parse(FILE);
    private final Registry registry = withTokens();

    private Registry withTokens() {
        Session session =
                users.sessions()
                        .forKey(
                                new Sessions.Request("ops", "night", Optional.empty()),
                                "ann-1",
                                NOW,
                                new SplittableRandom(1));
        Registry all =
                JoinTokens.adding(Registry.NONE, users, new byte[0], 7200, Optional.empty(), NOW);
        for (TokenCreator.Builder each :
                List.of(
                        creator("local", "owner-1").setLocal(true),
                        creator("anonymous", ""),
                        ann("key")
                                .setContext(
                                        TokenCreator.Context.newBuilder()
                                                .setAddress("10.1.1.1")
                                                .setAccount("111122223333")),
                        creator("session", session.credentials().accessKeyId())
                                .setSessionClaims(session.claims())
                                .setSessionExpiresMs(session.expiry().toEpochMilli()))) {
            byte[] secret = each.getUser().getBytes(UTF_8);
            all = JoinTokens.adding(all, users, secret, 7200, Optional.of(each.build()), NOW);
        }
        return all;
    }

    private static TokenCreator.Builder ann(String label) {
        return creator(label, "ann-1")
                .setSecretHash(PinnedKeys.fingerprint("sixteen-characters".getBytes(UTF_8)));
    }

    private static TokenCreator.Builder creator(String label, String key) {
        return TokenCreator.newBuilder().setUser(label).setAccessKeyId(key);
    }

    /// The token without a creator is listed as `old`.
    private String valid(String file, Instant now) {
        return JoinTokens.list(registry, Users.parse(file), now).stream()
                .map(JoinTokenStatus::getUser)
                .map(user -> user.isEmpty() ? "old" : user)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "nothing, nothing, old local anonymous key session",
        "ann-1, ann-2, old local anonymous",
        "sixteen-, another-new-, old local anonymous",
        "'[\"ann\"]', '[\"bob\"]', old local anonymous key",
        "0123456789abcdef, fedcba9876543210, old local anonymous key",
        "anonymous, bob, old local key session",
        "kvasir:Create*, dynamodb:*, old local anonymous session",
        "10.0.0.0/8, 192.0.2.0/24, old local anonymous session",
        "dba, sales, old local anonymous session",
        "'kvasir:*\"', 'dynamodb:*\"', old local anonymous key",
        "kvasir:*Token, kvasir:ViewConsole, old local key session"
    })
    void endsWithItsCreator(String from, String to, String remaining) {
        assertThat(valid(FILE.replace(from, to), NOW)).isEqualTo(remaining);
    }

    @Test
    void expiresWithItsSession() {
        assertThat(valid(FILE, NOW.plusSeconds(3600))).isEqualTo("old local anonymous key");
    }

    @Test
    void endsWithATemporaryPermission() {
        assertThat(valid(FILE, NOW.plusSeconds(5400))).isEqualTo("old local anonymous");
    }

    /// Its creator has no context, as below level 12, so conditions on that do not end it.
    @ParameterizedTest
    @CsvSource({"nothing, nothing, secret", "kvasir:Create*, dynamodb:*, ''", "ann-1, ann-2, ''"})
    void theJoinSecretEndsLikeAToken(String from, String to, String remaining) {
        Registry listed =
                registry.changed(next ->
                        next.getMembersBuilder()
                                .getListedBuilder()
                                .setSecret("secret")
                                .setCreator(ann("ann")));

        Registry rest =
                TokenCreators.withoutEnded(listed, Users.parse(FILE.replace(from, to)), NOW);

        assertThat(rest.members().getListed().getSecret()).isEqualTo(remaining);
    }
}
