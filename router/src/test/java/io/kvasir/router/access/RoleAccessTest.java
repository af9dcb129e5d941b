package io.kvasir.router.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.access.role.Sessions;
import io.kvasir.access.user.Users;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.testkit.TestIssuer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoleAccessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String USERS =
            """
            {"users": {}, "sessionKeys": "0123456789abcdef0123456789abcdef", "issuers": {"pods": {"url": "@URL"}},
             "roles": {"shop": {"issuer": "pods", "audience": "kvasir", "subject": "pod"}}}
            """;

    private volatile Instant now = Instant.parse("2030-06-15T12:00:00Z");

    @Test
    void fetchesKeysWhileNoTokenArrivesUntilItIsInterrupted(@TempDir Path directory)
            throws Exception {
        try (TestIssuer issuer = new TestIssuer();
                AuditLog audit =
                        AuditLog.open(
                                AuditLevel.OFF,
                                Optional.of(directory.resolve("audit")),
                                Clock.systemUTC(),
                                new SimpleMeterRegistry())) {
            Users users = Users.parse(USERS.replace("@URL", issuer.url()));
            var principals = Optional.of(new Principals(() -> users, Map.of()));
            var control =
                    new AccessControl(
                            principals,
                            Account.DEFAULT,
                            null,
                            audit,
                            () -> now,
                            Duration.ZERO,
                            Optional.empty());
            RoleAccess roles = new RoleAccess(Optional.of(control));
            roles.assumeWithToken(
                    new Origin("sts", "AssumeRoleWithWebIdentity", new RemoteEnd("::1", true)),
                    new Sessions.Request("shop", "web", Optional.empty()),
                    issuer.token(now, "'sub':'pod','aud':'kvasir'"));
            int requests = issuer.requests().size();

            now = now.plus(Duration.ofMinutes(6));
            Thread refresher = Thread.startVirtualThread(roles::refreshKeys);
            try {
                await().atMost(TIMEOUT).until(() -> issuer.requests().size() == 2 * requests);
            } finally {
                refresher.interrupt();
            }
            assertThat(refresher.join(TIMEOUT)).isTrue();
        }
    }
}
