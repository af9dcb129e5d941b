package io.kvasir.cli.cluster;

import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.archive.store.Archives;
import io.kvasir.cli.option.ArchivedSettings;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.control.log.StoredState;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.runtime.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `cluster restore-config` command, which gives a cluster the users and settings of a copy.
@Command(
        name = "restore-config",
        description = {
            "Restore users, roles and shared settings from a copy or an encrypted archive.",
            "Keys that were removed after the copy was made become valid again."
        },
        mixinStandardHelpOptions = true)
public final class RestoreConfigCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;

    @Option(
            names = "--copy",
            paramLabel = "PATH",
            description =
                    "An old control plane's data directory, or the .config file beside a router's map-cache.")
    private @Nullable Path copy;

    @Option(
            names = "--archive",
            paramLabel = "LOCATION",
            description = "A location as in the setting archives, with its key-file.")
    private @Nullable String archive;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "The old cluster, if the archive has copies of several.")
    private @Nullable String cluster;

    @Option(names = "--without-settings", description = "Restore only users and roles.")
    private boolean withoutSettings;

    @Option(names = "--apply", description = "Restore, instead of only describing the copy.")
    private boolean apply;

    @Option(names = "--replace", description = "Replace the users that the cluster has now.")
    private boolean replaces;

    public RestoreConfigCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException {
        if ((copy == null) == (archive == null) || (copy != null && cluster != null)) {
            throw new InvalidArgumentException(
                    "pass either --copy, or --archive with an optional --cluster");
        }
        ClusterConfig found =
                (copy != null ? stored(copy) : archived(Objects.requireNonNull(archive)))
                        .orElse(ClusterConfig.getDefaultInstance());
        ConfigDocument users = found.getUsers();
        Map<String, String> settings =
                withoutSettings ? Map.of() : found.getSettings().getValuesMap();
        if (archive != null) {
            settings = ArchivedSettings.forNewDisks(settings, screen);
        }
        if (users.getVersion() == 0 && settings.isEmpty()) {
            throw new InvalidArgumentException(
                    "found no users or settings there; an archive has them only if it is encrypted");
        }
        if (users.getVersion() > 0) {
            screen.out()
                    .println(
                            "users, "
                                    + dated(users)
                                    + Users.parse(users.getText()).all().stream()
                                            .map(User::name)
                                            .toList());
        }
        if (archive != null && users.hasWithholding()) {
            screen.warn(ConfigCopies.WITHHELD_WARNING);
        }
        if (!settings.isEmpty()) {
            screen.out().println("settings, " + dated(found.getSettings()) + settings);
        }
        if (apply) {
            restore(users, settings);
        } else {
            screen.out().println("nothing was changed; restore with --apply");
        }
        return 0;
    }

    private static String dated(ConfigDocument document) {
        return "version %d of %s: "
                .formatted(document.getVersion(), Instant.ofEpochMilli(document.getChangedAtMs()));
    }

    /// Restores the settings, and then the users. The restored users may not include the caller,
    /// who could then change nothing more.
    private void restore(ConfigDocument users, Map<String, String> settings) {
        try (KvasirClient client = connection.open()) {
            long present = client.admin().users().getVersion();
            if (users.getVersion() > 0 && present > 0 && !replaces) {
                throw new InvalidArgumentException(
                        "the cluster already has users; replace them with --replace");
            }
            if (!settings.isEmpty()) {
                var request =
                        ChangeSettingsRequest.newBuilder().putAllSet(settings).setRestores(true);
                Rollout.print(
                        screen, client.admin().changeSettings(request.build()).getServersList());
            }
            if (users.getVersion() > 0) {
                var request =
                        PutUsersRequest.newBuilder()
                                .setVersion(present)
                                .setDocument(users.getText())
                                .setDiscardCopies(true)
                                .setRestores(true)
                                // The copy's settings may name the archive that was never
                                // confirmed.
                                .setWithholdsSecrets(copy != null && users.hasWithholding());
                ConfigChange change = client.admin().putUsers(request.build());
                Rollout.printRestore(screen, change);
                if (change.getWithholdsSecrets()) {
                    screen.warn(
                            "an encrypted archive gets no restored or new secrets until you run `kvasir backup confirm`");
                }
            }
        }
    }

    private Optional<ClusterConfig> stored(Path path) throws IOException {
        Optional<Path> directory = StoredState.directory(path);
        return directory.isPresent()
                ? Optional.of(StoredState.read(directory.get(), screen::warn).config().toWire())
                : new ConfigFile(path).read();
    }

    private Optional<ClusterConfig> archived(String location) throws IOException {
        try (Archives opened = Archives.parse(List.of("copies=" + ArchiveLocation.of(location)))) {
            BackupStore store = BackupStore.of(opened.get(""));
            List<ClusterId> all =
                    cluster != null
                            ? List.of(ClusterId.parse(cluster))
                            : ConfigCopies.clusters(store).stream().map(ClusterId::new).toList();
            if (all.size() > 1) {
                throw new InvalidArgumentException(
                        "the archive has copies of the clusters "
                                + all
                                + "; choose one with --cluster");
            }
            return all.stream().findFirst().flatMap(id -> ConfigCopies.newest(store, id.value()));
        } catch (CorruptArchiveException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
