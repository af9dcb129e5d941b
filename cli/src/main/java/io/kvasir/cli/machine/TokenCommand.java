package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.runtime.settings.Settings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `machine token` command, which creates a join token.
@Command(
        name = "token",
        description =
                "Print a new token for `kvasir start --join`. It admits any number of machines, which get all data and secrets. It ends with the access key or session that creates it.",
        mixinStandardHelpOptions = true)
public final class TokenCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Option(
            names = "--valid-for",
            paramLabel = "DURATION",
            defaultValue = "1h",
            description = "From 1s to 168h (default: 1h).")
    private String validFor;

    public TokenCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        Duration validity =
                Settings.load(Optional.empty(), Map.of(), Map.of("valid-for", validFor))
                        .duration("valid-for", Duration.ZERO);
        try (KvasirClient client = connection.open()) {
            screen.out().println(client.admin().machines().createJoinToken(validity));
        }
        return 0;
    }
}
