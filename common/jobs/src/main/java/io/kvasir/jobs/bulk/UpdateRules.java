package io.kvasir.jobs.bulk;

import io.kvasir.jobs.Lease;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;

/// The list of bulk updates in a table's rules. Partitions accept a job's writes, and keep its
/// marks, only while it is listed. Methods block, and are safe to repeat.
public interface UpdateRules {
    /// Lists the job of a lease, unless a successor has already ended it.
    void open(Table table, Lease lease);

    /// @param table may be older than the job
    boolean isOpen(Table table, Lease lease);

    /// Does nothing if the table is deleted.
    void close(TableName table, Lease lease);
}
