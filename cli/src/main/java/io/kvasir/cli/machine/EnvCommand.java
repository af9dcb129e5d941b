package io.kvasir.cli.machine;

import io.kvasir.cli.context.ContextCommand;
import io.kvasir.cli.option.Contexts.DynamoDb;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.control.machine.Admissions;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineSettings;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.lifecycle.Polling;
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
        String url = "https://" + host + ":" + settings.port(MachineSettings.Port.DYNAMODB);
        new ContextCommand(screen)
                .export(
                        new DynamoDb(url, key.getKey(), key.getValue()),
                        Optional.empty(),
                        Optional.of(directory.authorities()));
        return 0;
    }
}
