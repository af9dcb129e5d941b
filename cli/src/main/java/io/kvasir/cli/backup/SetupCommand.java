package io.kvasir.cli.backup;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.PinsOnlyStore;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetupStatus;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.SealStatus.State;
import io.kvasir.runtime.config.ClusterSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `backup setup` command, which gives the cluster an archive and writes its recovery file.
///
/// The cluster returns no key, so a key that is in use must already be in a file. A change can also
/// be rejected, and must then not have replaced a working file. So the command writes `FILE.new`,
/// changes the cluster, and only then replaces `FILE`. After an interruption, one of the two is
/// valid, and the next run reads both.
@Command(
        name = "setup",
        description = {
            "Set up encrypted backups for the whole cluster, and write their recovery file.",
            "Every router tests the archive first. Repeat the command to test it again, or to change it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvasir backup setup 's3://bucket/kvasir?region=eu-west-1'",
            "  kvasir backup setup --rotate-key --new-credentials"
        },
        mixinStandardHelpOptions = true)
public final class SetupCommand implements Callable<Integer> {
    /// The longest call that a router allows.
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final int DAYS_DEFAULT = 7;

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private StoreCredentials credentials = new StoreCredentials();
    @Mixin private StoreTrust trust = new StoreTrust();

    @Parameters(
            arity = "0..1",
            paramLabel = "LOCATION",
            description =
                    "s3://BUCKET/PREFIX with options as in the setting archives, or a directory that all machines share (default: unchanged).")
    private @Nullable String location;

    @Option(
            names = "--recovery-file",
            paramLabel = "FILE",
            description = "The file to read and write (default: kvasir-recovery.txt).")
    private Path file = Path.of("kvasir-recovery.txt");

    @Option(
            names = "--days",
            paramLabel = "N",
            description =
                    "The period of point-in-time recovery for tables that have none yet, up to 35; 0 leaves it off (default: unchanged, or 7).")
    private @Nullable Integer days;

    @Option(
            names = "--rotate-key",
            description =
                    "Encrypt with a new key. It needs no earlier recovery file, and outdates them all.")
    private boolean rotatesKey;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "Take over the keys of an archive that is already encrypted.")
    private @Nullable Path keyFile;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The archive's name in other commands (default: backups).")
    private @Nullable String name;

    @Option(
            names = "--no-schedule",
            description = "Do not schedule daily and weekly backups, now or in later runs.")
    private boolean noSchedule;

    public SetupCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (days != null && (days < 0 || days > Recovery.DAYS_MAX)) {
            throw new InvalidArgumentException(
                    "--days is " + days + "; it must be from 0 to " + Recovery.DAYS_MAX);
        }
        Path pending = Path.of(file + ".new");
        try (KvasirClient client = connection.open(TIMEOUT)) {
            BackupSetupStatus before = client.admin().backupSetup();
            if (before.getSetup().getRebuild().getIsCopy()) {
                throw new InvalidArgumentException(PinsOnlyStore.REASON);
            }
            List<BackupSetup> files = read(before, pending, file);
            BackupSetup setup = wanted(before, files);
            Archive.of(setup).store().close();
            ClusterId cluster = new ClusterId(before.getCluster());
            boolean hadFile = Files.exists(file);
            boolean wasSealed = hadFile && RecoveryFile.read(file).isSealed();
            RecoveryFile written = new RecoveryFile(cluster, setup, wasSealed);
            boolean wasPending = Files.exists(pending);
            written.write(pending);
            BackupSetupStatus after;
            try {
                after = client.admin().changeBackupSetup(setup);
            } catch (KvasirException e) {
                if (wasPending || e.isOutcomeUnknown()) {
                    screen.warn(
                            "keep "
                                    + pending
                                    + ", whose key may be in use, and repeat the command");
                } else {
                    Files.deleteIfExists(pending);
                }
                throw e;
            }
            written.write(file);
            Files.deleteIfExists(pending);
            print(before, after, files);
            if (!after.getSetup().getSkipsSchedule()) {
                schedule(client);
            }
            boolean isFirstKey = !before.hasSetup() && keyFile == null && !hadFile;
            // A key that was just created, at a location that was just typed, is the operator's.
            boolean isOwn = location != null && (rotatesKey || (isFirstKey && !wasPending));
            // Only routers of level 12 are sure to know the calls that follow.
            if (isOwn && before.getAcceptsAuthorities()) {
                ConfirmCommand.confirmOrWarn(screen, client.admin(), setup);
            }
            if (before.getAcceptsAuthorities() && !wasSealed && seal(client.admin(), isFirstKey)) {
                new RecoveryFile(cluster, setup, true).write(file);
            }
        }
        return 0;
    }

    /// Returns whether the archive is sealed. All that it holds is older than a first key, but
    /// anybody may have written to one whose key was used before.
    private boolean seal(ClusterAdmin admin, boolean isFirstKey)
            throws IOException, InterruptedException {
        try {
            // A router can take seconds to learn the level.
            Set<State> running = Set.of(State.WAITING, State.SEALING);
            // A finished seal may be that of a key that was given up, and lack all later objects.
            if (isFirstKey && !running.contains(admin.describeSeal("").getState())) {
                var _ = admin.sealArchive("");
            }
            return SealCommand.await(screen, admin, "", running).getState() == State.SEALED;
        } catch (KvasirException e) {
            screen.warn("the archive may not be sealed; see `kvasir backup seal`: " + e.reason());
            return false;
        }
    }

    /// Never accepts another cluster's file, which the command would overwrite.
    private static List<BackupSetup> read(BackupSetupStatus status, Path... files)
            throws IOException {
        List<BackupSetup> found = new ArrayList<>();
        for (Path each : files) {
            if (Files.exists(each)) {
                RecoveryFile read = RecoveryFile.read(each);
                if (read.cluster().value() != status.getCluster() && !succeeds(status, read)) {
                    String ifLost =
                            status.hasSetup()
                                    ? ""
                                    : ". A copy must not take that cluster's keys. Only if this cluster has replaced it, and has lost its setup, run `kvasir backup setup LOCATION --key-file %s --recovery-file NEW-FILE`"
                                            .formatted(each);
                    throw new InvalidArgumentException(
                            "%s is the recovery file of another cluster, %s; restore that with `kvasir backup rebuild`, or pass another --recovery-file%s"
                                    .formatted(each, read.cluster(), ifLost));
                }
                found.add(read.access());
            }
        }
        return found;
    }

    private static boolean succeeds(BackupSetupStatus status, RecoveryFile file) {
        return status.getSetup().hasRebuild()
                && !Collections.disjoint(
                        ArchiveKeys.of(file.access().getKeysList()).ids(), status.getKeyIdsList());
    }

    private BackupSetup wanted(BackupSetupStatus status, List<BackupSetup> files) {
        BackupSetup.Builder setup = status.getSetup().toBuilder();
        if (location != null) {
            setup.setLocation(ArchiveLocation.of(location));
        } else if (!status.hasSetup()) {
            setup.setLocation(
                    files.stream()
                            .findFirst()
                            .orElseThrow(() ->
                                    new InvalidArgumentException(
                                            "backups are not set up; pass a location, such as s3://BUCKET/PREFIX"))
                            .getLocation());
        }
        setup.setArchive(
                        Objects.requireNonNullElse(
                                name, status.hasSetup() ? setup.getArchive() : "backups"))
                .setRecoveryDays(
                        Objects.requireNonNullElse(
                                days, status.hasSetup() ? setup.getRecoveryDays() : DAYS_DEFAULT))
                .setSkipsSchedule(noSchedule || setup.getSkipsSchedule())
                .addAllKeys(keys(status, files));
        List<BackupSetup> withCredentials =
                files.stream()
                        .filter(each ->
                                each.getLocation().equals(setup.getLocation())
                                        && !each.getAccessKeyId().isEmpty())
                        .toList();
        if (!withCredentials.isEmpty() && !credentials.areGiven()) {
            BackupSetup current = current(status, withCredentials);
            setup.setAccessKeyId(current.getAccessKeyId())
                    .setSecretAccessKey(current.getSecretAccessKey());
        }
        credentials.complete(setup, screen);
        setup.clearAuthorities();
        // The cluster's are newer than those of a file.
        Stream.concat(Stream.of(status.getSetup()), files.stream())
                .filter(each -> StoreTrust.isSameStore(each.getLocation(), setup.getLocation()))
                .findFirst()
                .ifPresent(each -> setup.addAllAuthorities(each.getAuthoritiesList()));
        trust.complete(setup, status.getAcceptsAuthorities() ? System.getenv() : Map.of(), screen);
        return setup.build();
    }

    /// An older file can have the current key, and must not undo a rotation of the credentials.
    private BackupSetup current(BackupSetupStatus status, List<BackupSetup> files) {
        return files.stream()
                .filter(each -> !status.hasSetup() || hasCurrentCredentials(status, each))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                file
                                        + " is outdated, and may have earlier credentials than the cluster; pass the newest file with --recovery-file, or give the credentials with --new-credentials"));
    }

    private static boolean hasCurrentCredentials(BackupSetupStatus status, BackupSetup file) {
        return file.getKeysList().stream()
                .map(key -> RecoveryFile.credentialsDigest(file, key))
                .anyMatch(status.getCredentialsDigest()::equals);
    }

    private SequencedSet<ByteString> keys(BackupSetupStatus status, List<BackupSetup> files) {
        SequencedSet<ByteString> keys = new LinkedHashSet<>();
        if (keyFile != null) {
            keys.addAll(ArchiveKeys.read(keyFile).secrets());
        }
        files.forEach(each -> keys.addAll(each.getKeysList()));
        if (rotatesKey || (keys.isEmpty() && !status.hasSetup())) {
            keys.addFirst(ArchiveKeys.generate());
        } else if (status.hasSetup()) {
            keys.addFirst(
                    ArchiveKeys.of(List.copyOf(keys))
                            .find(status.getKeyIds(0))
                            .orElseThrow(() ->
                                    new InvalidArgumentException(
                                            "backups are already set up, and %s is %s; pass the newest file with --recovery-file, or replace it with --rotate-key"
                                                    .formatted(
                                                            file,
                                                            files.isEmpty()
                                                                    ? "missing"
                                                                    : "outdated"))));
        }
        return keys;
    }

    private void print(BackupSetupStatus before, BackupSetupStatus after, List<BackupSetup> files) {
        Rollout.print(screen, after.getRoutersList());
        BackupSetup setup = after.getSetup();
        screen.out()
                .printf(
                        "Backups go to %s, encrypted with the key %s.%n",
                        setup.getLocation(), after.getKeyIds(0));
        screen.out()
                .println(
                        setup.getRecoveryDays() == 0
                                ? "Point-in-time recovery is not switched on by default."
                                : "All tables get point-in-time recovery for "
                                        + Plural.of(setup.getRecoveryDays(), "day")
                                        + ", unless they have their own setting.");
        screen.out().println("The recovery file is " + file.toAbsolutePath() + ".");
        screen.warn(
                "move the recovery file to a safe place away from the cluster: nothing can be restored without it, and it equals an administrator's access");
        // After an attempt with an unknown outcome, only the file has the earlier location.
        boolean isMoved =
                Stream.concat(
                                files.stream(),
                                Stream.of(before.getSetup()).filter(_ -> before.hasSetup()))
                        .anyMatch(each -> !each.getLocation().equals(setup.getLocation()));
        if (isMoved || (before.hasSetup() && !before.getKeyIds(0).equals(after.getKeyIds(0)))) {
            screen.warn("earlier recovery files are outdated; replace every copy");
        }
    }

    /// The shared setting would override the routers' own, and expire backups that those keep.
    private void schedule(KvasirClient client) {
        ClusterAdmin admin = client.admin();
        String key = ClusterSetting.BACKUP_SCHEDULE.key();
        if (admin.settings().getSettingsList().stream()
                        .noneMatch(each -> each.getKey().equals(key) && each.hasValue())
                && client.backups().describeSchedule().getSchedule().isEmpty()) {
            admin.changeSettings(
                    ChangeSettingsRequest.newBuilder().putSet(key, Schedule.DEFAULT).build());
            screen.out()
                    .println(
                            "Scheduled backups are kept as "
                                    + Schedule.DEFAULT
                                    + "; see `kvasir backup schedule`.");
        }
    }
}
