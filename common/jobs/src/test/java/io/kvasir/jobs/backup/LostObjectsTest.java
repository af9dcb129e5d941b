package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.Table;
import io.kvasir.routing.Caller;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The listings of a lost cluster's archive that has also lost objects.
class LostObjectsTest {
    private static final Table ORDERS = Table.newBuilder().setName("Orders").setId("id").build();
    private static final String MANIFESTS = "recovery/id/manifests/";
    private static final String NIGHTLY = "01700000000000-00000001";
    private static final String WEEKLY = "01700000000000-00000002";

    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final BackupContext context =
            new BackupContext(
                    new NoTables(),
                    null,
                    new Jobs(new MemoryJobStore(), () -> Instant.EPOCH),
                    new TreeMap<>(Map.of("main", new BackupStore(objects, ArchiveKeys.NONE))),
                    new Random(1),
                    Duration.ofSeconds(30),
                    _ -> 1);
    private final Span base = span(Span.Kind.BASE, 10, 12);
    private final List<Span> log =
            List.of(
                    span(Span.Kind.LOG, 10, 20),
                    span(Span.Kind.LOG, 20, 30),
                    span(Span.Kind.LOG, 30, 40),
                    span(Span.Kind.LOG, 40, 50));

    @BeforeEach
    void archive() {
        TableArchive table = context.tableArchive("main", ORDERS.getId());
        table.register(ORDERS.getName());
        var manifest = RecoveryManifest.newBuilder().setTable(ORDERS).setDays(7);
        table.commit(base, manifest.build());
        for (Span segment : log) {
            table.commit(segment, manifest.build());
            manifest.setBase(base.name()).setPrevious(segment.name());
        }
        assertThat(listed().getError()).isEmpty();
    }

    @Test
    void namesALostBase() {
        lose(MANIFESTS + base.name());

        assertThat(listed().getError()).contains(base.name());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void namesALostSegment(int index) {
        lose(MANIFESTS + log.get(index).name());

        assertThat(listed().getError()).contains(log.get(index).name());
    }

    @ParameterizedTest
    @ValueSource(strings = {MANIFESTS + "log-", MANIFESTS, "recovery/"})
    void listsATableWithoutALog(String prefix) {
        lose(prefix);

        assertThat(listed().getError()).contains(MANIFESTS);
    }

    @Test
    void keepsTheWindowsDespiteACorruptSegment() throws IOException {
        objects.put(MANIFESTS + log.getFirst().name(), new byte[0]);

        assertThat(listed().getError()).contains("corrupt");
        assertThat(listed().getWindowsList()).hasSize(1);
    }

    @Test
    void listsUnreadableBackupsThatMayHaveTheName() throws IOException {
        Map.of(NIGHTLY, "nightly", WEEKLY, "weekly")
                .forEach((id, name) -> {
                    var backup = Backup.newBuilder().setId(id).setName(name).setTable(ORDERS);
                    context.catalog("")
                            .commit(BackupManifest.newBuilder().setBackup(backup).build());
                    lose("backups/" + id + "/manifest");
                });
        var request = ListBackupsRequest.newBuilder().setName("nightly");
        assertThat(list(request)).isEmpty();

        request.setIncludeUnreadable(true);
        assertThat(list(request))
                .map(each -> each.getId() + " " + each.getState())
                .containsExactly(NIGHTLY + " FAILED");

        objects.put("backup-data/" + NIGHTLY + "/items", new byte[0]);
        lose("backups/");
        assertThat(list(request))
                .map(each -> each.getId() + " " + each.getState())
                .containsExactly(NIGHTLY + " CREATING");
    }

    @Test
    void restoresATableByIdDespiteAnotherClustersTableOfItsName() {
        var foreign = new BackupStore(objects, ArchiveKeys.of(List.of(ArchiveKeys.generate())));
        TableArchive other = new TableArchive(foreign, "other");
        other.register(ORDERS.getName());
        other.commit(base, RecoveryManifest.getDefaultInstance());
        other.commit(log.getFirst(), RecoveryManifest.getDefaultInstance());

        var source = RestoreSource.newBuilder().setTable(ORDERS.getName()).setTableId("id");
        assertThat(new RestorePoints(context).resolve(source.build()).getTable()).isEqualTo(ORDERS);
        assertThat(new RestorePoints(context).recoverable("", ""))
                .map(each -> each.getTableId() + " " + each.getWindowsCount())
                .containsExactly("other 0", "id 1");
    }

    private List<Backup> list(ListBackupsRequest.Builder request) {
        return new BackupPage(context, request.build(), () -> false).read().getBackupsList();
    }

    private RecoveryStatus listed() {
        List<RecoveryStatus> tables = new RestorePoints(context).recoverable("", "");
        assertThat(tables).hasSize(1);
        return tables.getFirst();
    }

    private void lose(String prefix) {
        objects.list(prefix).forEach(entry -> objects.delete(entry.key()));
    }

    private static Span span(Span.Kind kind, long fromMs, long toMs) {
        return new Span(kind, Versions.endOf(fromMs), Versions.endOf(toMs));
    }

    /// The control plane of a new cluster.
    private record NoTables() implements SourceTables {
        @Override
        public Optional<LiveTable> find(String name) {
            return Optional.empty();
        }

        @Override
        public Optional<LiveTable> describe(String name, Caller caller) {
            return Optional.empty();
        }

        @Override
        public LiveTable hold(Table table, String backupId, Caller caller) {
            throw new AssertionError();
        }

        @Override
        public void releaseHold(Table table, String backupId, Caller caller) {
            throw new AssertionError();
        }

        @Override
        public void releaseDeleted(Table table, Caller caller) {
            throw new AssertionError();
        }
    }
}
