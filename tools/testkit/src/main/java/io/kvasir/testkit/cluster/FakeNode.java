package io.kvasir.testkit.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.Bytes;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ListShardsRequest;
import io.kvasir.proto.internal.v1.ListShardsResponse;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.PipelineResponses;
import io.kvasir.proto.internal.v1.PointedItem;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadChangesRequest;
import io.kvasir.proto.internal.v1.ReadChangesResponse;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.proto.v1.Consistency;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A fake storage node on a real port. It serves the cluster's items according to the protocol and
/// supports fault injection. It does not evaluate expressions.
public final class FakeNode implements AutoCloseable {
    private static final WriteResult DELETED =
            WriteResult.newBuilder()
                    .setError(
                            StorageError.newBuilder()
                                    .setCode(ErrorCode.TABLE_NOT_FOUND.number())
                                    .setMessage("the table was deleted"))
                    .build();

    private final FakeCluster cluster;
    private final NodeId id;
    private final List<WriteRequest> writes = new CopyOnWriteArrayList<>();
    private final List<ReadRequest> reads = new CopyOnWriteArrayList<>();
    private final List<PassFeedRequest> barriers = new CopyOnWriteArrayList<>();
    private final List<PipelineRequests> pipelined = new CopyOnWriteArrayList<>();
    private final List<TransactRequest> steps = new CopyOnWriteArrayList<>();
    private final Server server;

    private volatile boolean lacksPipeline;
    private volatile Function<WriteRequest, @Nullable WriteResponse> onWrite = request -> null;
    private volatile Function<WriteRequest, @Nullable RuntimeException> afterWrite =
            request -> null;
    private final Set<Bytes> throttledOnce = ConcurrentHashMap.newKeySet();
    private volatile Function<ReadRequest, @Nullable ReadResponse> onRead = request -> null;
    private volatile Function<PassFeedRequest, @Nullable PassFeedResponse> onPassFeed =
            request -> null;

    FakeNode(FakeCluster cluster, NodeId id) {
        this.cluster = cluster;
        this.id = id;
        try {
            this.server =
                    NettyServerBuilder.forAddress(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                            .maxInboundMessageSize(64 << 20)
                            .addService(new Service())
                            .build()
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public NodeId id() {
        return id;
    }

    public Node node() {
        return new Node(
                id, new StorageId("s1"), "127.0.0.1:" + server.getPort(), "127.0.0.1:1", "");
    }

    public List<WriteRequest> writes() {
        return writes;
    }

    /// Returns the messages of pipelines. Their requests are also recorded with the unary ones.
    public List<PipelineRequests> pipelined() {
        return pipelined;
    }

    /// Makes the node reject pipelines as unimplemented, as nodes below level 8 do.
    public void lackPipeline() {
        lacksPipeline = true;
    }

    public List<ReadRequest> reads() {
        return reads;
    }

    /// Returns the read barrier requests received for global indexes.
    public List<PassFeedRequest> feedBarriers() {
        return barriers;
    }

    /// Returns the accepted transaction steps. They change no items.
    public List<TransactRequest> steps() {
        return steps;
    }

    /// Intercepts writes. An exception becomes a gRPC status; null resumes normal handling.
    public void onWrite(Function<WriteRequest, @Nullable WriteResponse> callback) {
        onWrite = callback;
    }

    /// Like `onWrite`, but runs after the write is applied, so only the response is lost.
    public void afterWrite(Function<WriteRequest, @Nullable RuntimeException> loss) {
        afterWrite = loss;
    }

    /// Intercepts reads. An exception becomes a gRPC status; null resumes normal handling.
    public void onRead(Function<ReadRequest, @Nullable ReadResponse> callback) {
        onRead = callback;
    }

    /// Throttles this key in the next read of keys that includes it.
    public void throttleOnce(Bytes key) {
        throttledOnce.add(key);
    }

    /// Intercepts the read barrier requests of strong global index reads. An exception becomes a
    /// gRPC status; null resumes normal handling.
    public void onPassFeed(Function<PassFeedRequest, @Nullable PassFeedResponse> callback) {
        onPassFeed = callback;
    }

    /// Stops abruptly, like `kill -9`: connections are reset and the port is closed.
    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Service extends StorageGrpc.StorageImplBase {
        @Override
        public void write(WriteRequest request, StreamObserver<WriteResponse> observer) {
            try {
                observer.onNext(respond(request));
                observer.onCompleted();
            } catch (RuntimeException e) {
                observer.onError(e);
            }
        }

        @Override
        public StreamObserver<PipelineRequests> pipeline(StreamObserver<PipelineResponses> caller) {
            return lacksPipeline
                    ? super.pipeline(caller)
                    : new FakePipeline(this, pipelined, caller);
        }

        private WriteResponse respond(WriteRequest request) {
            writes.add(request);
            @Nullable WriteResponse response = onWrite.apply(request);
            if (response == null) {
                response = written(request);
                @Nullable RuntimeException lost = afterWrite.apply(request);
                if (lost != null) {
                    throw lost;
                }
            }
            return response;
        }

        @Override
        public void transact(TransactRequest request, StreamObserver<TransactResponse> observer) {
            Optional<StorageError> rejection =
                    cluster.held(request.getPartition())
                            .map(owners -> rejection(owners, true))
                            .orElseGet(() -> Optional.of(wrongPartition(partition -> true)));
            observer.onNext(
                    rejection
                            .map(error -> TransactResponse.newBuilder().setError(error).build())
                            .orElseGet(() -> accepted(request)));
            observer.onCompleted();
        }

        @Override
        public void passFeed(PassFeedRequest request, StreamObserver<PassFeedResponse> observer) {
            barriers.add(request);
            try {
                @Nullable PassFeedResponse response = onPassFeed.apply(request);
                observer.onNext(response == null ? passed(request) : response);
                observer.onCompleted();
            } catch (RuntimeException e) {
                observer.onError(e);
            }
        }

        @Override
        public void listShards(
                ListShardsRequest request, StreamObserver<ListShardsResponse> observer) {
            Optional<Partition> owners = cluster.held(request.getPartition());
            Optional<StorageError> rejection =
                    owners.isEmpty()
                            ? Optional.of(wrongPartition(partition -> true))
                            : rejection(owners.get(), true);
            observer.onNext(
                    rejection
                            .map(error -> ListShardsResponse.newBuilder().setError(error).build())
                            .orElseGet(() -> cluster.stream().list(owners.get().range())));
            observer.onCompleted();
        }

        @Override
        public void readChanges(
                ReadChangesRequest request, StreamObserver<ReadChangesResponse> observer) {
            Optional<Partition> owners = cluster.held(request.getPartition());
            try {
                observer.onNext(
                        owners.isEmpty()
                                ? ReadChangesResponse.newBuilder()
                                        .setError(wrongPartition(partition -> true))
                                        .build()
                                : cluster.stream().read(id, owners.get().range(), request));
                observer.onCompleted();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                observer.onError(e);
            }
        }

        @Override
        public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
            reads.add(request);
            try {
                @Nullable ReadResponse response = onRead.apply(request);
                observer.onNext(response == null ? found(request) : response);
                observer.onCompleted();
            } catch (RuntimeException e) {
                observer.onError(e);
            }
        }
    }

    private TransactResponse accepted(TransactRequest step) {
        steps.add(step);
        TransactResponse.Builder reply = TransactResponse.newBuilder();
        if (step.hasInspect() && FakeLocks.isCommitted(step.getTransaction())) {
            reply.getRecordBuilder()
                    .setAttempt(step.getTransaction().getAttempt())
                    .setState(TransactRecord.State.COMMITTED);
        }
        step.getResolve()
                .getLocksList()
                .forEach(lock -> cluster.locks().resolve(ItemCodec.fromWire(lock.getKey())));
        if (!step.hasBegin() && !step.hasDecide()) {
            return reply.setAccepted(true).build();
        }
        TransactRecord.State decided =
                step.getDecide().getCommit()
                        ? TransactRecord.State.COMMITTED
                        : TransactRecord.State.ABORTED;
        reply.getRecordBuilder()
                .setAttempt(step.getTransaction().getAttempt())
                .setState(step.hasBegin() ? TransactRecord.State.PENDING : decided);
        return reply.build();
    }

    /// Passes the barrier immediately, because the fake indexes never lag.
    private PassFeedResponse passed(PassFeedRequest request) {
        Optional<Partition> owners = cluster.held(request.getPartition());
        Optional<StorageError> rejection =
                owners.isEmpty()
                        ? Optional.of(wrongPartition(request.getStart()))
                        : rejection(owners.get(), true);
        return rejection
                .map(error -> PassFeedResponse.newBuilder().setError(error))
                .orElseGet(() -> PassFeedResponse.newBuilder().setPassed(true))
                .build();
    }

    private WriteResponse written(WriteRequest request) {
        Optional<Partition> owners = cluster.held(request.getPartition());
        for (WriteOperation operation : request.getOperationsList()) {
            if (owners.isEmpty() || !holds(owners.get(), operation.getKey())) {
                return WriteResponse.newBuilder()
                        .setError(wrongPartition(operation.getKey()))
                        .build();
            }
        }
        Optional<StorageError> rejection = rejection(owners.get(), true);
        if (rejection.isPresent()) {
            return WriteResponse.newBuilder().setError(rejection.get()).build();
        }
        WriteResponse.Builder reply = WriteResponse.newBuilder().setLevel(Level.OF_BUILD.value());
        for (WriteOperation operation : request.getOperationsList()) {
            reply.addResults(
                    cluster.isDropped(operation.getKey()) ? DELETED : cluster.apply(operation));
        }
        return reply.setAppliedIndex(cluster.appliedIndex()).build();
    }

    private ReadResponse found(ReadRequest request) {
        Optional<Partition> owners = cluster.held(request.getPartition());
        if (owners.isEmpty()) {
            ByteString key =
                    request.hasKeys()
                            ? request.getKeys().getKeys(0)
                            : request.getRange().getStart();
            return ReadResponse.newBuilder().setError(wrongPartition(key)).build();
        }
        for (ByteString key : request.getKeys().getKeysList()) {
            if (!holds(owners.get(), key)) {
                return ReadResponse.newBuilder().setError(wrongPartition(key)).build();
            }
        }
        boolean strong = request.getConsistency() == Consistency.STRONG;
        Optional<StorageError> rejection = rejection(owners.get(), strong);
        if (rejection.isPresent()) {
            return ReadResponse.newBuilder().setError(rejection.get()).build();
        }
        ReadResponse.Builder reply = ReadResponse.newBuilder();
        if (request.hasKeys()) {
            request.getKeys().getKeysList().forEach(key -> readKey(key, strong, reply));
        } else {
            List<Lock> locks =
                    strong ? cluster.locks().on(owners.get().range()::contains) : List.of();
            readRange(owners.get().range(), request.getRange(), reply);
            locks.stream()
                    .filter(lock -> isOnPage(lock, request.getRange(), reply.getLastKey()))
                    .forEach(reply::addLocks);
        }
        return reply.setAppliedIndex(cluster.appliedIndex()).setStalenessMs(strong ? 0 : 7).build();
    }

    private void readKey(ByteString key, boolean strong, ReadResponse.Builder reply) {
        Bytes global = ItemCodec.fromWire(key);
        if (throttledOnce.remove(global)) {
            reply.addItemsBuilder().getThrottledBuilder().setCode(ErrorCode.THROTTLED.number());
        } else {
            reply.addAllLocks(strong ? cluster.locks().on(global::equals) : List.of())
                    .addItems(stored(key));
        }
    }

    /// A page of a local index has all locks of its range.
    private static boolean isOnPage(Lock lock, RangeRead read, ByteString lastKey) {
        Bytes key = ItemCodec.fromWire(lock.getKey());
        int order = key.compareTo(ItemCodec.fromWire(lastKey));
        return ClusterCodec.range(read.getStart(), read.getEnd()).contains(key)
                && (lastKey.isEmpty()
                        || read.hasLocalIndex()
                        || (read.getBackward() ? order >= 0 : order <= 0));
    }

    private StoredItem stored(ByteString key) {
        if (cluster.isDropped(key)) {
            return StoredItem.newBuilder().setTableDeleted(true).build();
        }
        @Nullable ByteString item = cluster.items().get(ItemCodec.fromWire(key));
        return item == null
                ? StoredItem.getDefaultInstance()
                : StoredItem.newBuilder()
                        .setFound(true)
                        .setItem(item)
                        .setSizeBytes(size(item))
                        .build();
    }

    static int size(ByteString item) {
        return (int) ItemSize.of(ItemCodec.fromBytes(item));
    }

    private void readRange(KeyRange owned, RangeRead read, ReadResponse.Builder reply) {
        KeyRange requested = ClusterCodec.range(read.getStart(), read.getEnd());
        KeyRange range = owned.intersection(requested);
        if (range == null) {
            return;
        }
        NavigableMap<Bytes, ByteString> part =
                read.hasLocalIndex()
                        ? within(
                                cluster.pointed(
                                        within(cluster.items(), range),
                                        read.getLocalIndex().getNumber()),
                                ClusterCodec.range(
                                        read.getLocalIndex().getStart(),
                                        read.getLocalIndex().getEnd()))
                        : within(cluster.items(), range);
        long bytes = 0;
        int scanned = 0;
        for (var entry : (read.getBackward() ? part.descendingMap() : part).entrySet()) {
            int size = size(entry.getValue());
            // An index entry counts as one byte.
            int whole =
                    read.getLocalIndex().getFetchesItems() ? CapacityUnits.fetchedBytes(size) : 0;
            size = whole == 0 ? size : whole + 1;
            reply.setItemBytes(reply.getItemBytes() + whole);
            bytes += size;
            scanned++;
            reply.addItems(
                    StoredItem.newBuilder()
                            .setFound(true)
                            .setItem(entry.getValue())
                            .setSizeBytes(size));
            if (read.getLocalIndex().getWithPointers()) {
                reply.addPointed(
                        PointedItem.newBuilder()
                                .setPointer(ItemCodec.toWire(entry.getKey()))
                                .setSizeBytes(size)
                                .setItemBytes(whole)
                                .setPassed(true));
            }
            if (scanned == read.getLimit() || bytes >= read.getBytesMax()) {
                reply.setLastKey(ItemCodec.toWire(entry.getKey()));
                break;
            }
        }
        reply.setScannedCount(scanned).setCount(scanned).setScannedBytes(bytes);
    }

    private static NavigableMap<Bytes, ByteString> within(
            NavigableMap<Bytes, ByteString> all, KeyRange range) {
        return range.end() == null
                ? all.tailMap(range.start(), true)
                : all.subMap(range.start(), true, range.end(), false);
    }

    private Optional<StorageError> rejection(Partition partition, boolean leaderOnly) {
        if (!partition.isHeldBy(id)) {
            return Optional.of(
                    StorageError.newBuilder()
                            .setCode(ErrorCode.WRONG_PARTITION.number())
                            .setMessage("not held here")
                            .addPartitions(ClusterCodec.toWire(partition))
                            .build());
        }
        @Nullable NodeId leader = cluster.leader(partition.id());
        if (leaderOnly && !id.equals(leader)) {
            return Optional.of(
                    StorageError.newBuilder()
                            .setCode(ErrorCode.NOT_LEADER.number())
                            .setMessage("not the leader")
                            .setLeaderHint(leader == null ? "" : leader.value())
                            .build());
        }
        return Optional.empty();
    }

    private StorageError wrongPartition(ByteString key) {
        return wrongPartition(partition -> holds(partition, key));
    }

    private StorageError wrongPartition(Predicate<Partition> reported) {
        List<Partition> known = new ArrayList<>(cluster.map().partitions());
        known.removeIf(partition -> !partition.isHeldBy(id) || !reported.test(partition));
        StorageError.Builder error =
                StorageError.newBuilder()
                        .setCode(ErrorCode.WRONG_PARTITION.number())
                        .setMessage("another epoch");
        known.forEach(partition -> error.addPartitions(ClusterCodec.toWire(partition)));
        return error.build();
    }

    private static boolean holds(Partition partition, ByteString key) {
        return partition.range().contains(ItemCodec.fromWire(key));
    }

    static WriteResult done(int oldSize, int newSize) {
        return WriteResult.newBuilder().setOldSizeBytes(oldSize).setNewSizeBytes(newSize).build();
    }
}
