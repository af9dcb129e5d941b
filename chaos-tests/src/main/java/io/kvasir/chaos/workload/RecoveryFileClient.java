package io.kvasir.chaos.workload;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.setup.ArchivedCluster;
import io.kvasir.archive.setup.RecoveryFile;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.BackupSetupStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A client that sets up backups as `kvasir backup setup` does, and then alternates between writing
/// an item and rotating the key. Each recovery file has only the newest key, as after the loss of
/// the earlier files. The last one must yield every acknowledged item without the cluster's help.
final class RecoveryFileClient implements AutoCloseable {
    private static final String CHECKER = "recovery-file";
    private static final long PAUSE_SECONDS = 10;
    private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(4);

    private final String table;
    private final Path archive;
    private final Path file;
    private final Switchable<KvasirClient> client;
    private final Recorder recorder;
    private final Polling polling;
    private final List<Item> acknowledged = new ArrayList<>();
    private final CountDownLatch finishing = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofVirtual().name("workload-recovery-file").unstarted(this::run);

    RecoveryFileClient(
            String table,
            Path archive,
            Path file,
            Switchable<KvasirClient> client,
            Recorder recorder) {
        this.table = table;
        this.archive = archive;
        this.file = file;
        this.client = client;
        this.recorder = recorder;
        this.polling = new Polling(recorder);
    }

    void start() {
        recorder.compared(CHECKER, 0, List.of());
        thread.start();
    }

    /// Called after the last fault.
    void finish() throws InterruptedException {
        finishing.countDown();
        if (thread.isAlive() && !thread.join(FINISH_TIMEOUT)) {
            thread.interrupt();
            thread.join();
        }
    }

    private void run() {
        try {
            RecoveryFile current = polling.retry("the setup of backups", this::rotate);
            polling.retry(
                    "recovery of " + table, () -> client.get().backups().enableRecovery(table, 1));
            RecoveryFile previous;
            do {
                Item item = new ItemPlace(table, "item-" + acknowledged.size()).keyItem();
                polling.retry("a write", () -> client.get().put(PutItem.into(table, item)));
                acknowledged.add(item);
                previous = current;
                current = polling.retry("a rotation of the archive's key", this::rotate);
                current.write(file);
            } while (!finishing.await(PAUSE_SECONDS, TimeUnit.SECONDS));
            String id = awaitArchived();
            recorder.compared(
                    CHECKER,
                    acknowledged.size(),
                    violations(RecoveryFile.read(file), previous, id));
        } catch (InterruptedException e) {
            recorder.compared(
                    CHECKER,
                    0,
                    List.of("timed out after the last fault, waiting for " + polling.waitingFor()));
        } catch (IOException | RuntimeException e) {
            recorder.compared(CHECKER, 0, List.of(polling.waitingFor() + ": " + e));
        }
    }

    /// Leaves the recovery of other tables off, because replicas can be compared only at rest.
    private RecoveryFile rotate() {
        BackupSetupStatus before = client.get().admin().backupSetup();
        BackupSetup setup =
                before.getSetup().toBuilder()
                        .setArchive("verify")
                        .setLocation("file:" + archive.toAbsolutePath())
                        .addKeys(ArchiveKeys.generate())
                        .build();
        client.get().admin().changeBackupSetup(setup);
        return new RecoveryFile(new ClusterId(before.getCluster()), setup);
    }

    /// Returns the table's id, once all writes are archived and its recovery is off again.
    private String awaitArchived() throws InterruptedException {
        long nowMs = System.currentTimeMillis();
        String id =
                polling.await(
                                "the last changes of " + table,
                                () -> client.get().backups().describeRecovery(table),
                                each ->
                                        each.getWindowsList().stream()
                                                .anyMatch(window -> window.getToMs() >= nowMs))
                        .getTableId();
        polling.retry("the end of recovery", () -> client.get().backups().disableRecovery(table));
        return id;
    }

    private List<String> violations(RecoveryFile last, RecoveryFile previous, String tableId)
            throws InvalidProtocolBufferException {
        List<Item> missing = new ArrayList<>(acknowledged);
        List<String> violations = new ArrayList<>();
        try (ObjectStore objects =
                Archive.of(last.access().toBuilder().setArchive("verify").build()).store()) {
            TableArchive archived =
                    new TableArchive(ArchivedCluster.latest(objects, last, 0).store(), tableId);
            try (Cursor<ArchiveRecord> records =
                    archived.items(archived.timeline().restorableEnd(), KeySelection.ALL)) {
                while (records.hasNext()) {
                    missing.remove(
                            ItemCodec.fromWire(
                                    io.kvasir.proto.v1.Item.parseFrom(records.next().getItem())));
                }
            }
            missing.forEach(item -> violations.add("the recovery file does not restore " + item));
            if (opens(objects, previous)) {
                violations.add("the recovery file from before the last rotation is not rejected");
            }
        }
        return violations;
    }

    private static boolean opens(ObjectStore objects, RecoveryFile file) {
        try {
            var _ = ArchivedCluster.latest(objects, file, 0);
            return true;
        } catch (InvalidArgumentException outdated) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        client.close();
    }
}
