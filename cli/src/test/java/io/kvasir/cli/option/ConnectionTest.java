package io.kvasir.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.cli.option.ClientSecurity.Part;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.transport.Credentials;
import io.kvasir.runtime.file.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ConnectionTest {
    private static final ClientSecurity LIVE =
            new ClientSecurity(Map.of(Part.AUTHORITY, "/my tls/ca.crt"))
                    .with(new Credentials("app", "s3+c/r=t %"));
    private static final Map<String, String> OTHER_USER =
            Map.of("KVASIR_ACCESS_KEY_ID", "other", "KVASIR_SECRET_ACCESS_KEY", "hidden");

    @TempDir Path directory;

    @BeforeEach
    void createContext() {
        contexts().set("live", "r1.example:7400", Optional.empty(), LIVE);
    }

    @Test
    void currentContextAppliesOnlyToItsOwnEndpoints() {
        assertThat(security(Map.of())).isEqualTo(LIVE).hasToString("TLS as app");
        assertThat(security(Map.of(), "--endpoint=r2.example:7400")).isEqualTo(ClientSecurity.NONE);
        assertThat(security(Map.of("KVASIR_ENDPOINT", "r2.example:7400")))
                .isEqualTo(ClientSecurity.NONE);
        assertThat(security(Map.of(), "--endpoint=r2.example:7400", "--context=live"))
                .isEqualTo(LIVE);
    }

    @Test
    void environmentOutranksOnlyTheCurrentContext() {
        assertThat(security(OTHER_USER)).hasToString("TLS as other");
        assertThat(security(OTHER_USER, "--context=live")).isEqualTo(LIVE);
        assertThat(
                        security(
                                        Map.of("KVASIR_ENDPOINT_AUTHORITY", "/a.crt"),
                                        "--tls-authority=/b.crt")
                                .file(Part.AUTHORITY))
                .contains(Path.of("/b.crt"));
    }

    @Test
    void rejectsIncompleteSettings() {
        assertThatThrownBy(() -> security(Map.of("KVASIR_ACCESS_KEY_ID", "other")))
                .hasMessageContaining("KVASIR_SECRET_ACCESS_KEY");
        assertThatThrownBy(() -> security(Map.of(), "--tls-certificate=a.crt"))
                .hasMessageContaining("--tls-key");
        assertThatThrownBy(() -> security(Map.of("KVASIR_ENDPOINT_TLS", "yes")))
                .hasMessageContaining("expected true or false");
        assertThatThrownBy(() -> security(Map.of(), "--context=liv"))
                .hasMessageContaining("no context is named");
    }

    @Test
    void waitsOnlyForAStartingMachineThatWouldBeItsDestination() throws IOException {
        Path machine = Files.createDirectory(directory.resolve("machine"));
        try (var _ = DirectoryLock.take(machine)) {
            assertThatThrownBy(() -> awaitMachine(machine, "--timeout=1"))
                    .isInstanceOf(NoClusterException.class)
                    .hasMessageContaining("still starting");
            assertThatNoException()
                    .isThrownBy(() -> awaitMachine(machine, "--endpoint=r2.example:7400"));

            // A separate node locks the directory in KVASIR_DATA too.
            Files.createDirectory(machine.resolve("store"));
            assertThatNoException().isThrownBy(() -> awaitMachine(machine, "--timeout=1"));
            Files.createFile(machine.resolve("members"));
            assertThatThrownBy(() -> awaitMachine(machine, "--timeout=1"))
                    .isInstanceOf(NoClusterException.class);
        }
        assertThatNoException().isThrownBy(() -> awaitMachine(machine, "--timeout=1"));
    }

    private void awaitMachine(Path machine, String option) {
        Connection connection = new Connection(Screen.plain(System.out, System.err));
        new CommandLine(connection).parseArgs(option);
        connection.awaitMachine(
                Map.of("KVASIR_DATA", machine.toString()),
                () -> Contexts.in(directory.resolve("no-contexts")),
                Duration.ZERO);
    }

    private Contexts contexts() {
        return Contexts.in(directory.resolve("contexts"));
    }

    private ClientSecurity security(Map<String, String> environment, String... arguments) {
        Connection connection = new Connection(Screen.plain(System.out, System.err));
        return CommandLine.populateCommand(connection, arguments)
                .destination(environment, this::contexts)
                .security();
    }
}
