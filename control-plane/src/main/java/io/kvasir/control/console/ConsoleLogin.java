package io.kvasir.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersFile;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.settings.SettingsException;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// HTTP Basic authentication and authorization in front of the console. The user name is an access
/// key id, and the password its secret. There are no sessions, so a removed key stops working with
/// the next request.
public final class ConsoleLogin implements Page.Source, AutoCloseable {
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final Map<String, String> CHALLENGE =
            Map.of("WWW-Authenticate", "Basic realm=\"Kvasir\"");

    private final Page.Source console;
    private final UsersFile users;
    private final AuditLog audit;
    private final Clock clock;

    private ConsoleLogin(Page.Source console, UsersFile users, AuditLog audit, Clock clock) {
        this.console = console;
        this.users = users;
        this.audit = audit;
        this.clock = clock;
    }

    /// @param auditFile receives denials; empty for standard error
    /// @throws SettingsException if either file is unusable
    public static ConsoleLogin open(
            Page.Source console,
            Path usersFile,
            Optional<Path> auditFile,
            Clock clock,
            MeterRegistry metrics) {
        UsersFile users = UsersFile.watch(usersFile, metrics);
        try {
            return new ConsoleLogin(
                    console,
                    users,
                    AuditLog.open(AuditLevel.OFF, auditFile, clock, metrics),
                    clock);
        } catch (SettingsException e) {
            users.close();
            throw e;
        }
    }

    /// Serves nothing, because the caller is unknown.
    @Override
    public Optional<Page> get(String path, Map<String, List<String>> query) {
        return Optional.empty();
    }

    @Override
    public Optional<Page> get(Page.Request request) {

        Users current = users.current();
        if (request.authorization().isEmpty()
                && !request.path().equals(Console.LOGIN)
                && decide(current.anonymous(), request).isAllowed()) {
            return console.get(request);
        }
        if (!request.secure() && !request.peer().isLoopbackAddress()) {
            // A challenge would make the browser send the secret in plain text.
            return reject(
                    request,
                    "",
                    ErrorCode.UNAUTHENTICATED,
                    FORBIDDEN,
                    "logging in from another machine requires HTTPS; see the setting http-tls");
        }
        Optional<User> user = request.authorization().flatMap(current::authenticateBasic);
        if (user.isEmpty()) {
            return reject(
                    request,
                    "",
                    ErrorCode.UNAUTHENTICATED,
                    UNAUTHORIZED,
                    "log in with an access key id as the user name and its secret as the password");
        }
        Decision decision = decide(user.get(), request);
        return decision.isAllowed()
                ? console.get(request.by(new Page.Login(user.get().name(), accessKeyId(request))))
                : reject(
                        request,
                        user.get().name(),
                        ErrorCode.PERMISSION_DENIED,
                        FORBIDDEN,
                        decision.message());
    }

    private static String accessKeyId(Page.Request authenticated) {
        String pair = authenticated.header("authorization").substring("Basic ".length()).strip();
        return new String(Base64.getDecoder().decode(pair), UTF_8).split(":", 2)[0];
    }

    private Decision decide(User user, Page.Request request) {
        return user.decide(
                AccessRequest.builder(Account.DEFAULT, Actions.VIEW_CONSOLE, "*", clock.instant())
                        .with(ConditionKey.SOURCE_IP, request.peer().getHostAddress())
                        .with(ConditionKey.SECURE_TRANSPORT, Boolean.toString(request.secure()))
                        .build(),
                Optional.empty());
    }

    private Optional<Page> reject(
            Page.Request request, String user, ErrorCode outcome, int status, String reason) {
        audit.record(
                new AuditEvent(
                        AuditEvent.Kind.DENIAL,
                        user,
                        "",
                        request.peer().getHostAddress(),
                        "console",
                        Actions.VIEW_CONSOLE,
                        "*",
                        outcome.name(),
                        List.of()));
        return Optional.of(
                new Page(
                        status,
                        "application/json",
                        ApiResponse.failed(status, reason).json(),
                        status == UNAUTHORIZED ? CHALLENGE : Map.of()));
    }

    @Override
    public void close() {
        users.close();
        audit.close();
    }
}
