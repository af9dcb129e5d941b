package io.kvasir.cli.backup;

import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.rebuild.RebuildPlan;
import io.kvasir.archive.setup.ArchivedCluster;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetup.Rebuild;
import io.kvasir.proto.v1.BackupSetupStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `backup rebuild` command, which restores a lost cluster into a new one (decision 58). It
/// finds the source, and leaves the steps to [RebuildRun].
@Command(
        name = "rebuild",
        description = {
            "Restore a lost cluster's tables, users, settings and shared names into this new cluster.",
            "It needs only the recovery file of `backup setup`. If it is interrupted, run it again."
        },
        mixinStandardHelpOptions = true)
public final class RebuildCommand implements Callable<Integer> {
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
    @Mixin private StoreTrust trust = new StoreTrust();
    @Mixin private CopyOptions copy = new CopyOptions();

    @Parameters(paramLabel = "RECOVERY-FILE")
    private Path file;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "The old cluster, if the file fits several.")
    private @Nullable String cluster;

    @Option(
            names = "--common",
            description =
                    "Restore the latest moment that all tables have, so that no transaction is restored in part.")
    private boolean atCommon;

    @Option(
            names = "--accept-unencrypted",
            description =
                    "Also restore unencrypted objects that 0.6.0 left unsealed. Any writer of the archive can forge them.")
    private boolean acceptsUnencrypted;

    public RebuildCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Rebuild options = copy.parse(atCommon);
        RecoveryFile recovery = RecoveryFile.read(file);
        if (acceptsUnencrypted) {
            recovery.requireUnsealed();
        }
        BackupSetup.Builder access = recovery.access().toBuilder().setArchive("to rebuild from");
        credentials.complete(access, screen);
        trust.complete(access, System.getenv(), screen);
        try (ObjectStore objects = Archive.of(access.build()).store();
                KvasirClient client = connection.open(SetupCommand.TIMEOUT)) {
            BackupSetupStatus status = client.admin().backupSetup();
            ArchivedCluster source = source(objects, recovery, status);
            int exitStatus =
                    new RebuildRun(
                                    screen,
                                    client,
                                    source,
                                    plan(source, options),
                                    access.build(),
                                    status)
                            .run(credentials.areGiven());
            if (options.getIsCopy()) {
                screen.out().println("The recovery file still stands for the original cluster.");
                return exitStatus;
            }
            screen.out().print(CLIENTS);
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
            if (!access.getAuthoritiesList().equals(recovery.access().getAuthoritiesList())) {
                screen.warn(
                        file
                                + " lacks the store's certificate authority; update it with `kvasir backup setup`");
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
        return ArchivedCluster.open(
                objects, isOwnFile ? withEarlierKeys(objects, recovery) : recovery, begun);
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

    private RebuildPlan plan(ArchivedCluster source, Rebuild options) {
        return new RebuildPlan(
                options.toBuilder()
                        .setSourceCluster(source.id().value())
                        .setSourceWrittenAtMs(source.lastSeenMs())
                        .setAcceptsUnencrypted(acceptsUnencrypted)
                        .setLacksData(
                                source.unfinishedFrom().isPresent()
                                        || source.historyMismatch().isPresent())
                        .build());
    }
}
