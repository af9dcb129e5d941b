package io.kvasir.cli.certificate;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `certificates` command, which creates a cluster's authority and issues its certificates.
@Command(
        name = "certificates",
        description = "Create TLS certificates for a cluster: init, issue.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class CertificatesCommand {
    private static final int DAYS_MAX = 36_500;
    private static final String DAYS = "The validity in days (default: ${DEFAULT-VALUE}).";

    private final Screen screen;

    public CertificatesCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "init",
            description = "Create a certificate authority: ca.crt and ca.key. Never replaces one.",
            mixinStandardHelpOptions = true)
    int init(
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIRECTORY",
                            description = "The directory for the files; created if missing.")
                    Path directory,
            @Option(
                            names = "--days",
                            paramLabel = "N",
                            defaultValue = "" + CertificateAuthority.AUTHORITY_DAYS_DEFAULT,
                            description = DAYS)
                    int days) {
        try {
            Path created = CertificateAuthority.create(directory, validity(days)).certificate();
            screen.out().printf("Created %s, valid for %s.%n", created, Plural.of(days, "day"));
            screen.out()
                    .printf(
                            "Keep %s secret: no server or client needs it.%n",
                            directory.resolve("ca.key"));
            return 0;
        } catch (IllegalArgumentException invalid) {
            throw new InvalidArgumentException(String.valueOf(invalid.getMessage()));
        }
    }

    @Command(
            name = "issue",
            description = "Issue or renew a certificate: NAME.crt and NAME.key.",
            mixinStandardHelpOptions = true)
    int issue(
            @Parameters(paramLabel = "NAME", description = "The certificate's common name.")
                    String name,
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIRECTORY",
                            description = "The authority's directory, which receives the files.")
                    Path directory,
            @Option(
                            names = "--role",
                            required = true,
                            paramLabel = "ROLE",
                            description =
                                    "member (nodes and control planes) or router (routers"
                                            + " and direct clients). Both give access to all data.")
                    String role,
            @Option(
                            names = "--host",
                            split = ",",
                            paramLabel = "HOST",
                            description =
                                    "A DNS name or IP address of the server. Repeatable."
                                            + " Only a direct client needs none.")
                    @Nullable List<String> hosts,
            @Option(
                            names = "--days",
                            paramLabel = "N",
                            defaultValue = "" + CertificateAuthority.CERTIFICATE_DAYS_DEFAULT,
                            description = DAYS)
                    int days) {
        requireUsable(role, hosts != null);
        try {
            IssuedCertificate issued =
                    CertificateAuthority.open(directory)
                            .issue(name, role, hosts == null ? List.of() : hosts, validity(days));
            screen.out()
                    .printf(
                            "Issued %s and %s, valid for %s.%n",
                            issued.certificate(), issued.key(), Plural.of(days, "day"));
            return 0;
        } catch (IllegalArgumentException invalid) {
            throw new InvalidArgumentException(String.valueOf(invalid.getMessage()));
        }
    }

    private void requireUsable(String role, boolean hasHosts) {
        if (!role.equals("member") && !role.equals("router")) {
            throw new InvalidArgumentException(
                    "--role is '" + role + "'; expected member or router");
        }
        if (!hasHosts && role.equals("member")) {
            throw new InvalidArgumentException(
                    "--role member requires --host, with each name or address of the server");
        }
        if (!hasHosts) {
            screen.warn("without --host, only a direct client can use this certificate");
        }
    }

    private static Duration validity(int days) {
        if (days < 1 || days > DAYS_MAX) {
            throw new InvalidArgumentException("--days is " + days + "; expected 1 to " + DAYS_MAX);
        }
        return Duration.ofDays(days);
    }
}
