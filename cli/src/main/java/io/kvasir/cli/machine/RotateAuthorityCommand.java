package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `machine rotate-authority` command, which replaces the certificate authority in two steps.
@Command(
        name = "rotate-authority",
        description = "Add a new certificate authority, or with --finish switch to it.",
        mixinStandardHelpOptions = true)
public final class RotateAuthorityCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Option(names = "--finish", description = "Clients that lack the new authority then fail.")
    private boolean finish;

    public RotateAuthorityCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (KvasirClient client = connection.open()) {
            client.admin().machines().rotateAuthority(finish);
            Members.awaitSpread(
                    screen, client.admin().machines(), "they follow when they are back");
        }
        screen.out()
                .println(
                        "give all clients the output of `kvasir machine authority`"
                                + (finish
                                        ? " again, so that they stop trusting the old authority"
                                        : ", then repeat this command with --finish"));
        return 0;
    }
}
