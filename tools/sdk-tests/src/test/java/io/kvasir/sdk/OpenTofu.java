package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// A runner for OpenTofu with the AWS provider, on the configurations in `src/test/tofu`. It
/// inherits no environment, downloads nothing, and sends the requests for all AWS services to the
/// given endpoint.
///
/// The provider takes seconds to start, and OpenTofu would start it several times per command. One
/// provider process in debug mode therefore serves all commands.
final class OpenTofu implements AutoCloseable {
    private static final Pattern ANNOUNCEMENT = Pattern.compile("TF_REATTACH_PROVIDERS='(.+)'");
    private static final String PROVIDER = "registry.terraform.io/hashicorp/aws";
    private static final String PROVIDER_VERSION = "6.46.0";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Path CONFIGURATIONS = Node.projectFile("tools/sdk-tests/src/test/tofu");

    private final Path program;
    private final Path directory;
    private final URI endpoint;
    private final Process provider;

    /// Skips the test if OpenTofu or the provider is missing.
    ///
    /// @param directory an empty directory for the configuration and its state
    OpenTofu(Path directory, URI endpoint) throws IOException {
        Optional<Path> bin =
                Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toAbsolutePath())
                        .filter(entry ->
                                Files.isExecutable(entry.resolve("tofu"))
                                        && Files.isDirectory(providers(entry)))
                        .findFirst();
        Assumptions.assumeTrue(
                bin.isPresent(),
                "SKIPPED: the PATH has no conda environment with opentofu and terraform-provider-aws="
                        + PROVIDER_VERSION);
        this.program = bin.orElseThrow().resolve("tofu");
        this.directory = directory;
        this.endpoint = endpoint;
        Files.copy(CONFIGURATIONS.resolve("provider.tf"), directory.resolve("provider.tf"));
        try (Stream<Path> files = Files.walk(providers(bin.orElseThrow()))) {
            Path executable =
                    files.filter(file ->
                                    file.getFileName().toString().startsWith("terraform-provider-"))
                            .findFirst()
                            .orElseThrow();
            this.provider =
                    Node.start(
                            isolated(executable.toString(), "-debug"),
                            Map.of(),
                            providerLog().toFile());
        }
    }

    private Path providerLog() {
        return directory.resolve("provider.log");
    }

    /// Waits until the provider has printed its address, in the form that OpenTofu reads.
    private String providerAddress() {
        Callable<Optional<String>> announced =
                () -> {
                    assertThat(provider.isAlive()).as(Files.readString(providerLog())).isTrue();
                    return ANNOUNCEMENT
                            .matcher(Files.readString(providerLog()))
                            .results()
                            .map(match -> match.group(1))
                            .findFirst();
                };
        return await().atMost(TIMEOUT).until(announced, Optional::isPresent).orElseThrow();
    }

    /// Returns the directory in which conda-forge's package has one build per platform.
    private static Path providers(Path bin) {
        return bin.resolveSibling("plugins").resolve(PROVIDER).resolve(PROVIDER_VERSION);
    }

    /// Replaces the configuration, applies it, and asserts that the next plan is empty.
    ///
    /// @param overrides override files for this call only
    void apply(String configuration, String... overrides) throws IOException, InterruptedException {
        Files.copy(
                CONFIGURATIONS.resolve(configuration),
                directory.resolve("main.tf"),
                StandardCopyOption.REPLACE_EXISTING);
        for (String file : overrides) {
            Files.copy(CONFIGURATIONS.resolve(file), directory.resolve(file));
        }
        run("apply", "-auto-approve");
        run("plan", "-detailed-exitcode");
        for (String file : overrides) {
            Files.delete(directory.resolve(file));
        }
    }

    void destroy() throws IOException, InterruptedException {
        run("destroy", "-auto-approve");
    }

    private void run(String command, String option) throws IOException, InterruptedException {
        Node.Ended ended =
                Node.run(
                        isolated(
                                "TF_REATTACH_PROVIDERS=" + providerAddress(),
                                "TF_VAR_endpoint=" + endpoint,
                                program.toString(),
                                "-chdir=" + directory,
                                command,
                                option,
                                "-input=false",
                                "-no-color"),
                        Map.of(),
                        TIMEOUT);
        assertThat(ended.status()).as("tofu %s:%n%s", command, ended.output()).isZero();
    }

    /// @param arguments further environment variables, then the command
    private List<String> isolated(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "-i",
                                "HOME=" + directory,
                                "TMPDIR=" + directory,
                                "AWS_ENDPOINT_URL=" + endpoint,
                                "AWS_EC2_METADATA_DISABLED=true",
                                "CHECKPOINT_DISABLE=1",
                                "TF_LOG=off",
                                "TF_LOG_SDK=off",
                                "GOGC=400"));
        command.addAll(List.of(arguments));
        return command;
    }

    @Override
    public void close() {
        provider.destroyForcibly().onExit().join();
    }
}
