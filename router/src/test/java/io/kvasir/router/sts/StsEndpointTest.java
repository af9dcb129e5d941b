package io.kvasir.router.sts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.access.user.Users;
import io.kvasir.model.Bytes;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.Principals;
import io.kvasir.router.access.RoleAccess;
import io.kvasir.router.auth.Authenticator;
import io.kvasir.router.http.HttpReply;
import io.kvasir.router.http.HttpRequest;
import io.kvasir.router.http.Peer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StsEndpointTest {
    private static final String FORM =
            "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=arn:aws:iam::123456789012:role/shop"
                    + "&RoleSessionName=web&WebIdentityToken=secret-token";
    private static final Peer SECURE = new Peer("192.0.2.1", true);

    @TempDir Path directory;

    private String post(String form, Peer peer, boolean hasUsers) {
        Clock clock = Clock.systemUTC();
        Principals principals = new Principals(() -> Users.parse("{\"users\": {}}"), Map.of());
        try (AuditLog audit =
                AuditLog.open(
                        AuditLevel.OFF,
                        Optional.of(directory.resolve("audit")),
                        clock,
                        new SimpleMeterRegistry())) {
            var control =
                    new AccessControl(
                            Optional.of(principals).filter(_ -> hasUsers),
                            Account.DEFAULT,
                            null,
                            audit,
                            clock,
                            Duration.ZERO,
                            Optional.empty());
            var endpoint =
                    new StsEndpoint(
                            _ ->
                                    CompletableFuture.completedFuture(
                                            new HttpReply(
                                                    404,
                                                    new LinkedHashMap<>(),
                                                    Bytes.utf8("DynamoDB"))),
                            new RoleAccess(Optional.of(control)),
                            Authenticator.verifying(principals::secret, "sts", clock),
                            Runnable::run);
            var headers =
                    new LinkedHashMap<>(
                            Map.of(
                                    "content-type",
                                    "application/x-www-form-urlencoded; charset=utf-8"));
            HttpReply reply =
                    endpoint.handle(
                                    new HttpRequest(
                                            "POST", "/", "", headers, Bytes.utf8(form), peer))
                            .join();
            return reply.status() + " " + new String(reply.body().array(), UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    web,             web,                     400, InvalidIdentityToken
                    =web,            =web&Policy=x,           400, parameter 'Policy'
                    =web,            =web&RoleArn=x,          400, is repeated
                    =web,            =%3Ca%3E,                400, name '&lt;a&gt;' must have
                    =web,            =%zz,                    400, percent-encoding
                    =web,            =,                       400, RoleSessionName is required
                    =web,            =web&DurationSeconds=1h, 400, DurationSeconds '1h'
                    123456789012,    999999999999,            400, such as arn:aws:iam::123456789012:role/NAME
                    WithWebIdentity, WithSAML,                400, InvalidAction
                    WithWebIdentity, '',                      403, MissingAuthenticationToken
                    2011-06-15,      2012-08-10,              404, DynamoDB
                    """)
    void rejectsBadRequests(String from, String to, String status, String text) {
        assertThat(post(FORM.replace(from, to), SECURE, true))
                .startsWith(status)
                .contains(text)
                .doesNotContain("secret-token");
    }

    @Test
    void startsNoSessionInPlainTextExceptOnLoopback() {
        assertThat(post(FORM, new Peer("::1", false), true)).contains("InvalidIdentityToken");
        assertThat(post(FORM, new Peer("192.0.2.1", false), true)).contains("AccessDenied", "TLS");
        assertThat(directory.resolve("audit"))
                .content()
                .contains("denial", "192.0.2.1", "role/shop")
                .doesNotContain("secret-token");
    }

    @Test
    void namesTheMissingSetting() {
        assertThat(post(FORM, SECURE, false)).contains("AccessDenied", "the setting users");
    }
}
