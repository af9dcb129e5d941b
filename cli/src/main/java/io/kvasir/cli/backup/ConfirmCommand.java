package io.kvasir.cli.backup;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `backup confirm` command. It compares the cluster's archive with the operator's own files,
/// because an id that is only shown would be confirmed unread.
@Command(
        name = "confirm",
        description = {
            "Confirm that the default archive still has your location and key.",
            "After an administrator's access has ended, it gets no new secrets of users until then."
        },
        mixinStandardHelpOptions = true)
public final class ConfirmCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Parameters(
            arity = "0..1",
            paramLabel = "LOCATION",
            description = "With --key-file: the first location of the setting archives.")
    private @Nullable String location;

    @Option(names = "--key-file", paramLabel = "FILE", description = "Your copy of its key file.")
    private @Nullable Path keyFile;

    @Option(
            names = "--recovery-file",
            paramLabel = "FILE",
            description = "Otherwise the file of `backup setup` (default: kvasir-recovery.txt).")
    private Path file = Path.of("kvasir-recovery.txt");

    public ConfirmCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException {
        if ((location == null) != (keyFile == null)) {
            throw new InvalidArgumentException(
                    "pass either a recovery file, or a location with --key-file");
        }
        String place =
                location == null
                        ? RecoveryFile.read(file).access().getLocation()
                        : ArchiveLocation.of(location);
        String keyId = ArchiveKeys.read(keyFile == null ? file : keyFile).ids().getFirst();
        try (KvasirClient client = connection.open()) {
            screen.out()
                    .println(
                            client.admin().confirmArchive(place, keyId)
                                    ? "The archive has your location and key, and gets all secrets again."
                                    : "The archive has your location and key. Nothing was withheld.");
        }
        return 0;
    }

    /// Confirms the location and the first key of a setup that is known to be the operator's.
    static void confirmOrWarn(Screen screen, ClusterAdmin admin, BackupSetup setup) {
        try {
            var _ =
                    admin.confirmArchive(
                            setup.getLocation(),
                            ArchiveKeys.of(setup.getKeysList()).ids().getFirst());
        } catch (KvasirException e) {
            screen.warn("new secrets may be withheld; run `kvasir backup confirm`: " + e.reason());
        }
    }
}
