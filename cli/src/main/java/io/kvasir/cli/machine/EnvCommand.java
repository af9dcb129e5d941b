package io.kvasir.cli.machine;

import io.kvasir.access.policy.Account;
import io.kvasir.cli.context.ContextCommand;
import io.kvasir.cli.option.Contexts.DynamoDb;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.control.machine.Admissions;
import io.kvasir.machine.CustomCertificate;
import io.kvasir.machine.MachineAccount;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.runtime.lifecycle.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `machine env` command, which prints the variables that an AWS SDK needs.
@Command(
        name = "env",
        description = {
            "On a machine, print the variables that an AWS SDK needs, with a user's secret.",
            "To set them in a shell: eval \"$$(kvasir machine env)\""
        },
        mixinStandardHelpOptions = true)
public final class EnvCommand implements Callable<Integer> {
    private static final String OLDER_SDKS =
"""
# Older SDKs ignore the endpoint variables and would call AWS, so give them the URL in code. That is
# Java before 2.28.1, JavaScript before 3.428.0, boto3 before 1.28.0, and `aws` before 2.13.0.\
""";
    private static final String JAVA =
"""
# Java ignores AWS_CA_BUNDLE, and needs a trust store:
#   keytool -importcert -noprompt -file "$AWS_CA_BUNDLE" -keystore kvasir.p12 -storepass changeit
#   java -Djavax.net.ssl.trustStore=kvasir.p12 -Djavax.net.ssl.trustStorePassword=changeit ...\
""";

    private final Screen screen;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            defaultValue = "admin",
            description = "Default: admin.")
    private String user;

    public EnvCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        MachineDirectory directory = MachineDirectory.usual(System.getenv());
        Polling.until(() -> !directory.isStarting(), Duration.ofMillis(100), Duration.ofMinutes(1));
        List<String> shared = directory.members().getSharedNamesList();
        MachineSettings settings = MachineSettings.stored(directory);
        String host =
                shared.stream()
                        .filter(name -> name.matches(Admissions.HOST))
                        .findFirst()
                        .orElse(settings.host());
        var key =
                directory
                        .userKey(user)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "this machine knows no key of the user '"
                                                + user
                                                + "'; see `kvasir user list`"));
        Optional<String> custom = CustomCertificate.name(directory);
        String url =
                "https://"
                        + MachineAddresses.bracketed(custom.orElse(host))
                        + ":"
                        + settings.port(MachineSettings.Port.DYNAMODB);
        Optional<Path> authority =
                Optional.of(directory.authorities()).filter(_ -> custom.isEmpty());
        Account account = MachineAccount.of(directory);
        ContextCommand variables = new ContextCommand(screen);
        variables.export(
                new DynamoDb(url, key.getKey(), key.getValue()),
                Optional.of(account.region()),
                authority);
        variables.export("AWS_ACCOUNT_ID", account.id());
        variables.export("AWS_ENDPOINT_URL_STS", url);
        variables.export("AWS_ENDPOINT_URL_APPLICATION_AUTO_SCALING", url);
        // Standard output stays a list of variables, for the programs that read it.
        screen.err().println(OLDER_SDKS);
        authority.ifPresent(_ -> screen.err().println(JAVA));
        return 0;
    }
}
