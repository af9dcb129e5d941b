package io.kvasir.cli.backup;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Backups;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableAlreadyExistsException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `backup restore` command, which restores one table or all into new tables.
@Command(
        name = "restore",
        description = {
            "Restore a backup or a point in time into a new table, with indexes and tags.",
            "TTL and streams are off in the new table. It gets recovery like any new table: after"
                    + " `backup setup` by default, and otherwise with `table recovery`.",
            "The cluster does the work, and continues if this command ends; deleting the new table"
                    + " cancels it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvasir backup restore before-deploy --to OrdersCopy",
            "  kvasir backup restore --table Orders --at '10 minutes ago' --to OrdersCopy",
            "  kvasir backup restore --all"
        },
        mixinStandardHelpOptions = true)
public final class RestoreTableCommand implements Callable<Integer> {
    private final Screen screen;

    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(arity = "0..1", paramLabel = "BACKUP", description = BackupNames.FORMS)
    private @Nullable String backup;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description =
                    "The source table, which may be deleted. Without a backup, it needs recovery.")
    private String table = "";

    @Option(
            names = "--table-id",
            paramLabel = "ID",
            description = "Select one of several tables that have had the name.")
    private String tableId = "";

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description =
                    "The time (default: latest): "
                            + TimeText.FORMS
                            + ". With --all also `common`: the latest moment that all tables have.")
    private @Nullable String at;

    @Option(
            names = "--to",
            paramLabel = "TABLE",
            description = "The new table (default: the source's name).")
    private @Nullable String target;

    @Option(
            names = "--all",
            description =
                    "Restore every archived table that the cluster lacks, each to its newest backup or"
                            + " restorable time up to --at. The exit status is 1 if one is lost.")
    private boolean all;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "With --all: use only the backups of this name.")
    private @Nullable String name;

    @Option(
            names = "--archive",
            paramLabel = "NAME",
            description = "With --all: use only this archive.")
    private String archive = "";

    @Option(
            names = "--no-wait",
            description =
                    "Return once the restore has started; `table describe` shows its progress.")
    private boolean noWait;

    public RestoreTableCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireOneSource();
        Optional<Long> time = isAtCommon() ? Optional.empty() : TimeText.parse(at);
        try (KvasirClient client = connection.open()) {
            TableRestores restores = new TableRestores(screen, output, noWait);
            if (all) {
                return restores.all(client, plan(client.backups(), time)) ? 0 : 1;
            }
            return restores.finish(client.backups(), List.of(start(client.backups(), time)))
                    ? 0
                    : 1;
        }
    }

    private boolean isAtCommon() {
        return at != null && at.strip().equalsIgnoreCase("common");
    }

    private void requireOneSource() {
        if (all && (backup != null || target != null || !table.isEmpty() || !tableId.isEmpty())) {
            throw new InvalidArgumentException(
                    "--all cannot be combined with a backup, --table, --table-id or --to;"
                            + " select backups with --name");
        }
        if (!all && (name != null || !archive.isEmpty() || isAtCommon())) {
            throw new InvalidArgumentException("--name, --archive and --at common require --all");
        }
        if (!all && backup == null && table.isEmpty()) {
            throw new InvalidArgumentException(
                    "pass a backup, --table or --all; see: kvasir backup list");
        }
        if (backup != null && (at != null || !tableId.isEmpty())) {
            throw new InvalidArgumentException(
                    "a backup holds one moment; for another, use --table TABLE --at TIME");
        }
    }

    private Restore start(Backups backups, Optional<Long> time) {
        try {
            if (backup != null) {
                String id = BackupNames.id(backups, backup, table);
                return backups.restore(
                        id, target != null ? target : backups.describe(id).getTable().getName());
            }
            RestoreSource.Builder source =
                    RestoreSource.newBuilder().setTable(table).setTableId(tableId);
            time.ifPresent(source::setTimeMs);
            return backups.restore(source.build(), target != null ? target : table);
        } catch (TableAlreadyExistsException e) {
            screen.err()
                    .println(
                            "A restore creates a table: "
                                    + (target == null
                                            ? "name it with --to"
                                            : "choose a name that no table has")
                                    + ". To repair items in place, use: kvasir restore items");
            throw e;
        }
    }

    private RestorePlan plan(Backups backups, Optional<Long> time) {
        List<Backup> taken =
                backups.list(
                        ListBackupsRequest.newBuilder()
                                .setArchive(archive)
                                .setName(name == null ? "" : name)
                                .setIncludeUnreadable(true)
                                .build());
        List<RecoveryStatus> recoverable =
                name != null
                        ? List.of()
                        : backups.listRecoverable(
                                ListRecoverableTablesRequest.newBuilder()
                                        .setArchive(archive)
                                        .build());
        RestorePlan plan =
                RestorePlan.of(taken, recoverable, time.orElse(Long.MAX_VALUE), isAtCommon());
        taken.stream()
                .filter(each -> !each.hasTable() && each.getState() == Backup.State.CREATING)
                .forEach(each -> screen.warn(each.getError()));
        warn(plan);
        return plan;
    }

    private void warn(RestorePlan plan) {
        plan.deleted()
                .forEach(each ->
                        screen.warn(
                                "skipped "
                                        + each
                                        + ": it had been deleted; restore it with --table"));
        plan.later()
                .forEach(each ->
                        screen.warn("skipped " + each + ": it is restorable only to later times"));
        if (plan.sources().isEmpty() && plan.ambiguous().isEmpty()) {
            screen.err()
                    .println(
                            "error: the archives hold nothing that matches; see: kvasir backup list");
        }
        if (!plan.isConsistent()) {
            screen.warn(
                    "the tables are restored to different times, so a transaction across them may be"
                            + " incomplete; --at common, or --name, selects one moment");
        }
    }
}
