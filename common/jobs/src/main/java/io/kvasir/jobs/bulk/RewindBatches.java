package io.kvasir.jobs.bulk;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.HashRanges;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.jobs.backup.PacedFill;
import io.kvasir.jobs.backup.Rewinds;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.RewindState;
import io.kvasir.proto.v1.Item;
import io.kvasir.proto.v1.RewindReport;
import io.kvasir.routing.bulk.Rewound;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The batches of a rewind or of its undo.
///
/// A rewind compares two archived states of the table: the *target*, and the *start*, which is a
/// version that was fixed during the call that started it. Every selected item that differs is
/// written on one condition, which the partition checks: nobody else has written or deleted it
/// since the start. So the job knows what each write replaces without reading the table.
///
/// After a batch, the job adds its writes to a *journal* in the archive, each with its version and
/// the item that it replaced. An undo is a job whose steps come from that journal, and whose writes
/// also require that version.
///
/// Invariants:
///
/// - The checkpoint holds only the last key of the pending batch. The states never change, so a
///   successor finds the same steps up to that key.
/// - A partition recognizes the job's earlier write of a key for as long as the job runs, so no
///   write is applied twice, however long an interruption lasts.
/// - A write is counted in the same checkpoint that lists its journal object. Objects of attempts
///   that died are listed nowhere, and expire with the start.
///
/// Example: the job writes A and B, and its router dies. A client then deletes B. The successor
/// sends both again. The partition reports A as written by the job, and B as changed by somebody
/// else. The journal gets only A, which is right: an undo must leave B deleted.
final class RewindBatches implements BatchSource {

    private static final int BATCH_BYTES_MAX = 4 << 20;

    /// These end a batch that selects little, so that the job shows progress and can be cancelled.
    private static final int BATCH_KEYS_MAX = 20_000;

    private static final int BATCH_READ_BYTES_MAX = 32 << 20;

    private static final int EXAMPLES_PER_ACTION_MAX = 3;
    private static final int SKIPPED_KEYS_MAX = 100;
    private static final int SKIPPED_BYTES_MAX = 16 << 10;
    private static final int WRITE_UNIT_BYTES = 1024;
    private static final long WAVE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// A new attempt has to sort the archived changes again, so a write is first repeated in this
    /// one.
    private static final int SENDS_MAX = 4;

    private final BulkState.Builder state;
    private final PacedRequests requests;
    private final Rewinds rewinds;
    private final BiFunction<RewindState, Table, Cursor<RewindStep>> plans;
    private final Supplier<Deadline> deadlines;
    private final PacedFill fill;
    private final List<RewindStep> batch = new ArrayList<>();

    /// The results of the batch's writes so far. See `Rewound`.
    private final List<Long> versions = new ArrayList<>();

    private @Nullable Cursor<RewindStep> steps;

    RewindBatches(
            BulkState.Builder state,
            PacedRequests requests,
            Rewinds rewinds,
            BiFunction<RewindState, Table, Cursor<RewindStep>> plans,
            Supplier<Deadline> deadlines) {
        this.state = state;
        this.requests = requests;
        this.rewinds = rewinds;
        this.plans = plans;
        this.deadlines = deadlines;
        this.fill = new PacedFill((records, _) -> send(records), deadlines);
    }

    @Override
    public boolean isExhausted() {
        return state.getRewind().getExhausted();
    }

    @Override
    public void plan(Table table, int limit) {
        try {
            read(table, limit);
        } catch (CorruptArchiveException | UncheckedIOException | RequestFailedException e) {
            throw failure(e);
        }
    }

    private void read(Table table, int limit) {
        Cursor<RewindStep> rest = steps(table);
        RewindState.Builder rewind = state.getRewindBuilder();
        boolean isDry = rewind.getRequest().getDryRun();
        // Other jobs read only the archive.
        boolean scansTable = isDry && !rewind.hasStart();
        long readMax =
                Math.min(
                        BATCH_READ_BYTES_MAX,
                        scansTable ? requests.readBytesPerSecond() : Long.MAX_VALUE);
        long startNanos = requests.readStartNanos();
        long read = 0;
        int keys = 0;
        for (long bytes = 0;
                batch.size() < limit
                        && bytes < BATCH_BYTES_MAX
                        && read < readMax
                        && keys < BATCH_KEYS_MAX
                        && rest.hasNext();
                keys++) {
            RewindStep step = rest.next();
            rewind.setPendingUntil(step.key());
            read += step.bytes();
            if (isDry && step instanceof RewindStep.Write write) {
                countChanged(table, write);
            } else if (!(step instanceof RewindStep.Keep)) {
                batch.add(step);
                bytes += step instanceof RewindStep.Write write ? write.bytes() : 0;
            }
        }
        if (scansTable) {
            requests.countRead(startNanos, read);
        }
        if (batch.isEmpty()) {
            rewind.setAfter(rewind.getPendingUntil());
        }
        rewind.setExhausted(!rest.hasNext());
        state.setRead(state.getRead() + keys).setPending(batch.size());
        estimateProgress(rewind);
    }

    private void estimateProgress(RewindState.Builder rewind) {
        if (!rewind.getRequest().hasKeyConditionExpression()) {
            long total = 1L << Integer.SIZE;
            state.setDone(
                            (long)
                                    (HashRanges.fraction(
                                                    HashRanges.of(1).getFirst(),
                                                    rewind.getPendingUntil())
                                            * total))
                    .setTotal(total);
        }
    }

    private Cursor<RewindStep> steps(Table table) {
        if (steps == null) {
            steps = plans.apply(state.getRewind(), table);
        }
        return steps;
    }

    @Override
    public void apply(Table table) throws InterruptedException {
        if (state.getPending() == 0) {
            return;
        }
        try {
            if (batch.isEmpty()) {
                readPending(table);
            }
            write(table);
            record(table);
        } catch (CorruptArchiveException | UncheckedIOException | RequestFailedException e) {
            throw failure(e);
        }
        batch.clear();
        versions.clear();
    }

    /// Finds the steps of the batch that an earlier attempt has planned.
    private void readPending(Table table) {
        Cursor<RewindStep> rest = steps(table);
        RewindStep step;
        do {
            step = rest.next();
            if (!(step instanceof RewindStep.Keep)) {
                batch.add(step);
            }
        } while (KeySelection.ORDER.compare(step.key(), state.getRewind().getPendingUntil()) < 0);
    }

    private void write(Table table) throws InterruptedException {
        List<RewindStep.Write> writes =
                batch.stream()
                        .filter(RewindStep.Write.class::isInstance)
                        .map(RewindStep.Write.class::cast)
                        .toList();
        for (List<RewindStep.Write> wave :
                Lists.partition(
                        writes, Math.clamp(requests.writesIn(WAVE_NANOS), 1, batch.size()))) {
            requests.awaitUnits(
                    wave.stream()
                            .mapToLong(write ->
                                    Math.max(1, Math.ceilDiv(write.bytes(), WRITE_UNIT_BYTES)))
                            .sum());
            fill.write(wave.stream().map(write -> toWire(table, write)).toList());
        }
    }

    private static ItemRecord toWire(Table table, RewindStep.Write write) {
        ItemRecord.Builder record =
                ItemRecord.newBuilder().setKey(ItemCodec.toWire(globalKey(table, write.key())));
        write.wanted().ifPresent(record::setItem);
        write.expected().ifPresent(record::setExpectedVersion);
        return record.build();
    }

    private int send(List<ItemRecord> records) {
        for (int sends = 1; ; sends++) {
            try {
                Rewound result =
                        rewinds.storage()
                                .rewind(state.getRewind().getFence(), records, deadlines.get());
                versions.addAll(result.versions());
                return result.stepScale();
            } catch (RequestFailedException e) {
                if (sends == SENDS_MAX || isPermanent(e) || state.getCancelled()) {
                    throw e;
                }
            }
        }
    }

    /// Counts the batch, and adds a rewind's writes to its journal.
    private void record(Table table) {
        List<ArchiveRecord> journal = new ArrayList<>();
        Iterator<Long> results = versions.iterator();
        for (RewindStep step : batch) {
            long version = step instanceof RewindStep.Write ? results.next() : 0;
            if (version != 0 && step instanceof RewindStep.Write write) {
                countChanged(table, write);
                ArchiveRecord.Builder entry =
                        ArchiveRecord.newBuilder()
                                .setKey(write.key())
                                .setVersion(version)
                                .setWasDeleted(write.wanted().isEmpty());
                write.replaced().ifPresent(entry::setItem);
                journal.add(entry.build());
            } else {
                countSkipped(table, step);
            }
        }
        if (!RewindPlan.isUndo(state.getRewind())) {
            DataWriter writer = rewinds.journalWriter(state.getRewind());
            journal.forEach(writer::add);
            state.getRewindBuilder().clearJournal().addAllJournal(writer.flush());
        }
        state.getRewindBuilder().setAfter(state.getRewind().getPendingUntil());
    }

    private void countChanged(Table table, RewindStep.Write write) {
        RewindReport.Builder report = state.getRewindBuilder().getReportBuilder();
        long count =
                switch (write.action()) {
                    case REVERT ->
                            report.setRevertedItems(report.getRevertedItems() + 1)
                                    .getRevertedItems();
                    case RECREATE ->
                            report.setRecreatedItems(report.getRecreatedItems() + 1)
                                    .getRecreatedItems();
                    case DELETE, ACTION_UNSPECIFIED, UNRECOGNIZED ->
                            report.setDeletedItems(report.getDeletedItems() + 1).getDeletedItems();
                };
        if (count <= EXAMPLES_PER_ACTION_MAX) {
            report.addExamples(
                    RewindReport.Example.newBuilder()
                            .setKey(keyOf(table, write))
                            .setAction(write.action()));
        }
        state.setChanged(state.getChanged() + 1);
    }

    private void countSkipped(Table table, RewindStep step) {
        RewindReport.Builder report = state.getRewindBuilder().getReportBuilder();
        if (report.getSkippedKeysCount() < SKIPPED_KEYS_MAX
                && report.getSkippedKeysList().stream().mapToInt(Item::getSerializedSize).sum()
                                + step.key().size()
                        <= SKIPPED_BYTES_MAX) {
            report.addSkippedKeys(keyOf(table, step));
        }
        state.setSkipped(state.getSkipped() + 1);
    }

    private static Item keyOf(Table table, RewindStep step) {
        return ItemCodec.toWire(ItemKeys.keyOf(table, globalKey(table, step.key())));
    }

    private static Bytes globalKey(Table table, ByteString key) {
        return GlobalKey.keyspaceRange(table.keyspace()).start().concat(ItemCodec.fromWire(key));
    }

    /// Tells the failures that end the job from those that a later attempt can overcome.
    private static RuntimeException failure(RuntimeException e) {
        return switch (e) {
            case RequestFailedException failed ->
                    isPermanent(failed)
                            ? new BulkFailure("ValidationException", failed.failure().message())
                            : failed;
            case CorruptArchiveException _ ->
                    new BulkFailure("InternalServerError", String.valueOf(e.getMessage()));
            default ->
                    new RequestFailedException(
                            ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()));
        };
    }

    private static boolean isPermanent(RequestFailedException e) {
        return e.code() == ErrorCode.PRECONDITION_FAILED
                || e.code() == ErrorCode.INVALID_RESTORE_TIME
                || e.code() == ErrorCode.BACKUP_NOT_FOUND;
    }

    @Override
    public void close() {
        if (steps != null) {
            steps.close();
        }
    }
}
