package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `machine authority` command, which prints the certificates that clients must trust.
@Command(
        name = "authority",
        description = "Print the certificates that clients must trust.",
        mixinStandardHelpOptions = true)
public final class AuthorityCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    public AuthorityCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        try (KvasirClient client = connection.open()) {
            client.admin().machines().list().getAuthoritiesList().forEach(screen.out()::print);
        }
        return 0;
    }
}
