package io.kvasir.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.runtime.http.Page;
import io.kvasir.testkit.TestIssuer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each request goes to a new control plane, so the logins can depend on no server's memory.
class SingleSignOnTest {
    private static final String ADA =
            "'sub':'ada','aud':'console','email':'ada@example.com','nonce':'NONCE'";

    @TempDir Path directory;
    @AutoClose private TestIssuer issuer;
    private final Map<String, String> cookies = new HashMap<>();
    private final Map<String, String> headers = new HashMap<>(Map.of("accept", "text/html"));
    private Instant now = Instant.parse("2030-06-15T12:00:00Z");
    private String users;
    private Map<String, List<String>> sent;

    @BeforeEach
    void start() throws IOException {
        issuer = new TestIssuer();
        users =
                """
                {"users": {"ops": {"keys": [{"id": "ops", "secret": "0123456789abcdef"}], "policies": {"p": %2$s}},
                           "app": {"keys": [{"id": "app", "secret": "0123456789abcdef"}]}},
                 "sessionKeys": "0123456789abcdef0123456789abcdef",
                 "issuers": {"staff": {"url": "%1$s"}},
                 "console": {"issuer": "staff", "clientId": "console", "clientSecret": "s", "url": "https://console.example"},
                 "roles": {
                   "nothing": {"issuer": "staff", "audience": "console", "subject": "*"},
                   "pods": {"issuer": "staff", "audience": "api", "subject": "*", "policies": {"p": %2$s}},
                   "admin": {"issuer": "staff", "audience": "console", "subject": "ada", "policies": {"p": %2$s}}}}
                """
                        .formatted(issuer.url(), User.ADMIN_POLICY);
    }

    private Page get(String target) throws IOException {
        Page.Source console =
                new Page.Source() {
                    @Override
                    public Optional<Page> get(String path, Map<String, List<String>> query) {
                        return Optional.empty();
                    }

                    @Override
                    public Optional<Page> get(Page.Request request) {
                        return Optional.of(Page.text(200, request.login().orElseThrow().user()));
                    }
                };
        QueryStringDecoder url = new QueryStringDecoder(target);
        headers.put("cookie", String.join("; ", cookies.values()));
        var request =
                new Page.Request(
                        url.path(),
                        url.parameters(),
                        headers,
                        Optional.empty(),
                        InetAddress.ofLiteral("192.0.2.1"),
                        true,
                        Optional.empty());
        Clock clock = Clock.fixed(now, ZoneOffset.UTC);
        Users parsed = Users.parse(users);
        try (var audit =
                AuditLog.open(
                        AuditLevel.OFF,
                        Optional.of(directory.resolve("audit")),
                        clock,
                        new SimpleMeterRegistry())) {
            var login =
                    new ConsoleLogin(
                            (each, _) -> console.get(each), List::of, () -> parsed, audit, clock);
            Page page = login.get(request).orElse(Page.text(404, ""));
            String cookie = page.headers().get("Set-Cookie");
            if (cookie != null) {
                assertThat(cookie)
                        .startsWith("__Host-")
                        .contains("; HttpOnly", "; Secure", "; SameSite=Lax");
                cookies.put(
                        cookie.split("=", 2)[0],
                        cookie.endsWith("Max-Age=0") ? "" : cookie.split(";", 2)[0]);
            }
            return page;
        }
    }

    /// Returns the callback to which the issuer would send the browser.
    private String authorize(String claims) throws IOException {
        sent = new QueryStringDecoder(get("/console/sso").headers().get("Location")).parameters();
        String token = issuer.token(now, claims.replace("NONCE", sent.get("nonce").getFirst()));
        issuer.serve(TestIssuer.TOKEN, "{'id_token':'" + token + "'}");
        return "/console/callback?code=c&state=" + sent.get("state").getFirst();
    }

    private static void shows(Page page, int status, String... texts) {
        assertThat(new String(page.body().array(), UTF_8)).contains(texts);
        assertThat(page.status()).isEqualTo(status);
    }

    private void useKey(String id) {
        byte[] pair = (id + ":0123456789abcdef").getBytes(UTF_8);
        headers.put("authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    @Test
    void logsInWithPkceAndOutAgain() throws Exception {
        shows(get("/console/"), 403, "https://console.example/console/sso", "/console/login?key");
        assertThat(get(authorize(ADA)).headers()).containsEntry("Location", "/console/");
        shows(get("/console/"), 200, "admin/ada@example.com");

        byte[] verifier = tokenRequest().split("code_verifier=", 2)[1].getBytes(UTF_8);
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(verifier);
        assertThat(sent.get("code_challenge"))
                .containsExactly(Base64.getUrlEncoder().withoutPadding().encodeToString(hash));
        assertThat(directory.resolve("audit")).content().contains("\"user\":\"ada\"", "role/admin");

        get("/console/logout");
        shows(get("/console/"), 403, "Not logged in");
    }

    @Test
    void prefersARoleThatMayViewTheWholeCluster() throws IOException {
        String forTables =
                """
                {"Statement": {"Effect": "Allow", "Action": "*", "Resource": "arn:aws:dynamodb:*:*:table/Dev*"}}
                """;
        users =
                users.replace(
                        "\"subject\": \"*\"},",
                        "\"subject\": \"*\", \"policies\": {\"p\": " + forTables + "}},");

        get(authorize(ADA));
        shows(get("/console/"), 200, "admin/ada@example.com");

        get(authorize(ADA.replace("ada", "bob")));
        shows(get("/console/"), 200, "nothing/bob@example.com");
    }

    private String tokenRequest() {
        return issuer.requests().reversed().stream()
                .filter(each -> each.startsWith("POST"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void tokenRequestNamesTheClientOnce() throws IOException {
        get(authorize(ADA));
        assertThat(sent).containsEntry("client_id", List.of("console"));
        assertThat(tokenRequest()).contains("Basic Y29uc29sZTpz").doesNotContain("client_");

        offer("'client_secret_post','client_secret_basic'");
        get(authorize(ADA));
        assertThat(tokenRequest()).contains("Basic Y29uc29sZTpz").doesNotContain("client_");

        offer("'client_secret_post'");
        get(authorize(ADA));
        assertThat(tokenRequest())
                .contains("client_id=console&client_secret=s")
                .doesNotContain("Authorization");

        users = users.replace("\"clientSecret\": \"s\",", "");
        get(authorize(ADA));
        assertThat(tokenRequest())
                .contains("client_id=console")
                .doesNotContain("Authorization", "client_secret");
    }

    private void offer(String methods) {
        issuer.serve(
                TestIssuer.DISCOVERY,
                """
                {'issuer':'@','jwks_uri':'@/keys','authorization_endpoint':'@/login',
                 'token_endpoint':'@/token','token_endpoint_auth_methods_supported':[%s]}
                """
                        .formatted(methods)
                        .replace("@", issuer.url()));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            delimiter = '|',
            textBlock =
                    """
                    'sub':'<b>','aud':['console','api'],'nonce':'NONCE'       | trusts the subject &#39;&lt;b&gt;
                    'sub':'ada','aud':'api','nonce':'NONCE'                   | another client
                    'sub':'ada','aud':'console','azp':'api','nonce':'NONCE'   | another client
                    'sub':'ada','aud':'console','nonce':'earlier'             | another client or login
                    """)
    void deniedLoginGetsAPageAndNoSession(String claims, String text) throws IOException {
        shows(get(authorize(claims)), 403, "<html", text);
        shows(get("/console/"), 403, "Not logged in");
    }

    @Test
    void callbackNeedsTheBrowserThatStartedAndAValidCode() throws IOException {
        String earlier = authorize(ADA);
        String callback = authorize(ADA);
        shows(get(earlier), 403, "not started in this browser");
        shows(
                get(callback.replace("code=c", "error=access_denied")),
                403,
                "Access denied",
                "access_denied");
        issuer.serve(TestIssuer.TOKEN, "{'error':'invalid_grant'}");
        shows(get(callback), 403, "invalid_grant");
        cookies.clear();
        shows(get(callback), 403, "not started in this browser");
        issuer.serve(TestIssuer.DISCOVERY, "{}");
        shows(get("/console/sso"), 503, "unavailable");
    }

    @Test
    void revokedOrExpiredSessionGetsAPageOrACode() throws IOException {
        get(authorize(ADA));
        now = now.plusSeconds(3600);
        shows(get("/console/"), 403, "<html", "the session expired");
        get(authorize(ADA));
        users = users.replace("\"admin\"", "\"other\"");
        shows(get("/console/"), 403, "<html", "the session was revoked");
        headers.remove("accept");
        shows(get("/console/api/cluster"), 403, "\"code\":\"UNAUTHENTICATED\"");
        assertThat(lastAudited()).contains("denial", "\"accessKeyId\":\"KVST");
    }

    private String lastAudited() throws IOException {
        return Files.readAllLines(directory.resolve("audit")).getLast();
    }

    @Test
    void accessKeyReplacesASession() throws IOException {
        get(authorize(ADA));
        assertThat(get("/console/login?key").headers()).containsKey("WWW-Authenticate");
        useKey("ops");
        get("/console/login?key");
        shows(get("/console/"), 200, "ops");
    }

    @Test
    void deniedKeyGetsAPageAndANewPromptWithoutSingleSignOn() throws IOException {
        users = users.replaceFirst("\"console\": .*", "");
        shows(get("/console/sso"), 404, "");
        useKey("app");
        shows(get("/console/"), 403, "Access denied", "kvasir:ViewConsole", "/console/login?key");
        assertThat(get("/console/login?key").headers()).containsKey("WWW-Authenticate");
        assertThat(lastAudited()).contains("\"user\":\"app\",\"accessKeyId\":\"app\"");
        useKey("removed");
        shows(get("/console/api/cluster"), 401, "\"code\":\"UNAUTHENTICATED\"");
    }
}
