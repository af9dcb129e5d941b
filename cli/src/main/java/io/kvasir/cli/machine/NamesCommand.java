package io.kvasir.cli.machine;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.MachineAdmin;
import io.kvasir.control.machine.SharedNames;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.MachineList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `machine names` command, which shows or changes the names that all certificates share.
@Command(
        name = "names",
        description =
                "Show, replace, add or remove the shared DNS names and addresses in all machines' certificates.",
        mixinStandardHelpOptions = true)
public final class NamesCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Option(names = "--none", description = "Remove all shared names.")
    private boolean none;

    @Option(
            names = "--add",
            paramLabel = "NAME",
            split = ",",
            description = "Add a name, and keep the others. Repeatable.")
    private List<String> added = new ArrayList<>();

    @Option(
            names = "--remove",
            paramLabel = "NAME",
            split = ",",
            description = "Remove a name, and keep the others. Repeatable.")
    private List<String> removed = new ArrayList<>();

    @Parameters(
            paramLabel = "NAME",
            arity = "0..*",
            description = "Replace all names with these, such as db.example.net.")
    private @Nullable List<String> names;

    public NamesCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws InterruptedException {
        boolean replaces = none || names != null;
        boolean edits = !added.isEmpty() || !removed.isEmpty();
        if (none && names != null) {
            throw new InvalidArgumentException("pass either names or --none");
        }
        if (replaces && edits) {
            throw new InvalidArgumentException(
                    "--add and --remove keep the other names, so pass neither a list of names nor --none with them");
        }
        try (KvasirClient client = connection.open()) {
            MachineAdmin machines = client.admin().machines();
            if (replaces || edits) {
                MachineList after =
                        edits
                                ? machines.changeSharedNames(added, removed)
                                : machines.setSharedNames(names == null ? List.of() : names);
                report(after.getDroppedNamesList());
                Members.awaitSpread(screen, machines, "they get the names when they are back");
            }
            machines.list().getSharedNamesList().forEach(screen.out()::println);
        }
        return 0;
    }

    private void report(List<String> dropped) {
        if (!dropped.isEmpty()) {
            screen.warn(
                    "dropped %s; clients that connect by such a name now fail. To undo: kvasir machine names --add %s"
                            .formatted(String.join(", ", dropped), String.join(",", dropped)));
        }
        SharedNames.without(removed, dropped)
                .forEach(name -> screen.warn(name + " was not a shared name"));
    }
}
