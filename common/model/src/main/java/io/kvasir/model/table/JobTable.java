package io.kvasir.model.table;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;

/// The system table in which routers keep their jobs. Its items drive restores and replication, so
/// clients can only read it, and `ListTables` omits it.
public final class JobTable {
    public static final TableName NAME = SystemTableNames.JOBS;

    private JobTable() {}

    /// @throws RequestFailedException PERMISSION_DENIED if the name is that of the job table
    public static TableName requireOther(TableName name) {
        if (name.equals(NAME)) {
            throw readOnly();
        }
        return name;
    }

    public static RequestFailedException readOnly() {
        return new RequestFailedException(
                ErrorCode.PERMISSION_DENIED,
                "Table " + NAME + " is maintained by Kvasir and is read-only");
    }
}
