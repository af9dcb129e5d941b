package io.kvasir.model.table.managed;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The part of a table's metadata that backups and global tables maintain. `CreateTable` and
/// `UpdateTable` cannot set it.
///
/// @param backupHolds the ids of the backups that are being created, and of the running rewinds
/// @param fill the id of the job that fills the table, which is CREATING meanwhile
/// @param strongReplicas the regions of a strongly consistent global table
/// @param retainedUntil how long a deleted table is kept at most, so that its last writes can be
///   archived
/// @param rulesVersion the first version of the table's rules that reflects this state
/// @param rulesPending whether some partitions may still lack that version
/// @param declinesRecovery whether it has opted out of the recovery of `kvasir backup setup`
/// @param bulkUpdates the ids of the bulk updates that may write
@RecordBuilder
public record ManagedState(
        Optional<Recovery> recovery,
        List<String> backupHolds,
        Optional<String> fill,
        Optional<RestoreSummary> restoreSummary,
        Optional<Replication> replication,
        List<StrongReplica> strongReplicas,
        Optional<Instant> retainedUntil,
        long rulesVersion,
        boolean rulesPending,
        boolean declinesRecovery,
        List<String> bulkUpdates)
        implements ManagedStateBuilder.With {
    /// The prefix of a rewind's hold, which makes the partitions track writes.
    public static final String REWIND_HOLD = "rewind-";

    public static final ManagedState NONE =
            new ManagedState(
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    0,
                    false,
                    false,
                    List.of());

    public ManagedState {
        backupHolds = List.copyOf(backupHolds);
        strongReplicas = List.copyOf(strongReplicas);
        bulkUpdates = List.copyOf(bulkUpdates);
    }

    /// Whether the table is a replica of a multi-active global table.
    public boolean isReplicated() {
        return replication.filter(each -> each.origin() != 0).isPresent();
    }

    public static boolean isRewindHold(String hold) {
        return hold.startsWith(REWIND_HOLD);
    }

    public boolean awaitsDefaultRecovery() {
        return recovery.isEmpty() && !declinesRecovery;
    }

    /// @param job empty for none
    public ManagedState withFill(String job) {
        return withFill(Optional.of(job).filter(id -> !id.isEmpty()));
    }

    public ManagedState withRestoreSummary(RestoreSummary summary) {
        return withRestoreSummary(Optional.of(summary));
    }

    public ManagedState withReplication(Replication wanted) {
        return withReplication(Optional.of(wanted));
    }

    public ManagedState withRules(long version, boolean pending) {
        return withRulesVersion(version).withRulesPending(pending);
    }
}
