package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.map.ClusterMap;
import org.junit.jupiter.api.Test;

class OptedOutTablesTest {
    private static final BackupSetup SETUP = BackupSetup.newBuilder().setRecoveryDays(7).build();

    private final OptedOutTables optedOut = new OptedOutTables();
    private ClusterMap map = ClusterMap.EMPTY;

    @Test
    void healthNamesTheLiveTablesThatHaveOptedOut() {
        add("Waiting", TableState.ACTIVE, false);
        add("Deleted", TableState.DELETING, true);
        assertThat(OptedOutTables.problem(optedOut.of(map, SETUP))).isEmpty();

        add("Sessions", TableState.ACTIVE, true);
        add("Carts", TableState.ACTIVE, true);

        HealthProblem problem = OptedOutTables.problem(optedOut.of(map, SETUP)).orElseThrow();
        assertThat(problem.getReason()).endsWith("off for tables Carts, Sessions");
        assertThat(problem.getVerdict()).isEqualTo(HealthReport.Verdict.HEALTHY);
        assertThat(optedOut.of(map, BackupSetup.getDefaultInstance())).isEmpty();
    }

    private void add(String name, TableState state, boolean declines) {
        Table.Builder table =
                Table.newBuilder()
                        .setName(name)
                        .setId(name)
                        .setKeyspace(map.tables().size() + 1)
                        .setState(state)
                        .setKeySchema(ClusterCodec.toWire(KeySchema.of("id", KeyType.S)));
        table.getManagedBuilder().setDeclinesRecovery(declines);
        map = map.with(ClusterCodec.fromWire(table.build()));
    }
}
