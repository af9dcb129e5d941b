package io.kvasir.cli.context;

import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Contexts;
import io.kvasir.cli.option.Contexts.DynamoDb;
import io.kvasir.cli.option.TlsOptions;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.transport.Credentials;
import io.kvasir.model.error.InvalidArgumentException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `context` command, which manages named clusters and selects the current one.
@Command(
        name = "context",
        description = "Manage named clusters: set, use, list, env, remove.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ContextCommand {
    private static final String ANY = "any";
    private static final String REGION = "us-east-1";

    private final Screen screen;
    private final Supplier<Contexts> contexts;
    private final Supplier<String> secret;

    public ContextCommand(Screen screen) {
        this(screen, Contexts::ofUser, () -> SecretInput.read("Secret access key: "));
    }

    /// @param secret called only if an access key is given
    ContextCommand(Screen screen, Supplier<Contexts> contexts, Supplier<String> secret) {
        this.screen = screen;
        this.contexts = contexts;
        this.secret = secret;
    }

    @Command(
            name = "set",
            description = "Create or update a context. The first one becomes the current context.",
            mixinStandardHelpOptions = true)
    int set(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "HOST:PORT",
                            split = ",",
                            description =
                                    "gRPC addresses of one or more routers, separated by"
                                            + " commas.")
                    List<String> endpoints,
            @Option(
                            names = "--dynamodb",
                            paramLabel = "HOST:PORT",
                            description =
                                    "The DynamoDB endpoint, for `kvasir context env`."
                                            + " May be a full URL.")
                    @Nullable String dynamoDb,
            @Option(
                            names = "--access-key",
                            paramLabel = "ID",
                            description =
                                    "An access key ID for that endpoint and, with TLS, for"
                                            + " commands. The secret is prompted for, or read from"
                                            + " standard input.")
                    @Nullable String accessKey,
            @Option(
                            names = "--region",
                            paramLabel = "REGION",
                            description =
                                    "The region for `kvasir context env` (default: us-east-1).")
                    @Nullable String region,
            @Mixin TlsOptions tls) {
        Connection.requireAddresses(endpoints);
        Contexts known = contexts.get();
        if (region != null) {
            known.assignRegion(name, region);
        }
        ClientSecurity security = tls.given().or(known.security(name));
        boolean usesTls = security.usesTls();
        if (dynamoDb == null && accessKey != null && !usesTls) {
            throw new InvalidArgumentException(
                    "--access-key "
                            + accessKey
                            + " requires TLS or a DynamoDB endpoint; add --tls-authority FILE,"
                            + " --tls or --dynamodb HOST:PORT");
        }
        Optional<Credentials> given =
                Optional.ofNullable(accessKey).map(id -> new Credentials(id, secret.get()));
        known.set(
                name,
                String.join(",", endpoints),
                dynamoDb(known, name, dynamoDb, given, security),
                usesTls ? given.map(security::with).orElse(security) : security);
        return 0;
    }

    /// The context's DynamoDB endpoint after a change. A new key replaces the old one for both
    /// APIs.
    private static Optional<DynamoDb> dynamoDb(
            Contexts known,
            String name,
            @Nullable String address,
            Optional<Credentials> given,
            ClientSecurity security) {
        if (address != null) {
            Credentials key = given.or(security::credentials).orElse(new Credentials(ANY, ANY));
            return Optional.of(
                    new DynamoDb(
                            url(address, security.usesTls()), key.accessKeyId(), key.secret()));
        }
        boolean gainsTls = security.usesTls() && !known.security(name).usesTls();
        return Optional.of(name)
                .filter(known.endpoints()::containsKey)
                .flatMap(known::dynamoDb)
                .map(old ->
                        new DynamoDb(
                                gainsTls
                                        ? old.address().replaceFirst("^http:", "https:")
                                        : old.address(),
                                given.map(Credentials::accessKeyId).orElse(old.accessKeyId()),
                                given.map(Credentials::secret).orElse(old.secretAccessKey())));
    }

    private static String url(String address, boolean tls) {
        if (address.startsWith("http://") || address.startsWith("https://")) {
            return address;
        }
        Connection.requireAddresses(List.of(address));
        return (tls ? "https://" : "http://") + address;
    }

    @Command(
            name = "env",
            description = {
                "Print environment variables that point AWS SDKs and the AWS CLI at a cluster.",
                "To set them in a shell: eval \"$$(kvasir context env)\""
            },
            mixinStandardHelpOptions = true)
    int env(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "NAME",
                            description = "Default: the current context.")
                    @Nullable String name) {
        Contexts known = contexts.get();
        String wanted =
                Optional.ofNullable(name)
                        .or(known::current)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "there is no current context; pass a name, or"
                                                + " select one with: kvasir context use NAME"));
        DynamoDb programs =
                known.dynamoDb(wanted)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        ("context '%s' has no DynamoDB endpoint; add one"
                                                        + " with: kvasir context set %s %s"
                                                        + " --dynamodb"
                                                        + " HOST:PORT")
                                                .formatted(
                                                        wanted, wanted, known.endpoints(wanted))));
        export(
                programs,
                known.region(wanted),
                known.security(wanted).file(ClientSecurity.Part.AUTHORITY));
        return 0;
    }

    /// Prints the variables of the AWS SDKs as shell commands.
    public void export(DynamoDb programs, Optional<String> ownRegion, Optional<Path> trusted) {
        export("AWS_ENDPOINT_URL_DYNAMODB", programs.address());
        export("AWS_ENDPOINT_URL_DYNAMODB_STREAMS", programs.address());
        export("AWS_ACCESS_KEY_ID", programs.accessKeyId());
        export("AWS_SECRET_ACCESS_KEY", programs.secretAccessKey());
        // The AWS CLI and the SDKs require a region, but read different variables.
        String region = ownRegion.orElse(REGION);
        export("AWS_DEFAULT_REGION", region);
        export("AWS_REGION", region);
        trusted.ifPresent(authority -> {
            export("AWS_CA_BUNDLE", authority.toString());
            export("NODE_EXTRA_CA_CERTS", authority.toString());
        });
    }

    public void export(String variable, String value) {
        screen.out().println("export " + variable + "='" + value.replace("'", "'\\''") + "'");
    }

    @Command(
            name = "use",
            description = "Make this context the default for other commands.",
            mixinStandardHelpOptions = true)
    int use(@Parameters(paramLabel = "NAME") String name) {
        contexts.get().use(name);
        return 0;
    }

    @Command(
            name = "list",
            description = "List contexts; * marks the current one.",
            mixinStandardHelpOptions = true)
    int list() {
        Contexts known = contexts.get();
        TextTable table = new TextTable(List.of("", "context", "at", "DynamoDB endpoint", "gRPC"));
        known.endpoints()
                .forEach((name, endpoints) ->
                        table.row(
                                List.of(
                                        known.current()
                                                .filter(name::equals)
                                                .map(_ -> "*")
                                                .orElse(""),
                                        name,
                                        endpoints,
                                        known.dynamoDb(name).map(DynamoDb::toString).orElse(""),
                                        known.security(name).toString())));
        screen.out().print(table.rendered(screen.columns()));
        return 0;
    }

    @Command(name = "remove", description = "Remove a context.", mixinStandardHelpOptions = true)
    int remove(@Parameters(paramLabel = "NAME") String name) {
        contexts.get().remove(name);
        return 0;
    }
}
