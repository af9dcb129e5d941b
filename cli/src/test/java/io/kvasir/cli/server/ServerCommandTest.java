package io.kvasir.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No server starts here: the certificate files do not exist, and 192.0.2.1 is reserved for
/// documentation, so it cannot be bound.
class ServerCommandTest {
    private static final String FILES = "--tls-certificate=@/c --tls-key=@/k --tls-authority=@/a";

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    node --data=@/n --host=192.0.2.1 | tls: require, http-tls: require
                    node --data=@/n --bind=192.0.2.1 --tls=prefer --http-tls=require FILES | tls: require
                    node --data=@/n --tls=require FILES | http-tls: require
                    control-plane --data=@/c --host=192.0.2.1 TLS | users or cluster-config
                    control-plane --data=@/c --host=192.0.2.1 --users=@/u | tls: require, http-tls: require
                    router --host=192.0.2.1 --client-tls=require TLS | users or cluster-config
                    router --host=192.0.2.1 --client-tls=accept --users=@/u TLS | client-tls: require
                    router --users=@/u TLS | client-tls: require
                    """)
    void exitsBeforeItWritesAnythingIfAPortIsUnprotected(String command, String missing) {
        assertThat(run(command))
                .startsWith("2: ")
                .contains("lacks these settings: " + missing + ". ", "KVASIR_INSECURE=true");
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "--insecure=true --tls=accept FILES",
        "--client-tls=require --users=@/u TLS",
        "--client-tls=require --dynamodb-credentials=@/u TLS"
    })
    void loadsItsCertificateIfItIsSecuredOrMayBeInsecure(String flags) {
        assertThat(run("router --host=192.0.2.1 " + flags))
                .doesNotContain("lacks these settings")
                .contains(directory.toString());
    }

    /// @return the exit status and the errors
    private String run(String command) {
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments =
                command.replace("TLS", "--tls=require --http-tls=require FILES")
                        .replace("FILES", FILES)
                        .split(" ", -1);
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = arguments[i].replace("@", directory.toString());
        }
        Screen screen =
                Screen.plain(
                        new PrintStream(new ByteArrayOutputStream(), true, UTF_8),
                        new PrintStream(errors, true, UTF_8));
        return Kvasir.run(screen, arguments) + ": " + errors.toString(UTF_8);
    }
}
