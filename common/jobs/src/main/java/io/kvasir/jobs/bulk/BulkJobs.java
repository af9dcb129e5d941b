package io.kvasir.jobs.bulk;

import com.google.protobuf.Message;
import io.kvasir.archive.interchange.BulkLayout;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.backup.Rewinds;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.BulkPutPosition;
import io.kvasir.proto.internal.v1.BulkPutRequest;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.internal.v1.RewindState;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.proto.v1.StartBulkUpdateRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// The facade of bulk puts, updates and deletes. Methods block, and throw `RequestFailedException`
/// or `InvalidArgumentException`. The APIs authorize the calls, and a job checks its owner's rights
/// again before each batch.
public final class BulkJobs {
    private static final String KIND = "bulk-operation";

    /// The kind of updates, and of deletes through an index. Routers of 0.6.0 do not take these
    /// jobs.
    private static final String LEVEL_12_KIND = KIND + "-12";

    /// The kinds of jobs that [#handler] runs.
    public static final List<String> KINDS = List.of(KIND, LEVEL_12_KIND);

    /// Rewinds have a handler of their own.
    private static final List<String> ALL_KINDS = List.of(KIND, LEVEL_12_KIND, Rewinds.KIND);

    /// The jobs that have requests in flight at a time in one router.
    private static final int SENDING_MAX = 4;

    /// The puts that run at a time in one router. Each holds a listing and an open object.
    private static final int PUTS_MAX = 4;

    /// A user needs few rights to start a slow update or delete, and must leave room for the jobs
    /// of others.
    private static final int SELECTIONS_PER_OWNER_MAX = 25;

    private static final Duration QUEUE_POLL = Duration.ofSeconds(2);
    private static final int REQUEST_BYTES_MAX = 64 * 1024;

    /// Every router scans all jobs each second, and an application may start a delete for each of
    /// its users.
    private static final int KEPT_MAX = 1000;

    private final BulkContext context;
    private final TransferRecords records;

    public BulkJobs(BulkContext context) {
        this.context = context;
        this.records = new TransferRecords(context.jobs(), ALL_KINDS, KEPT_MAX);
    }

    BulkContext context() {
        return context;
    }

    /// Returns the handler, which limits its own concurrency, so that a waiting job can still be
    /// cancelled.
    ///
    /// @param access returns an owner's current rights
    public JobHandler handler(Function<BulkOwner, BulkRights> access) {
        Semaphore slots = new Semaphore(PUTS_MAX);
        Semaphore turns = new Semaphore(SENDING_MAX, true);
        return lease -> {
            BulkState state = lease.job().state(BulkState.parser());
            int needed = state.hasPut() && !state.getCancelled() ? 1 : 0;
            if (!slots.tryAcquire(needed)) {
                return JobResult.again(QUEUE_POLL);
            }
            try {
                return new BulkRun(context, lease, access, turns).run();
            } finally {
                slots.release(needed);
            }
        };
    }

    public BulkJob startPut(BulkPutRequest request, BulkOwner owner, Caller caller) {
        var _ = context.archives().get(request.getInputBucket());
        var _ = context.archives().get(request.getOutputBucket());
        BulkLayout.checkPrefixes(request);
        BulkState.Builder state =
                BulkState.newBuilder()
                        .setPut(request)
                        .setPutPosition(BulkPutPosition.getDefaultInstance());
        return start(
                state.setTable(request.getTable()).setOwner(owner),
                request.getClientToken(),
                (_, _) -> {},
                caller);
    }

    public BulkJob startDelete(StartBulkDeleteRequest request, BulkOwner owner, Caller caller) {
        requireKnownFields(request);
        return startSelecting(
                BulkState.newBuilder().setDelete(request).setOwner(owner),
                request.getClientRequestToken(),
                caller);
    }

    public BulkJob startUpdate(StartBulkUpdateRequest request, BulkOwner owner, Caller caller) {
        requireKnownFields(request);
        return startSelecting(
                BulkState.newBuilder().setUpdate(request).setOwner(owner),
                request.getClientRequestToken(),
                caller);
    }

    /// A newer client's field could narrow the selection.
    static void requireKnownFields(Message request) {
        if (!request.getUnknownFields().asMap().isEmpty()) {
            throw new InvalidArgumentException(
                    "this router does not know the request's fields "
                            + request.getUnknownFields().asMap().keySet());
        }
    }

    private BulkJob startSelecting(BulkState.Builder state, String token, Caller caller) {
        return startSelecting(state, token, (_, _) -> {}, caller);
    }

    private BulkJob startSelecting(
            BulkState.Builder state,
            String token,
            BiConsumer<Table, BulkState.Builder> prepare,
            Caller caller) {
        SelectingRequest request = SelectingRequest.of(state);
        if (request.maxUnits() < 0) {
            throw new InvalidArgumentException(
                    "max_write_units is " + request.maxUnits() + "; it must be at least 0");
        }
        if (request.needsLevel12() && !context.jobs().supports(Level.BULK_UPDATES)) {
            throw new RequestFailedException(
                    ErrorCode.UNSUPPORTED,
                    "bulk updates and selections through an index need cluster level "
                            + Level.BULK_UPDATES
                            + " on all servers; see `kvasir cluster health`");
        }
        return start(
                state.setTable(request.table()),
                token.isEmpty() ? UUID.randomUUID().toString() : token,
                prepare,
                caller);
    }

    private BulkJob start(
            BulkState.Builder state,
            String token,
            BiConsumer<Table, BulkState.Builder> prepare,
            Caller caller) {
        int bytes =
                state.getPut().getSerializedSize()
                        + state.getUpdate().getSerializedSize()
                        + state.getDelete().getSerializedSize()
                        + state.getRewind().getSerializedSize();
        if (bytes > REQUEST_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the parameters take " + bytes + " bytes; the limit is " + REQUEST_BYTES_MAX);
        }
        if (SystemTableNames.contains(state.getTable())) {
            throw new InvalidArgumentException(
                    "a bulk operation cannot change the system table " + state.getTable());
        }
        String kind =
                state.hasRewind()
                        ? Rewinds.KIND
                        : SelectingRequest.of(state).needsLevel12() ? LEVEL_12_KIND : KIND;
        return new BulkJob(
                records.start(
                        state.getOwner().getName() + "\n" + token,
                        job -> {
                            BulkState known = job.state(BulkState.parser());
                            return known.getPut().equals(state.getPut())
                                    && known.getUpdate().equals(state.getUpdate())
                                    && known.getDelete().equals(state.getDelete())
                                    && RewindJobs.isSame(known.getRewind(), state.getRewind());
                        },
                        _ -> new TransferRecords.New(kind, bound(state, prepare, caller))));
    }

    private BulkState bound(
            BulkState.Builder state, BiConsumer<Table, BulkState.Builder> prepare, Caller caller) {
        Table table =
                DataPlane.await(context.tables().current(new TableName(state.getTable()), caller));
        if (table.state() != Table.State.ACTIVE && table.state() != Table.State.UPDATING) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_IN_USE, "table " + table.name() + " is " + table.state());
        }
        if (!state.hasPut()) {
            var _ = new BulkSelection(SelectingRequest.of(state), table);
            requireRoomForSelection(state.getOwner().getName());
        }
        prepare.accept(table, state);
        return state.setTableId(table.id()).build();
    }

    private void requireRoomForSelection(String owner) {
        if (owner.isEmpty()) {
            return;
        }
        long running =
                records.newestFirst().stream()
                        .filter(job -> job.status() == Job.Status.RUNNING)
                        .map(job -> job.state(BulkState.parser()))
                        .filter(job -> !job.hasPut() && job.getOwner().getName().equals(owner))
                        .count();
        if (running >= SELECTIONS_PER_OWNER_MAX) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED,
                    SELECTIONS_PER_OWNER_MAX
                            + " bulk deletes, updates and rewinds of this caller are in progress, which is the limit");
        }
    }

    /// @param prepare completes the state, if the request is new and valid
    BulkJob startRewind(
            BulkState.Builder state, Caller caller, Function<Table, RewindState> prepare) {
        return startSelecting(
                state,
                state.getRewind().getRequest().getClientRequestToken(),
                (table, bound) -> bound.setRewind(prepare.apply(table)),
                caller);
    }

    public Optional<BulkJob> find(String id) {
        return records.find(id).map(BulkJob::new);
    }

    /// Lists the jobs, newest first.
    ///
    /// @param afterId the last of the previous page; empty for none
    public Stream<BulkJob> list(String afterId) {
        if (!afterId.isEmpty() && !TransferRecords.isPublicId(afterId)) {
            throw new InvalidArgumentException(
                    "the page token '"
                            + ErrorText.value(afterId)
                            + "' is not from an earlier response");
        }
        return records.newestFirst().stream()
                .map(BulkJob::new)
                .filter(job -> afterId.isEmpty() || job.id().compareTo(afterId) < 0);
    }

    /// A job that ends meanwhile keeps its outcome.
    public BulkJob cancel(BulkJob seen) {
        if (seen.status() != BulkOperation.State.IN_PROGRESS) {
            return seen;
        }
        return context.jobs()
                .update(
                        seen.job().kind(),
                        seen.job().id(),
                        job -> job.state(BulkState.parser()).toBuilder().setCancelled(true).build())
                .map(BulkJob::new)
                .orElse(seen);
    }

    public static RequestFailedException notFound(String id) {
        return new RequestFailedException(
                ErrorCode.OPERATION_NOT_FOUND, "Bulk operation not found: " + ErrorText.value(id));
    }

    /// The table of a bulk operation; empty for a job of another kind.
    public static Optional<String> tableOf(Job job) {
        return ALL_KINDS.contains(job.kind())
                ? Optional.of(job.state(BulkState.parser()).getTable())
                : Optional.empty();
    }
}
