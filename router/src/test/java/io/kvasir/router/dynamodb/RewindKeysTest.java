package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Deadline;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.access.user.Users;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.BulkAccess;
import io.kvasir.router.access.Origin;
import io.kvasir.router.access.Principals;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.RewindAccess;
import io.kvasir.router.http.RemoteEnd;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of who sees the keys that a rewind reports, and of the rights that it needs to go on.
class RewindKeysTest {

    private static final String USER =
            """
            {"keys": [{"id": "%s", "secret": "0123456789abcdef"}], "policies": {"p": {"Statement":
              {"Effect": "Allow", "Action": "dynamodb:Scan", "Resource": "*" }}}}
            """;
    private static final Users USERS =
            Users.parse(
                    "{\"users\": {\"owner\": %s, \"viewer\": %s}}"
                            .formatted(USER.formatted("owner"), USER.formatted("viewer")));

    private GuardedTable table;
    private AuditLog audit;
    private AccessControl control;

    @BeforeEach
    void start(@TempDir Path directory) {
        table = new GuardedTable(directory, AuditLevel.OFF);
        audit =
                AuditLog.open(
                        AuditLevel.OFF,
                        Optional.of(directory.resolve("own.log")),
                        Clock.systemUTC(),
                        new SimpleMeterRegistry());
        control =
                new AccessControl(
                        Optional.of(new Principals(() -> USERS, Map.of())),
                        Account.DEFAULT,
                        table.endpoint().cluster(),
                        audit,
                        () -> Instant.EPOCH,
                        Duration.ofMinutes(1),
                        Optional.empty());
    }

    @AfterEach
    void close() {
        table.close();
        audit.close();
    }

    private RequestGuard guard(String user) {
        return control.begin(
                new Origin("grpc", "DescribeBulkOperation", new RemoteEnd("::1", true)),
                user,
                "TOTAL");
    }

    private boolean sees(String user, BulkState.Builder job) {
        return new RewindAccess(guard(user)).maySeeKeys(job.build());
    }

    @ParameterizedTest
    @CsvSource({
        "'', RestoreTableToPointInTime, @T",
        "01798761600000-5f3c9a1e, RestoreTableFromBackup, @T/backup/01798761600000-5f3c9a1e"
    })
    void runningRewindNeedsItsSourceButAnUndoDoesNot(
            String backup, String action, String resource) {
        Table live = table.endpoint().cluster().cached(new TableName("tab")).orElseThrow();
        BulkState.Builder job = BulkState.newBuilder();
        job.getRewindBuilder().getTargetBuilder().setTable(ClusterCodec.toWire(live));
        BulkState undo = job.build();
        job.getRewindBuilder().getRequestBuilder().getSourceBuilder().setBackupId(backup);
        BulkOwner ann = BulkOwner.newBuilder().setAccessKeyId("ann-key").build();
        Consumer<BulkState> batch =
                state ->
                        BulkAccess.rights(Optional.of(table.control()), ann)
                                .requireTable(state, live);
        String onTable = "{Effect:'Allow',Action:['dynamodb:*Item','dynamodb:Scan'],Resource:'@T'}";

        table.grant(
                onTable
                        + ",{Effect:'Allow',Action:'dynamodb:%s',Resource:'%s'}"
                                .formatted(action, resource));
        batch.accept(job.build());

        table.grant(onTable);
        batch.accept(undo);
        assertThatThrownBy(() -> batch.accept(job.build())).hasMessageContaining(action);
    }

    @Test
    void onlyItsOwnerSeesTheKeysOfADryRunFromAnotherTable() {
        String id = table.endpoint().cluster().cached(new TableName("tab")).orElseThrow().id();
        BulkState.Builder job =
                BulkState.newBuilder()
                        .setTable("tab")
                        .setTableId(id)
                        .setOwner(
                                BulkAccess.owner(
                                        guard("owner")
                                                .caller(Deadline.after(1, TimeUnit.MINUTES))));
        job.getRewindBuilder().getRequestBuilder().setDryRun(true);
        job.getRewindBuilder().getTargetBuilder().getTableBuilder().setId(id);
        assertThat(sees("viewer", job)).isTrue();

        job.getRewindBuilder().getTargetBuilder().getTableBuilder().setId("another");
        assertThat(sees("viewer", job)).isFalse();
        assertThat(sees("owner", job)).isTrue();

        job.getRewindBuilder().getRequestBuilder().setDryRun(false);
        assertThat(sees("viewer", job)).isTrue();
    }
}
