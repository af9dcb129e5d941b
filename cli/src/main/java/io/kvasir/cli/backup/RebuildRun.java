package io.kvasir.cli.backup;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.rebuild.RebuildPlan;
import io.kvasir.archive.rebuild.RebuildState;
import io.kvasir.archive.rebuild.RebuildState.Attempt;
import io.kvasir.archive.rebuild.RebuildStep;
import io.kvasir.archive.setup.ArchivedCluster;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.cli.option.ArchivedSettings;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.BackupSetupStatus;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.ConfigChange;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.runtime.config.ClusterSetting;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The loop of `kvasir backup rebuild`. It observes both clusters, and carries out the step that
/// the [RebuildPlan] chooses.
final class RebuildRun {
    private static final Duration POLL = Duration.ofSeconds(2);

    private final Screen screen;
    private final KvasirClient client;
    private final ArchivedCluster source;
    private final RebuildPlan plan;
    private final BackupSetup access;
    private final long beganNanos = System.nanoTime();
    private BackupSetupStatus status;
    private Rebuild stored;
    private Attempt attempt = Attempt.NONE;
    private MapUpdate map = MapUpdate.getDefaultInstance();
    private ClusterConfig config = ClusterConfig.getDefaultInstance();
    private ByteString sourceDigest = ByteString.EMPTY;
    private boolean isWatching;

    /// @param access the recovery file's location and keys, with the credentials to use
    /// @param status the new cluster's setup, from which `source` was chosen
    RebuildRun(
            Screen screen,
            KvasirClient client,
            ArchivedCluster source,
            RebuildPlan plan,
            BackupSetup access,
            BackupSetupStatus status) {
        this.screen = screen;
        this.client = client;
        this.source = source;
        this.plan = plan;
        this.access = access;
        this.status = status;
        stored = status.getSetup().getRebuild();
    }

    /// Returns the exit status.
    ///
    /// @param hasNewCredentials whether the operator has replaced those of the file
    int run(boolean hasNewCredentials) throws IOException, InterruptedException {
        if (plan.wanted().getIsCopy() && !status.getAcceptsCopy()) {
            throw new InvalidArgumentException(
                    "--copy needs cluster level %s, at which a copy cannot change the archive; upgrade this cluster first"
                            .formatted(Level.READ_ONLY_COPIES));
        }
        try {
            return runSteps(hasNewCredentials);
        } finally {
            if (status.getSetup().getRebuild().getIsCopy()) {
                screen.warn(
                        "this copy may still hold its original's key and credentials; repeat the command, or run `kvasir backup forget`");
            }
        }
    }

    private int runSteps(boolean hasNewCredentials) throws IOException, InterruptedException {
        RebuildStep step = plan.next(observe());
        if (!(step instanceof RebuildStep.Finish || step instanceof RebuildStep.Reject)) {
            if (status.hasSetup()) {
                requireCurrent(hasNewCredentials);
            }
            readSource();
        }
        for (; ; step = plan.next(observe())) {
            switch (step) {
                case RebuildStep.Watch _ -> watch();
                case RebuildStep.Store(Rebuild progress) -> store(progress);
                case RebuildStep.RestoreTables _ ->
                        attempt =
                                attempt.tried(
                                        new RebuiltTables(screen, client, status.getSetup(), map)
                                                .restore());
                case RebuildStep.RestoreConfig(long usersVersion) -> {
                    restoreSettings(client.admin());
                    if (!stored.getIsCopy()) {
                        restoreNames(client.admin(), source.archived().getSharedNamesList());
                    }
                    if (!stored.getIsCopy() || stored.getWithUsers()) {
                        restoreUsers(client.admin(), usersVersion);
                    }
                    attempt = attempt.configured();
                }
                case RebuildStep.Finish finish -> {
                    forgetOriginal();
                    return report(finish);
                }
                case RebuildStep.Reject(String reason) ->
                        throw new InvalidArgumentException(reason);
                case RebuildStep.Stop(String reason) -> throw new IOException(reason);
            }
        }
    }

    private RebuildState observe() {
        long usersVersion =
                attempt.tables().isPresent() && config.getUsers().getVersion() > 0
                        ? client.admin().users().getVersion()
                        : 0;
        String revision = client.admin().backupSetup().getSetup().getRevision();
        if (!revision.equals(status.getSetup().getRevision())) {
            return new RebuildState.Overtaken();
        }
        if (status.hasSetup()) {
            return new RebuildState.Begun(
                    stored,
                    plan.otherOption(stored).isPresent() && hasTables(),
                    usersVersion,
                    attempt);
        }
        // The time comes first, so that the archive is read once more after the watch has ended.
        Duration watched = Duration.ofNanos(System.nanoTime() - beganNanos);
        return new RebuildState.Fresh(
                hasTables(),
                source.hasWrittenSince(),
                watched,
                Duration.between(Instant.ofEpochMilli(source.lastSeenMs()), Instant.now()));
    }

    private boolean hasTables() {
        return !client.listTables().stream().allMatch(SystemTableNames::contains);
    }

    private void readSource() throws IOException {
        ArchivedCluster.Content content = source.content();
        map =
                content.map()
                        .orElseThrow(() ->
                                new IOException(
                                        "the archive lacks the list of tables of cluster "
                                                + source));
        config = content.config();
        sourceDigest = content.digest();
        RebuiltTables.requireChosen(map, plan.wanted());
        screen.out().println("Rebuilding cluster " + source + ".");
        source.historyMismatch()
                .ifPresent(mismatch ->
                        screen.err()
                                .println(
                                        "error: "
                                                + mismatch
                                                + "; check the tables, users and settings afterwards"));
        source.unfinishedFrom()
                .ifPresent(from ->
                        screen.warn(
                                "that cluster may lack tables and users; unless clients have written to it, rebuild into a new cluster with --cluster "
                                        + from));
    }

    private void watch() throws InterruptedException {
        if (!isWatching) {
            isWatching = true;
            screen.err()
                    .printf(
                            "checking for %d s that the old cluster has stopped%n",
                            RebuildPlan.WATCH.toSeconds());
        }
        Thread.sleep(POLL);
    }

    private void store(Rebuild progress) {
        boolean isFirst = !status.hasSetup();
        BackupSetup.Builder next =
                isFirst
                        ? source.archived().getSetup().toBuilder().clearRevision()
                        : status.getSetup().toBuilder().addKeys(currentKey());
        if (progress.getIsCopy()) {
            next.setRecoveryDays(0).setSkipsSchedule(true);
        }
        status =
                client.admin()
                        .changeBackupSetup(
                                next.setRebuild(progress.toBuilder().setSourceDigest(sourceDigest))
                                        .setLocation(access.getLocation())
                                        .setAccessKeyId(access.getAccessKeyId())
                                        .setSecretAccessKey(access.getSecretAccessKey())
                                        .clearAuthorities()
                                        .addAllAuthorities(access.getAuthoritiesList())
                                        .build());
        stored = progress;
        attempt = attempt.stored();
        if (isFirst) {
            Rollout.print(screen, status.getRoutersList());
        }
    }

    /// A copy that release 0.6.0 made may have moved to an archive of its own, which must stay.
    private void forgetOriginal() {
        if (stored.getIsCopy()
                && stored.getStage() == Rebuild.Stage.COMPLETE
                && access.getLocation().equals(status.getSetup().getLocation())) {
            status = BackupCommand.forget(screen, client);
        }
    }

    /// Recording a stage also stores the file's location and credentials, so an older file would
    /// undo a move of the archive or a rotation.
    private void requireCurrent(boolean hasNewCredentials) {
        String digest = RecoveryFile.credentialsDigest(access, currentKey());
        if (!access.getLocation().equals(status.getSetup().getLocation())) {
            throw outdated("archive is now " + status.getSetup().getLocation(), "");
        }
        if (!hasNewCredentials && !digest.equals(status.getCredentialsDigest())) {
            throw outdated("credentials differ", ", or pass --new-credentials");
        }
    }

    private ByteString currentKey() {
        return ArchiveKeys.of(access.getKeysList())
                .find(status.getKeyIds(0))
                .orElseThrow(() -> outdated("key was rotated since", ""));
    }

    private static InvalidArgumentException outdated(String change, String alternative) {
        return new InvalidArgumentException(
                "the recovery file is outdated, because this cluster's %s; use the file of the last `kvasir backup setup`%s"
                        .formatted(change, alternative));
    }

    /// Returns the exit status.
    private int report(RebuildStep.Finish finish) {
        Rebuild progress = finish.progress();
        if (finish.isRepeat()) {
            screen.out()
                    .printf(
                            "This cluster was already rebuilt from cluster %s as of %s; nothing was changed.%n",
                            new ClusterId(progress.getSourceCluster()),
                            Instant.ofEpochMilli(progress.getSourceWrittenAtMs()));
        }
        if (progress.getUnfinishedTablesCount() > 0) {
            screen.err()
                    .println(
                            "error: not all tables are restored; repeat the command to try them again");
        }
        if (progress.getLacksData()) {
            screen.err()
                    .println(
                            "error: the archive lacked tables or writes, or the users that belong to them; compare `kvasir table list` with `kvasir backup list`");
        }
        return progress.getUnfinishedTablesCount() == 0 && !progress.getLacksData() ? 0 : 1;
    }

    /// A value may not fit the new machines, as when it names a file, so each is set on its own.
    private void restoreSettings(ClusterAdmin admin) {
        Map<String, String> settings =
                ArchivedSettings.forNewDisks(config.getSettings().getValuesMap(), screen);
        if (stored.getIsCopy()) {
            settings.remove(ClusterSetting.BACKUP_SCHEDULE.key());
            settings.remove(ClusterSetting.ARCHIVES.key());
        }

        admin.settings()
                .getSettingsList()
                .forEach(each -> settings.remove(each.getKey(), each.getValue()));
        settings.forEach((key, value) -> {
            try {
                admin.changeSettings(
                        ChangeSettingsRequest.newBuilder()
                                .putSet(key, value)
                                .setRestores(true)
                                .build());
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

    private void restoreUsers(ClusterAdmin admin, long version) {
        if (config.getUsers().getVersion() == 0) {
            screen.warn("the archive holds no users; add them again");
            return;
        }
        if (config.getUsers().hasWithholding()) {
            screen.warn(ConfigCopies.WITHHELD_WARNING);
        }
        var request =
                PutUsersRequest.newBuilder()
                        .setVersion(version)
                        .setDocument(config.getUsers().getText())
                        .setDiscardCopies(true)
                        .setRestores(true);
        ConfigChange change = admin.putUsers(request.build());
        Rollout.printRestore(screen, change);
        // The restore has ended this cluster's own administrators. The file shows whose archive it
        // is.
        // An interrupted command may have left that to this one.
        if (!stored.getIsCopy()
                && (change.getWithholdsSecrets() || admin.backupSetup().getAcceptsAuthorities())) {
            ConfirmCommand.confirmOrWarn(screen, admin, access);
        }
        screen.out()
                .println(
                        "restored the users as they were changed at "
                                + Instant.ofEpochMilli(config.getUsers().getChangedAtMs()));
    }
}
