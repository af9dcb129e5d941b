package io.kvasir.jobs.bulk;

import io.grpc.Deadline;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.jobs.backup.Rewinds;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.internal.v1.RewindState;
import io.kvasir.proto.v1.RewindReport;
import io.kvasir.proto.v1.StartRewindRequest;
import io.kvasir.proto.v1.UndoRewindRequest;
import io.kvasir.routing.Caller;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/// The facade of rewinds and their undos. They are bulk operations, so [BulkJobs] lists, describes
/// and cancels them. Methods block and fail like those of that class.
public final class RewindJobs {

    /// The jobs that run at a time in one router. Each reads up to two states of an archive, with
    /// about 40 MB of heap for each.
    private static final int RUNNING_MAX = 2;

    private static final Duration POLL = Duration.ofMillis(500);

    private final BulkJobs bulk;
    private final BulkContext context;
    private final Backups backups;
    private final Rewinds rewinds;

    public RewindJobs(BulkJobs bulk, Backups backups) {
        this.bulk = bulk;
        this.context = bulk.context();
        this.backups = backups;
        this.rewinds = backups.rewinds();
    }

    /// @param beforeBackup runs if the table has to be backed up first, and may reject that
    public BulkJob start(
            StartRewindRequest request, BulkOwner owner, Runnable beforeBackup, Caller caller) {
        BulkJobs.requireKnownFields(request);
        Runnable checks =
                () -> {
                    beforeBackup.run();
                    backups.requireOwn("");
                };
        return start(
                RewindState.newBuilder().setRequest(request).build(),
                owner,
                caller,
                table -> rewinds.start(request, table, checks, caller));
    }

    public BulkJob undo(UndoRewindRequest request, BulkOwner owner, Caller caller) {
        BulkJobs.requireKnownFields(request);
        RewindState undo =
                RewindState.newBuilder()
                        .setRequest(
                                StartRewindRequest.newBuilder()
                                        .setTable(request.getTable())
                                        .setAllItems(true)
                                        .setMaxWriteUnits(request.getMaxWriteUnits())
                                        .setClientRequestToken(request.getClientRequestToken()))
                        .setReport(RewindReport.newBuilder().setUndoes(request.getId()))
                        .build();
        if (!TransferRecords.isPublicId(request.getId())) {
            throw BulkJobs.notFound(request.getId());
        }
        return start(
                undo,
                owner,
                caller,
                table -> rewinds.startUndo(undo, undoable(request.getId(), table), table, caller));
    }

    /// Whether two states stem from equal requests.
    static boolean isSame(RewindState one, RewindState other) {
        return one.getRequest().equals(other.getRequest())
                && one.getReport().getUndoes().equals(other.getReport().getUndoes());
    }

    private RewindState undoable(String id, Table table) {
        BulkJob job =
                bulk.find(id)
                        .filter(found -> found.state().getTable().equals(table.name().value()))
                        .orElseThrow(() -> BulkJobs.notFound(id));
        RewindState rewind = job.state().getRewind();
        if (!job.state().hasRewind()
                || RewindPlan.isUndo(rewind)
                || rewind.getRequest().getDryRun()) {
            throw new InvalidArgumentException(
                    "operation "
                            + id
                            + " cannot be undone; only a rewind can, other than a dry run or an undo");
        }
        if (!job.state().getTableId().equals(table.id())) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "rewind " + id + " changed an earlier table of the name " + table.name());
        }
        if (job.job().status() == Job.Status.RUNNING) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "rewind " + id + " is still running; cancel it, and wait until it has stopped");
        }
        return rewind;
    }

    /// @param asked the part of the state by which a repeated request is recognized
    private BulkJob start(
            RewindState asked,
            BulkOwner owner,
            Caller caller,
            Function<Table, RewindState> prepare) {
        if (!context.jobs().supports(Level.REWINDS)) {
            throw new RequestFailedException(
                    ErrorCode.UNSUPPORTED,
                    "rewinds need cluster level "
                            + Level.REWINDS
                            + " on all servers; see `kvasir cluster health`");
        }
        return bulk.startRewind(
                BulkState.newBuilder().setRewind(asked).setOwner(owner),
                caller,
                table -> backups.write(caller, () -> prepare.apply(table)));
    }

    /// Returns the handler, which limits its own concurrency, so that a waiting job can still be
    /// cancelled.
    ///
    /// @param access returns an owner's current rights
    public JobHandler handler(Function<BulkOwner, BulkRights> access) {
        Semaphore slots = new Semaphore(RUNNING_MAX);
        return lease -> {
            BulkState state = lease.job().state(BulkState.parser());
            int needed = state.getCancelled() || state.hasOutcome() ? 0 : 1;
            if ((needed > 0 && rewinds.isBackingUp(state.getRewind()))
                    || !slots.tryAcquire(needed)) {
                return JobResult.again(POLL);
            }
            try {
                Supplier<Deadline> deadlines = () -> lease.caller().deadline();
                // The writes are no item requests, and so need no turns.
                JobResult result =
                        new BulkRun(context, lease, access, new Semaphore(0))
                                .run((batches, requests) ->
                                        new RewindBatches(
                                                batches,
                                                requests,
                                                rewinds,
                                                (rewind, table) ->
                                                        RewindPlan.open(
                                                                rewinds, rewind, table, deadlines),
                                                deadlines));
                release(state);
                return result;
            } finally {
                slots.release(needed);
            }
        };
    }

    private void release(BulkState state) {
        if (!state.getRewind().getHold().isEmpty()) {
            context.tables()
                    .cached(new TableName(state.getTable()))
                    .ifPresent(table -> rewinds.release(table, state.getRewind().getHold()));
        }
    }
}
