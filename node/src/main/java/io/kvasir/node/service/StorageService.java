package io.kvasir.node.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexFences;
import io.kvasir.node.partition.LastDeletes;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.proposer.LockWait;
import io.kvasir.node.proposer.StepReply;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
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
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.ReadLogRequest;
import io.kvasir.proto.internal.v1.ReadLogResponse;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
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
import io.kvasir.runtime.trace.GrpcTracing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The gRPC service for reads and writes from routers and direct clients. Waiting blocks no thread:
/// a request is received and its response sent on the same network thread.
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

    private static final Logger LOG = LoggerFactory.getLogger(StorageService.class);
    private static final int WRITES_MAX = 1000;
    private static final int KEYS_MAX = 1000;

    private final Replicas replicas;
    private final Access access;
    private final Reader reader;
    private final CapacityGate capacity;
    private final Writes writes;
    private final Steps steps;
    private final Locks locks;
    private final FeedFence feeds;
    private final StreamReads streams;
    private final BulkRequests bulk;
    private final ChangedKeys changedKeys;
    private final DiskReads reads;
    private final ReadAhead ahead;
    private final RequestMetrics metrics;
    private final ResponseMemory unsent;
    private final LongSupplier nanos;
    private final Supplier<Executor> here;

    /// @param stalenessMax the default staleness bound of eventually consistent reads
    /// @param readyTimeout how long a request waits for a replica being created or a leader being
    ///   elected
    /// @param answers the memory limit for large unsent responses
    /// @param indexes the barrier for strongly consistent reads of global indexes
    /// @param nanos the monotonic clock by which replicas measure staleness and deadlines
    /// @param here returns an executor for the calling thread
    public StorageService(
            Replicas replicas,
            OwnCluster cluster,
            DiskReads reads,
            Duration stalenessMax,
            Duration readyTimeout,
            RequestMetrics metrics,
            CapacityMeters meters,
            MemoryLimit answers,
            IndexFences indexes,
            LongSupplier nanos,
            Supplier<Executor> here) {
        Expressions expressions = new Expressions();
        this.replicas = replicas;
        this.access = new Access(replicas, cluster, stalenessMax, readyTimeout, nanos);
        this.reader = new Reader(expressions);
        CommandDecoder commands = new CommandDecoder(expressions);
        this.capacity = new CapacityGate(meters);
        this.writes = new Writes(access, commands, capacity);
        this.steps = new Steps(commands);
        this.locks = new Locks(replicas);
        this.feeds = new FeedFence(replicas, access, reads, indexes);
        this.streams = new StreamReads(access, reads);
        this.bulk = new BulkRequests(access, reads);
        this.changedKeys = new ChangedKeys(access, nanos);
        this.reads = reads;
        this.ahead = new ReadAhead(reads);
        this.metrics = metrics;
        this.unsent = new ResponseMemory(answers);
        this.nanos = nanos;
        this.here = here;
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
        String operation =
                request.getConsistency() == Consistency.STRONG ? "read_strong" : "read_eventual";
        answer(
                operation,
                observer,
                budgeted(observer, caller -> read(request, caller)),
                error -> ReadResponse.newBuilder().setError(error).build(),
                ReadResponse::getError);
    }

    @Override
    public void write(WriteRequest request, StreamObserver<WriteResponse> observer) {
        write(request, observer, Caller.current(here.get(), nanos));
    }

    private void write(
            WriteRequest request, StreamObserver<WriteResponse> observer, Caller caller) {
        answer(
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
        WriteManyResponder answers = new WriteManyResponder(count, observer);
        Caller caller = Caller.current(Burst.passingOn(here.get()), nanos);
        Burst.run(() -> {
            for (int i = 0; i < count; i++) {
                WriteRequest each = request.getRequests(i);
                if (each.hasStep()) {
                    transact(each.getStep(), answers.to(i), caller);
                } else {
                    write(each, answers.to(i), caller);
                }
            }
        });
    }

    @Override
    public void transact(TransactRequest request, StreamObserver<TransactResponse> observer) {
        answer(
                "transact",
                observer,
                caller -> step(request, caller, () -> {}),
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
        answer(
                "transact",
                observer,
                _ -> step(request, caller, waiting).thenApply(wrap),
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
        answer(
                "feed",
                observer,
                caller -> feed(request, caller),
                error -> FeedResponse.newBuilder().setError(error).build(),
                FeedResponse::getError);
    }

    @Override
    public void passFeed(PassFeedRequest request, StreamObserver<PassFeedResponse> observer) {
        answer(
                "pass_feed",
                observer,
                caller -> feeds.pass(request, caller),
                error -> PassFeedResponse.newBuilder().setError(error).build(),
                PassFeedResponse::getError);
    }

    @Override
    public void listChanged(
            ChangedKeysRequest request, StreamObserver<ChangedKeysResponse> observer) {
        answer(
                "list_changed",
                observer,
                caller -> changedKeys.list(request, caller),
                error -> ChangedKeysResponse.newBuilder().setError(error).build(),
                ChangedKeysResponse::getError);
    }

    @Override
    public void listShards(ListShardsRequest request, StreamObserver<ListShardsResponse> observer) {
        answer(
                "list_shards",
                observer,
                caller -> streams.shards(request, caller),
                error -> ListShardsResponse.newBuilder().setError(error).build(),
                ListShardsResponse::getError);
    }

    @Override
    public void readChanges(
            ReadChangesRequest request, StreamObserver<ReadChangesResponse> observer) {
        answer(
                "read_changes",
                observer,
                budgeted(observer, caller -> streams.changes(request, caller)),
                error -> ReadChangesResponse.newBuilder().setError(error).build(),
                ReadChangesResponse::getError);
    }

    @Override
    public void cut(CutRequest request, StreamObserver<CutResponse> observer) {
        answer(
                "cut",
                observer,
                caller -> bulk.cut(request, caller),
                error -> CutResponse.newBuilder().setError(error).build(),
                CutResponse::getError);
    }

    @Override
    public void readLog(ReadLogRequest request, StreamObserver<ReadLogResponse> observer) {
        answer(
                "read_log",
                observer,
                budgeted(observer, caller -> bulk.readLog(request, caller)),
                error -> ReadLogResponse.newBuilder().setError(error).build(),
                ReadLogResponse::getError);
    }

    @Override
    public void bulkScan(BulkScanRequest request, StreamObserver<BulkScanResponse> observer) {
        answer(
                "bulk_scan",
                observer,
                budgeted(observer, caller -> bulk.scan(request, caller)),
                error -> BulkScanResponse.newBuilder().setError(error).build(),
                BulkScanResponse::getError);
    }

    @Override
    public void load(LoadRequest request, StreamObserver<LoadResponse> observer) {
        answer(
                "load",
                observer,
                caller -> bulk.load(request, caller),
                error -> LoadResponse.newBuilder().setError(error).build(),
                LoadResponse::getError);
    }

    /// Charges the response of `work` to the memory budget until it is sent.
    private <T extends MessageLite> Function<Caller, CompletableFuture<T>> budgeted(
            StreamObserver<T> observer, Function<Caller, CompletableFuture<T>> work) {
        ResponseMemory.Room room = unsent.room(observer);
        return caller ->
                work.apply(caller)
                        .thenApply(response -> {
                            room.take(response.getSerializedSize());
                            return response;
                        });
    }

    private <T> void answer(
            String operation,
            StreamObserver<T> observer,
            Function<Caller, CompletableFuture<T>> work,
            Function<StorageError, T> failed,
            Function<T, StorageError> error) {
        long begun = System.nanoTime();
        var _ =
                GrpcTracing.serve(
                                operation,
                                () ->
                                        begin(work)
                                                .exceptionally(
                                                        failure -> failed.apply(told(failure))),
                                response -> Failures.name(error.apply(response)))
                        .thenAccept(response -> {
                            int code = error.apply(response).getCode();
                            metrics.record(operation, code, System.nanoTime() - begun);
                            observer.onNext(response);
                            observer.onCompleted();
                        })
                        .exceptionally(fault -> {
                            fail(operation, observer, Errors.cause(fault));
                            return null;
                        });
    }

    private <T> CompletableFuture<T> begin(Function<Caller, CompletableFuture<T>> work) {
        try {
            return work.apply(Caller.current(here.get(), nanos));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Maps a rejected request to the error for its caller.
    ///
    /// @throws CompletionException if the failure is an internal error of this node
    private static StorageError told(Throwable failure) {
        return switch (Errors.cause(failure)) {
            case RefusedException e -> e.error();
            case InvalidArgumentException e -> Failures.of(ErrorCode.INVALID_ARGUMENT, text(e));
            case Throwable fault -> throw new CompletionException(fault);
        };
    }

    private static void fail(String operation, StreamObserver<?> observer, Throwable fault) {
        LOG.error("a {} failed", operation, fault);
        observer.onError(
                Status.UNKNOWN
                        .withDescription("internal error: " + fault.getClass().getName())
                        .asRuntimeException());
    }

    private CompletableFuture<ReadResponse> read(ReadRequest request, Caller caller) {
        List<KeyRange> ranges = ranges(request);
        return loaded(request, access.admit(request, ranges, caller), caller)
                .thenComposeAsync(
                        admitted ->
                                capacity.read(
                                        request,
                                        rest ->
                                                read(
                                                        rest,
                                                        rest.equals(request)
                                                                ? ranges
                                                                : ranges(rest),
                                                        admitted.replica(),
                                                        admitted.stalenessMs(),
                                                        caller)),
                        caller.thread());
    }

    /// Prefetches from disk while the read awaits admission.
    private CompletableFuture<Access.Admitted> loaded(
            ReadRequest request, CompletableFuture<Access.Admitted> admission, Caller caller) {
        Replica replica =
                admission.isDone() || !ReadAhead.isWorthwhile(request.getKeys())
                        ? null
                        : replicas.get(new PartitionId(request.getPartition().getId()));
        if (replica == null) {
            return admission;
        }
        CompletableFuture<Boolean> loaded = ahead.load(replica.store(), request.getKeys(), caller);
        return admission.thenCompose(admitted -> loaded.thenApply(_ -> admitted));
    }

    private CompletableFuture<ReadResponse> read(
            ReadRequest request,
            List<KeyRange> ranges,
            Replica replica,
            long stalenessMs,
            Caller caller) {
        LastDeletes before = replica.state().lastDeletes();
        int items = request.hasKeys() ? request.getKeys().getKeysCount() : DiskReads.PAGE;
        return reads.run(
                        RequestKeyspaces.of(request),
                        items,
                        caller,
                        tier -> read(request, ranges, replica, tier))
                .thenApply(response -> {
                    access.requireUnchanged(replica, request.getPartition(), ranges);
                    DeletedTables.tell(replica.state(), request, ranges, response);
                    Metering.read(replica, request, ranges, response);
                    LastDeletes after = replica.visibleDeletes();
                    if (request.getConsistency() == Consistency.STRONG) {
                        Reader.tellLastDeletes(request.getKeys(), response, before, after);
                    }
                    return response.setLastDeleteBefore(before.latest())
                            .setLastDeleteAfter(after.latest())
                            .setAppliedIndex(replica.visibleIndex())
                            .setStalenessMs(stalenessMs)
                            .build();
                });
    }

    /// @return the items and their locks; empty if the tier is insufficient
    private Optional<ReadResponse.Builder> read(
            ReadRequest request, List<KeyRange> ranges, Replica replica, Tier tier) {
        if (tier == Tier.CACHE && !Reader.isBrief(request.getKeys())) {
            return Optional.empty();
        }
        return DiskReads.of(
                replica,
                () -> {
                    // Locks first: an item read after its lock was released reflects that
                    // transaction.
                    Optional<List<Lock>> held =
                            request.getConsistency() == Consistency.STRONG
                                    ? Locks.within(replica, ranges, tier)
                                    : Optional.of(List.of());
                    return held.flatMap(locks ->
                            items(request, ranges, replica, tier)
                                    .map(response ->
                                            response.addAllLocks(
                                                    Locks.onPage(locks, request, response))));
                });
    }

    private static Reader.Hidden hidden(ReadRequest request, Replica replica) {
        if (request.getWithExpired()) {
            return Reader.Hidden.NONE;
        }
        return request.getExpiryAttribute().isEmpty()
                ? Reader.Hidden.of(replica.state().tables(), replica.expirySeconds())
                : Reader.Hidden.by(request.getExpiryAttribute(), replica.expirySeconds());
    }

    private Optional<ReadResponse.Builder> items(
            ReadRequest request, List<KeyRange> ranges, Replica replica, Tier tier) {
        Reader.Hidden hidden = hidden(request, replica);
        return switch (request.getReadCase()) {
            case KEYS -> reader.keys(replica.store(), request.getKeys(), tier, hidden);
            case RANGE -> {
                RangeRead read = request.getRange();
                KeyRange held = held(request, ranges.getFirst(), replica);
                yield read.hasLocalIndex()
                        ? reader.range(
                                replica.store(),
                                read,
                                held,
                                LocalIndexes.asked(replica.state(), read, held),
                                tier,
                                hidden)
                        : reader.range(replica.store(), read, held, tier, hidden);
            }
            case READ_NOT_SET ->
                    throw new InvalidArgumentException(
                            "the read must specify either keys or a range");
        };
    }

    private KeyRange held(ReadRequest request, KeyRange asked, Replica replica) {
        KeyRange held = replica.state().range().intersection(asked);
        if (held == null) {
            access.requireUnchanged(replica, request.getPartition(), List.of(asked));
            throw new IllegalStateException(
                    "the partition no longer holds the validated key range");
        }
        return held;
    }

    private static List<KeyRange> ranges(ReadRequest request) {
        return switch (request.getReadCase()) {
            case KEYS -> {
                int keys = request.getKeys().getKeysCount();
                if (keys > KEYS_MAX) {
                    throw new InvalidArgumentException(
                            "the read asks for " + keys + " keys; the limit is " + KEYS_MAX);
                }
                List<KeyRange> each = new ArrayList<>(keys);
                for (ByteString key : request.getKeys().getKeysList()) {
                    each.add(Access.only(ItemCodec.fromWire(key)));
                }
                yield each;
            }
            case RANGE ->
                    List.of(
                            ClusterCodec.range(
                                    request.getRange().getStart(), request.getRange().getEnd()));
            case READ_NOT_SET -> List.of();
        };
    }

    private CompletableFuture<TransactResponse> step(
            TransactRequest request, Caller caller, Runnable waiting) {
        LockWait wait = request.getWaits() ? caller.lockWait(waiting) : null;
        TransactionStep step = steps.of(request);
        List<KeyRange> ranges = step.keys().stream().map(Access::only).toList();
        Function<Replica, CompletableFuture<TransactResponse>> submit =
                replica ->
                        replica.proposer()
                                .submit(step, caller.deadlineNanos(), wait)
                                .thenApplyAsync(
                                        reply ->
                                                CollectionSizes.told(
                                                        replica,
                                                        request,
                                                        response(replica, ranges, reply)),
                                        caller.thread());
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(replica -> capacity.transact(request, () -> submit.apply(replica)));
    }

    private CompletableFuture<FeedResponse> feed(FeedRequest request, Caller caller) {
        FeedStep step = FeedStep.fromWire(request);
        List<KeyRange> ranges = step.keys().stream().map(Access::only).toList();
        return access.leader(request.getPartition(), ranges, caller)
                .thenCompose(replica ->
                        replica.proposer()
                                .submit(step, caller.deadlineNanos())
                                .thenApplyAsync(
                                        reply -> fed(replica, step, ranges, reply),
                                        caller.thread()));
    }

    private FeedResponse fed(
            Replica replica, FeedStep step, List<KeyRange> ranges, StepReply reply) {
        return switch (reply.outcome()) {
            case FeedStep.Answer(boolean taken) -> {
                if (taken) {
                    Metering.fed(replica, step);
                    capacity.delivered(step);
                }
                yield FeedResponse.newBuilder().setTaken(taken).build();
            }
            case WriteOutcome.Failed failed -> {
                if (failed.code() == ErrorCode.WRONG_PARTITION) {
                    throw access.moved(ranges);
                }
                throw new RefusedException(
                        failed.code() == ErrorCode.NOT_LEADER
                                ? Failures.notLeader(replica)
                                : Failures.of(failed));
            }
            case CommandOutcome other ->
                    throw new IllegalStateException(
                            "unexpected outcome of an index feed request: " + other);
        };
    }

    private TransactResponse response(Replica replica, List<KeyRange> ranges, StepReply reply) {
        if (reply.outcome() instanceof WriteOutcome.Failed failed
                && failed.code() == ErrorCode.WRONG_PARTITION) {
            throw access.moved(ranges);
        }
        return Steps.response(reply, Failures.notLeader(replica), replicas.level());
    }

    private static String text(Exception e) {
        return String.valueOf(e.getMessage());
    }
}
