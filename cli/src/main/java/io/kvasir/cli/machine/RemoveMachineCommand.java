package io.kvasir.cli.machine;

import io.kvasir.cli.cluster.ProgressWait;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.MachineAdmin;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachineStatus.State;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `machine remove` command, which removes a member for good.
@Command(
        name = "remove",
        description =
                "Remove a machine for good, dead or alive. A running one first hands over its data and its vote, and then stops.",
        mixinStandardHelpOptions = true)
public final class RemoveMachineCommand implements Callable<Integer> {
    private static final String AFTER_REMOVAL =
"""
`kvasir cluster health` shows whether replicas remain to be rebuilt.
Unless its disk is erased, it still has secrets. Rotate them in this order:
  1. the archive's key and S3 credentials, with `kvasir backup setup --rotate-key --new-credentials`;
     for the setting archives, replace their files, and restart every machine
  2. the authority, with `kvasir machine rotate-authority`
  3. every user's keys, the session keys and the console's client secret
If it was compromised, also check the members, users and settings for additions.
""";

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private WaitLimit limit;
    @Mixin private Confirmation confirmation;

    @Option(
            names = "--now",
            description =
                    "Lock a running machine out at once, and rebuild its replicas afterwards.")
    private boolean now;

    @Parameters(paramLabel = "ID", description = "An id from `kvasir machine list`.")
    private String id;

    public RemoveMachineCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        ProgressWait wait = new ProgressWait(screen, "the removal of " + id, limit.start());
        if (connection.ownedMachine().equals(Optional.of(id))) {
            throw new InvalidArgumentException(
                    id
                            + " is this machine, which would stop before it could report; run this on another");
        }
        if (!confirmation.isGiven(screen, "Remove " + id + " for good?")) {
            return 1;
        }
        try (KvasirClient client = connection.open()) {
            MachineAdmin machines = client.admin().machines();
            machines.remove(id, now);
            int status =
                    wait.run(() ->
                            machines.list().getMachinesList().stream()
                                    .filter(each ->
                                            each.getId().equals(id)
                                                    && each.getState() != State.REMOVED)
                                    .findAny()
                                    .map(each ->
                                            "replicas to move: "
                                                    + each.getReplicas()
                                                    + (each.getVoter() ? ", and its vote" : "")));
            if (status == 0) {
                MachineList after =
                        Members.awaitSpread(
                                screen,
                                machines,
                                "they still trust "
                                        + id
                                        + "; keep it off their network until they are back");
                screen.out()
                        .println(
                                id
                                        + " is removed, and the join tokens from before that are revoked. The members are "
                                        + Members.ids(after, _ -> true)
                                        + ".");
                screen.out().print(AcceptSecretCommand.advice(after) + AFTER_REMOVAL);
            }
            return status;
        }
    }
}
