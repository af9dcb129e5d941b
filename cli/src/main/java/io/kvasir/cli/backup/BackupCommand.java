package io.kvasir.cli.backup;

import io.grpc.Deadline;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.WaitLimit;
import io.kvasir.cli.terminal.Rollout;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Backups;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.BackupSetupStatus;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.DeleteBackupRequest;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.ListRecoverableTablesResponse;
import io.kvasir.proto.v1.RecoveryStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `backup` command, which manages on-demand backups.
@Command(
        name = "backup",
        description = "Set up, create, schedule, list, verify, restore and delete backups.",
        subcommands = {
            SetupCommand.class,
            RebuildCommand.class,
            RestoreTableCommand.class,
            ScheduleCommand.class,
            SealCommand.class,
            ConfirmCommand.class,
            VerifyArchiveCommand.class
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class BackupCommand {
    private final Screen screen;

    public BackupCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "forget",
            description = {
                "Make a copy forget its original's archive, key and credentials.",
                "`backup rebuild --copy` does this itself, once it has restored all tables."
            },
            mixinStandardHelpOptions = true)
    int forget(@Mixin Connection connection, @Mixin Confirmation confirmation) throws IOException {
        if (!confirmation.isGiven(
                screen,
                "Delete this cluster's archive keys? Only a recovery file can then open that archive.")) {
            return 1;
        }
        try (KvasirClient client = connection.open(SetupCommand.TIMEOUT)) {
            var _ = forget(screen, client);
        }
        return 0;
    }

    static BackupSetupStatus forget(Screen screen, KvasirClient client) {
        BackupSetupStatus status = client.admin().forgetOriginal();
        Rollout.print(screen, status.getRoutersList());
        screen.out()
                .println(
                        "This cluster has no access to its original's archive, and takes no backups until `kvasir backup setup`.");
        return status;
    }

    @Command(
            name = "create",
            description = {
                "Back up tables as of one moment, while clients keep working.",
                "The cluster does the work, and continues if this command ends."
            },
            mixinStandardHelpOptions = true)
    int create(
            @Mixin Connection connection,
            @Mixin Output output,
            @Mixin WaitLimit limit,
            @Parameters(paramLabel = "TABLE") @Nullable List<String> tables,
            @Option(names = "--all", description = "Back up all tables.") boolean all,
            @Option(
                            names = "--name",
                            paramLabel = "NAME",
                            defaultValue = "",
                            description = "A name for the backups (default: from the time).")
                    String name,
            @Option(
                            names = "--archive",
                            paramLabel = "NAME",
                            defaultValue = "",
                            description = "One of the routers' archives (default: the first).")
                    String archive,
            @Option(names = "--no-wait", description = "Return once the backups have started.")
                    boolean noWait)
            throws IOException, InterruptedException {
        if (all == (tables != null)) {
            throw new InvalidArgumentException("pass either the names of tables, or --all");
        }
        CreateBackupRequest request =
                CreateBackupRequest.newBuilder()
                        .addAllTables(tables == null ? List.of() : tables)
                        .setAllTables(all)
                        .setName(name)
                        .setArchive(archive)
                        .build();
        Deadline end = limit.start();
        try (KvasirClient client = connection.open()) {
            Backups calls = client.backups();
            List<Backup> backups =
                    new JobWait<Backup>(
                                    screen,
                                    each -> calls.describe(each.getId()),
                                    BackupCommand::status)
                            .forAll(calls.create(request), () -> noWait || end.isExpired());
            if (backups.isEmpty()) {
                screen.warn("the cluster has no tables");
            }
            new BackupPrinter(screen, output).backups(backups);
            List<Backup.State> states = backups.stream().map(Backup::getState).toList();
            if (states.contains(Backup.State.FAILED)) {
                return 1;
            }
            return !noWait && states.contains(Backup.State.CREATING)
                    ? WaitLimit.exceeded(screen, "a backup")
                    : 0;
        }
    }

    private static JobWait.Status status(Backup backup) {
        return new JobWait.Status(
                "the backup of " + backup.getTable().getName(),
                backup.getState() == Backup.State.CREATING,
                backup.getProgress(),
                backup.getError());
    }

    @Command(
            name = "list",
            description = {
                "List the backups and the restorable times in the archives.",
                "They include those of deleted tables and of other clusters."
            },
            mixinStandardHelpOptions = true)
    int list(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(arity = "0..1", paramLabel = "TABLE", defaultValue = "") String table,
            @Option(
                            names = "--archive",
                            paramLabel = "NAME",
                            defaultValue = "",
                            description = "List only this archive.")
                    String archive,
            @Option(
                            names = "--recovery",
                            description =
                                    "List only the restorable times, which JSON otherwise omits.")
                    boolean onlyRecovery) {
        try (KvasirClient client = connection.open()) {
            List<Backup> backups =
                    onlyRecovery
                            ? List.of()
                            : client.backups()
                                    .list(
                                            ListBackupsRequest.newBuilder()
                                                    .setTable(table)
                                                    .setArchive(archive)
                                                    .build());
            new BackupPrinter(screen, output).backups(backups);
            if (output.isJson() && !onlyRecovery) {
                return 0;
            }
            ListRecoverableTablesResponse recovery =
                    client.backups()
                            .listRecovery(
                                    ListRecoverableTablesRequest.newBuilder()
                                            .setTable(table)
                                            .setArchive(archive)
                                            .build());
            List<RecoveryStatus> tables = recovery.getTablesList();
            printWindows(output, tables, !backups.isEmpty());
            if (recovery.getTablesWithoutRecoveryCount() > 0) {
                screen.warn(
                        "point-in-time recovery is off for "
                                + String.join(", ", recovery.getTablesWithoutRecoveryList()));
            }
            if (tables.isEmpty() && backups.isEmpty()) {
                screen.err().println(onlyRecovery ? "no restorable times" : "no backups");
            }
        }
        return 0;
    }

    private void printWindows(Output output, List<RecoveryStatus> tables, boolean followsBackups) {
        if (output.isJson()) {
            tables.forEach(each -> screen.out().println(RecoveryOutput.json(each).text()));
        } else if (!tables.isEmpty()) {
            screen.out()
                    .print(
                            (followsBackups ? "\n" : "")
                                    + RecoveryOutput.windows(tables).rendered(0));
            tables.stream()
                    .map(RecoveryStatus::getError)
                    .filter(error -> !error.isEmpty())
                    .forEach(screen::warn);
        }
    }

    @Command(
            name = "describe",
            description = "Show a backup's state and progress.",
            mixinStandardHelpOptions = true)
    int describe(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "BACKUP", description = BackupNames.FORMS) String backup) {
        try (KvasirClient client = connection.open()) {
            new BackupPrinter(screen, output)
                    .backups(BackupNames.all(client.backups(), backup, ""));
        }
        return 0;
    }

    @Command(
            name = "delete",
            description = "Delete backups, or cancel their creation.",
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin Connection connection,
            @Mixin Output output,
            @Mixin Confirmation confirmation,
            @Option(
                            names = "--of-other-cluster",
                            description = "Delete them even if another cluster took them.")
                    boolean ofOtherCluster,
            @Parameters(arity = "1..*", paramLabel = "BACKUP", description = BackupNames.FORMS)
                    List<String> names)
            throws IOException {
        List<Backup> deleted = new ArrayList<>();
        try (KvasirClient client = connection.open()) {
            List<String> ids =
                    names.stream()
                            .map(name -> BackupNames.id(client.backups(), name, ""))
                            .distinct()
                            .toList();
            if (!confirmation.isGiven(screen, "Delete backup " + String.join(", ", ids) + "?")) {
                return 1;
            }
            var request = DeleteBackupRequest.newBuilder().setOfOtherCluster(ofOtherCluster);
            ids.forEach(id -> deleted.add(client.backups().delete(request.setId(id).build())));
        } finally {
            new BackupPrinter(screen, output).backups(deleted);
        }
        return 0;
    }
}
