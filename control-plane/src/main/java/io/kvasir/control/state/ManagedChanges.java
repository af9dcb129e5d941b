package io.kvasir.control.state;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.SharedSettingNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.ManagedCodec;
import io.kvasir.proto.internal.v1.ManagedChange;
import io.kvasir.runtime.config.ClusterSecrets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The evaluation of changes to a table's [ManagedState], and of its deletion. Rejections are
/// thrown as `InvalidArgumentException` or `RequestFailedException`.
public final class ManagedChanges {
    static final int BACKUP_HOLDS_MAX = 50;

    /// Twice the number of bulk jobs that can be in progress.
    private static final int BULK_UPDATES_MAX = 100;

    /// Routers consume the times within seconds, and use the current time for a missing one.
    private static final int SETTING_TIMES_MAX = 100;

    private ManagedChanges() {}

    /// Sets the state of a new table, which is CREATING until its fill has ended.
    static TableEntry made(TableEntry entry, ManagedState wanted) {
        if (wanted.equals(ManagedState.NONE)) {
            return entry;
        }
        ManagedState unapplied =
                wanted.replication()
                        .map(each -> wanted.withReplication(each.withAppliedRevision(0)))
                        .orElse(wanted);
        return withNewRules(entry.with(entry.table().in(Table.State.CREATING)), unapplied);
    }

    static TableEntry applied(
            ClusterState state, TableEntry entry, ManagedChange change, Instant at) {
        Table table = entry.table();
        ManagedState now = table.managed();
        if (entry.isDeleted()
                && !(change.hasDelete() || change.hasRelease() || change.hasDisableRecovery())) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_NOT_FOUND, "Table not found: " + table.name());
        }
        return switch (change.getChangeCase()) {
            case ENABLE_RECOVERY -> with(entry, recovering(table, change.getEnableRecovery(), at));
            case DEFAULT_RECOVERY ->
                    now.awaitsDefaultRecovery()
                            ? with(entry, recovering(table, change.getDefaultRecovery(), at))
                            : entry;
            case DISABLE_RECOVERY ->
                    with(
                            entry,
                            now.withRecovery(Optional.empty())
                                    .withRetainedUntil(Optional.empty())
                                    .withDeclinesRecovery(
                                            state.config()
                                                    .secrets()
                                                    .containsEntries(ClusterSecrets.BACKUP)));
            case HOLD -> with(entry, held(table, change.getHold()));
            case RELEASE_HOLD ->
                    with(
                            entry,
                            now.withBackupHolds(
                                    without(now.backupHolds(), change.getReleaseHold())));
            case OPEN_BULK_UPDATE ->
                    with(entry, updating(state.level(), table, change.getOpenBulkUpdate()));
            case CLOSE_BULK_UPDATE ->
                    with(
                            entry,
                            now.withBulkUpdates(
                                    without(now.bulkUpdates(), change.getCloseBulkUpdate())));
            case FINISH_FILL -> with(entry, now.withFill(""));
            case REPLICATION ->
                    with(entry, replicated(table, ManagedCodec.fromWire(change.getReplication())));
            case STRONG_REPLICAS -> with(entry, strong(table, change.getStrongReplicas()));
            case DELETE -> deleted(entry, at);
            case RELEASE -> with(entry, now.withRetainedUntil(Optional.empty()));
            case CHANGE_NOT_SET -> throw new InvalidArgumentException("change is not set");
        };
    }

    /// Records that a user has changed settings that a global table shares between its regions.
    /// This raises the revision, so that a router which has not yet seen the change cannot
    /// overwrite it with an earlier change from another region.
    static TableEntry updated(TableEntry entry, Command.UpdateTable update) {
        ManagedState now = entry.table().managed();
        List<String> names = SharedSettingNames.of(update.change());
        if (names.isEmpty() || !now.isReplicated()) {
            return entry;
        }
        Replication stored = now.replication().orElseThrow();
        SortedMap<String, Long> times = new TreeMap<>(stored.changedMs());

        for (String name : names) {
            if (times.size() < SETTING_TIMES_MAX || times.containsKey(name)) {
                times.put(name, update.at().toEpochMilli());
            }
        }
        return with(entry, now.withReplication(stored.afterChange(times)));
    }

    /// Marks a table as deleted. If it has point-in-time recovery, it rejects writes but keeps its
    /// data for a while, so that its last writes can still be archived.
    static TableEntry deleted(TableEntry entry, Instant at) {
        if (entry.isDeleted()) {
            // A retry after a lost response.
            return entry;
        }
        Table table = entry.table();
        ManagedState now = table.managed();
        if (!now.strongReplicas().isEmpty()) {
            // All regions share this table's data, so a caller who meant to delete it in one region
            // would delete it in all.
            throw new InvalidArgumentException(
                    "Table "
                            + table.name()
                            + " is a strongly consistent global table; remove its replicas first");
        }
        if (table.settings().deletionProtection()) {
            throw new InvalidArgumentException(
                    "Resource cannot be deleted as it is currently protected against deletion."
                            + " Disable deletion protection first.");
        }
        if (now.backupHolds().stream().anyMatch(ManagedState::isRewindHold)) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE,
                    "Table "
                            + table.name()
                            + " is being rewound; wait for that, or cancel it: see `kvasir bulk list`");
        }
        if (!now.backupHolds().isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE,
                    "Table "
                            + table.name()
                            + " is being backed up; wait for backup "
                            + now.backupHolds().getFirst()
                            + ", or delete it");
        }
        Instant end = at.plus(TableRulesCodec.BACKUP_LOG_RETENTION).truncatedTo(ChronoUnit.MILLIS);
        return with(
                entry.with(table.in(Table.State.DELETING)),
                now.withRetainedUntil(now.recovery().map(_ -> end)));
    }

    /// Records that all partitions have the rules of the current state.
    static TableEntry settled(TableEntry entry) {
        ManagedState now = entry.table().managed();
        ManagedState applied =
                now.replication()
                        .map(each -> now.withReplication(each.withAppliedRevision(each.revision())))
                        .orElse(now);
        return entry.with(entry.table().with(applied.withRules(now.rulesVersion(), false)));
    }

    private static TableEntry with(TableEntry entry, ManagedState wanted) {
        if (!TableRulesCodec.managed(wanted)
                .equals(TableRulesCodec.managed(entry.table().managed()))) {
            return withNewRules(entry, wanted);
        }
        TableEntry changed = entry.with(entry.table().with(wanted));
        return wanted.rulesPending() ? changed : settled(changed);
    }

    private static TableEntry withNewRules(TableEntry entry, ManagedState wanted) {
        TableEntry next = entry.withNewRules();
        return next.with(next.table().with(wanted.withRules(next.rulesVersion(), true)));
    }

    private static ManagedState recovering(
            Table table, io.kvasir.proto.v1.ManagedState.Recovery wanted, Instant at) {
        requireFilled(table);
        Instant since =
                table.managed()
                        .recovery()
                        .filter(recovery -> recovery.archive().equals(wanted.getArchive()))
                        .map(Recovery::enabledAt)
                        .orElse(at.truncatedTo(ChronoUnit.MILLIS));
        return table.managed()
                .withDeclinesRecovery(false)
                .withRecovery(
                        Optional.of(new Recovery(wanted.getDays(), wanted.getArchive(), since)));
    }

    private static ManagedState held(Table table, String backup) {
        requireFilled(table);
        List<String> holds =
                Stream.concat(table.managed().backupHolds().stream(), Stream.of(backup))
                        .distinct()
                        .toList();
        if (holds.size() > BACKUP_HOLDS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "Table "
                            + table.name()
                            + " has "
                            + BACKUP_HOLDS_MAX
                            + " backups in progress, which is the limit");
        }
        return table.managed().withBackupHolds(holds);
    }

    private static List<String> without(List<String> ids, String id) {
        return ids.stream().filter(each -> !each.equals(id)).toList();
    }

    /// The version keeps a delayed request from listing a job again whose marks are already
    /// deleted.
    private static ManagedState updating(
            Level level, Table table, ManagedChange.OpenBulkUpdate job) {
        ManagedState now = table.managed();
        if (now.bulkUpdates().contains(job.getId())) {
            return now;
        }
        if (!level.has(Level.BULK_UPDATES)) {
            throw new RequestFailedException(
                    ErrorCode.UNSUPPORTED,
                    "a bulk update needs cluster level " + Level.BULK_UPDATES);
        }
        requireFilled(table);
        if (now.rulesVersion() != job.getRulesVersion()) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "Table " + table.name() + " was changed concurrently; try again");
        }
        if (now.bulkUpdates().size() >= BULK_UPDATES_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    "Table %s has %d bulk updates in progress, which is the limit"
                            .formatted(table.name(), BULK_UPDATES_MAX));
        }
        return now.withBulkUpdates(
                Stream.concat(now.bulkUpdates().stream(), Stream.of(job.getId())).toList());
    }

    private static ManagedState replicated(Table table, Replication wanted) {
        Optional<Replication> stored = table.managed().replication();
        if (wanted.revision() != stored.map(Replication::revision).orElse(0L) + 1) {
            throw changedConcurrently(table);
        }
        long applied = stored.map(Replication::appliedRevision).orElse(0L);
        return inOneMode(
                table, table.managed().withReplication(wanted.withAppliedRevision(applied)));
    }

    private static ManagedState strong(Table table, ManagedChange.StrongReplicas change) {
        if (!ManagedCodec.fromWire(change.getExpectedList())
                .equals(table.managed().strongReplicas())) {
            throw changedConcurrently(table);
        }
        return inOneMode(
                table,
                table.managed().withStrongReplicas(ManagedCodec.fromWire(change.getWantedList())));
    }

    private static ManagedState inOneMode(Table table, ManagedState wanted) {
        if (wanted.isReplicated() && !wanted.strongReplicas().isEmpty()) {
            throw new InvalidArgumentException(
                    "Table "
                            + table.name()
                            + " cannot have both eventually and strongly consistent replicas");
        }
        return wanted;
    }

    private static void requireFilled(Table table) {
        if (table.managed().fill().isPresent()) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE, "Table is being created: " + table.name());
        }
    }

    private static RequestFailedException changedConcurrently(Table table) {
        return new RequestFailedException(
                ErrorCode.PRECONDITION_FAILED,
                "The replicas of table " + table.name() + " were changed concurrently; try again");
    }
}
