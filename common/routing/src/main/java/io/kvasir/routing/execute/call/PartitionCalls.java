package io.kvasir.routing.execute.call;

import com.google.protobuf.MessageLite;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ChangedKeysRequest;
import io.kvasir.proto.internal.v1.ChangedKeysResponse;
import io.kvasir.proto.internal.v1.FeedRequest;
import io.kvasir.proto.internal.v1.FeedResponse;
import io.kvasir.proto.internal.v1.ForwardedVote;
import io.kvasir.proto.internal.v1.ListLocksRequest;
import io.kvasir.proto.internal.v1.ListLocksResponse;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.LockSettler.Settlement;
import io.kvasir.routing.execute.call.RequestBatcher.Call;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.node.NodeConnection;
import io.kvasir.routing.node.ReplicaSelector;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.Pipeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The sender of single attempts to partitions. It picks the replica and learns about leaders,
/// ranges and lag from the responses.
public final class PartitionCalls {
    private static final int SETTLEMENTS_MAX = 8;
    private static final int REFS_CACHED = 1024;

    private final MapCache cache;
    private final StorageNodes nodes;
    private final ReplicaSelector replicas;
    private final LaggingReplicas laggingReplicas;
    private final RecentWrites recentWrites;
    private final RoutingEvents events;
    private final LongSupplier nanoTime;
    private final SlowCommits slowCommits;
    private final WriteMerger writeMerger = new WriteMerger();
    private final RequestBatcher<WriteRequest, WriteResponse> writes;
    private final RequestBatcher<ReadRequest, ReadResponse> reads;
    private final AtomicReferenceArray<@Nullable PartitionRef> refs =
            new AtomicReferenceArray<>(REFS_CACHED);
    private volatile LockSettler lockSettler =
            (locks, deadline) -> CompletableFuture.completedFuture(Settlement.NOT_KNOWN);

    public PartitionCalls(
            MapCache cache,
            StorageNodes nodes,
            String zone,
            RoutingEvents events,
            LongSupplier nanoTime,
            RandomGenerator random) {
        this.cache = cache;
        this.nodes = nodes;
        this.laggingReplicas = new LaggingReplicas(nanoTime);
        this.recentWrites = new RecentWrites(cache::map, nanoTime);
        this.replicas = new ReplicaSelector(cache, nodes, zone, laggingReplicas::contains, random);
        this.events = events;
        this.nanoTime = nanoTime;
        this.slowCommits = new SlowCommits(nanoTime);
        this.writes =
                new RequestBatcher<>(
                        writeMerger,
                        (partition, request, deadline) -> writeNow(partition, request, deadline, 0),
                        nodes::after,
                        nanoTime);
        this.reads =
                new RequestBatcher<>(
                        new ReadMerger(recentWrites::affect),
                        (partition, request, deadline) ->
                                readNow(partition, request, isStrong(request), deadline, 0),
                        nodes::after,
                        nanoTime);
    }

    public MapCache cache() {
        return cache;
    }

    /// The connections to all nodes of the map.
    public List<NodeConnection> connections() {
        ClusterMap map = cache.map();
        return map.nodes().stream()
                .flatMap(node -> nodes.connection(map, node.id()).stream())
                .toList();
    }

    public PartitionRef ref(Partition partition) {
        long id = partition.id().value();
        long epoch = partition.epoch().value();
        long cluster = cache.map().cluster();
        int slot = Math.floorMod(id, REFS_CACHED);
        PartitionRef ref = refs.get(slot);
        if (ref == null
                || ref.getId() != id
                || ref.getEpoch() != epoch
                || ref.getCluster() != cluster) {
            ref = PartitionRef.newBuilder().setId(id).setEpoch(epoch).setCluster(cluster).build();
            refs.set(slot, ref);
        }
        return ref;
    }

    /// @param failures the request's failures so far, which rotate attempts through the replicas
    public CompletableFuture<Attempt<WriteResponse>> write(
            Partition partition, WriteRequest request, Deadline deadline, int failures) {
        return isBatched(failures)
                ? Throttles.named(writes.send(partition, request, deadline), cache.map())
                : writeNow(partition, request, deadline, failures).result();
    }

    /// The deadline of an attempt at a write that is safe to resend.
    public Deadline writeDeadline(
            Partition partition, Duration timeout, int failures, Deadline deadline) {
        return AttemptTimeouts.of(
                timeout,
                Math.max(failures, slowCommits.doublings(partition.id(), timeout)),
                deadline);
    }

    /// Retries bypass batching, so that they cannot delay other requests.
    private boolean isBatched(int failures) {
        return failures == 0 && !nodes.network().isTraced();
    }

    private Call<WriteResponse> writeNow(
            Partition partition, WriteRequest request, Deadline deadline, int failures) {
        return shareable(
                partition,
                replicas.leader(partition, failures),
                new Outgoing<>(
                        pipelined(Pipeline.WRITE, failures),
                        request,
                        true,
                        true,
                        WriteResponse::getError),
                deadline);
    }

    public CompletableFuture<Attempt<TransactResponse>> transact(
            Partition partition, TransactRequest request, Deadline deadline, int failures) {
        return call(
                partition,
                replicas.leader(partition, failures),
                new Outgoing<>(
                        pipelined(Pipeline.TRANSACT, failures),
                        request,
                        true,
                        true,
                        TransactResponse::getError),
                deadline);
    }

    /// Sends once, to the leader.
    public CompletableFuture<Attempt<FeedResponse>> feed(
            Partition partition, FeedRequest request, Deadline deadline) {
        return call(
                partition,
                replicas.leader(partition, 0),
                new Outgoing<>(
                        unary(StorageGrpc.getFeedMethod()),
                        request,
                        true,
                        true,
                        FeedResponse::getError),
                deadline);
    }

    /// Sends to the leader of a table partition, which waits until an index reflects its data.
    public CompletableFuture<Attempt<PassFeedResponse>> passFeed(
            Partition partition, PassFeedRequest request, Deadline deadline, int failures) {
        var sent = leaderRead(StorageGrpc.getPassFeedMethod(), request, PassFeedResponse::getError);
        return call(partition, replicas.leader(partition, failures), sent, deadline);
    }

    /// Sends to the leader, which knows all shards that overlap its partition.
    public CompletableFuture<Attempt<ListShardsResponse>> shards(
            Partition partition, ListShardsRequest request, Deadline deadline, int failures) {
        var sent =
                leaderRead(
                        StorageGrpc.getListShardsMethod(), request, ListShardsResponse::getError);
        return call(partition, replicas.leader(partition, failures), sent, deadline);
    }

    /// Sends to the leader, which records changes for caches.
    public CompletableFuture<Attempt<ChangedKeysResponse>> changedKeys(
            Partition partition, ChangedKeysRequest request, Deadline deadline, int failures) {
        var sent =
                leaderRead(
                        StorageGrpc.getListChangedMethod(), request, ChangedKeysResponse::getError);
        return call(partition, replicas.leader(partition, failures), sent, deadline);
    }

    /// Sends to any replica, like an eventual read. Changes that it lacks come in a later read.
    public CompletableFuture<Attempt<ReadChangesResponse>> changes(
            Partition partition, ReadChangesRequest request, Deadline deadline, int failures) {
        var method = StorageGrpc.getReadChangesMethod();
        boolean waits = request.getWaitMs() > 0;
        return call(
                partition,
                eventual(partition, recentWrites.affect(request), failures),
                new Outgoing<>(
                        waits ? longPoll(method) : unary(method),
                        request,
                        false,
                        false,
                        ReadChangesResponse::getError),
                deadline,
                waits);
    }

    /// Sends a bulk request to the leader. These are slow by design, so their latency is not
    /// recorded.
    ///
    /// @param write whether the request can have an effect
    /// @param error returns the failure of the whole request, or the default instance
    public <Q, R> CompletableFuture<Attempt<R>> bulk(
            Partition partition,
            MethodDescriptor<Q, R> method,
            Q request,
            boolean write,
            Function<R, StorageError> error,
            Deadline deadline,
            int failures) {
        return call(
                partition,
                replicas.leader(partition, failures),
                new Outgoing<>(longPoll(method), request, write, true, error),
                deadline,
                true);
    }

    /// Resolves locks, applying the transactions that have committed.
    public CompletableFuture<Settlement> settle(List<Lock> locks, Deadline deadline) {
        return lockSettler.settle(locks, deadline);
    }

    /// Sends a read. An eventual read goes to any replica, but first to the leader if a [recent
    /// write][RecentWrites] affects it. Once every replica has failed it goes to the leader, which
    /// can give any guarantee.
    public CompletableFuture<Attempt<ReadResponse>> read(
            Partition partition, ReadRequest request, Deadline deadline, int failures) {
        int cycle = partition.replicas().size() + 1;
        boolean strong = isStrong(request) || failures % cycle == cycle - 1;
        ReadRequest sent =
                strong && !isStrong(request)
                        ? request.toBuilder().setConsistency(Consistency.STRONG).build()
                        : request;
        var first = attempt(partition, sent, strong, deadline, failures);
        if (!isStrong(request)) {
            return first;
        }
        return first.thenCompose(result ->
                result instanceof Attempt.Responded<ReadResponse>(ReadResponse reply)
                                && reply.getLocksCount() > 0
                        ? settled(
                                first,
                                () -> attempt(partition, sent, strong, deadline, failures),
                                new SettledKeys(sent),
                                deadline,
                                SETTLEMENTS_MAX)
                        : first);
    }

    private CompletableFuture<Attempt<ReadResponse>> attempt(
            Partition partition,
            ReadRequest sent,
            boolean strong,
            Deadline deadline,
            int failures) {
        if (!isBatched(failures) || !ReadMerger.isMergeable(sent)) {
            return readNow(partition, sent, strong, deadline, failures).result();
        }
        var merged = Throttles.named(reads.send(partition, sent, deadline), cache.map());
        return sent.hasRange() ? merged.thenApply(this::failedIfThrottled) : merged;
    }

    /// A shared range read can succeed for some of its callers only.
    private Attempt<ReadResponse> failedIfThrottled(Attempt<ReadResponse> attempt) {
        return attempt instanceof Attempt.Responded<ReadResponse> part && part.reply().hasError()
                ? new Attempt.Failed<>(failure(part.reply().getError()), false)
                : attempt;
    }

    private static boolean isStrong(ReadRequest request) {
        return request.getConsistency() == Consistency.STRONG;
    }

    private Call<ReadResponse> readNow(
            Partition partition,
            ReadRequest sent,
            boolean strong,
            Deadline deadline,
            int failures) {
        Optional<NodeConnection> target =
                strong
                        ? replicas.leader(partition, failures)
                        : eventual(partition, recentWrites.affect(sent), failures);
        return shareable(
                partition,
                target,
                new Outgoing<>(
                        pipelined(Pipeline.READ, failures),
                        strong && target.isPresent()
                                ? withVote(partition, sent, target.get())
                                : sent,
                        false,
                        strong,
                        ReadResponse::getError),
                deadline);
    }

    /// A vote covers only the reads that arrived before it (decision 22). So it is cast for each
    /// attempt, after merging, and no read may join the call afterwards.
    private ReadRequest withVote(Partition partition, ReadRequest request, NodeConnection leader) {
        ForwardedVote vote =
                leader.isLocal() ? null : nodes.network().vote(partition.id(), leader.node().id());
        return vote == null ? request : request.toBuilder().setVote(vote).build();
    }

    private Optional<NodeConnection> eventual(Partition partition, boolean written, int failures) {
        if (failures == 0 && written) {
            Optional<NodeConnection> leader = replicas.leader(partition, 0);
            if (leader.isPresent() && !leader.get().isAvoided()) {
                return leader;
            }
        }
        return replicas.any(partition);
    }

    /// Applies the committed transactions behind the locks that a read encountered, and repeats the
    /// read. If a decision is unknown the read fails, because its result may be stale.
    private CompletableFuture<Attempt<ReadResponse>> settled(
            CompletableFuture<Attempt<ReadResponse>> reading,
            Supplier<CompletableFuture<Attempt<ReadResponse>>> again,
            SettledKeys settledKeys,
            Deadline deadline,
            int left) {
        return reading.thenCompose(attempt -> {
            if (!(attempt instanceof Attempt.Responded<ReadResponse> responded)) {
                return CompletableFuture.completedFuture(attempt);
            }
            List<Lock> locks = settledKeys.unsettled(responded.reply());
            if (locks.isEmpty()) {
                return CompletableFuture.completedFuture(attempt);
            }
            if (left == 0) {
                return CompletableFuture.completedFuture(unresolvedLock());
            }
            return lockSettler
                    .settle(locks, deadline)
                    .thenCompose(settlement ->
                            switch (settlement) {
                                case HIDE_NOTHING -> CompletableFuture.completedFuture(attempt);
                                case CARRIED_OUT -> {
                                    settledKeys.add(responded.reply());
                                    yield settled(
                                            again.get(), again, settledKeys, deadline, left - 1);
                                }
                                case NOT_KNOWN ->
                                        CompletableFuture.completedFuture(unresolvedLock());
                            });
        });
    }

    public static <R> Attempt.Failed<R> unresolvedLock() {
        return new Attempt.Failed<>(
                RequestFailure.of(
                        ErrorCode.UNAVAILABLE,
                        "a transaction has locked the requested item, and its outcome is not"
                                + " known yet"),
                false);
    }

    public void settleWith(LockSettler settler) {
        lockSettler = settler;
    }

    /// Lists the locks of all nodes that respond. The next sweep retries the others.
    public CompletableFuture<List<ListLocksResponse>> locksOlderThan(
            Duration age, Deadline deadline) {
        ListLocksRequest request =
                ListLocksRequest.newBuilder().setOlderThanMs(age.toMillis()).build();
        List<CompletableFuture<List<ListLocksResponse>>> requested = new ArrayList<>();
        for (NodeConnection node : nodes.connections()) {
            requested.add(
                    node.send(StorageGrpc.getListLocksMethod(), request, deadline)
                            .thenApply(result ->
                                    result
                                                    instanceof
                                                    CallResult.Responded<ListLocksResponse>
                                                            responded
                                            ? List.of(responded.reply())
                                            : List.of()));
        }
        return CompletableFuture.allOf(requested.toArray(CompletableFuture[]::new))
                .thenApply(all -> requested.stream().flatMap(one -> one.join().stream()).toList());
    }

    /// A means of sending a request to a node.
    private interface Transport<Q, R> {
        CompletableFuture<CallResult<R>> send(NodeConnection node, Q request, Deadline deadline);
    }

    /// @param toLeader only the leader can serve the request
    private record Outgoing<Q, R>(
            Transport<Q, R> transport,
            Q request,
            boolean write,
            boolean toLeader,
            Function<R, StorageError> error) {}

    private static <Q, R> Outgoing<Q, R> leaderRead(
            MethodDescriptor<Q, R> method, Q request, Function<R, StorageError> error) {
        return new Outgoing<>(unary(method), request, false, true, error);
    }

    /// Sends the request in a call of its own.
    private static <Q, R> Transport<Q, R> unary(MethodDescriptor<Q, R> method) {
        return (node, request, deadline) -> node.send(method, request, deadline);
    }

    private <Q extends MessageLite, R extends MessageLite> Transport<Q, R> pipelined(
            Pipeline.Method<Q, R> method, int failures) {
        return isBatched(failures)
                ? (node, request, deadline) -> node.pipeline(method, request, deadline)
                : unary(method.unary());
    }

    private static <Q, R> Transport<Q, R> longPoll(MethodDescriptor<Q, R> method) {
        return (node, request, deadline) -> node.await(method, request, deadline);
    }

    private <Q, R> CompletableFuture<Attempt<R>> call(
            Partition partition,
            Optional<NodeConnection> target,
            Outgoing<Q, R> sent,
            Deadline deadline) {
        return call(partition, target, sent, deadline, false);
    }

    /// Begins a call whose requests can time out before it does. The node is then treated as if the
    /// whole call had timed out, so that their retries avoid it if it is unresponsive.
    private <Q, R> Call<R> shareable(
            Partition partition,
            Optional<NodeConnection> target,
            Outgoing<Q, R> sent,
            Deadline deadline) {
        long start = nanoTime.getAsLong();
        return new Call<>(
                call(partition, target, sent, deadline),
                () -> {
                    NodeConnection node = target.orElseThrow();
                    return observed(partition, node, sent, node.<R>timedOut(start));
                });
    }

    /// @param waits the call is a long poll, so its latency is not recorded
    private <Q, R> CompletableFuture<Attempt<R>> call(
            Partition partition,
            Optional<NodeConnection> target,
            Outgoing<Q, R> sent,
            Deadline deadline,
            boolean waits) {
        if (target.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Attempt.Failed<>(
                            RequestFailure.of(
                                    ErrorCode.UNAVAILABLE,
                                    "no replica of partition " + partition.id() + " is known"),
                            false));
        }
        NodeConnection node = target.get();
        long start = nanoTime.getAsLong();
        return sent.transport()
                .send(node, sent.request(), deadline)
                .thenApply(result -> {
                    if (!waits) {
                        long nanos = nanoTime.getAsLong() - start;
                        events.attempted(
                                node.node().id(),
                                sent.write() ? "write" : "read",
                                nanos,
                                result instanceof CallResult.Responded<R>);
                        events.called(node.node().id(), partition.id(), sent.request(), nanos);
                        if (result instanceof CallResult.Responded<R> responded) {
                            slowCommits.observe(
                                    partition.id(), sent.request(), responded.reply(), nanos);
                        }
                    }
                    return observed(partition, node, sent, result);
                });
    }

    private <R> Attempt<R> observed(
            Partition partition, NodeConnection node, Outgoing<?, R> sent, CallResult<R> result) {
        Attempt<R> attempt = toAttempt(partition, node, sent, result);
        if (node.isLocal() && !sent.toLeader()) {
            observeLocal(partition.id(), node.node().id(), attempt);
        }
        return attempt;
    }

    /// Avoids the local replica while it is stale or fails eventual reads. Otherwise a retry would
    /// choose it again, although its disk may hang.
    private void observeLocal(PartitionId partition, NodeId node, Attempt<?> attempt) {
        switch (attempt) {
            case Attempt.Responded<?> responded -> {
                if (responded.reply() instanceof ReadResponse read) {
                    laggingReplicas.onLocalRead(partition, node, read.getStalenessMs());
                }
            }
            case Attempt.Failed<?> failed -> {
                if (RetryRules.mayRetryRead(failed.failure())) {
                    laggingReplicas.add(partition, node);
                }
            }
        }
    }

    private <R> Attempt<R> toAttempt(
            Partition partition,
            NodeConnection connection,
            Outgoing<?, R> sent,
            CallResult<R> result) {
        NodeId node = connection.node().id();
        return switch (result) {
            case CallResult.Responded<R> responded -> {
                StorageError error = sent.error().apply(responded.reply());
                if (error.getCode() != 0) {
                    yield rejected(partition, node, sent.toLeader(), error);
                }
                if (sent.toLeader()) {
                    cache.learnLeader(partition.id(), node);
                }
                if (sent.write()) {
                    recentWrites.add(partition.id(), sent.request());
                }
                if (responded.reply() instanceof WriteResponse written) {
                    writeMerger.onResponse(written);
                }
                yield new Attempt.Responded<>(responded.reply());
            }
            case CallResult.Failed<R> failed -> {
                Status.Code code = failed.status().getStatus().getCode();
                if (code == Status.Code.UNAVAILABLE
                        || (code == Status.Code.DEADLINE_EXCEEDED && connection.isAvoided())) {
                    cache.forgetLeader(partition.id(), node);
                }
                // Another replica may serve a read immediately.
                yield new Attempt.Failed<>(
                        RetryRules.failureOf(failed, sent.write()), !sent.toLeader());
            }
        };
    }

    private <R> Attempt<R> rejected(
            Partition partition, NodeId node, boolean toLeader, StorageError error) {
        RequestFailure failure = failure(error);
        boolean redirected =
                switch (failure.code()) {
                    case NOT_LEADER -> learnedLeader(partition, node, error.getLeaderHint());
                    case WRONG_PARTITION -> {
                        cache.forgetLeader(partition.id(), node);
                        laggingReplicas.add(partition.id(), node);
                        // A node that no longer has the replica sends no correction of the map. A
                        // request that needs no leader can still try another replica.
                        yield learnedPartitions(error) || isOutdated(partition) || !toLeader;
                    }
                    case NOT_CAUGHT_UP -> {
                        laggingReplicas.add(partition.id(), node);
                        yield true;
                    }
                    default -> false;
                };
        if (redirected) {
            events.redirected(failure.code());
        }
        return new Attempt.Failed<>(failure, redirected);
    }

    /// Learns the leader from a hint. A hint at an unresponsive node is not followed.
    private boolean learnedLeader(Partition partition, NodeId requested, String hint) {
        cache.forgetLeader(partition.id(), requested);
        if (hint.isEmpty() || hint.equals(requested.value())) {
            return false;
        }
        NodeId named = new NodeId(hint);
        Optional<NodeConnection> connection = nodes.connection(cache.map(), named);
        if (connection.isEmpty() || connection.get().isAvoided()) {
            return false;
        }
        cache.learnLeader(partition.id(), named);
        return true;
    }

    private boolean learnedPartitions(StorageError error) {
        List<Partition> owners =
                error.getPartitionsList().stream().map(ClusterCodec::fromWire).toList();
        return !owners.isEmpty() && cache.correct(owners);
    }

    /// Whether the map has changed for this partition, possibly through another request.
    private boolean isOutdated(Partition sent) {
        return cache.map()
                .at(sent.range().start())
                .filter(now -> now.id().equals(sent.id()) && now.epoch().equals(sent.epoch()))
                .isEmpty();
    }

    public RequestFailure failure(StorageError error) {
        if (error.hasThrottling()) {
            return Throttles.failure(error, cache.map());
        }
        ErrorCode code = ErrorCode.of(error.getCode());
        return new RequestFailure(
                        code,
                        error.getMessage(),
                        Optional.empty(),
                        Duration.ofMillis(error.getRetryAfterMs()))
                .withCause(FailureCause.ofWire(error.getCause(), code, error.getMessage()));
    }
}
