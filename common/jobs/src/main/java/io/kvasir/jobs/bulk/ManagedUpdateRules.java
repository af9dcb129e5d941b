package io.kvasir.jobs.bulk;

import io.kvasir.jobs.Lease;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.ManagedTables;
import java.util.Optional;

/// The [UpdateRules] that the control plane holds.
record ManagedUpdateRules(ManagedTables tables) implements UpdateRules {
    private static final int CONFLICTS_MAX = 20;

    /// The checkpoint proves that the job had not ended when the table was read. Its end changes
    /// the table's rules, so the request fails if it is delayed until then.
    @Override
    public void open(Table table, Lease lease) {
        for (int conflicts = 0; ; conflicts++) {
            Table seen =
                    tables.find(table.name(), lease.caller())
                            .filter(found -> found.id().equals(table.id()))
                            .orElse(table);
            lease.checkpoint(lease.job().state(BulkState.parser()));
            try {
                tables.openBulkUpdate(seen, TransferRecords.publicId(lease.job()), lease.caller());
                return;
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.PRECONDITION_FAILED || conflicts == CONFLICTS_MAX) {
                    throw e;
                }
            }
        }
    }

    @Override
    public boolean isOpen(Table table, Lease lease) {
        return lists(table, lease) || listing(table.name(), lease).isPresent();
    }

    @Override
    public void close(TableName table, Lease lease) {
        listing(table, lease)
                .filter(found -> found.state() != Table.State.DELETING)
                .ifPresent(found ->
                        tables.closeBulkUpdate(
                                found, TransferRecords.publicId(lease.job()), lease.caller()));
    }

    private Optional<Table> listing(TableName name, Lease lease) {
        return tables.find(name, lease.caller()).filter(found -> lists(found, lease));
    }

    private static boolean lists(Table table, Lease lease) {
        return table.managed().bulkUpdates().contains(TransferRecords.publicId(lease.job()));
    }
}
