package io.kvasir.node.service;

import io.grpc.BindableService;
import io.grpc.Deadline;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexBarriers;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.Marshalling;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.BulkScanRequest;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import io.kvasir.proto.internal.v1.ChangedKeysRequest;
import io.kvasir.proto.internal.v1.ChangedKeysResponse;
import io.kvasir.proto.internal.v1.CutRequest;
import io.kvasir.proto.internal.v1.CutResponse;
import io.kvasir.proto.internal.v1.FeedRequest;
import io.kvasir.proto.internal.v1.FeedResponse;
import io.kvasir.proto.internal.v1.ListLocksRequest;
import io.kvasir.proto.internal.v1.ListLocksResponse;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import io.kvasir.proto.internal.v1.LoadRequest;
import io.kvasir.proto.internal.v1.LoadResponse;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.proto.internal.v1.PipelineRequest;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponse;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.ReadLogRequest;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.ReindexRequest;
import io.kvasir.proto.internal.v1.ReindexResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WatchLogsRequest;
import io.kvasir.proto.internal.v1.WatchLogsResponse;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.runtime.limit.MemoryLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The gRPC service for routers and direct clients, which dispatches each call to its handler.
/// Waiting blocks no thread: a request is received and its response sent on the same network
/// thread.
public final class StorageService implements StorageGrpc.AsyncService, BindableService {
    /// The full names of the methods that never block.
    public static final Set<String> NEVER_BLOCKING =
            Set.of(
                    StorageGrpc.getReadMethod().getFullMethodName(),
                    StorageGrpc.getWriteMethod().getFullMethodName(),
                    StorageGrpc.getPipelineMethod().getFullMethodName(),
                    StorageGrpc.getTransactMethod().getFullMethodName(),
                    StorageGrpc.getFeedMethod().getFullMethodName(),
                    StorageGrpc.getPassFeedMethod().getFullMethodName(),
                    StorageGrpc.getReindexMethod().getFullMethodName(),
                    StorageGrpc.getListShardsMethod().getFullMethodName(),
                    StorageGrpc.getListChangedMethod().getFullMethodName(),
                    StorageGrpc.getCutMethod().getFullMethodName(),
                    StorageGrpc.getReadLogMethod().getFullMethodName(),
                    StorageGrpc.getWatchLogsMethod().getFullMethodName(),
                    StorageGrpc.getBulkScanMethod().getFullMethodName(),
                    StorageGrpc.getLoadMethod().getFullMethodName(),
                    StorageGrpc.getReadChangesMethod().getFullMethodName());

    private final Reads reads;
    private final Writes writes;
    private final LargeWrites large;
    private final StepRequests transactions;
    private final Locks locks;
    private final FeedRequests feeds;
    private final IndexRepairRequests repairs;
    private final FeedBarrier feedBarrier;
    private final StreamReads streams;
    private final BulkRequests bulk;
    private final ChangedKeys changedKeys;
    private final Responder responder;
    private final SlowRequestWatch slow;
    private final Pipelines pipelines;
    private final BackgroundPacer pacer;
    private final CapacityMeters meters;
    private final LongSupplier nanos;
    private final Deadline.Ticker ticker;
    private final Supplier<Executor> here;
    private final Supplier<Executor> later;

    /// @param decoders starts writes that are too large for a network thread
    /// @param stalenessMax the default staleness bound of eventually consistent reads
    /// @param readyTimeout how long a request waits for a replica being created or a leader being
    ///   elected
    /// @param responseMemory the memory limit for large unsent responses
    /// @param indexes the barrier for strongly consistent reads of global indexes
    /// @param nanos the monotonic clock by which replicas measure staleness and deadlines
    /// @param here returns an executor for the calling thread
    /// @param later like `here`, but a task runs after the events that the thread has at hand
    public StorageService(
            Replicas replicas,
            ClusterIdCheck cluster,
            DiskReads disk,
            Executor decoders,
            Duration stalenessMax,
            Duration readyTimeout,
            RequestMetrics metrics,
            SlowRequestWatch slow,
            CapacityMeters meters,
            MemoryLimit responseMemory,
            IndexBarriers indexes,
            LongSupplier nanos,
            Supplier<Executor> here,
            Supplier<Executor> later) {
        ExpressionBinder expressions = new ExpressionBinder();
        CommandDecoder commands = new CommandDecoder(expressions);
        Access access = new Access(replicas, cluster, stalenessMax, readyTimeout, nanos);
        CapacityGate capacity = new CapacityGate(meters);
        this.pacer = replicas.pacer();
        this.meters = meters;
        ResponseMemory unsent = new ResponseMemory(responseMemory);
        this.reads = new Reads(replicas, access, new Reader(expressions), capacity, disk, unsent);
        this.writes = new Writes(access, commands, capacity, replicas::level);
        this.large = new LargeWrites(decoders, new MemoryLimit(LargeWrites.QUEUED_BYTES_MAX));
        this.transactions = new StepRequests(replicas, access, new Steps(commands), capacity);
        this.locks = new Locks(replicas);
        this.feeds = new FeedRequests(access, capacity);
        this.repairs = new IndexRepairRequests(access);
        this.feedBarrier = new FeedBarrier(replicas, access, disk, indexes);
        this.streams = new StreamReads(access, disk);
        this.bulk = new BulkRequests(access, disk, pacer);
        this.changedKeys = new ChangedKeys(access, nanos);

        this.responder = new Responder(metrics, unsent, nanos, here);
        this.pipelines = new Pipelines(this::serve, unsent);
        this.slow = slow;
        this.nanos = nanos;
        this.ticker =
                new Deadline.Ticker() {
                    @Override
                    public long nanoTime() {
                        return nanos.getAsLong();
                    }
                };
        this.here = here;
        this.later = later;
    }

    @Override
    public ServerServiceDefinition bindService() {
        List<ServerMethodDefinition<?, ?>> methods =
                new ArrayList<>(StorageGrpc.bindService(this).getMethods());
        methods.removeIf(
                each -> each.getMethodDescriptor().equals(StorageGrpc.getPipelineMethod()));
        methods.add(
                ServerMethodDefinition.create(
                        Marshalling.PIPELINE, ServerCalls.asyncBidiStreamingCall(this::pipeline)));
        return Marshalling.service(StorageGrpc.getServiceDescriptor(), methods);
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
        read(
                request,
                responder.caller(),
                observer,
                responder.budgeted(observer, caller -> read(request, caller)));
    }

    private void read(
            ReadRequest request,
            IncomingCall caller,
            StreamObserver<ReadResponse> observer,
            Function<IncomingCall, CompletableFuture<ReadResponse>> work) {
        responder.respond(
                operation(request),
                caller,
                observer,
                work,
                error -> ReadResponse.newBuilder().setError(error).build(),
                ReadResponse::getError);
    }

    private CompletableFuture<ReadResponse> read(ReadRequest request, IncomingCall caller) {
        return slow.watch(
                operation(request),
                request,
                request.getPartition(),
                caller,
                reads.read(request, caller));
    }

    private static String operation(ReadRequest request) {
        return request.getConsistency() == Consistency.STRONG ? "read_strong" : "read_eventual";
    }

    private CompletableFuture<WriteResponse> write(WriteRequest request, IncomingCall caller) {
        return slow.watch(
                "write",
                request,
                request.getPartition(),
                caller,
                large.start(request.getOperationsList(), () -> writes.write(request, caller)));
    }

    @Override
    public void write(WriteRequest request, StreamObserver<WriteResponse> observer) {
        write(request, responder.caller(), observer);
    }

    private void write(
            WriteRequest request, IncomingCall caller, StreamObserver<WriteResponse> observer) {
        responder.respond(
                "write",
                caller,
                observer,
                _ -> write(request, caller),
                error -> WriteResponse.newBuilder().setError(error).build(),
                WriteResponse::getError);
    }

    private CompletableFuture<TransactResponse> transact(
            TransactRequest request, IncomingCall caller) {
        List<WriteOperation> operations =
                Steps.actionsOf(request).stream().map(TransactAction::getOperation).toList();
        return slow.watch(
                "transact",
                request,
                request.getPartition(),
                caller,
                large.start(operations, () -> transactions.step(request, caller)));
    }

    @Override
    public void transact(TransactRequest request, StreamObserver<TransactResponse> observer) {
        transact(request, responder.caller(), observer);
    }

    private void transact(
            TransactRequest request,
            IncomingCall caller,
            StreamObserver<TransactResponse> observer) {
        responder.respond(
                "transact",
                caller,
                observer,
                _ -> transact(request, caller),
                error -> TransactResponse.newBuilder().setError(error).build(),
                TransactResponse::getError);
    }

    @Override
    public StreamObserver<PipelineRequests> pipeline(StreamObserver<PipelineResponses> observer) {
        return pipelines.accept(
                (ServerCallStreamObserver<PipelineResponses>) observer, here.get(), later.get());
    }

    private void serve(PipelineRequest request, Executor thread, Pipelines.Reply reply) {
        Deadline deadline =
                Deadline.after(request.getTimeoutMicros(), TimeUnit.MICROSECONDS, ticker);
        IncomingCall caller = new IncomingCall(deadline, thread, nanos);
        // The pacer slows jobs down when clients' requests are slow. Requests to the job table do
        // not count as such, or a job would slow down because of its own checkpoints.
        // A page can be slow because of its filter.
        if (!request.getRead().hasRange() && !meters.isOfJobs(RequestKeyspaces.of(request))) {
            boolean isLocal =
                    request.hasRead() && request.getRead().getConsistency() != Consistency.STRONG;
            // An eventual read's wait for pending writes depends on distance, and not on load.
            reply.onSend(
                    isLocal
                            ? () -> pacer.observe(caller.times().localNanos(caller.now()))
                            : () ->
                                    pacer.observeWithQuorum(
                                            caller.now() - caller.times().begunNanos));
        }
        switch (request.getRequestCase()) {
            case READ ->
                    read(
                            request.getRead(),
                            caller,
                            reply.as(PipelineResponse.Builder::setRead),
                            _ -> read(request.getRead(), caller).thenApply(reply::budgeted));
            case WRITE ->
                    write(request.getWrite(), caller, reply.as(PipelineResponse.Builder::setWrite));
            case STEP ->
                    transact(
                            request.getStep(), caller, reply.as(PipelineResponse.Builder::setStep));
            case REQUEST_NOT_SET ->
                    reply.fail(Status.UNIMPLEMENTED.withDescription("an unknown kind of request"));
        }
    }

    /// Asks routers to end their pipelines. Call it before the server stops.
    public void closePipelines() {
        pipelines.close();
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> observer) {
        observer.onNext(locks.list(request));
        observer.onCompleted();
    }

    @Override
    public void feed(FeedRequest request, StreamObserver<FeedResponse> observer) {
        responder.respond(
                "feed",
                observer,
                caller -> feeds.feed(request, caller),
                error -> FeedResponse.newBuilder().setError(error).build(),
                FeedResponse::getError);
    }

    @Override
    public void reindex(ReindexRequest request, StreamObserver<ReindexResponse> observer) {
        responder.respond(
                "reindex",
                observer,
                caller -> repairs.reindex(request, caller),
                error -> ReindexResponse.newBuilder().setError(error).build(),
                ReindexResponse::getError);
    }

    @Override
    public void passFeed(PassFeedRequest request, StreamObserver<PassFeedResponse> observer) {
        responder.respond(
                "pass_feed",
                observer,
                caller -> feedBarrier.pass(request, caller),
                error -> PassFeedResponse.newBuilder().setError(error).build(),
                PassFeedResponse::getError);
    }

    @Override
    public void listChanged(
            ChangedKeysRequest request, StreamObserver<ChangedKeysResponse> observer) {
        responder.respond(
                "list_changed",
                observer,
                caller -> changedKeys.list(request, caller),
                error -> ChangedKeysResponse.newBuilder().setError(error).build(),
                ChangedKeysResponse::getError);
    }

    @Override
    public void listShards(ListShardsRequest request, StreamObserver<ListShardsResponse> observer) {
        responder.respond(
                "list_shards",
                observer,
                caller -> streams.shards(request, caller),
                error -> ListShardsResponse.newBuilder().setError(error).build(),
                ListShardsResponse::getError);
    }

    @Override
    public void readChanges(
            ReadChangesRequest request, StreamObserver<ReadChangesResponse> observer) {
        responder.respond(
                "read_changes",
                observer,
                responder.budgeted(observer, caller -> streams.changes(request, caller)),
                error -> ReadChangesResponse.newBuilder().setError(error).build(),
                ReadChangesResponse::getError);
    }

    @Override
    public void cut(CutRequest request, StreamObserver<CutResponse> observer) {
        responder.respond(
                "cut",
                observer,
                caller -> bulk.cut(request, caller),
                error -> CutResponse.newBuilder().setError(error).build(),
                CutResponse::getError);
    }

    @Override
    public void readLog(ReadLogRequest request, StreamObserver<ReadLogResponse> observer) {
        responder.respond(
                "read_log",
                observer,
                responder.budgeted(observer, caller -> bulk.readLog(request, caller)),
                error -> ReadLogResponse.newBuilder().setError(error).build(),
                ReadLogResponse::getError);
    }

    @Override
    public void watchLogs(WatchLogsRequest request, StreamObserver<WatchLogsResponse> observer) {
        responder.respond(
                "watch_logs",
                observer,
                caller -> bulk.watchLogs(request, caller),
                error -> WatchLogsResponse.newBuilder().setError(error).build(),
                WatchLogsResponse::getError);
    }

    @Override
    public void bulkScan(BulkScanRequest request, StreamObserver<BulkScanResponse> observer) {
        responder.respond(
                "bulk_scan",
                observer,
                responder.budgeted(observer, caller -> bulk.scan(request, caller)),
                error -> BulkScanResponse.newBuilder().setError(error).build(),
                BulkScanResponse::getError);
    }

    @Override
    public void load(LoadRequest request, StreamObserver<LoadResponse> observer) {
        responder.respond(
                "load",
                observer,
                caller -> bulk.load(request, caller),
                error -> LoadResponse.newBuilder().setError(error).build(),
                LoadResponse::getError);
    }
}
