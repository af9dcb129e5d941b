package io.kvasir.cli.kubernetes;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.lifecycle.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `kubernetes` command, which the Helm chart's jobs run. Both subcommands can be repeated.
@Command(
        name = "kubernetes",
        hidden = true,
        description = "The jobs of the Helm chart: secrets, admin.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class KubernetesCommand {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private final Screen screen;

    public KubernetesCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "secrets",
            description = "Create the secrets that a release lacks, and renew its certificates.",
            mixinStandardHelpOptions = true)
    int secrets(
            @Parameters(paramLabel = "RELEASE") String release,
            @Option(
                            names = "--member-hosts",
                            split = ",",
                            paramLabel = "HOST",
                            description = "The names of the nodes and control planes.")
                    @Nullable List<String> members,
            @Option(
                            names = "--router-hosts",
                            split = ",",
                            paramLabel = "HOST",
                            description = "The names of the routers.")
                    @Nullable List<String> routers,
            @Option(names = "--keys", description = "Create the local and the administrator's key.")
                    boolean createsKeys,
            @Option(names = "--renew", description = "Fail unless the release has an authority.")
                    boolean renews)
            throws IOException, GeneralSecurityException {
        if ((members == null) != (routers == null)) {
            throw new InvalidArgumentException("pass both --member-hosts and --router-hosts");
        }
        try (ApiServerSecrets store = open(release)) {
            ReleaseSecrets secrets = new ReleaseSecrets(store);
            if (renews) {
                secrets.requireAuthority();
            }
            if (createsKeys) {
                secrets.ensureKeys();
            }
            if (members != null && routers != null) {
                secrets.ensureCertificates(members, routers, Instant.now());
            }
            return 0;
        } catch (IllegalArgumentException invalid) {
            throw new InvalidArgumentException(String.valueOf(invalid.getMessage()));
        }
    }

    @Command(
            name = "admin",
            description = "Wait for the cluster, and add the user admin with its generated key.",
            mixinStandardHelpOptions = true)
    int admin(@Mixin Connection connection, @Parameters(paramLabel = "RELEASE") String release)
            throws IOException, GeneralSecurityException {
        try (ApiServerSecrets store = open(release)) {
            ReleaseSecrets secrets = new ReleaseSecrets(store);
            return Polling.until(() -> tryAdmin(connection, secrets), RETRY, WAIT_MAX) ? 0 : 1;
        }
    }

    /// Each attempt has a new connection, because during a rollout the service also leads to
    /// routers that do not know the local key yet.
    private boolean tryAdmin(Connection connection, ReleaseSecrets secrets) {
        try (KvasirClient client = connection.open()) {
            boolean hasKey =
                    secrets.ensureAdministrator(client.admin().users(), client.admin()::putUsers);
            screen.out()
                    .println(
                            hasKey
                                    ? "The user admin has the generated key."
                                    : "The user admin has no generated key. For a new key, run in a router's pod: kvasir user rotate admin --replace");
            return true;
        } catch (KvasirException e) {
            screen.warn("cannot add the administrator yet: " + e.getMessage());
            return false;
        }
    }

    private ApiServerSecrets open(String release) throws IOException, GeneralSecurityException {
        return new ApiServerSecrets(release, System.getenv(), ACCOUNT, screen.out()::println);
    }
}
