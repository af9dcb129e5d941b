package io.kvasir.cli.backup;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Backups;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TableAlreadyExistsException;
import io.kvasir.client.TableDescription;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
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
            "TTL, streams and recovery are off in the new table. The cluster does the work, and"
                    + " continues if this command ends; deleting the new table cancels it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvasir backup restore before-deploy --to OrdersCopy",
            "  kvasir backup restore --table Orders --at '10 minutes ago' --to OrdersCopy",
            "  kvasir backup restore --all"
        },
        mixinStandardHelpOptions = true)
public final class RestoreTableCommand implements Callable<Integer> {
    private static final Duration COMMON_TIME_LOSS_MAX = Duration.ofHours(1);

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
            description = "The time (default: latest): " + TimeText.FORMS + ".")
    private @Nullable String at;

    @Option(
            names = "--to",
            paramLabel = "TABLE",
            description = "The new table (default: the source's name).")
    private @Nullable String target;

    @Option(
            names = "--all",
            description =
                    "Restore every archived table that the cluster lacks, to their latest common moment."
                            + " With --at, each table's newest backup or restorable time up to then.")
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
        Optional<Long> time = TimeText.parse(at);
        try (KvasirClient client = connection.open()) {
            if (all) {
                return restoreAll(client, time) ? 0 : 1;
            }
            long start = System.nanoTime();
            return finish(client.backups(), start(client.backups(), time), start) ? 0 : 1;
        }
    }

    private void requireOneSource() {
        if (all && (backup != null || target != null || !table.isEmpty() || !tableId.isEmpty())) {
            throw new InvalidArgumentException(
                    "--all cannot be combined with a backup, --table, --table-id or --to;"
                            + " select backups with --name");
        }
        if (!all && (name != null || !archive.isEmpty())) {
            throw new InvalidArgumentException("--name and --archive require --all");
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
                            "A restore creates a table: name it with --to. To repair items in place, use: kvasir restore items");
            throw e;
        }
    }

    /// A table that fails does not stop the others, and a second run continues the first.
    private boolean restoreAll(KvasirClient client, Optional<Long> time)
            throws IOException, InterruptedException {
        RestorePlan plan = plan(client.backups(), time);
        Set<String> existing = Set.copyOf(client.listTables());
        boolean succeeded = !plan.sources().isEmpty() || !plan.ambiguous().isEmpty();
        for (String each : plan.ambiguous()) {
            if (!existing.contains(each)) {
                screen.err()
                        .println(
                                "error: "
                                        + each
                                        + ": several archived tables have this name, maybe of different clusters; see `kvasir backup list`, and restore one by its backup id, or with --table and --table-id");
                succeeded = false;
            }
        }
        long start = System.nanoTime();
        List<Restore> started = new ArrayList<>();
        for (RestoreSource source : plan.sources().values()) {
            String each = source.getTable();
            try {
                if (!existing.contains(each)) {
                    started.add(
                            source.getBackupId().isEmpty()
                                    ? client.backups().restore(source, each)
                                    : client.backups().restore(source.getBackupId(), each));
                } else if (client.describeTable(each).state() == TableDescription.State.CREATING) {
                    started.add(client.backups().describeRestore(each));
                } else {
                    screen.warn("skipped " + each + ": the table exists");
                }
            } catch (KvasirException e) {
                if (e.isOutcomeUnknown()) {
                    throw e;
                }
                screen.err().println("error: " + each + ": " + e.getMessage());
                succeeded = false;
            }
        }
        for (Restore restore : started) {
            succeeded &= finish(client.backups(), restore, start);
        }
        return succeeded && (time.isPresent() || plan.missing().isEmpty());
    }

    private RestorePlan plan(Backups backups, Optional<Long> time) {
        List<Backup> taken =
                backups.list(
                        ListBackupsRequest.newBuilder()
                                .setArchive(archive)
                                .setName(name == null ? "" : name)
                                .build());
        List<RecoveryStatus> recoverable =
                name != null
                        ? List.of()
                        : backups.listRecoverable(
                                ListRecoverableTablesRequest.newBuilder()
                                        .setArchive(archive)
                                        .build());
        RestorePlan plan = RestorePlan.of(taken, recoverable, time.orElse(Long.MAX_VALUE));
        if (at == null && !plan.isConsistent()) {
            plan = common(plan, taken, recoverable);
        }
        plan.deleted()
                .forEach(each ->
                        screen.warn(
                                "skipped "
                                        + each
                                        + ": it had been deleted; restore it with --table"));
        plan.missing()
                .forEach(each ->
                        screen.warn(
                                "skipped "
                                        + each
                                        + ": no intact backup or restorable time matches"));
        if (plan.sources().isEmpty() && plan.ambiguous().isEmpty()) {
            screen.err()
                    .println(
                            "error: the archives hold nothing that matches; see: kvasir backup list");
        }
        if (!plan.isConsistent()) {
            screen.warn(
                    "the tables are restored to different times, so a transaction across them may be"
                            + " incomplete; --name, or --at with a time that all can restore, selects one moment");
        }
        return plan;
    }

    /// One table with an old backup must not cost all others their recent writes.
    private RestorePlan common(
            RestorePlan newest, List<Backup> taken, List<RecoveryStatus> recoverable) {
        Optional<Long> common = RestorePlan.commonTime(taken, recoverable);
        if (common.isEmpty()) {
            return newest;
        }
        Instant moment = Instant.ofEpochMilli(common.get());
        if (newest.newestTimeMs() - common.get() > COMMON_TIME_LOSS_MAX.toMillis()) {
            screen.warn(
                    "the latest moment of all tables is over an hour before the newest state; to use it, pass --at "
                            + moment);
            return newest;
        }
        screen.err()
                .println(
                        "Restoring all tables to "
                                + moment
                                + ", their latest common moment. --at latest takes each table's newest state.");
        return newest.at(RestorePlan.of(taken, recoverable, common.get()));
    }

    /// @return false if the restore failed
    private boolean finish(Backups backups, Restore started, long startNanos)
            throws IOException, InterruptedException {
        BackupPrinter printer = new BackupPrinter(screen, output);
        if (noWait) {
            printer.restore(started);
            return started.getState() != Restore.State.FAILED;
        }
        String created = started.getTable().getName();
        Consumer<String> retries = printer.retries();
        try {
            printer.restore(
                    printer.during(
                            startNanos,
                            progress ->
                                    backups.awaitRestore(
                                            created,
                                            restore -> {
                                                progress.accept(restore.getProgress());
                                                retries.accept(
                                                        restore.getState() == Restore.State.RUNNING
                                                                ? restore.getError()
                                                                : "");
                                            })));
            return true;
        } catch (KvasirException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED) {
                screen.warn(
                        "the restore may still complete; see: kvasir table describe " + created);
                throw e;
            }
            screen.err().println("error: " + e.reason());
            return false;
        }
    }
}
