package io.kvasir.router.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.Principals;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.routing.TableAdmin;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/// A test fixture: an [IndexedTable] with a stream behind access control, and the users `root` and
/// `ann`. In requests and policies, `@T` is the table's ARN, `@S` its stream's, and `@K` a key in
/// the partition `ann`.
final class GuardedTable implements AutoCloseable {
    static final String ARN = TableArn.DEFAULT.of("tab");
    static final String DENIED = "AccessDenied";

    private final Path auditFile;
    private final AuditLog audit;
    private final LocalEndpoint endpoint;
    private final IndexedTable table;
    private final AtomicReference<AccessControl> control = new AtomicReference<>();
    private volatile Users users = Users.parse("{\"users\":{}}");
    private final String stream;

    GuardedTable(Path directory, AuditLevel level) {
        auditFile = directory.resolve("audit.log");
        audit =
                AuditLog.open(
                        level,
                        Optional.of(auditFile),
                        Clock.systemUTC(),
                        new SimpleMeterRegistry());
        endpoint =
                new LocalEndpoint(tables -> {
                    control.set(control(tables));
                    return Optional.of(control.get());
                });
        table = new IndexedTable(endpoint);
        endpoint.signAs("root");
        table.create(
                "BillingMode:'PAY_PER_REQUEST',Tags:[{Key:'team',Value:'red'}],StreamSpecification:{StreamEnabled:true,StreamViewType:'KEYS_ONLY'}",
                "");
        stream = table.described("/LatestStreamArn").asText();
        grant("{Effect:'Allow',Action:'kvasir:ViewConsole',Resource:'*'}");
    }

    AccessControl control(TableAdmin tables) {
        return control(tables, Map.of("root", "unused"));
    }

    AccessControl controlWithoutRoot() {
        return control(endpoint.cluster(), Map.of());
    }

    private AccessControl control(TableAdmin tables, Map<String, String> localKeys) {
        return new AccessControl(
                Optional.of(new Principals(() -> users, localKeys)),
                Account.DEFAULT,
                tables,
                audit,
                Clock.systemUTC(),
                Duration.ofMinutes(1),
                Optional.empty());
    }

    /// The endpoint's own.
    AccessControl control() {
        return control.get();
    }

    LocalEndpoint endpoint() {
        return endpoint;
    }

    /// Replaces the policy of `ann`.
    void grant(String statements) {
        users = Users.parse(users(statements));
    }

    void removeUsers() {
        users = Users.parse("{\"users\":{}}");
    }

    /// Returns a users file in which `ann` has this policy.
    String users(String statements) {
        return json(
                "users:{ann:{keys:[{id:'ann-key',secret:'0123456789abcdef'}],policies:{p:{Version:'2012-10-17',Statement:["
                        + statements
                        + "]}}}}");
    }

    User ann() {
        return users.named("ann").orElseThrow();
    }

    /// Returns a policy document as a JSON string.
    String policy(String statements) {
        return new TextNode(json("Version:'2012-10-17',Statement:[" + statements + "]")).toString();
    }

    String asAnn(String operation, String members) {
        return send("ann-key", operation, members);
    }

    String asRoot(String operation, String members) {
        return send("root", operation, members);
    }

    private String send(String key, String operation, String members) {
        endpoint.signAs(key);
        boolean ofStreams =
                Set.of("ListStreams", "DescribeStream", "GetShardIterator", "GetRecords")
                        .contains(operation);
        String response =
                ofStreams
                        ? endpoint.callStreams(operation, json(members))
                        : endpoint.call(operation, json(members));
        assertThat(response).doesNotContain("InternalServerError");
        return response;
    }

    String json(String members) {
        return IndexedTable.json(
                        "{"
                                + members.replace("@T", ARN)
                                        .replace("@S", stream)
                                        .replace("@K", "{a:{S:'ann'},b:{S:'1'}}")
                                + "}")
                .toString();
    }

    /// Ends auditing and returns all lines.
    List<JsonNode> auditLines() throws IOException {
        audit.close();
        return Files.readAllLines(auditFile).stream().map(IndexedTable::json).toList();
    }

    @Override
    public void close() {
        endpoint.close();
        audit.close();
    }
}
