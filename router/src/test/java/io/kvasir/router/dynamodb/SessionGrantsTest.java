package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Deadline;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.access.role.Sessions;
import io.kvasir.access.user.Users;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.Origin;
import io.kvasir.router.access.Principals;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.WriteOptions;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the requests of an open gRPC call lose a session's permissions at once, although
/// earlier ones were allowed.
class SessionGrantsTest {
    private static final String USERS =
            """
            {"users": {"ops": {"keys": [{"id": "ops", "secret": "0123456789abcdef"}]}},
             "sessionKeys": "0123456789abcdef0123456789abcdef",
             "roles": {"shop": {"users": ["ops"], "policies": {"p": {"Statement":
               {"Effect": "Allow", "Action": "dynamodb:DeleteItem", "Resource": "*" }}}}}}
            """;

    private Users users = Users.parse(USERS);
    private Instant now = Instant.parse("2030-06-15T12:00:00Z");
    private GuardedTable table;
    private AuditLog audit;
    private Function<Origin, RequestGuard> call;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.OFF);
        audit =
                AuditLog.open(
                        AuditLevel.OFF,
                        Optional.of(directory.resolve("own.log")),
                        Clock.systemUTC(),
                        new SimpleMeterRegistry());
        var control =
                new AccessControl(
                        Optional.of(new Principals(() -> users, Map.of())),
                        Account.DEFAULT,
                        table.endpoint().cluster(),
                        audit,
                        () -> now,
                        Duration.ofMinutes(1),
                        Optional.empty());
        var request = new Sessions.Request("shop", "web", Optional.empty());
        var session = users.sessions().forKey(request, "ops", now, new Random(1));
        call = control.authenticator("Basic " + session.credentials().encoded());
        delete();
        delete();
    }

    @AfterEach
    void close() {
        table.close();
        audit.close();
    }

    private void delete() {
        Item key = Item.of("a", AttributeValue.of("ann")).with("b", AttributeValue.of("1"));
        RequestGuard guard =
                call.apply(new Origin("grpc", "DeleteItem", new RemoteEnd("::1", true)));
        var deleted =
                AccessControl.guard(table.endpoint().cluster())
                        .delete(
                                new DeleteItem(new TableName("tab"), key, WriteOptions.DEFAULT),
                                guard.caller(Deadline.after(1, TimeUnit.MINUTES)));
        assertThat(DataPlane.await(deleted)).isNotNull();
    }

    @Test
    void sessionEndsAtItsExpiry() {
        now = now.plusSeconds(3599);
        delete();

        now = now.plusSeconds(1);

        assertThatThrownBy(this::delete).hasMessageContaining("expired");
    }

    @Test
    void changedRoleAppliesToTheNextRequest() {
        users = Users.parse(USERS.replace("DeleteItem", "GetItem"));

        assertThatThrownBy(this::delete).hasMessageContaining("not authorized");
    }

    @Test
    void removedRoleFailsTheNextRequest() {
        users = Users.parse(USERS.replace("shop", "mail"));

        assertThatThrownBy(this::delete).hasMessageContaining("revoked");
    }

    @Test
    void conditionOnTheTimeIsDecidedForEachRequest() {
        String until =
                "\"*\", \"Condition\": {\"DateLessThan\": {\"aws:CurrentTime\": \"2030-06-15T12:00:01Z\"}}";
        users = Users.parse(USERS.replace("\"*\"", until));
        delete();

        now = now.plusSeconds(1);

        assertThatThrownBy(this::delete).hasMessageContaining("not authorized");
    }
}
