package io.kvasir.cli.backup;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.CopyProgress;
import io.kvasir.proto.v1.SealStatus;
import io.kvasir.proto.v1.SealStatus.State;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `backup seal` command, by which an operator vouches for an archive's unencrypted objects.
@Command(
        name = "seal",
        description = {
            "Show whether an encrypted archive's objects from before its key are sealed, or seal them.",
            "Other unencrypted objects are rejected, because any writer of the archive can forge them.",
            "A cluster seals an archive when it adds the key, but 0.6.0 did not. Without a seal, `backup verify` and `backup rebuild` need --accept-unencrypted."
        },
        mixinStandardHelpOptions = true)
public final class SealCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Option(
            names = "--archive",
            paramLabel = "NAME",
            description = "One of the routers' archives (default: the first).")
    private String archive = "";

    @Option(
            names = "--accept-unencrypted",
            description = "Seal the unencrypted objects that it has now, whoever wrote them.")
    private boolean accepts;

    @Option(names = "--again", description = "Do that although it was sealed before.")
    private boolean again;

    public SealCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (KvasirClient client = connection.open()) {
            ClusterAdmin admin = client.admin();
            SealStatus status = admin.describeSeal(archive);
            if (accepts && status.getState() == State.SEALED && !again) {
                throw new InvalidArgumentException(
                        "the archive is sealed, so its other unencrypted objects came after its key, and may be forged; if you put them there, add --again");
            }
            if (accepts) {
                var _ = admin.sealArchive(archive);
            }
            status = await(screen, admin, archive, Set.of(State.SEALING));
            screen.out()
                    .println(
                            switch (status.getState()) {
                                case SEALED ->
                                        "The archive is sealed, with %s."
                                                .formatted(
                                                        Plural.of(
                                                                status.getObjects(),
                                                                "unencrypted object"));
                                case WAITING, SEALING ->
                                        "The archive is sealed once the upgrade is finalized, and accepts all unencrypted objects until then.";
                                case UNSEALED, UNRECOGNIZED ->
                                        "This cluster has not sealed the archive. If you trust its unencrypted objects, add --accept-unencrypted.";
                            });
        }
        return 0;
    }

    /// Waits while the archive is in one of some states.
    static SealStatus await(Screen screen, ClusterAdmin admin, String archive, Set<State> states)
            throws IOException, InterruptedException {
        return new JobWait<SealStatus>(
                        screen,
                        _ -> admin.describeSeal(archive),
                        each ->
                                new JobWait.Status(
                                        "the archive's seal",
                                        states.contains(each.getState()),
                                        CopyProgress.newBuilder()
                                                .setItems(each.getObjects())
                                                .build(),
                                        each.getError()),
                        "kvasir backup seal")
                .forAll(List.of(SealStatus.getDefaultInstance()), () -> false)
                .getFirst();
    }
}
