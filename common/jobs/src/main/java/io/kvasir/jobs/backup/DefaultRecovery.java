package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.routing.Caller;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.map.ClusterMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// The loop that switches point-in-time recovery on for the tables that have not opted out.
///
/// Every router runs it, on tables in a random order, so that they rarely repeat each other's work.
/// The control plane ignores a request for a table that has made its own choice meanwhile.
final class DefaultRecovery {
    /// Each table costs a change of the map, and a scan.
    private static final int TABLES_PER_ROUND_MAX = 5;

    private static final int CALL_SECONDS = 10;

    private final ManagedTables managed;
    private final RandomGenerator random;
    private ClusterMap covered = ClusterMap.EMPTY;

    DefaultRecovery(ManagedTables managed, RandomGenerator random) {
        this.managed = managed;
        this.random = random;
    }

    void enable(ClusterMap map, BackupSetup setup) {
        if (setup.getRecoveryDays() == 0 || map.equals(covered)) {
            return;
        }
        List<Table> lacking =
                new ArrayList<>(map.tables().stream().filter(DefaultRecovery::lacks).toList());
        if (lacking.isEmpty()) {
            covered = map;
        }
        Collections.shuffle(lacking, random);
        for (Table table : lacking.subList(0, Math.min(lacking.size(), TABLES_PER_ROUND_MAX))) {
            try {
                managed.enableDefaultRecovery(
                        table,
                        setup.getRecoveryDays(),
                        setup.getArchive(),
                        Caller.anonymous(
                                "Backups", Deadline.after(CALL_SECONDS, TimeUnit.SECONDS)));
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.TABLE_NOT_FOUND) {
                    throw e;
                }
            }
        }
    }

    private static boolean lacks(Table table) {
        return table.managed().awaitsDefaultRecovery()
                && table.state() != Table.State.CREATING
                && table.state() != Table.State.DELETING
                && !SystemTableNames.contains(table.name().value());
    }
}
