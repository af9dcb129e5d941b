package io.kvasir.access.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.access.oidc.TokenException.Reason;
import io.kvasir.testkit.TestIssuer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityTokensTest {
    private static final Instant NOW = Instant.parse("2020-06-15T12:00:00Z");
    private static final String POD = "'sub':'pod','aud':'kvasir'";

    @AutoClose private final TestIssuer server;
    private IdentityTokens tokens = new IdentityTokens();
    private Issuer issuer;

    IdentityTokensTest() throws IOException {
        server = new TestIssuer();
        issuer = new Issuer(server.url(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private Map<String, List<String>> verify(String token) {
        return tokens.verify(token, List.of(issuer), NOW);
    }

    private void rejects(String token, Reason reason, String message) {
        assertThatExceptionOfType(TokenException.class)
                .isThrownBy(() -> verify(token))
                .withMessageContaining(message)
                .satisfies(e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void returnsClaimsAsTextAndCachesKeys() {
        String token = server.token(NOW, POD + ",'groups':['a',null,'b'],'ok':true,'none':null");
        verify(token);
        assertThat(verify(token + "\n"))
                .containsEntry("iss", List.of(server.url()))
                .containsEntry("aud", List.of("kvasir"))
                .containsEntry("groups", List.of("a", "b"))
                .containsEntry("ok", List.of("true"));
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void toleratesAMinuteOfClockSkewAndNamesTheTimeBeyondIt() {
        verify(server.token(NOW.minusSeconds(660), POD));
        verify(server.token(NOW.plusSeconds(60), POD));
        rejects(server.token(NOW.minusSeconds(661), POD), Reason.EXPIRED, "time is " + NOW);
        rejects(server.token(NOW.plusSeconds(61), POD), Reason.INVALID, "time is " + NOW);
        String later = POD + ",'nbf':" + NOW.plusSeconds(61).getEpochSecond();
        rejects(server.token(NOW, later), Reason.INVALID, "valid from");
    }

    @Test
    void rejectsUnsignedAlteredAndIncompleteTokens() {
        String[] parts = server.token(NOW, POD).split("\\.", -1);
        String other = server.token(NOW, "'sub':'admin'").split("\\.", -1)[1];
        String none = TestIssuer.encode("{'alg':'none'}");
        String symmetric = TestIssuer.encode("{'alg':'HS256','kid':'1'}");
        for (String token :
                List.of(
                        "",
                        "a.b.c",
                        TestIssuer.encode("null") + ".e30.AA",
                        none + "." + parts[1] + ".",
                        none + "." + parts[1] + "." + parts[2],
                        symmetric + "." + parts[1] + "." + parts[2],
                        parts[0] + "." + parts[1] + ".",
                        parts[0] + "." + other + "." + parts[2],
                        server.token(NOW, "'aud':'kvasir'"),
                        server.sign("{'iss':'" + server.url() + "'," + POD + "}"))) {
            rejects(token, Reason.INVALID, "the identity token is invalid");
        }
        rejects("a".repeat(20_001), Reason.INVALID, "the limit is 20000");
    }

    @Test
    void acceptsTheStandardTypesButNoTokenForAnotherPurpose() {
        String claims =
                "{'iss':'%s','exp':%d,%s}".formatted(server.url(), NOW.getEpochSecond(), POD);
        for (String prefix : List.of("", "application/", "Application/")) {
            for (String type : List.of("JWT", "jwt", "at+jwt", "AT+JWT", "JOSE", "jose")) {
                verify(server.sign("'typ':'" + prefix + type + "',", claims));
            }
            for (String type : List.of("logout+jwt", "dpop+jwt", "text/jwt")) {
                rejects(
                        server.sign("'typ':'" + prefix + type + "',", claims),
                        Reason.INVALID,
                        type);
            }
        }
    }

    @Test
    void contactsOnlyTheConfiguredIssuer() throws IOException {
        try (TestIssuer other = new TestIssuer()) {
            rejects(other.token(NOW, POD), Reason.INVALID, "is not configured");
            String claims =
                    "{'iss':'%s','exp':%d,%s}".formatted(server.url(), NOW.getEpochSecond(), POD);
            rejects(other.sign(claims), Reason.INVALID, "signature");

            server.serveRaw(
                    TestIssuer.KEYS,
                    "HTTP/1.1 302 Found\r\nLocation: " + other.url() + "/keys\r\n\r\n");
            failsToFetch(other.sign(claims));
            server.serve(
                    TestIssuer.DISCOVERY,
                    "{'issuer':'%s','jwks_uri':'%s/keys'}".formatted(server.url(), other.url()));
            failsToFetch(other.sign(claims));
            assertThat(other.requests()).isEmpty();

            var keys = Optional.of(URI.create(other.url() + TestIssuer.KEYS));
            issuer = new Issuer(server.url(), keys, Optional.empty(), Optional.empty());
            assertThat(verify(other.sign(claims))).containsKey("sub");
        }
    }

    private void failsToFetch(String token) {
        tokens = new IdentityTokens();
        rejects(token, Reason.ISSUER_UNAVAILABLE, "unavailable");
    }

    @Test
    void followsAKeyRotationAndLimitsFetches() {
        String old = server.token(NOW, POD);
        verify(old);
        server.rotate();
        String rotated = server.token(NOW, POD);
        verify(rotated);
        for (int i = 0; i < 100; i++) {
            assertThatExceptionOfType(TokenException.class).isThrownBy(() -> verify(old));
        }
        verify(rotated);
        assertThat(server.requests()).hasSizeLessThan(50);
    }

    @Test
    void keepsItsKeysWhileTheIssuerIsDown() {
        String known = server.token(NOW, POD);
        verify(known);
        server.rotate();
        server.serveRaw(TestIssuer.KEYS, "HTTP/1.1 503 Down\r\n\r\n");
        assertThatExceptionOfType(TokenException.class)
                .isThrownBy(() -> verify(server.token(NOW, POD)));
        assertThat(verify(known)).containsKey("sub");
    }

    /// Lets time pass as in a router, which refreshes all the time.
    private Instant idle(Instant from, int minutes) {
        for (int second = 0; second <= minutes * 60; second++) {
            tokens.refresh(List.of(issuer), from.plusSeconds(second));
        }
        return from.plusSeconds(minutes * 60L);
    }

    private void verifyAt(Instant now) {
        tokens.verify(server.token(now, POD), List.of(issuer), now);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 55})
    void keysServeForAnHourOfAnOutageHoweverOldTheLastTokenIs(int idleMinutes) {
        verifyAt(NOW);
        Instant outage = idle(NOW, idleMinutes);
        server.serveRaw(TestIssuer.DISCOVERY, "HTTP/1.1 503 Down\r\n\r\n");
        Instant hour = idle(outage, 60);
        verifyAt(hour);

        Instant later = idle(hour, 10);
        assertThatExceptionOfType(TokenException.class)
                .isThrownBy(() -> verifyAt(later))
                .withMessageContaining("unavailable");
        assertThat(server.requests()).hasSizeLessThan(50);
    }

    @Test
    void refreshesOnlyIssuersThatWereUsedAndAreStillConfigured() {
        tokens.refresh(List.of(issuer), NOW);
        assertThat(server.requests()).isEmpty();
        verifyAt(NOW);
        tokens.refresh(List.of(), NOW.plusSeconds(600));
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void boundsTheSizeAndTimeOfResponses() {
        String token = server.token(NOW, POD);
        server.serve(TestIssuer.KEYS, "{'keys':[]}" + " ".repeat(Issuer.RESPONSE_BYTES_MAX));
        failsToFetch(token);
        server.serve(TestIssuer.KEYS, "<html>");
        failsToFetch(token);
        server.serveRaw(TestIssuer.KEYS, "");
        failsToFetch(token);
    }

    @Test
    void sendsItsOwnTokenToTheIssuer(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("token");
        issuer = new Issuer(server.url(), Optional.empty(), Optional.empty(), Optional.of(file));
        failsToFetch(server.token(NOW, POD));
        Files.writeString(file, "own\n");
        verify(server.token(NOW, POD));
        assertThat(server.requests()).hasSize(2).allMatch(each -> each.contains("Bearer own\n"));
    }

    @Test
    void sendsNoFileThatIsNotAToken(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("token");
        issuer = new Issuer(server.url(), Optional.empty(), Optional.empty(), Optional.of(file));
        for (String content : List.of("-----BEGIN PRIVATE KEY-----", "a".repeat(100_000))) {
            Files.writeString(file, content);
            assertThatThrownBy(issuer::keys).hasMessageContaining("must hold one token");
        }
        assertThat(server.requests()).isEmpty();
    }
}
