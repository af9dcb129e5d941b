package io.kvasir.jobs.bulk;

import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.Plural;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.DataPlane;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/// One attempt at a bulk operation: it writes batches of items until the job ends or the attempt
/// fails.
///
/// A router can die in the middle of a batch, and its successor cannot know which writes were
/// applied. Simply repeating them would overwrite what clients have written since, and would
/// miscount: a conditional write that succeeded the first time can fail the second. So each batch
/// is recorded before it is written, and each write carries an idempotency token that is the same
/// in every attempt. An update names its batch instead, and its partition marks the item until the
/// job has ended. For that, the job is listed in the table's rules before its first batch.
///
/// The job's checkpoint is in one of these states:
///
/// - *Between batches* (nothing is pending): the attempt plans the next batch, and records it
///   together with the counts of the previous one.
/// - *Batch pending*: some of its writes may have been applied. The attempt sends all of them.
/// - *Ended* (it has an outcome): the input is exhausted, the job was cancelled or it has failed
///   for good. A bulk put still writes its manifest, and an update leaves the table's rules.
///
/// A batch has at most 16 items at first. The limit can double, up to 1,024, after a batch that
/// took less than a second, and it halves after a slower one.
///
/// Invariants:
///
/// - No write is sent before its batch is in a checkpoint.
/// - A checkpoint never counts some of a batch's writes without the others.
/// - No write is applied or counted twice, as long as the next attempt comes within the ten minutes
///   for which nodes keep tokens. For an update, that holds without any time limit.
/// - A cancelled job completes its pending batch first, so that its counts are exact. If a job has
///   to end with a batch pending, its outcome says how many more items may have been changed.
///
/// Example: a batch puts 16 items, each on the condition that it does not exist yet. The router
/// dies after ten. Its successor finds the pending batch, and sends all 16 with the same tokens.
/// The nodes return the original success for ten of them, instead of a failed condition, and apply
/// the other six. The job counts 16 items as written.
final class BulkRun {
    static final String CANCELLED_CODE = "RequestCancelled";
    private static final String CANCELLED = CANCELLED_CODE + ": the operation was cancelled";

    private static final int BATCH_ITEMS_FIRST = 16;
    private static final int BATCH_ITEMS_MAX = 1024;

    /// Batches are sized to take less, so that a slow job still shows progress and stops soon.
    private static final long BATCH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The failed attempts after which a cancellation abandons its batch, or a denial ends the job.
    /// By then other routers, whose users file may be newer, have had their turn.
    private static final int FAILED_ATTEMPTS_MAX = 3;

    private final BulkContext context;
    private final Lease lease;
    private final Supplier<BulkRights> rights;
    private final PacedRequests requests;

    /// The latest state whose counts agree with its position.
    private BulkState settled;

    BulkRun(
            BulkContext context,
            Lease lease,
            Function<BulkOwner, BulkRights> access,
            Semaphore turns) {
        this.context = context;
        this.lease = lease;
        this.settled = lease.job().state(BulkState.parser());
        BulkOwner owner = settled.getOwner();
        this.rights = () -> access.apply(owner);
        this.requests = new PacedRequests(context, lease, settled, turns);
    }

    JobResult run() throws IOException, InterruptedException {
        return run((state, paced) ->
                state.hasPut()
                        ? new PutBatches(state, paced, objects(), rights)
                        : new SelectedBatches(state, paced));
    }

    JobResult run(BiFunction<BulkState.Builder, PacedRequests, BatchSource> sources)
            throws IOException, InterruptedException {
        if (!settled.hasOutcome()) {
            String outcome;
            try {
                outcome = writeBatches(sources);
            } catch (IOException
                    | BulkFailure
                    | RequestFailedException
                    | InvalidArgumentException e) {
                checkpoint(settled.toBuilder());
                outcome = permanent(e);
            }
            if (settled.getPending() > 0) {
                outcome +=
                        "; up to "
                                + Plural.of(settled.getPending(), "more item")
                                + " than counted may have been changed";
            }
            checkpoint(settled.toBuilder().setOutcome(outcome).clearSelectionPosition());
        }
        if (marksItems()) {
            context.updates().close(new TableName(settled.getTable()), lease);
        }
        if (settled.hasPutPosition()) {
            writeManifest();
        }
        return settled.getOutcome().isEmpty()
                ? JobResult.SUCCEEDED
                : JobResult.failed(settled.getOutcome());
    }

    private String writeBatches(BiFunction<BulkState.Builder, PacedRequests, BatchSource> sources)
            throws IOException, InterruptedException {
        BulkState.Builder state = settled.toBuilder();
        int limit = Math.min(BATCH_ITEMS_FIRST, requests.waveWritesMax());
        try (BatchSource source = sources.apply(state, requests)) {
            while (state.getPending() > 0 || !(state.getCancelled() || source.isExhausted())) {
                pauseForReads();
                long start = context.nanos().getAsLong();
                Table table = table();
                rights.get().requireTable(settled, table);
                if (marksItems()) {
                    keepOpen(state, table);
                }
                if (state.getPending() == 0) {
                    source.plan(table, limit);
                    checkpoint(state);
                }
                source.apply(table);
                limit = nextLimit(limit, state.getPending(), context.nanos().getAsLong() - start);
                settled = state.clearPending().build();
            }
        }
        return state.getCancelled() ? CANCELLED : "";
    }

    private boolean marksItems() {
        return settled.hasUpdate() && !settled.getUpdate().getDryRun();
    }

    /// A job that the rules have lost, as a disaster recovery can cause, has lost its marks too. It
    /// must not be listed again.
    private void keepOpen(BulkState.Builder state, Table table) {
        if (!state.getOpened()) {
            context.updates().open(table, lease);
            checkpoint(state.setOpened(true));
        } else if (!context.updates().isOpen(table, lease)) {
            throw new BulkFailure(
                    "InternalServerError",
                    "table " + table.name() + " has lost the record of the updated items");
        }
    }

    /// A batch with few writes says little about their speed, so it does not raise the limit.
    private int nextLimit(int limit, int writes, long nanos) {
        long next = nanos < BATCH_NANOS / 2 ? Math.clamp(4L * writes, limit, 2 * limit) : limit / 2;
        return Math.clamp(Math.min(next, requests.writesIn(BATCH_NANOS)), 1, BATCH_ITEMS_MAX);
    }

    /// Waits until the job's reads are within its rate. Before a long pause, it records that the
    /// last batch is complete. Otherwise a successor might repeat that batch after its tokens have
    /// expired.
    private void pauseForReads() throws InterruptedException {
        Duration pause = requests.readPause();
        if (pause.toNanos() > BATCH_NANOS) {
            checkpoint(settled.toBuilder());
        }
        context.sleeper().sleep(pause);
    }

    private void writeManifest() throws IOException {
        BulkState.Builder ended = settled.toBuilder().clearPutPosition();
        try {
            boolean isChanged = objects().writeManifest(settled);
            if (isChanged && ended.getOutcome().isEmpty()) {
                ended.setOutcome(permanent(PutObjects.modified()));
            }
        } catch (IOException | BulkFailure | RequestFailedException | InvalidArgumentException e) {
            String failure = permanent(e);
            ended.setOutcome(
                    (ended.getOutcome().isEmpty() ? failure : ended.getOutcome())
                            .replaceFirst(": ", ": Manifest is not available. "));
        }
        checkpoint(ended);
    }

    private PutObjects objects() {
        return new PutObjects(
                context.archives(),
                settled.getPut(),
                TransferRecords.publicId(lease.job()),
                rights);
    }

    /// Returns the job's outcome if a failure ends it, and otherwise throws for a retry.
    private String permanent(Exception failure) throws IOException {
        boolean isLast = lease.job().stored().getFailedAttempts() >= FAILED_ATTEMPTS_MAX;
        if (isLast && settled.getCancelled()) {
            return CANCELLED;
        }
        return switch (failure) {
            case IOException store -> Transfers.permanent(store, lease.job());
            case RequestFailedException e
                    when isLast
                            && (e.code() == ErrorCode.PERMISSION_DENIED
                                    || e.code() == ErrorCode.UNAUTHENTICATED) ->
                    "DynamoDBAccessDeniedException: " + e.failure().message();
            case RequestFailedException e -> throw e;
            case BulkFailure e
                    when !isLast && e.getCause() instanceof RequestFailedException cause ->
                    throw cause;
            case InvalidArgumentException e -> "ValidationException: " + e.getMessage();
            default -> String.valueOf(failure.getMessage());
        };
    }

    /// Only the control plane can say that the table or its index is gone: this router's map may be
    /// older than the job.
    private Table table() {
        TableName name = new TableName(settled.getTable());
        Optional<Table> table =
                context.tables().cached(name).filter(this::isTarget).filter(this::hasIndex);
        try {
            if (table.isEmpty()) {
                table =
                        Optional.of(DataPlane.await(context.tables().current(name, lease.caller())))
                                .filter(this::isTarget);
            }
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.TABLE_NOT_FOUND) {
                throw e;
            }
        }
        return table.orElseThrow(() ->
                new BulkFailure(
                        "DynamoDBResourceNotFoundException", "table " + name + " was deleted"));
    }

    private boolean hasIndex(Table table) {
        return SelectingRequest.of(settled)
                .index()
                .map(name ->
                        table.index(name)
                                .filter(index -> index.state() == Index.State.ACTIVE)
                                .isPresent())
                .orElse(true);
    }

    private boolean isTarget(Table table) {
        return table.id().equals(settled.getTableId()) && table.state() != Table.State.DELETING;
    }

    /// Stores the state if it has changed. Progress is reported to the lease as the number of items
    /// read, because that is the only figure that grows with every batch. The total is extrapolated
    /// from the part of the input that is done.
    private void checkpoint(BulkState.Builder state) {
        BulkState next = state.build();
        long total =
                next.getDone() == 0
                        ? 0
                        : (long) ((double) next.getRead() * next.getTotal() / next.getDone());
        if (!next.equals(lease.job().state(BulkState.parser()))) {
            lease.checkpoint(next, next.getRead(), total);
        }
        settled = next;
    }
}
