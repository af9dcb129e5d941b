package io.kvasir.client;

import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.BackupsGrpc;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.DeleteBackupRequest;
import io.kvasir.proto.v1.DescribeBackupRequest;
import io.kvasir.proto.v1.DescribeRecoveryRequest;
import io.kvasir.proto.v1.DescribeRestoreRequest;
import io.kvasir.proto.v1.DescribeScheduleRequest;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.proto.v1.ListRecoverableTablesRequest;
import io.kvasir.proto.v1.ListRecoverableTablesResponse;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreItemsRequest;
import io.kvasir.proto.v1.RestoreItemsResponse;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.proto.v1.ScheduleStatus;
import io.kvasir.proto.v1.UpdateRecoveryRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The API for backups and point-in-time recovery, in the types of the gRPC protocol. It needs
/// routers with the setting `archives`. All methods throw [KvasirException] on failure.
///
/// ```java
/// Backups backups = client.backups();
/// Backup backup = backups.await(backups.create("Orders").getFirst().getId());
/// backups.restore(backup.getId(), "OrdersCopy");
/// backups.awaitRestore("OrdersCopy");
/// ```
public final class Backups {
    private static final long POLL_MILLIS_MIN = 20;
    private static final long POLL_MILLIS_MAX = 500;

    private final BlockingCalls calls;

    Backups(BlockingCalls calls) {
        this.calls = calls;
    }

    /// Starts a backup of each table in the default archive. All hold the same moment.
    public List<Backup> create(String... tables) {
        return create(CreateBackupRequest.newBuilder().addAllTables(List.of(tables)).build());
    }

    /// Starts backups of some or all tables. All hold the same moment.
    public List<Backup> create(CreateBackupRequest request) {
        return calls.call(BackupsGrpc.getCreateBackupMethod(), request).getBackupsList();
    }

    /// Returns the state and progress of a backup.
    public Backup describe(String id) {
        return calls.call(
                BackupsGrpc.getDescribeBackupMethod(),
                DescribeBackupRequest.newBuilder().setId(id).build());
    }

    /// Waits until a backup is available. An interrupt ends the wait, but not the backup.
    ///
    /// @throws KvasirException with the code `PRECONDITION_FAILED` if the backup failed
    public Backup await(String id) {
        return await(id, backup -> {});
    }

    /// Like [#await(String)], and passes each polled state to `progress`.
    public Backup await(String id, Consumer<Backup> progress) {
        Backup backup =
                poll(
                        () -> describe(id),
                        each -> each.getState() == Backup.State.CREATING,
                        progress);
        if (backup.getState() != Backup.State.AVAILABLE) {
            throw failed("backup " + id + " is " + backup.getState() + ": " + backup.getError());
        }
        return backup;
    }

    /// Lists all backups in the archives, oldest first, including those of other clusters.
    public List<Backup> list() {
        return list(ListBackupsRequest.getDefaultInstance());
    }

    /// Lists the backups that match the request's filters. It reads all pages.
    public List<Backup> list(ListBackupsRequest request) {
        List<Backup> backups = new ArrayList<>();
        ListBackupsRequest next = request;
        do {
            ListBackupsResponse page = calls.call(BackupsGrpc.getListBackupsMethod(), next);
            backups.addAll(page.getBackupsList());
            next = next.toBuilder().setExclusiveStartId(page.getLastEvaluatedId()).build();
        } while (!next.getExclusiveStartId().isEmpty());
        return backups;
    }

    /// Deletes a backup, or cancels its creation.
    public Backup delete(String id) {
        return delete(DeleteBackupRequest.newBuilder().setId(id).build());
    }

    /// Like [#delete(String)], and can also delete a backup of another cluster.
    public Backup delete(DeleteBackupRequest request) {
        return calls.call(BackupsGrpc.getDeleteBackupMethod(), request);
    }

    /// Returns the state of the cluster's backup schedule, and the age of its newest backups.
    public ScheduleStatus describeSchedule() {
        return calls.call(
                BackupsGrpc.getDescribeScheduleMethod(),
                DescribeScheduleRequest.getDefaultInstance());
    }

    /// Enables point-in-time recovery, or changes its period.
    ///
    /// @param days 1 to 35
    public RecoveryStatus enableRecovery(String table, int days) {
        return updateRecovery(
                UpdateRecoveryRequest.newBuilder()
                        .setTable(table)
                        .setEnabled(true)
                        .setDays(days)
                        .build());
    }

    /// Disables point-in-time recovery.
    public RecoveryStatus disableRecovery(String table) {
        return updateRecovery(UpdateRecoveryRequest.newBuilder().setTable(table).build());
    }

    /// Enables or disables point-in-time recovery, with a choice of the archive.
    public RecoveryStatus updateRecovery(UpdateRecoveryRequest request) {
        return calls.call(BackupsGrpc.getUpdateRecoveryMethod(), request);
    }

    /// Returns a table's recovery settings and restorable times.
    public RecoveryStatus describeRecovery(String table) {
        return calls.call(
                BackupsGrpc.getDescribeRecoveryMethod(),
                DescribeRecoveryRequest.newBuilder().setTable(table).build());
    }

    /// Lists the tables that can be restored to a point in time, including deleted ones and those
    /// of other clusters. It reads all pages.
    public List<RecoveryStatus> listRecoverable(ListRecoverableTablesRequest request) {
        return listRecovery(request).getTablesList();
    }

    /// Like [#listRecoverable], with the names of the tables that have opted out of recovery.
    public ListRecoverableTablesResponse listRecovery(ListRecoverableTablesRequest request) {
        // An older router returns all tables, also in place of a later page.
        Map<List<String>, RecoveryStatus> tables = new LinkedHashMap<>();
        ListRecoverableTablesRequest.Builder next = request.toBuilder().setPaged(true);
        ListRecoverableTablesResponse page;
        do {
            page = calls.call(BackupsGrpc.getListRecoverableTablesMethod(), next.build());
            page.getTablesList()
                    .forEach(table ->
                            tables.put(
                                    List.of(
                                            table.getArchive(),
                                            table.getTableId(),
                                            table.getTable()),
                                    table));
            next.setExclusiveStartId(page.getLastEvaluatedId());
        } while (!page.getLastEvaluatedId().isEmpty());
        return page.toBuilder()
                .clearTables()
                .addAllTables(
                        tables.values().stream()
                                .sorted(
                                        Comparator.comparing(RecoveryStatus::getTable)
                                                .thenComparingLong(Backups::latestMs))
                                .toList())
                .build();
    }

    private static long latestMs(RecoveryStatus table) {
        return table.getWindowsCount() == 0 ? 0 : table.getWindowsList().getLast().getToMs();
    }

    /// Starts a restore of a backup into a new table.
    public Restore restore(String backupId, String target) {
        return restore(RestoreSource.newBuilder().setBackupId(backupId).build(), target);
    }

    /// Starts a restore of a table's earlier state into a new table.
    public Restore restore(String table, Instant time, String target) {
        return restore(
                RestoreSource.newBuilder().setTable(table).setTimeMs(time.toEpochMilli()).build(),
                target);
    }

    /// Starts a restore of a backup or a point in time into a new table.
    public Restore restore(RestoreSource source, String target) {
        return restore(
                RestoreTableRequest.newBuilder().setSource(source).setTargetTable(target).build());
    }

    /// Starts a restore that can override the source's indexes and capacity.
    public Restore restore(RestoreTableRequest request) {
        return calls.call(BackupsGrpc.getRestoreTableMethod(), request);
    }

    /// Returns the state and progress of the restore into a table.
    public Restore describeRestore(String target) {
        return calls.call(
                BackupsGrpc.getDescribeRestoreMethod(),
                DescribeRestoreRequest.newBuilder().setTargetTable(target).build());
    }

    /// Waits until a restore is complete. An interrupt ends the wait, but not the restore.
    ///
    /// @throws KvasirException with the code `PRECONDITION_FAILED` if the restore failed
    public Restore awaitRestore(String target) {
        return awaitRestore(target, restore -> {});
    }

    /// Like [#awaitRestore(String)], and passes each polled state to `progress`.
    public Restore awaitRestore(String target, Consumer<Restore> progress) {
        Restore restore =
                poll(
                        () -> describeRestore(target),
                        each -> each.getState() == Restore.State.RUNNING,
                        progress);
        if (restore.getState() != Restore.State.COMPLETED) {
            throw failed("the restore into " + target + " failed: " + restore.getError());
        }
        return restore;
    }

    /// Compares items of a live table with an earlier state, and writes that state back if the
    /// request sets `apply`. Check the outcome of each difference.
    public RestoreItemsResponse restoreItems(RestoreItemsRequest request) {
        return calls.call(
                BackupsGrpc.getRestoreItemsMethod(),
                request,
                request.getApply() ? Kind.WRITE : Kind.READ);
    }

    static <T> T poll(Supplier<T> describe, Predicate<T> isRunning, Consumer<T> progress) {
        for (long pause = POLL_MILLIS_MIN; ; pause = Math.min(2 * pause, POLL_MILLIS_MAX)) {
            T state = describe.get();
            progress.accept(state);
            if (!isRunning.test(state)) {
                return state;
            }
            Blocking.sleep(pause);
        }
    }

    static KvasirException failed(String message) {
        return KvasirException.of(RequestFailure.of(ErrorCode.PRECONDITION_FAILED, message));
    }
}
