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
import io.kvasir.router.http.RemoteEnd;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StsEndpointTest {
    private static final String FORM =
            "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=arn:aws:iam::123456789012:role/shop"
                    + "&RoleSessionName=web&WebIdentityToken=secret-token";
    private static final RemoteEnd SECURE = new RemoteEnd("192.0.2.1", true);

    @TempDir Path directory;

    private String post(String form, RemoteEnd peer, boolean hasUsers) {
        return send(
                new HttpRequest(
                        "POST", "/", "", formHeaders(), Bytes.utf8(form), peer, () -> false),
                hasUsers);
    }

    private static SequencedMap<String, String> formHeaders() {
        return new LinkedHashMap<>(
                Map.of("content-type", "application/x-www-form-urlencoded; charset=utf-8"));
    }

    private String send(String method, String query, String body, boolean hasUsers) {
        var headers = body.isEmpty() ? new LinkedHashMap<String, String>() : formHeaders();
        return send(
                new HttpRequest(method, "/", query, headers, Bytes.utf8(body), SECURE, () -> false),
                hasUsers);
    }

    private String send(HttpRequest request, boolean hasUsers) {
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
                            Account.DEFAULT,
                            hasUsers
                                    ? Authenticator.verifying(principals::secret, "sts", clock)
                                    : Authenticator.accepting(clock),
                            Runnable::run);
            HttpReply reply = endpoint.handle(request).join();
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
                    &Version=2011-06-15, '',                  400, Version is required
                    2011-06-15,      2012-08-10,              404, DynamoDB
                    """)
    void rejectsBadRequests(String from, String to, String status, String text) {
        String parameters = FORM.replace(from, to);
        for (String reply :
                List.of(
                        post(parameters, SECURE, true),
                        send("GET", parameters, "", true),
                        send("POST", parameters, "", true))) {
            assertThat(reply).startsWith(status).contains(text).doesNotContain("secret-token");
        }
    }

    @Test
    void combinesTheParametersOfUrlAndBody() {
        String[] parts = FORM.split("&", 3);
        assertThat(send("POST", parts[0] + "&" + parts[1], parts[2], true))
                .contains("InvalidIdentityToken");
        assertThat(send("POST", parts[0], FORM, true)).contains("InvalidIdentityToken");
        assertThat(send("POST", "Policy=x", FORM, true)).contains("parameter 'Policy'");
        assertThat(send("POST", "RoleArn=x", FORM, true)).contains("is repeated");
        assertThat(send("POST", FORM, "a".repeat(65_537), true)).contains("limit is 65536");
        assertThat(send("OPTIONS", FORM, "", true)).contains("DynamoDB");
    }

    @Test
    void routerWithoutUsersNamesItsAccountToAnySignedCaller() {
        String action = "Action=GetCallerIdentity&Version=2011-06-15";
        String presigned =
                "&X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=any&X-Amz-Signature=0"
                        + "&X-Amz-SignedHeaders=host&X-Amz-Date=20300101T000000Z";
        assertThat(send("GET", action + presigned, "", false))
                .startsWith("200")
                .contains("<Account>123456789012<", "<Arn>arn:aws:iam::123456789012:root<");
        assertThat(send("GET", action, "", false)).contains("MissingAuthenticationToken");
        assertThat(send("GET", FORM.replace("WithWebIdentity", "") + presigned, "", false))
                .contains("AccessDenied", "the setting users");
    }

    @Test
    void startsNoSessionInPlainTextExceptOnLoopback() {
        assertThat(post(FORM, new RemoteEnd("::1", false), true)).contains("InvalidIdentityToken");
        assertThat(post(FORM, new RemoteEnd("192.0.2.1", false), true))
                .contains("AccessDenied", "TLS");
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
