package io.kvasir.access.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.nimbusds.jwt.JWTClaimsSet;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.user.Users;
import io.kvasir.model.error.InvalidArgumentException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsTest {
    private static final Instant NOW = Instant.parse("2030-06-15T12:00:00Z");
    private static final String KEY = "0123456789abcdef0123456789abcdef";
    private static final String FILE =
            """
            {"users": {"ops": {"keys": [{"id": "ops-key", "secret": "sixteen-characters"}]},
                       "app": {"keys": [{"id": "app-key", "secret": "sixteen-characters"}]}},
             "sessionKeys": ["%s"],
             "issuers": {"pods": {"url": "https://issuer.example"}},
             "roles": {"shop": {"issuer": "pods", "audience": "kvasir", "subject": "shop:*",
               "claims": {"groups": "sales"}, "users": "ops", "maxSessionSeconds": 7200,
               "policies": {"p": {"Statement": {"Effect": "Allow", "Action": "dynamodb:Scan", "Resource": "*"}}}}}}
            """
                    .formatted(KEY);
    private static final Map<String, List<String>> CLAIMS =
            Map.of(
                    "iss", List.of("https://issuer.example"),
                    "aud", List.of("other", "kvasir"),
                    "sub", List.of("shop:web"),
                    "groups", List.of("staff", "sales"));
    private static final Sessions.Request SHOP =
            new Sessions.Request("shop", "ops", Optional.empty());

    private final RandomGenerator random = new SplittableRandom(1);
    private final Sessions sessions = Users.parse(FILE).sessions();
    private final SessionCredentials pod =
            sessions.forToken(SHOP, CLAIMS, NOW, random).credentials();

    /// The sessions of another server, whose file differs in one place.
    private static Sessions edited(String from, String to) {
        assertThat(FILE).contains(from);
        return Users.parse(FILE.replace(from, to)).sessions();
    }

    private static void rejects(ThrowingCallable call, String message) {
        assertThatExceptionOfType(TokenException.class)
                .isThrownBy(call)
                .withMessageContaining(message);
    }

    private static boolean allows(Identity identity, String action, Optional<Policy> policy) {
        var request =
                AccessRequest.builder(
                        Account.DEFAULT, "dynamodb:" + action, Account.DEFAULT.tableArn("T"), NOW);
        return Decision.of(identity, request.build(), policy).isAllowed();
    }

    @Test
    void jobFollowsTheRoleWithoutHoldingACredential() {
        String claims = sessions.authenticate(pod, NOW).claims();
        assertThat(claims)
                .doesNotContain(
                        pod.secret(), pod.token().substring(pod.token().lastIndexOf('.') + 1));
        assertThat(allows(sessions.resume(pod.accessKeyId(), claims), "Scan", Optional.empty()))
                .isTrue();
        assertThat(
                        allows(
                                edited("Scan", "Query").resume(pod.accessKeyId(), claims),
                                "Scan",
                                Optional.empty()))
                .isFalse();
        rejects(() -> edited("sales", "other").resume(pod.accessKeyId(), claims), "revoked");
    }

    @Test
    void anotherServerAppliesItsCurrentPolicies() {
        Identity identity = edited("Scan", "Query").authenticate(pod, NOW).identity();
        assertThat(allows(identity, "Query", Optional.empty())).isTrue();
        assertThat(allows(identity, "Scan", Optional.empty())).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    arn:aws:iam::123456789012:role/shop              | aws:PrincipalArn | arn:aws:iam::123456789012:role/shop | true
                    arn:aws:sts::123456789012:assumed-role/shop/ops  | aws:PrincipalArn | * | true
                    arn:aws:iam::123456789012:user/shop              | aws:PrincipalArn | * | false
                    arn:aws:iam::123456789012:user/ops               | aws:PrincipalArn | * | false
                    *                                                | aws:username     | * | false
                    """)
    void resourcePoliciesSeeARoleAndNoUser(
            String principal, String key, String value, boolean isAllowed) {
        Policy policy =
                Policy.parseResource(
                        """
                        {"Statement": {"Effect": "Allow", "Principal": {"AWS": "%s"}, "Action": "*",
                          "Resource": "*", "Condition": {"StringLike": {"%s": "%s"}}}}
                        """
                                .formatted(principal, key, value));
        Identity identity = sessions.authenticate(pod, NOW).identity();
        assertThat(allows(identity, "PutItem", Optional.of(policy))).isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({
        "iss, https://other.example",
        "aud, kvasir2",
        "sub, mail:shop:web",
        "groups, staff"
    })
    void everyConditionMustHold(String claim, String value) {
        Map<String, List<String>> claims = new HashMap<>(CLAIMS);
        claims.put(claim, List.of(value));
        rejects(() -> sessions.forToken(SHOP, claims, NOW, random), "does not trust");
        claims.remove(claim);
        rejects(() -> sessions.forToken(SHOP, claims, NOW, random), "does not trust");
    }

    @ParameterizedTest
    @CsvSource({
        "shop\":, mail\":",
        "shop:*, shop:batch",
        "sales, support",
        "issuer.example, new.example"
    })
    void removingTheRoleOrItsTrustRevokesSessions(String from, String to) {
        rejects(() -> edited(from, to).authenticate(pod, NOW), "revoked");
        edited("\"shop:*\"", "[\"mail:*\", \"shop:web\"]").authenticate(pod, NOW);
    }

    private SessionCredentials start(String claim, List<String> values) {
        Map<String, List<String>> claims = new HashMap<>(CLAIMS);
        claims.put("email", List.of("ada@example.com"));
        claims.put(claim, values);
        return sessions.forToken(SHOP, claims, NOW, random).credentials();
    }

    private static Sessions requiring(String claim, String pattern) {
        return edited("\"groups\": \"sales\"", "\"%s\": \"%s\"".formatted(claim, pattern));
    }

    @Test
    void aNewConditionRevokesOnlyTheSessionsWhoseTokensFailIt() {
        SessionCredentials session = start("level", List.of("3"));
        edited("\"kvasir\"", "\"other\"").authenticate(session, NOW);
        requiring("groups", "staff").authenticate(session, NOW);
        requiring("email", "*@example.com").authenticate(session, NOW);
        requiring("level", "3").authenticate(session, NOW);
        rejects(() -> requiring("level", "4").authenticate(session, NOW), "revoked");
        rejects(() -> requiring("team", "*").authenticate(session, NOW), "revoked");
    }

    @Test
    void aSessionRemembersEachOf200GroupsAndFitsACookie() {
        List<String> groups = groups(200);
        SessionCredentials session = start("groups", groups);
        assertThat(session.encoded()).hasSizeLessThan(4_000);
        groups.forEach(group -> requiring("groups", group).authenticate(session, NOW));
        requiring("email", "*@example.com").authenticate(session, NOW);
        rejects(() -> requiring("groups", "admins").authenticate(session, NOW), "revoked");
        rejects(() -> requiring("teams", groups.get(7)).authenticate(session, NOW), "revoked");
    }

    @Test
    void claimsOfAnySizeLeaveRoomForASession() {
        sessions.authenticate(start("groups", groups(2_000)), NOW);
        for (int chars = 400; chars < 700; chars++) {
            String value = "\u20ac\n".repeat(chars / 2) + "a".repeat(chars % 7);
            sessions.authenticate(start("note", List.of(value)), NOW);
        }
    }

    private List<String> groups(int count) {
        return Stream.concat(
                        Stream.generate(() -> new UUID(random.nextLong(), random.nextLong()))
                                .limit(count - 1)
                                .map(UUID::toString),
                        Stream.of("sales"))
                .toList();
    }

    /// 0.3.0 wrote and reads only `claims`, with the values that the role matches.
    @Test
    void sessionsWorkAtServersOfTheLastReleaseAndFromThem() throws ParseException {
        SessionKey key = new SessionKey(KEY);
        JWTClaimsSet large = key.verify(start("groups", groups(2_000)).token()).orElseThrow();
        Map<String, Object> matched = new HashMap<>(CLAIMS);
        matched.putAll(Map.of("aud", List.of("kvasir"), "groups", List.of("sales")));
        assertThat(large.getJSONObjectClaim("claims"))
                .containsEntry("groups", List.of("sales"))
                .containsKeys("iss", "aud", "sub");

        JWTClaimsSet released =
                JWTClaimsSet.parse(
                        Map.of(
                                "claims",
                                matched,
                                "role",
                                "shop",
                                "sub",
                                "web",
                                "jti",
                                pod.accessKeyId(),
                                "iat",
                                NOW.getEpochSecond(),
                                "exp",
                                NOW.getEpochSecond() + 1));
        assertThat(sessions.resolve(pod.accessKeyId(), key.sign(released), NOW).identity().name())
                .isEqualTo("shop/web");
    }

    @Test
    void aUsersSessionEndsWithItsKey() {
        SessionCredentials own = sessions.forKey(SHOP, "ops-key", NOW, random).credentials();
        sessions.authenticate(own, NOW);
        rejects(() -> edited("ops-key", "new-key").authenticate(own, NOW), "revoked");
        rejects(() -> edited("sixteen-", "another-").authenticate(own, NOW), "revoked");
        rejects(() -> edited(": \"ops\"", ": \"app\"").authenticate(own, NOW), "revoked");
        rejects(() -> sessions.forKey(SHOP, "app-key", NOW, random), "does not trust");
        rejects(() -> sessions.forKey(SHOP, own.accessKeyId(), NOW, random), "does not trust");
    }

    @Test
    void sessionsExpireAndDoNotComeFromTheFuture() {
        sessions.authenticate(pod, NOW.plusSeconds(3599));
        sessions.authenticate(pod, NOW.minusSeconds(300));
        rejects(() -> sessions.authenticate(pod, NOW.plusSeconds(3600)), "expired");
        rejects(() -> sessions.authenticate(pod, NOW.minusSeconds(301)), "clocks");
        var tooLong = new Sessions.Request("shop", "web", Optional.of(Duration.ofSeconds(7201)));
        assertThatExceptionOfType(InvalidArgumentException.class)
                .isThrownBy(() -> sessions.forToken(tooLong, CLAIMS, NOW, random))
                .withMessageContaining("1 to 7200");
    }

    @Test
    void partsOfDifferentSessionsDoNotCombine() {
        SessionCredentials other = sessions.forKey(SHOP, "ops-key", NOW, random).credentials();
        String unsigned = pod.token().substring(0, pod.token().lastIndexOf('.') + 1);
        String signature = other.token().substring(other.token().lastIndexOf('.') + 1);
        for (Sessions server : List.of(sessions, Users.parse(FILE).sessions())) {
            for (String token : List.of(other.token(), "", unsigned, unsigned + signature)) {
                rejects(() -> server.resolve(pod.accessKeyId(), token, NOW), "invalid");
            }
            var wrongSecret =
                    new SessionCredentials(pod.accessKeyId(), other.secret(), pod.token());
            rejects(() -> server.authenticate(wrongSecret, NOW), "invalid");
        }
    }

    @Test
    void sessionKeysRotate() {
        String next = "z".repeat(32);
        SessionCredentials signed =
                edited(KEY, next + "\", \"" + KEY)
                        .forToken(SHOP, CLAIMS, NOW, random)
                        .credentials();
        edited(KEY, KEY + "\", \"" + next).authenticate(signed, NOW);
        edited(KEY, next + "\", \"" + KEY).authenticate(pod, NOW);
        edited(KEY, next).authenticate(signed, NOW);
        rejects(() -> edited(KEY, next).authenticate(pod, NOW), "invalid");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "sessionKeys": ["0123456789abcdef0123456789abcdef"], | '' | roles need sessionKeys
                    0123456789abcdef" | " | 32 to 256
                    "audience": "kvasir", | '' | role shop: audience must have
                    "subject": "shop:*", | '' | role shop: subject must have
                    "issuer": "pods", | '' | role shop: issuer must be
                    "issuer": "pods" | "issuer": "pod" | not one of the issuers [pods]
                    "subject" | "subjects" | unsupported member 'subjects'
                    https://issuer | http://issuer | must be an https URL
                    "issuers": { | "issuers": {"b": {"url": "https://issuer.example"}, | another issuer
                    7200 | 43201 | from 1 to 43200
                    "roles" | "console": {"issuer": "pods", "url": "https://c.example"}, "roles" | console: clientId
                    """)
    void rejectsIncompleteConfiguration(String from, String to, String message) {
        assertThatExceptionOfType(InvalidArgumentException.class)
                .isThrownBy(() -> edited(from, to))
                .withMessageContaining(message)
                .withMessageNotContaining("0123456789abcdef");
    }
}
