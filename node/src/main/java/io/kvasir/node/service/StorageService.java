package io.kvasir.node.service;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexBarriers;
import io.kvasir.node.replica.Replicas;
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
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.ReadLogRequest;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteManyRequest;
import io.kvasir.proto.internal.v1.WriteManyResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.replication.log.Burst;
import io.kvasir.runtime.limit.MemoryLimit;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The gRPC service for routers and direct clients, which dispatches each call to its handler.
/// Waiting blocks no thread: a request is received and its response sent on the same network
/// thread.
public final class StorageService extends StorageGrpc.StorageImplBase {
    /// The full names of the methods that never block.
    public static final Set<String> NEVER_BLOCKING =
            Set.of(
                    StorageGrpc.getReadMethod().getFullMethodName(),
                    StorageGrpc.getWriteMethod().getFullMethodName(),
                    StorageGrpc.getWriteManyMethod().getFullMethodName(),
                    StorageGrpc.getTransactMethod().getFullMethodName(),
                    StorageGrpc.getFeedMethod().getFullMethodName(),
                    StorageGrpc.getPassFeedMethod().getFullMethodName(),
                    StorageGrpc.getListShardsMethod().getFullMethodName(),
                    StorageGrpc.getListChangedMethod().getFullMethodName(),
                    StorageGrpc.getCutMethod().getFullMethodName(),
                    StorageGrpc.getReadLogMethod().getFullMethodName(),
                    StorageGrpc.getBulkScanMethod().getFullMethodName(),
                    StorageGrpc.getLoadMethod().getFullMethodName(),
                    StorageGrpc.getReadChangesMethod().getFullMethodName());

    private static final int WRITES_MAX = 1000;

    private final Reads reads;
    private final Writes writes;
    private final TransactionRequests transactions;
    private final Locks locks;
    private final FeedRequests feeds;
    private final FeedBarrier feedBarrier;
    private final StreamReads streams;
    private final BulkRequests bulk;
    private final ChangedKeys changedKeys;
    private final Responder responder;
    private final LongSupplier nanos;
    private final Supplier<Executor> here;

    /// @param stalenessMax the default staleness bound of eventually consistent reads
    /// @param readyTimeout how long a request waits for a replica being created or a leader being
    ///   elected
    /// @param responseMemory the memory limit for large unsent responses
    /// @param indexes the barrier for strongly consistent reads of global indexes
    /// @param nanos the monotonic clock by which replicas measure staleness and deadlines
    /// @param here returns an executor for the calling thread
    public StorageService(
            Replicas replicas,
            ClusterIdCheck cluster,
            DiskReads disk,
            Duration stalenessMax,
            Duration readyTimeout,
            RequestMetrics metrics,
            CapacityMeters meters,
            MemoryLimit responseMemory,
            IndexBarriers indexes,
            LongSupplier nanos,
            Supplier<Executor> here) {
        Expressions expressions = new Expressions();
        CommandDecoder commands = new CommandDecoder(expressions);
        Access access = new Access(replicas, cluster, stalenessMax, readyTimeout, nanos);
        CapacityGate capacity = new CapacityGate(meters);
        this.reads = new Reads(replicas, access, new Reader(expressions), capacity, disk);
        this.writes = new Writes(access, commands, capacity);
        this.transactions =
                new TransactionRequests(replicas, access, new Steps(commands), capacity);
        this.locks = new Locks(replicas);
        this.feeds = new FeedRequests(access, capacity);
        this.feedBarrier = new FeedBarrier(replicas, access, disk, indexes);
        this.streams = new StreamReads(access, disk);
        this.bulk = new BulkRequests(access, disk);
        this.changedKeys = new ChangedKeys(access, nanos);
        this.responder = new Responder(metrics, new ResponseMemory(responseMemory), nanos, here);
        this.nanos = nanos;
        this.here = here;
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
        String operation =
                request.getConsistency() == Consistency.STRONG ? "read_strong" : "read_eventual";
        responder.respond(
                operation,
                observer,
                responder.budgeted(observer, caller -> reads.read(request, caller)),
                error -> ReadResponse.newBuilder().setError(error).build(),
                ReadResponse::getError);
    }

    @Override
    public void write(WriteRequest request, StreamObserver<WriteResponse> observer) {
        write(request, observer, Caller.current(here.get(), nanos));
    }

    private void write(
            WriteRequest request, StreamObserver<WriteResponse> observer, Caller caller) {
        responder.respond(
                "write",
                observer,
                _ -> writes.write(request, caller),
                error -> WriteResponse.newBuilder().setError(error).build(),
                WriteResponse::getError);
    }

    @Override
    public void writeMany(WriteManyRequest request, StreamObserver<WriteManyResponse> observer) {
        int count = request.getRequestsCount();
        if (count == 0 || count > WRITES_MAX) {
            observer.onError(
                    Status.INVALID_ARGUMENT
                            .withDescription(
                                    "the call has %d requests; it must have 1 to %d"
                                            .formatted(count, WRITES_MAX))
                            .asRuntimeException());
            return;
        }
        WriteManyResponder responses = new WriteManyResponder(count, observer);
        Caller caller = Caller.current(Burst.passingOn(here.get()), nanos);
        Burst.run(() -> {
            for (int i = 0; i < count; i++) {
                WriteRequest each = request.getRequests(i);
                if (each.hasStep()) {
                    transact(each.getStep(), responses.to(i), caller);
                } else {
                    write(each, responses.to(i), caller);
                }
            }
        });
    }

    @Override
    public void transact(TransactRequest request, StreamObserver<TransactResponse> observer) {
        responder.respond(
                "transact",
                observer,
                caller -> transactions.step(request, caller, () -> {}),
                error -> TransactResponse.newBuilder().setError(error).build(),
                TransactResponse::getError);
    }

    /// Reports a wait for a lock, because the caller holds back its next call until this one ends,
    /// and the next one may release the lock.
    private void transact(
            TransactRequest request, StreamObserver<WriteResponse> observer, Caller caller) {
        Function<TransactResponse, WriteResponse> wrap =
                step -> WriteResponse.newBuilder().setStep(step).build();
        Runnable waiting = () -> observer.onNext(WriteManyResponder.WAITING);
        responder.respond(
                "transact",
                observer,
                _ -> transactions.step(request, caller, waiting).thenApply(wrap),
                error -> wrap.apply(TransactResponse.newBuilder().setError(error).build()),
                response -> response.getStep().getError());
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
