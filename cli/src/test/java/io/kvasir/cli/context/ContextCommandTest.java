package io.kvasir.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.option.Contexts;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ContextCommandTest {
    @TempDir Path directory;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private @Nullable Exception rejection;

    private String run(String... arguments) {
        out.reset();
        rejection = null;
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        new CommandLine(
                        new ContextCommand(
                                Screen.plain(print, print),
                                () -> Contexts.in(directory.resolve("contexts")),
                                () -> "it's"))
                .setExecutionExceptionHandler((failure, _, _) -> {
                    rejection = failure;
                    return 1;
                })
                .execute(arguments);
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void envPrintsAwsVariables() {
        run("set", "live", "r1:7400", "--dynamodb", "r1:8000", "--access-key", "app");

        assertThat(run("env").lines())
                .contains(
                        "export AWS_ENDPOINT_URL_DYNAMODB='http://r1:8000'",
                        "export AWS_ACCESS_KEY_ID='app'",
                        "export AWS_SECRET_ACCESS_KEY='it'\\''s'");
        assertThat(run("list")).contains("http://r1:8000 as app").doesNotContain("it's");
    }

    @Test
    void envUsesPlaceholderCredentialsWithoutAccessKey() {
        run("set", "trial", "r1:7400", "--dynamodb", "https://db.example");

        assertThat(run("env", "trial").lines())
                .contains(
                        "export AWS_ENDPOINT_URL_DYNAMODB='https://db.example'",
                        "export AWS_SECRET_ACCESS_KEY='any'");
    }

    @Test
    void tlsContextUsesOneKeyForBothApis() {
        run("set", "live", "r1:7400", "--tls-authority", "/tls/ca.crt", "--access-key", "app");
        run("set", "live", "r1:7400", "--dynamodb", "r1:8000");
        assertThat(run("list"))
                .contains("https://r1:8000 as app", "TLS as app")
                .doesNotContain("it's");

        run("set", "live", "r1:7400", "--access-key", "next");

        assertThat(run("list")).contains("https://r1:8000 as next", "TLS as next");
        assertThat(run("env").lines()).contains("export AWS_CA_BUNDLE='/tls/ca.crt'");
    }

    @Test
    void plainContextKeepsItsKeyFromGrpcAndItsReleasedFormat() {
        run("set", "live", "r1:7400", "--dynamodb", "r1:8000", "--access-key", "app");

        assertThat(directory.resolve("contexts"))
                .hasContent("*live r1:7400 http://r1:8000 app it's");
    }

    @Test
    void errorsNameTheMissingSetting() {
        run("set", "trial", "r1:7400", "--access-key", "app");
        assertThat(rejection)
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("--dynamodb");
        run("env");
        assertThat(rejection).hasMessageContaining("there is no current context");
        run("set", "trial", "r1:7400");
        run("env");
        assertThat(rejection)
                .hasMessageContaining("kvasir context set trial r1:7400 --dynamodb HOST:PORT");
    }

    @Test
    void envExportsTheStoredRegion() {
        run("set", "live", "r1:7400", "--region", "eu-west-1");
        run("set", "live", "r1:7400", "--dynamodb", "r1:8000", "--tls");
        run("set", "live", "r1:7400", "--region", "eu west");

        assertThat(rejection).hasMessageContaining("region 'eu west' must have");
        assertThat(run("env").lines())
                .contains("export AWS_REGION='eu-west-1'", "export AWS_DEFAULT_REGION='eu-west-1'");
    }

    @Test
    void contextThatGainsTlsUsesHttpsUnlessToldOtherwise() {
        run("set", "live", "r1:7400", "--dynamodb", "r1:8000", "--access-key", "app");
        run("set", "live", "r1:7400", "--tls");
        assertThat(run("list")).contains("https://r1:8000 as app");

        run("set", "live", "r1:7400", "--dynamodb", "http://proxy:80");
        run("set", "live", "r2:7400", "--tls");
        assertThat(run("list")).contains("http://proxy:80");
    }
}
