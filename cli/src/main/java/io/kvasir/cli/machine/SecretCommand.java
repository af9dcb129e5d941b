package io.kvasir.cli.machine;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.machine.JoinSecrets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// The `machine secret` command, which creates a join secret offline.
@Command(
        name = "secret",
        description = {
            "Print a new join secret. This needs no cluster.",
            "Machines that start with the same secret and the same --machines form one cluster. The secret gives access to all its data."
        },
        mixinStandardHelpOptions = true)
public final class SecretCommand implements Callable<Integer> {
    private final Screen screen;

    public SecretCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        screen.out().println(JoinSecrets.create().text());
        return 0;
    }
}
