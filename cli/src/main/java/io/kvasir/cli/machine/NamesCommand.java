package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.MachineAdmin;
import io.kvasir.model.error.InvalidArgumentException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `machine names` command, which shows or replaces the names that all certificates share.
@Command(
        name = "names",
        description =
                "Show or replace the shared DNS names and addresses in all machines' certificates.",
        mixinStandardHelpOptions = true)
public final class NamesCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Option(names = "--none", description = "Remove all shared names.")
    private boolean none;

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Such as db.example.net.")
    private @Nullable List<String> names;

    public NamesCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (none && names != null) {
            throw new InvalidArgumentException("pass either names or --none");
        }
        try (KvasirClient client = connection.open()) {
            MachineAdmin machines = client.admin().machines();
            if (none || names != null) {
                machines.setSharedNames(names == null ? List.of() : names);
                Members.awaitSpread(screen, machines, "they get the names when they are back");
            }
            machines.list().getSharedNamesList().forEach(screen.out()::println);
        }
        return 0;
    }
}
