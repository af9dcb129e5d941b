package io.kvasir.model.table.managed;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The part of a table's metadata that backups and global tables maintain. `CreateTable` and
/// `UpdateTable` cannot set it.
///
/// @param backupHolds the ids of the backups that are being created
/// @param fill the id of the job that fills the table, which is CREATING meanwhile
/// @param strongReplicas the regions of a strongly consistent global table
/// @param retainedUntil how long a deleted table is kept at most, so that its last writes can be
///   archived
/// @param rulesVersion the first version of the table's rules that reflects this state
/// @param rulesPending whether some partitions may still lack that version
public record ManagedState(
        Optional<Recovery> recovery,
        List<String> backupHolds,
        Optional<String> fill,
        Optional<RestoreSummary> restoreSummary,
        Optional<Replication> replication,
        List<StrongReplica> strongReplicas,
        Optional<Instant> retainedUntil,
        long rulesVersion,
        boolean rulesPending) {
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
                    false);

    public ManagedState {
        backupHolds = List.copyOf(backupHolds);
        strongReplicas = List.copyOf(strongReplicas);
    }

    /// Whether the table is a replica of a multi-active global table.
    public boolean isReplicated() {
        return replication.filter(each -> each.origin() != 0).isPresent();
    }

    public ManagedState withRecovery(Optional<Recovery> wanted) {
        return new ManagedState(
                wanted,
                backupHolds,
                fill,
                restoreSummary,
                replication,
                strongReplicas,
                retainedUntil,
                rulesVersion,
                rulesPending);
    }

    public ManagedState withBackupHolds(List<String> ids) {
        return new ManagedState(
                recovery,
                ids,
                fill,
                restoreSummary,
                replication,
                strongReplicas,
                retainedUntil,
                rulesVersion,
                rulesPending);
    }

    /// @param job empty for none
    public ManagedState withFill(String job) {
        return new ManagedState(
                recovery,
                backupHolds,
                Optional.of(job).filter(id -> !id.isEmpty()),
                restoreSummary,
                replication,
                strongReplicas,
                retainedUntil,
                rulesVersion,
                rulesPending);
    }

    public ManagedState withRestoreSummary(RestoreSummary summary) {
        return new ManagedState(
                recovery,
                backupHolds,
                fill,
                Optional.of(summary),
                replication,
                strongReplicas,
                retainedUntil,
                rulesVersion,
                rulesPending);
    }

    public ManagedState withReplication(Replication wanted) {
        return new ManagedState(
                recovery,
                backupHolds,
                fill,
                restoreSummary,
                Optional.of(wanted),
                strongReplicas,
                retainedUntil,
                rulesVersion,
                rulesPending);
    }

    public ManagedState withStrongReplicas(List<StrongReplica> wanted) {
        return new ManagedState(
                recovery,
                backupHolds,
                fill,
                restoreSummary,
                replication,
                wanted,
                retainedUntil,
                rulesVersion,
                rulesPending);
    }

    public ManagedState withRetainedUntil(Optional<Instant> end) {
        return new ManagedState(
                recovery,
                backupHolds,
                fill,
                restoreSummary,
                replication,
                strongReplicas,
                end,
                rulesVersion,
                rulesPending);
    }

    public ManagedState withRules(long version, boolean pending) {
        return new ManagedState(
                recovery,
                backupHolds,
                fill,
                restoreSummary,
                replication,
                strongReplicas,
                retainedUntil,
                version,
                pending);
    }
}
