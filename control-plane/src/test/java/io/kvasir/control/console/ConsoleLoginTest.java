package io.kvasir.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.user.User;
import io.kvasir.access.user.UsersFile;
import io.kvasir.runtime.http.Page;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsoleLoginTest {
    private static final String USERS =
            """
            {"users": {
              "ops": {"keys": [{"id": "ops", "secret": "0123456789abcdef"}], "policies": {"p": %s}},
              "app": {"keys": [{"id": "app", "secret": "0123456789abcdef"}]},
              "anonymous": {"policies": {"p": {"Statement": {
                "Effect": "Allow", "Action": "kvasir:ViewConsole", "Resource": "*",
                "Condition": {"IpAddress": {"aws:SourceIp": "192.0.2.7"}}}}}}}}
            """
                    .formatted(User.ADMIN_POLICY);

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    ops:0123456789abcdef, 192.0.2.1, true,  200
                    ops:0123456789abcdef, 127.0.0.1, false, 200
                    ops:0123456789abcdef, 192.0.2.1, false, 403
                    app:0123456789abcdef, 192.0.2.1, true,  403
                    ops:0123456789abcdeX, 192.0.2.7, true,  401
                                        , 127.0.0.1, false, 401
                                        , 192.0.2.1, false, 403
                                        , 192.0.2.7, false, 200
                    """)
    void servesAuthorizedCallersAndAuditsOthers(
            String credentials, String peer, boolean isSecure, int status) throws IOException {
        Path users = Files.writeString(directory.resolve("users"), USERS);
        Path audit = directory.resolve("audit");
        Optional<String> header =
                Optional.ofNullable(credentials)
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .map(bytes -> "Basic " + Base64.getEncoder().encodeToString(bytes));
        var request =
                new Page.Request(
                        "/console/api/tables",
                        Map.of(),
                        header.map(value -> Map.of("authorization", value)).orElse(Map.of()),
                        Optional.empty(),
                        InetAddress.ofLiteral(peer),
                        isSecure,
                        Optional.empty());
        var meters = new SimpleMeterRegistry();
        try (var file = UsersFile.watch(users, meters);
                var log =
                        AuditLog.open(
                                AuditLevel.OFF, Optional.of(audit), Clock.systemUTC(), meters)) {
            var login =
                    new ConsoleLogin(
                            (_, _) -> Optional.of(Page.text(200, "tables")),
                            List::of,
                            file::current,
                            log,
                            Clock.systemUTC());
            Page page = login.get(request).orElseThrow();
            assertThat(page.status()).isEqualTo(status);
            assertThat(page.headers().containsKey("WWW-Authenticate")).isEqualTo(status == 401);
        }
        assertThat(Files.readAllLines(audit))
                .hasSize(status == 200 ? 0 : 1)
                .noneMatch(line -> line.contains("abcde"));
    }
}
