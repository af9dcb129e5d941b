package io.kvasir.router.access;

import io.kvasir.jobs.backup.Rewinds;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.internal.v1.RewindState;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.StartRewindRequest;
import io.kvasir.routing.Caller;
import java.util.List;
import java.util.Optional;

/// The authorization of rewinds and their undos. Methods block.
///
/// A rewind writes items that its caller has never named, with any attributes, and reports their
/// keys. So each action must be allowed for all data of the table, whatever the request selects.
public record RewindAccess(RequestGuard guard) {

    /// Empty if the router neither authorizes nor audits.
    public static Optional<RewindAccess> of(Caller caller) {
        return BulkAccess.of(caller).map(access -> new RewindAccess(access.guard()));
    }

    public void requireStart(StartRewindRequest request) {
        guard.copies().requireRestoreFrom(Rewinds.source(request), Resource.TABLES);
        requireOn(request.getTable(), request.getDryRun());
    }

    /// Requires the permissions on the live table.
    public void requireOn(String table, boolean isDryRun) {
        TableName name = new TableName(table);
        guard.precheck(Permission.dynamoDb(isDryRun ? "Scan" : "PutItem", Resource.of(name)));
        requireOn(
                guard.described(name)
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.TABLE_NOT_FOUND, "Table not found: " + name)),
                isDryRun);
    }

    /// Requires what a running job needs. An undo has no source.
    void requireRunning(RewindState job, Table table) {
        StartRewindRequest request = job.getRequest();
        if (request.hasSource()) {
            guard.copies()
                    .requireRestoreFrom(
                            request.getSource(), ClusterCodec.fromWire(job.getTarget().getTable()));
        }
        requireOn(table, request.getDryRun());
    }

    private void requireOn(Table table, boolean isDryRun) {
        Resource resource = Resource.of(table.name());
        for (String action :
                isDryRun ? List.of("Scan") : List.of("PutItem", "DeleteItem", "Scan")) {
            guard.grant(Permission.dynamoDb(action, resource).onAllData(), Optional.of(table));
        }
        if (!isDryRun) {
            // A rewind to a time before the items existed would get round this Deny.
            guard.requireNotDenied(
                    Permission.kvasir("BulkDeleteItems", resource).onAllData(), Optional.of(table));
        }
        guard.grantUnlessDenied(
                Permission.kvasir("RewindTable", resource).onAllData(), Optional.of(table));
    }

    public void requireBackup(String table) {
        guard.copies().requireBackup(CreateBackupRequest.newBuilder().addTables(table).build());
    }

    /// Whether the description of a job may name the keys of items.
    public boolean maySeeKeys(BulkState job) {
        // A dry run's examples come from its source, which only the owner is known to be allowed to
        // read. Those of a real rewind have been in the live table.
        if (job.getRewind().getRequest().getDryRun()
                && !job.getRewind().getTarget().getTable().getId().equals(job.getTableId())
                && !guard.isOwner(job.getOwner())) {
            return false;
        }
        TableName name = new TableName(job.getTable());
        Optional<Table> table =
                guard.control()
                        .tables
                        .cached(name)
                        .filter(live -> live.id().equals(job.getTableId()));
        return table.isPresent()
                && guard.denial(Permission.dynamoDb("Scan", Resource.of(name)).onAllData(), table)
                        .isEmpty();
    }
}
