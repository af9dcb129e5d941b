package io.kvasir.cli.machine;

import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.machine.MachineRecovery;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `machine recover` command, which prepares a stopped survivor for a new control plane.
@Command(
        name = "recover",
        description = {
            "After the permanent loss of most control planes, prepare this stopped machine for an empty one.",
            "This is one step of a recovery; `kvasir machine take-over` does them all.",
            "Run it on one survivor, preferably a former voter, and start that. Then run it with --follow on each other. See docs/DISASTER-RECOVERY.md."
        },
        mixinStandardHelpOptions = true)
public final class RecoverMachineCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Confirmation confirmation;

    @Option(
            names = "--follow",
            paramLabel = "ID",
            description = "The survivor that already runs the new control plane.")
    private @Nullable String followed;

    public RecoverMachineCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException {
        if (!confirmation.isGiven(screen, "Give up the cluster's control plane?")) {
            return 1;
        }
        MachineRecovery done =
                MachineRecovery.run(
                        MachineDirectory.usual(System.getenv()),
                        Optional.ofNullable(followed),
                        screen::warn);
        screen.out()
                .println(
                        "this machine "
                                + (followed == null
                                        ? "will be the only voter"
                                        : "follows the recovered control plane")
                                + ", and trusts "
                                + String.join(", ", done.members()));
        screen.out()
                .println(
                        "start it; once all survivors run, continue with: kvasir cluster recover"
                                + done.oldControlPlane().map(old -> " --map " + old).orElse(""));
        if (done.hasNewAuthority()) {
            screen.warn("the authority's key was lost, so all clients need the new ca.crt");
        }
        return 0;
    }
}
