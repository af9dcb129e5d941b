package io.kvasir.jobs.bulk;

import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.request.WriteOptions;

/// The current permissions of a job's owner. A denial is thrown as a `RequestFailedException`.
public interface BulkRights {
    /// The rights on a router without users.
    BulkRights ALL =
            new BulkRights() {
                @Override
                public void requireTable(BulkState job, Table table) {}

                @Override
                public void requirePut(Table table, Item item, WriteOptions options) {}

                @Override
                public boolean mayRead(Table table, Item key) {
                    return true;
                }

                @Override
                public void requireObject(String action, String archive, String key) {}

                @Override
                public boolean mayReadObject(String archive, String key) {
                    return true;
                }
            };

    /// Requires what the job needs on its table. For an update or delete, that covers every
    /// selected item.
    void requireTable(BulkState job, Table table);

    void requirePut(Table table, Item item, WriteOptions options);

    boolean mayRead(Table table, Item key);

    /// @param action `GetObject` or `PutObject`
    void requireObject(String action, String archive, String key);

    boolean mayReadObject(String archive, String key);
}
