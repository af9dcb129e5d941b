package io.kvasir.node.partition.bulk;

import static io.kvasir.node.partition.bulk.Leader.TABLE;
import static io.kvasir.node.partition.bulk.Leader.logged;
import static io.kvasir.node.partition.bulk.Leader.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.internal.v1.WriteMode;
import org.junit.jupiter.api.Test;

class IdleLogsTest {
    private final Leader leader = new Leader();

    @Test
    void aTransactionCountsFromItsLockUntilThePositionPassesItsChange() {
        leader.setRules(logged(false, WriteMode.WRITE_MODE_OPEN));
        var commit = leader.prepare(put(1, "a"));
        long locked = leader.version();
        assertThat(hasChange(locked)).isTrue();

        leader.run(commit);
        assertThat(hasChange(locked)).isTrue();
        assertThat(hasChange(leader.version())).isFalse();
    }

    private boolean hasChange(long position) {
        return IdleLogs.hasChange(leader.replica, TABLE, position, true);
    }
}
