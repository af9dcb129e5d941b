package io.kvasir.node.replica;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.maintenance.ForeignTables;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.runtime.time.DueQueue;
import java.util.ArrayList;
import java.util.List;

/// A sweeper that has leaders prune [ForeignTables]. Does not block.
final class ForeignTableSweeps {
    private static final int TABLES_PER_ENTRY_MAX = 4000;

    private static final SweepTrigger TRIGGER =
            SweepTrigger.onRules().startingWith(replica -> ForeignTables.known(replica.state()));

    private ForeignTableSweeps() {}

    static void sweep(Replica leader) {
        List<KeyspaceId> found = new ArrayList<>();
        leader.dueTables(TRIGGER)
                .runDue(
                        DueQueue.NOW,
                        table -> {
                            if (!ForeignTables.isPrunable(leader.state(), table)) {
                                return DueQueue.NEVER;
                            }
                            found.add(table);
                            return DueQueue.NOW;
                        });
        for (int from = 0; from < found.size(); from += TABLES_PER_ENTRY_MAX) {
            List<KeyspaceId> tables =
                    found.subList(from, Math.min(found.size(), from + TABLES_PER_ENTRY_MAX));
            var _ =
                    leader.proposer()
                            .submit(
                                    SystemCommand.exclusive(
                                            (state, _, _) -> ForeignTables.prune(state, tables)));
        }
    }
}
