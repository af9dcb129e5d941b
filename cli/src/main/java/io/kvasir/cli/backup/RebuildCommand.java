package io.kvasir.cli.backup;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.setup.ArchivedCluster;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.BackupSetupStatus;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.runtime.config.ClusterSetting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `backup rebuild` command, which restores a lost cluster into a new one (decision 58).
///
/// It first only reads, so a wrong file changes nothing. Its first change gives the new cluster the
/// archive, and records the source, the options and a stage, from which a repeated command
/// continues:
///
/// - `STARTED`: restore the tables, and record which have failed. From then on a repeat changes
///   only those, because clients may have changed or deleted the others.
/// - `TABLES_TRIED`: restore the settings, shared names and users. The users come last, so that no
///   client works before the tables are recorded.
/// - `CONFIGURED`: only the failed tables are tried again. Restoring the users again could revive a
///   key that was removed since.
/// - `COMPLETE`: nothing is changed. The recovery file now stands for the new cluster.
@Command(
        name = "rebuild",
        description = {
            "Restore a lost cluster's tables, users, settings and shared names into this new cluster.",
            "It needs only the recovery file of `backup setup`. If it is interrupted, run it again."
        },
        mixinStandardHelpOptions = true)
public final class RebuildCommand implements Callable<Integer> {
    /// Longer than the gap between the heartbeats of a running cluster.
    private static final int WATCH_SECONDS = 60;

    /// Longer than a plausible difference of clocks.
    private static final Duration SILENT_FOR_SURE = Duration.ofDays(1);

    /// The list is part of the cluster's secrets, whose size is limited.
    private static final int UNFINISHED_TABLES_MAX = 1000;

    private static final String CLIENTS =
            """
            Clients keep their access keys, and must change this:
              1. their endpoint: point the DNS name or load balancer at the new machines
              2. the certificate that they trust: under `kvasir start`, the output of `kvasir machine authority`
              3. stream consumers start again, because streams and their ARNs are new
            """;

    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private StoreCredentials credentials = new StoreCredentials();

    @Parameters(paramLabel = "RECOVERY-FILE")
    private Path file;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "The old cluster, if the file fits several.")
    private @Nullable String cluster;

    @Option(
            names = "--copy",
            description =
                    "Restore a copy of a cluster that keeps running, as in a drill. The copy takes no backups by itself.")
    private boolean isCopy;

    @Option(
            names = "--common",
            description =
                    "Restore the latest moment that all tables have, so that no transaction is restored in part.")
    private boolean atCommon;

    public RebuildCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        RecoveryFile recovery = RecoveryFile.read(file);
        BackupSetup.Builder access = recovery.access().toBuilder().setArchive("to rebuild from");
        credentials.complete(access, screen);
        try (ObjectStore objects = Archive.of(access.build()).store();
                KvasirClient client = connection.open(SetupCommand.TIMEOUT)) {
            BackupSetupStatus status = client.admin().backupSetup();
            ArchivedCluster source = source(objects, recovery, status);
            int exitStatus = rebuild(client, source, status, access.build());
            screen.out().print(CLIENTS);
            if (isCopy) {
                screen.out().println("The recovery file still stands for the original cluster.");
                return exitStatus;
            }
            screen.out()
                    .println(
                            "The recovery file stays valid. If the old disks are not erased, run: kvasir backup setup --rotate-key --new-credentials");
            if (cluster != null) {
                screen.warn(
                        "the recovery file may fit several clusters; to make it name this one, run `kvasir backup setup --recovery-file %s`, and replace every copy"
                                .formatted(file));
            }
            if (!access.build()
                    .getSecretAccessKey()
                    .equals(recovery.access().getSecretAccessKey())) {
                screen.warn(
                        file
                                + " has other credentials than the cluster; update it with `kvasir backup setup --new-credentials`");
            }
            return exitStatus;
        } catch (CorruptArchiveException e) {
            throw new IOException(e.getMessage(), e);
        } catch (UncheckedIOException e) {
            if (!(e.getCause() instanceof AccessDeniedException denied)) {
                throw e;
            }
            throw new IOException(
                    "the store rejects the credentials; if those of the recovery file are outdated, pass --new-credentials: "
                            + denied.getMessage());
        }
    }

    private ArchivedCluster source(
            ObjectStore objects, RecoveryFile recovery, BackupSetupStatus status) {
        boolean isOwnFile = recovery.cluster().value() == status.getCluster();
        boolean isUnfinished =
                status.getSetup().hasRebuild()
                        && status.getSetup().getRebuild().getStage() != Rebuild.Stage.COMPLETE;
        if ((isOwnFile && !isUnfinished)
                || (status.hasSetup() && !status.getSetup().hasRebuild())) {
            throw new InvalidArgumentException(
                    "this cluster has backups of its own; rebuild into a new cluster, or restore single tables with `kvasir backup restore`");
        }
        if (!status.hasSetup()) {
            return cluster == null
                    ? ArchivedCluster.latest(objects, recovery, status.getCluster())
                    : ArchivedCluster.open(objects, recovery, ClusterId.parse(cluster));
        }
        ClusterId begun = new ClusterId(status.getSetup().getRebuild().getSourceCluster());
        if (cluster != null && !ClusterId.parse(cluster).equals(begun)) {
            throw new InvalidArgumentException(
                    "this cluster is a rebuild of cluster " + begun + "; use a new one");
        }
        if (status.getSetup().getRebuild().getIsCopy() != isCopy) {
            throw changed("--copy", isCopy, begun);
        }
        return ArchivedCluster.open(
                objects, isOwnFile ? withEarlierKeys(objects, recovery) : recovery, begun);
    }

    /// A repeat keeps the tables that are restored, so another option would only seem to apply.
    private static InvalidArgumentException changed(
            String option, boolean isGiven, ClusterId source) {
        return new InvalidArgumentException(
                "this cluster's rebuild began %s %s; repeat it that way, or rebuild into a new cluster with --cluster %s"
                        .formatted(isGiven ? "without" : "with", option, source));
    }

    private static boolean hasTables(KvasirClient client) {
        return !client.listTables().stream().allMatch(SystemTableNames::contains);
    }

    /// A `backup setup` during the rebuild writes a file for the new cluster, which may lack the
    /// key of the old one.
    private static RecoveryFile withEarlierKeys(ObjectStore objects, RecoveryFile own) {
        BackupSetup archived =
                ArchivedCluster.open(objects, own, own.cluster()).archived().getSetup();
        return new RecoveryFile(
                own.cluster(),
                own.access().toBuilder().clearKeys().addAllKeys(archived.getKeysList()).build());
    }

    private int rebuild(
            KvasirClient client,
            ArchivedCluster source,
            BackupSetupStatus before,
            BackupSetup access)
            throws IOException, InterruptedException {
        Rebuild begun = before.getSetup().getRebuild();
        // A first attempt with --common restores nothing if the tables have no moment in common.
        boolean changesMoment = before.hasSetup() && begun.getAtCommon() != atCommon;
        if (changesMoment && (begun.getStage() != Rebuild.Stage.STARTED || hasTables(client))) {
            throw changed("--common", atCommon, source.id());
        }
        if (begun.getStage() == Rebuild.Stage.COMPLETE) {
            return repeated(begun);
        }
        if (before.hasSetup()) {
            requireCurrent(before, access);
        }
        MapUpdate map =
                MapCopies.newestAuthentic(source.store(), source.id().value())
                        .orElseThrow(() ->
                                new IOException(
                                        "the archive lacks the list of tables of cluster "
                                                + source));
        ClusterConfig config =
                ConfigCopies.newest(source.store(), source.id().value())
                        .orElse(ClusterConfig.getDefaultInstance());
        screen.out().println("Rebuilding cluster " + source + ".");
        source.unfinishedFrom()
                .ifPresent(from ->
                        screen.warn(
                                "that cluster may lack tables and users; unless clients have written to it, rebuild into a new cluster with --cluster "
                                        + from));
        BackupSetupStatus status = before.hasSetup() ? before : start(client, source, access);
        if (changesMoment) {
            var none = new RebuiltTables.Outcome(List.of(), begun.getLacksData());
            status = advance(client.admin(), status, access, Rebuild.Stage.STARTED, none);
        }
        RebuiltTables.Outcome tables =
                new RebuiltTables(screen, client, status.getSetup(), map).restore(atCommon);
        if (tables.unfinished().size() > UNFINISHED_TABLES_MAX) {
            throw new IOException(
                    "%d tables are not restored, so the users and settings are not either; repeat the command"
                            .formatted(tables.unfinished().size()));
        }
        if (status.getSetup().getRebuild().getStage() != Rebuild.Stage.CONFIGURED) {
            status = advance(client.admin(), status, access, Rebuild.Stage.TABLES_TRIED, tables);
            restoreSettings(client.admin(), config);
            restoreNames(client.admin(), source.archived().getSharedNamesList());
            restoreUsers(client.admin(), config);
        }
        Rebuild.Stage stage =
                tables.unfinished().isEmpty() ? Rebuild.Stage.COMPLETE : Rebuild.Stage.CONFIGURED;
        var _ = advance(client.admin(), status, access, stage, tables);
        return report(tables);
    }

    /// Recording a stage also stores the file's location and credentials, so an older file would
    /// undo a move of the archive or a rotation.
    private void requireCurrent(BackupSetupStatus status, BackupSetup access) {
        String digest = RecoveryFile.credentialsDigest(access, currentKey(status, access));
        if (!access.getLocation().equals(status.getSetup().getLocation())) {
            throw outdated("archive is now " + status.getSetup().getLocation(), "");
        }
        if (!credentials.areGiven() && !digest.equals(status.getCredentialsDigest())) {
            throw outdated("credentials differ", ", or pass --new-credentials");
        }
    }

    private static ByteString currentKey(BackupSetupStatus status, BackupSetup access) {
        return ArchiveKeys.of(access.getKeysList())
                .find(status.getKeyIds(0))
                .orElseThrow(() -> outdated("key was rotated since", ""));
    }

    private static InvalidArgumentException outdated(String change, String alternative) {
        return new InvalidArgumentException(
                "the recovery file is outdated, because this cluster's %s; use the file of the last `kvasir backup setup`%s"
                        .formatted(change, alternative));
    }

    private BackupSetupStatus advance(
            ClusterAdmin admin,
            BackupSetupStatus status,
            BackupSetup access,
            Rebuild.Stage stage,
            RebuiltTables.Outcome tables) {
        BackupSetup.Builder next = status.getSetup().toBuilder();
        next.getRebuildBuilder()
                .setStage(stage)
                .setAtCommon(atCommon)
                .setLacksData(tables.lacksData())
                .clearUnfinishedTables()
                .addAllUnfinishedTables(tables.unfinished());
        next.addKeys(currentKey(status, access));
        return admin.changeBackupSetup(withAccess(next, access));
    }

    private int repeated(Rebuild rebuild) {
        screen.out()
                .printf(
                        "This cluster was already rebuilt from cluster %s as of %s; nothing was changed.%n",
                        new ClusterId(rebuild.getSourceCluster()),
                        Instant.ofEpochMilli(rebuild.getSourceWrittenAtMs()));
        return report(new RebuiltTables.Outcome(List.of(), rebuild.getLacksData()));
    }

    /// Returns the exit status.
    private int report(RebuiltTables.Outcome tables) {
        if (!tables.unfinished().isEmpty()) {
            screen.err()
                    .println(
                            "error: not all tables are restored; repeat the command to try them again");
        }
        if (tables.lacksData()) {
            screen.err()
                    .println(
                            "error: the archive lacked tables or writes; compare `kvasir table list` with `kvasir backup list`");
        }
        return tables.unfinished().isEmpty() && !tables.lacksData() ? 0 : 1;
    }

    private static BackupSetup withAccess(BackupSetup.Builder setup, BackupSetup access) {
        return setup.setLocation(access.getLocation())
                .setAccessKeyId(access.getAccessKeyId())
                .setSecretAccessKey(access.getSecretAccessKey())
                .build();
    }

    private BackupSetupStatus start(KvasirClient client, ArchivedCluster source, BackupSetup access)
            throws IOException, InterruptedException {
        if (hasTables(client)) {
            throw new InvalidArgumentException(
                    "this cluster has tables; rebuild into a new cluster, because its users would be replaced");
        }
        if (!isCopy) {
            requireStopped(source);
        }
        BackupSetup.Builder setup = source.archived().getSetup().toBuilder().clearRevision();
        setup.setRecoveryDays(isCopy ? 0 : setup.getRecoveryDays())
                .setSkipsSchedule(isCopy || setup.getSkipsSchedule())
                .setRebuild(
                        Rebuild.newBuilder()
                                .setSourceCluster(source.id().value())
                                .setSourceWrittenAtMs(source.lastSeenMs())
                                .setIsCopy(isCopy)
                                .setAtCommon(atCommon)
                                .setLacksData(source.unfinishedFrom().isPresent()));
        BackupSetupStatus status = client.admin().changeBackupSetup(withAccess(setup, access));
        Rollout.print(screen, status.getRoutersList());
        return status;
    }

    private void requireStopped(ArchivedCluster source) throws IOException, InterruptedException {
        Instant lastSeen = Instant.ofEpochMilli(source.lastSeenMs());
        if (lastSeen.plus(SILENT_FOR_SURE).isBefore(Instant.now())) {
            return;
        }
        screen.err()
                .println("checking for " + WATCH_SECONDS + " s that the old cluster has stopped");
        for (int i = 0; i < WATCH_SECONDS; i++) {
            Thread.sleep(Duration.ofSeconds(1));
            if (source.hasWrittenSince()) {
                throw new IOException(
                        "nothing was changed, because cluster %s is still running; stop all its machines, or pass --copy"
                                .formatted(source.id()));
            }
        }
    }

    /// A value may not fit the new machines, as when it names a file, so each is set on its own.
    private void restoreSettings(ClusterAdmin admin, ClusterConfig config) {
        Map<String, String> settings = new TreeMap<>(config.getSettings().getValuesMap());
        if (isCopy) {
            settings.remove(ClusterSetting.BACKUP_SCHEDULE.key());
        }
        settings.forEach((key, value) -> {
            try {
                admin.changeSettings(ChangeSettingsRequest.newBuilder().putSet(key, value).build());
                screen.out().println("restored the setting " + key);
            } catch (InvalidRequestException e) {
                screen.warn(
                        "the setting " + key + "=" + value + " is not restored: " + e.getMessage());
            }
        });
        Rollout.print(screen, admin.settings().getServersList());
    }

    private void restoreNames(ClusterAdmin admin, List<String> names) {
        if (names.isEmpty()) {
            return;
        }
        try {
            admin.machines().setSharedNames(names);
            screen.out().println("restored the shared names " + String.join(", ", names));
        } catch (KvasirException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED
                    && !(e instanceof InvalidRequestException)) {
                throw e;
            }
            screen.warn("the shared names " + names + " are not restored: " + e.getMessage());
        }
    }

    private void restoreUsers(ClusterAdmin admin, ClusterConfig config) {
        if (config.getUsers().getVersion() == 0) {
            screen.warn("the archive holds no users; add them again");
            return;
        }
        var request =
                PutUsersRequest.newBuilder()
                        .setVersion(admin.users().getVersion())
                        .setDocument(config.getUsers().getText())
                        .setDiscardCopies(true);
        Rollout.print(screen, admin.putUsers(request.build()).getServersList());
        screen.out()
                .println(
                        "restored the users as they were changed at "
                                + Instant.ofEpochMilli(config.getUsers().getChangedAtMs()));
    }
}
