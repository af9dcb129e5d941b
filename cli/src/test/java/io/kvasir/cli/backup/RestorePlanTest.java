package io.kvasir.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RestorePlanTest {
    private static final List<Backup> BACKUPS =
            List.of(backup("Orders", 25), backup("Dropped", 12), backup("Late", 90));
    private static final List<RecoveryStatus> RECOVERABLE =
            List.of(
                    recovery("Orders").addWindows(window(30, 40)).build(),
                    recovery("Dropped").setDeleted(true).build());

    private static Backup backup(String table, long timeMs) {
        return Backup.newBuilder()
                .setId("b" + timeMs)
                .setState(Backup.State.AVAILABLE)
                .setTimeMs(timeMs)
                .setTable(Table.newBuilder().setName(table).setId(table))
                .build();
    }

    private static RecoveryStatus.Builder recovery(String table) {
        return RecoveryStatus.newBuilder()
                .setTable(table)
                .setTableId(table)
                .addWindows(window(10, 20));
    }

    private static RecoveryWindow window(long fromMs, long toMs) {
        return RecoveryWindow.newBuilder().setFromMs(fromMs).setToMs(toMs).build();
    }

    @Test
    void takesTheNewestStatesAndRevivesNoDeletedTable() {
        RestorePlan plan = RestorePlan.of(BACKUPS, RECOVERABLE, Long.MAX_VALUE);
        assertThat(plan.sources().values())
                .extracting(RestoreSource::getTimeMs)
                .containsExactly(90L, 40L);
        assertThat(plan.deleted()).containsExactly("Dropped");
        assertThat(plan.isConsistent()).isFalse();
    }

    @Test
    void doesNotChooseBetweenTablesOfTwoClusters() {
        RecoveryStatus foreign =
                recovery("Orders")
                        .setTableId("other")
                        .clearWindows()
                        .addWindows(window(50, 60))
                        .build();
        List<RecoveryStatus> both = List.of(RECOVERABLE.getFirst(), foreign);

        RestorePlan plan = RestorePlan.of(List.of(), both, Long.MAX_VALUE);
        assertThat(plan.ambiguous()).containsExactly("Orders");
        assertThat(plan.sources()).isEmpty();
        assertThat(RestorePlan.of(List.of(), both, 40).sources()).containsOnlyKeys("Orders");
    }

    @Test
    void takesNothingAfterTheTime() {
        RestorePlan plan = RestorePlan.of(BACKUPS, RECOVERABLE, 15);
        assertThat(plan.sources()).containsOnlyKeys("Orders", "Dropped");
        assertThat(plan.later()).containsExactly("Late");
        assertThat(plan.isConsistent()).isTrue();
    }

    @Test
    void reportsATableOfWhichOnlyAnAbandonedHistoryIsArchived() {
        RecoveryStatus.Builder reverted = recovery("Orders").setHistoryFromMs(30);
        List<RecoveryStatus> abandoned = List.of(reverted.build());

        assertThat(
                        RestorePlan.of(List.of(backup("Orders", 25)), abandoned, Long.MAX_VALUE)
                                .problems())
                .singleElement()
                .asString()
                .contains("Orders", "abandoned");
        assertThat(RestorePlan.of(List.of(), abandoned, 15).problems()).isEmpty();
        assertThat(RestorePlan.of(List.of(backup("Orders", 35)), abandoned, 99).problems())
                .isEmpty();
        assertThat(
                        RestorePlan.of(
                                        List.of(),
                                        List.of(reverted.addWindows(window(31, 40)).build()),
                                        99)
                                .problems())
                .isEmpty();
    }

    @Test
    void usesABackupWithinAGap() {
        assertThat(RestorePlan.of(BACKUPS, RECOVERABLE, 27).sources().get("Orders").getBackupId())
                .isEqualTo("b25");
    }

    @Test
    void findsTheLatestMomentOfAllTables() {
        List<RecoveryStatus> two =
                List.of(
                        RECOVERABLE.getFirst(),
                        recovery("Carts").addWindows(window(22, 35)).build());

        assertThat(RestorePlan.commonTime(List.of(), two)).hasValue(35L);
        assertThat(RestorePlan.commonTime(List.of(backup("Users", 15), backup("Users", 25)), two))
                .hasValue(15L);
        assertThat(RestorePlan.commonTime(List.of(backup("Users", 25)), two)).isEmpty();
    }

    /// The time limit only ends a run that takes the square of the tables, which needs hours.
    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void plansTenThousandTablesThatShareOnlyAnEarlyMoment() {
        List<Backup> backups = new ArrayList<>();
        List<RecoveryStatus> recoverable = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            backups.add(backup("Table" + i, 100 + i));
            recoverable.add(recovery("Table" + i).build());
        }

        RestorePlan plan = RestorePlan.of(backups, recoverable, Long.MAX_VALUE, true);

        assertThat(plan.sources()).hasSize(10_000);
        assertThat(plan.sources().values()).allMatch(source -> source.getTimeMs() == 20);
    }

    @Test
    void doesNotChooseBetweenBackupsOfTwoClusters() {
        Backup.Builder other = backup("Orders", 50).toBuilder();
        other.getTableBuilder().setId("other").setCreatedAtMs(30);
        assertThat(
                        RestorePlan.of(List.of(backup("Orders", 25), other.build()), List.of(), 99)
                                .ambiguous())
                .isEmpty();
        assertThat(
                        RestorePlan.of(List.of(backup("Orders", 35), other.build()), List.of(), 99)
                                .ambiguous())
                .containsExactly("Orders");
    }
}
