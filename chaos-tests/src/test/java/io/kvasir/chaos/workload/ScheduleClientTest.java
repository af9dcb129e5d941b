package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.Table;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduleClientTest {
    @Test
    void allowsOnlyTheDeletionOfAScheduledBackupWithTwoSuccessors() {
        Backup gone = backup("a", 2, true);
        Backup next = backup("a", 3, true);
        List<Backup> two = List.of(next, backup("a", 4, true));

        assertThat(ScheduleClient.objection(gone, two)).isEmpty();
        assertThat(ScheduleClient.objection(backup("a", 2, false), two)).isPresent();
        for (Backup other :
                List.of(backup("a", 1, true), backup("b", 4, true), backup("a", 4, false))) {
            assertThat(ScheduleClient.objection(gone, List.of(next, other))).isPresent();
        }
    }

    private static Backup backup(String tableId, long timeMs, boolean isScheduled) {
        return Backup.newBuilder()
                .setTable(Table.newBuilder().setId(tableId))
                .setTimeMs(timeMs)
                .setScheduled(isScheduled)
                .build();
    }
}
