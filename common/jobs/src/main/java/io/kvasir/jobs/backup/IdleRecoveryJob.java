package io.kvasir.jobs.backup;

import com.google.common.hash.Hashing;
import com.google.protobuf.CodedOutputStream;
import io.grpc.Deadline;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.IdleSpans;
import io.kvasir.archive.format.Span;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.model.Versions;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.internal.v1.IdleRecoveryState;
import io.kvasir.proto.internal.v1.IdleSpanList;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The job that extends the restorable time of all idle tables of one archive, which is its id. A
/// run takes one log entry in each of their partitions and writes one object. It wakes the
/// [RecoveryJob] of each table that it cannot prove unchanged.
///
/// It also wakes one unchanged table now and then, whose job replaces a lost manifest. The rate is
/// fixed, so that the requests to the archive do not grow with the number of idle tables.
public record IdleRecoveryJob(BackupContext context) implements JobHandler {
    public static final String KIND = "recovery-idle";

    /// The number of idle tables whose spans fit into a job's state. Any further tables are
    /// archived by their own jobs.
    private static final int TABLES_MAX = 14_000;

    /// Bounds the time by which an unavailable partition delays the tables of the others.
    private static final int CUT_SECONDS = 5;

    /// One unchanged table is woken in so many runs, which makes ten tables in an hour.
    private static final int RUNS_PER_EXAMINATION = 12;

    private static final Duration EXAMINATION_PAUSE_MIN = Duration.ofHours(1);

    /// Creates an archive's job unless it exists, and runs one that a wrong clock has postponed.
    static void start(BackupContext context, String archive) {
        Optional<Job> job = context.jobs().get(KIND, archive);
        if (job.isEmpty()) {
            context.jobs()
                    .create(
                            KIND,
                            archive,
                            IdleRecoveryState.newBuilder()
                                    .setWriter(context.random().nextLong())
                                    .build());
        } else if (!job.get().isDueAt(context.jobs().now().plus(BackupWatcher.DELAY_MAX))) {
            context.jobs().update(KIND, archive, late -> late.state(IdleRecoveryState.parser()));
        }
    }

    /// The spans that the job has archived.
    static IdleSpans spans(Optional<Job> job) {
        return job.map(each ->
                        IdleSpans.fromWire(each.state(IdleRecoveryState.parser()).getSpans()))
                .orElseGet(IdleSpans::new);
    }

    static long fingerprint(Table definition, int days) {
        byte[] bytes = new byte[definition.getSerializedSize()];
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        output.useDeterministicSerialization();
        try {
            definition.writeTo(output);
        } catch (IOException e) {
            throw new IllegalStateException("cannot serialize table " + definition.getName(), e);
        }
        return Hashing.farmHashFingerprint64().hashBytes(bytes).asLong() + days;
    }

    /// Whether a table's job is idle, and has archived the table's present definition.
    static boolean covers(RecoveryJobState state, LiveTable table) {
        return state.hasIdle()
                && state.getIdle().getDefinition() == fingerprint(table.definition(), table.days());
    }

    @Override
    public JobResult run(Lease lease) {
        String archive = lease.job().id();
        IdleRecoveryState state = lease.job().state(IdleRecoveryState.parser());
        BackupStore store = context.store(archive);
        IdleSpans known = IdleSpans.read(store, state.getWriter());
        List<RecoveryJobState> tables =
                context.jobs().upcoming().values().stream()
                        .filter(job -> job.kind().equals(RecoveryJob.KIND))
                        .map(RecoveryJob::state)
                        .filter(table -> table.getStatus().getArchive().equals(archive))
                        .toList();
        if (tables.isEmpty()) {
            known.delete(store);
            return JobResult.DELETED;
        }
        // If the spans that this job wrote are gone from the archive, the tables' own objects may
        // be gone too. Their jobs are then woken, which notice and replace what is missing.
        // So are they if the archive is ahead of this job. The job table may then have gone back,
        // to a time at which a table was idle that has been written and archived since.
        boolean hasMarkers = context.jobs().supports(Level.REVERTED_DISKS);
        boolean isIntact =
                (!known.isEmpty() || state.getSpans().getTablesCount() == 0)
                        && (!hasMarkers || known.nextSequence() <= state.getSequence());
        if (!isIntact) {
            wakeOthers(tables, Set.of(), lease);
        }
        IdleSpans next = new IdleSpans();
        Set<String> unchanged = extend(tables, known, next, isIntact);
        if (known.nextSequence() % RUNS_PER_EXAMINATION == 0) {
            longestIdle(tables, unchanged).ifPresent(unchanged::remove);
        }
        IdleSpanList spans = next.toWire();
        try {
            // A table is woken only after the archive has advanced, so that the check above works.
            if (!isIntact
                    || !spans.equals(state.getSpans())
                    || tables.stream().anyMatch(RecoveryJobState::hasIdle)) {
                IdleRecoveryState.Builder intended =
                        state.toBuilder().setSequence(known.nextSequence() + 1);
                // Recorded first, because a crash after the write would look like a revert.
                if (hasMarkers) {
                    lease.checkpoint(intended.build());
                }
                known.replaceWith(next, store, state.getWriter(), context.random());
                lease.checkpoint(intended.setSpans(spans).build());
            }
        } finally {
            if (isIntact) {
                wakeOthers(tables, unchanged, lease);
            }
        }
        return JobResult.again(context.interval());
    }

    /// Returns the id of the unchanged table that is next to be examined, if one is due.
    private Optional<String> longestIdle(List<RecoveryJobState> tables, Set<String> unchanged) {
        return tables.stream()
                .filter(table -> unchanged.contains(table.getStatus().getTableId()))
                .min(Comparator.comparingLong(RecoveryJobState::getArchivedAtMs))
                .filter(table ->
                        context.nowMs() - table.getArchivedAtMs()
                                >= EXAMINATION_PAUSE_MIN.toMillis())
                .map(table -> table.getStatus().getTableId());
    }

    private void wakeOthers(List<RecoveryJobState> tables, Set<String> unchanged, Lease lease) {
        RequestFailedException failure = null;
        for (RecoveryJobState table : tables) {
            if (table.hasIdle() && !unchanged.contains(table.getStatus().getTableId())) {
                lease.check();
                try {
                    RecoveryJob.wake(context.jobs(), table.getStatus());
                } catch (RequestFailedException e) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /// Adds the spans that are still needed to `next`, and returns the ids of the unchanged tables.
    private Set<String> extend(
            List<RecoveryJobState> tables, IdleSpans known, IdleSpans next, boolean mayCut) {
        Map<KeyspaceId, Long> positions = new LinkedHashMap<>();
        Map<KeyspaceId, RecoveryJobState> idle = new LinkedHashMap<>();
        int listed = 0;
        for (RecoveryJobState table : tables) {
            RecoveryStatus status = table.getStatus();
            String id = status.getTableId();
            Optional<LiveTable> live =
                    context.tables()
                            .cached(status.getTable())
                            .filter(each ->
                                    each.id().equals(id)
                                            && each.archive().equals(status.getArchive()));
            Optional<Span> span = known.of(id);
            boolean isNeeded =
                    live.isPresent()
                            || span.filter(each ->
                                            status.getWindowsCount() > 0
                                                    && status.getWindowsList().getLast().getToMs()
                                                            < Versions.millis(each.to()))
                                    .isPresent();
            if (!isNeeded || ++listed > TABLES_MAX) {
                continue;
            }
            span.ifPresent(each -> next.add(id, each.from(), each.to()));
            if (mayCut && live.isPresent() && covers(table, live.get())) {
                KeyspaceId keyspace = new KeyspaceId(live.get().definition().getKeyspace());
                positions.put(keyspace, table.getIdle().getAfter());
                idle.put(keyspace, table);
            }
        }
        Map<KeyspaceId, Long> cuts =
                context.storage()
                        .cutIdle(
                                positions,
                                context.jobs().supports(Level.REVERTED_DISKS),
                                Deadline.after(CUT_SECONDS, TimeUnit.SECONDS));
        Set<String> unchanged = new HashSet<>();
        idle.forEach((keyspace, table) -> {
            Long closed = cuts.get(keyspace);
            if (closed != null) {
                String id = table.getStatus().getTableId();
                long after = table.getIdle().getAfter();
                // Only whole milliseconds are restorable.
                next.add(id, after, Math.max(after, Versions.endOf(Versions.millis(closed) - 1)));
                unchanged.add(id);
            }
        });
        return unchanged;
    }
}
