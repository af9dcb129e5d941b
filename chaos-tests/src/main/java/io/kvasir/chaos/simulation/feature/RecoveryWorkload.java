package io.kvasir.chaos.simulation.feature;

import com.google.common.collect.Maps;
import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveVerifier;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.chaos.simulation.cluster.SimulatedBulkStorage;
import io.kvasir.chaos.simulation.transaction.BackupWorker;
import io.kvasir.chaos.simulation.transaction.SimulatedTables;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.backup.BackupContext;
import io.kvasir.jobs.backup.LiveTable;
import io.kvasir.jobs.backup.RecoveryJob;
import io.kvasir.jobs.backup.RestorePoints;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.testkit.checker.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The continuous archiving of a table by the real jobs, and restores of random moments. Each must
/// equal the history of the items at its version.
final class RecoveryWorkload implements FeatureWorkload {
    private static final String CHECKER = "restores";
    private static final String ARCHIVE = "archive";
    private static final int OBJECT_BYTES = 4_000;
    private static final int PARTS_MAX = 2;
    private static final int RESTORES_AT_REST = 3;
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /// Short, because no further fault is injected while a job waits.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    private final FeatureRun run;
    private final SimulatedTable table;
    private final Table definition;
    private final SimulatedTables source = new SimulatedTables(() -> {});
    private final BackupStore store =
            new BackupStore(new MemoryObjectStore(), ArchiveKeys.NONE, OBJECT_BYTES);
    private final BackupContext context;
    private final BackupWorker worker;
    private final RestorePoints points;
    private final List<Restored> restores = new ArrayList<>();

    private record Restored(long version, Map<Bytes, Item> items) {}

    RecoveryWorkload(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.table = table;
        String name = table.name.value();
        definition =
                Table.newBuilder()
                        .setName(name)
                        .setId(name)
                        .setKeyspace(table.keyspace.value())
                        .setState(TableState.ACTIVE)
                        .build();
        context =
                new BackupContext(
                        source,
                        new SimulatedBulkStorage(run.controlPlane(), CALL_TIMEOUT) {
                            @Override
                            protected boolean faultOneIn(int odds) {
                                return run.isFaulty() && run.random().nextInt(odds) == 0;
                            }

                            @Override
                            public List<LoadOutcome> replicate(
                                    long generation, List<ItemRecord> records, Deadline deadline) {
                                throw new UnsupportedOperationException(
                                        "archiving writes no items");
                            }
                        },
                        new Jobs(new MemoryJobStore(), run.clocks::now),
                        new TreeMap<>(Map.of(ARCHIVE, store)),
                        run.simulation().random("names of " + name),
                        INTERVAL,
                        _ -> 1 + run.random().nextInt(PARTS_MAX));
        worker = new BackupWorker(context, run.simulation(), this::fail);
        points = new RestorePoints(context);
        run.nowOrLater(this::enable);
    }

    private void enable() {
        int seconds = (int) SimulatedTables.RETENTION.toSeconds();
        table.enable(LogRule.newBuilder().setRetentionSeconds(seconds).build());
        LiveTable live =
                new LiveTable(definition, table.rules().version(), 1, ARCHIVE, List.of(), "", 0);
        source.put(live);
        RecoveryJob.wake(context.jobs(), live);
    }

    private boolean isEnabled() {
        return table.rules().bulk().log().isPresent();
    }

    @Override
    public void afterFault() {
        if (isEnabled() && run.chance(0.5)) {
            work();
        }
        if (isEnabled() && run.chance(0.1)) {
            try {
                restore(RestoreSource.newBuilder());
            } catch (RequestFailedException e) {
                run.simulation().trace("no restore: " + e.code());
            }
        }
    }

    private void work() {
        context.jobs().due().forEach(job -> worker.run(job, worker.handler(job)));
    }

    @Override
    public void checkAtRest() {
        if (!isEnabled()) {
            return;
        }
        List<Long> writes = run.history.versions(table.range);
        long last = writes.isEmpty() ? 1 : writes.getLast();
        TableArchive archive = new TableArchive(store, definition.getId());
        if (!run.becomesTrue(() -> workAndReach(archive, last))) {
            fail("archiving does not catch up");
            return;
        }
        List<RecoveryWindow> windows =
                points.recoverable(definition.getName(), "").getFirst().getWindowsList();
        for (int i = 0; i < RESTORES_AT_REST && !writes.isEmpty(); i++) {
            RecoveryWindow window = run.any(windows);
            long nearMs = Versions.millis(run.any(writes)) - run.random().nextInt(2);
            restore(
                    RestoreSource.newBuilder()
                            .setTimeMs(Math.clamp(nearMs, window.getFromMs(), window.getToMs())));
        }
    }

    private boolean workAndReach(TableArchive archive, long version) {
        work();
        return archive.timeline().restorableEnd() >= version;
    }

    private void restore(RestoreSource.Builder wanted) {
        RestorePoint point = points.resolve(wanted.setTable(definition.getName()).build());
        Map<Bytes, Item> items = new TreeMap<>();
        try (Cursor<ArchiveRecord> cursor = points.items(point, KeySelection.ALL)) {
            cursor.forEachRemaining(item ->
                    items.put(
                            table.range.start().concat(ItemCodec.fromWire(item.getKey())),
                            ItemCodec.fromBytes(item.getItem())));
        }
        restores.add(new Restored(point.getVersion(), items));
    }

    private void fail(String reason) {
        run.findings.add(CHECKER, new Verdict.Violated(reason, List.of()));
    }

    /// Compares at the end, when every transaction has been resolved.
    @Override
    public void checkHistory() {
        for (Restored each : restores) {
            var difference = Maps.difference(each.items, run.history.at(table.range, each.version));
            run.findings.add(
                    CHECKER,
                    "a restore differs from the history at " + Versions.instant(each.version),
                    difference.areEqual() ? List.of() : List.of(difference.toString()));
        }
        ArchiveVerifier.verify(store, Optional.empty(), _ -> {}).problems().forEach(this::fail);
    }
}
