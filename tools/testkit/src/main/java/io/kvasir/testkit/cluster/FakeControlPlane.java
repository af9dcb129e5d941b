package io.kvasir.testkit.cluster;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.Errors;
import io.kvasir.proto.LeaderTrailer;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DeleteTableRequest;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.TableResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.WatchMapRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A fake control plane on a real port. It streams the map it is given, and creates, describes and
/// deletes tables without adding them to that map.
public final class FakeControlPlane implements AutoCloseable {
    private final Server server;
    private final List<StreamObserver<MapUpdate>> watches = new CopyOnWriteArrayList<>();
    private final Map<String, Table> tables = new ConcurrentHashMap<>();
    private final AtomicInteger describes = new AtomicInteger();
    private final AtomicInteger watched = new AtomicInteger();
    private volatile @Nullable String leaderElsewhere;
    private final AtomicReference<@Nullable ErrorCode> rejection = new AtomicReference<>();
    private volatile MapUpdate current;

    public FakeControlPlane(MapUpdate first) {
        this.current = first;
        first.getTablesList().forEach(table -> put(ClusterCodec.fromWire(table)));
        try {
            this.server =
                    NettyServerBuilder.forAddress(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                            .addService(new Watching())
                            .addService(new Tables())
                            .build()
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String address() {
        return "127.0.0.1:" + server.getPort();
    }

    /// Adds a table that can be described, in addition to those in the initial map.
    public void put(Table table) {
        tables.put(table.name().value(), table);
    }

    /// Makes this server a follower that redirects to `leader`.
    public void follow(FakeControlPlane leader) {
        leaderElsewhere = leader.address();
    }

    /// Fails the next `describeTable` request with `code`.
    public void rejectOnce(ErrorCode code) {
        rejection.set(code);
    }

    /// Returns the number of requests to describe a table.
    public int describes() {
        return describes.get();
    }

    /// Returns the number of map streams opened.
    public int watches() {
        return watched.get();
    }

    public void send(MapUpdate update) {
        synchronized (watches) {
            current = update;
            watches.forEach(watch -> watch.onNext(update));
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Watching extends ClusterGrpc.ClusterImplBase {
        @Override
        public void describeCluster(
                DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> observer) {
            observer.onNext(
                    DescribeClusterResponse.newBuilder()
                            .setBuildLevel(Level.OF_BUILD.value())
                            .addAllPartitions(
                                    current.getPartitionsList().stream()
                                            .map(each ->
                                                    PartitionStatus.newBuilder()
                                                            .setPartition(each)
                                                            .build())
                                            .toList())
                            .build());
            observer.onCompleted();
        }

        @Override
        public void watchMap(WatchMapRequest request, StreamObserver<MapUpdate> observer) {
            watched.incrementAndGet();
            ((ServerCallStreamObserver<MapUpdate>) observer)
                    .setOnCancelHandler(() -> watches.remove(observer));
            // Without the lock, the observer could miss an update sent between these two steps.
            synchronized (watches) {
                observer.onNext(current);
                watches.add(observer);
            }
        }
    }

    private final class Tables extends TablesGrpc.TablesImplBase {
        @Override
        public void createTable(
                CreateTableRequest request, StreamObserver<TableResponse> observer) {
            Table table =
                    new Table(
                            new TableName(request.getTable()),
                            request.getTable(),
                            KeyspaceId.ofCounter(tables.size() + 1),
                            ClusterCodec.fromWire(request.getKeySchema()),
                            Table.State.ACTIVE,
                            Instant.EPOCH);
            put(table);
            respond(table, observer);
        }

        @Override
        public void deleteTable(
                DeleteTableRequest request, StreamObserver<TableResponse> observer) {
            respond(tables.remove(request.getTable()), observer);
        }

        @Override
        public void describeTable(
                DescribeTableRequest request, StreamObserver<TableResponse> observer) {
            describes.incrementAndGet();
            @Nullable ErrorCode rejected = rejection.getAndSet(null);
            if (rejected != null) {
                observer.onError(Errors.toStatus(RequestFailure.of(rejected, "not now")));
                return;
            }
            @Nullable String elsewhere = leaderElsewhere;
            if (elsewhere != null) {
                Metadata trailers = new Metadata();
                trailers.put(LeaderTrailer.KEY, elsewhere);
                observer.onError(Status.FAILED_PRECONDITION.asRuntimeException(trailers));
                return;
            }
            respond(tables.get(request.getTable()), observer);
        }

        private static void respond(@Nullable Table table, StreamObserver<TableResponse> observer) {
            if (table == null) {
                observer.onError(
                        Errors.toStatus(
                                RequestFailure.of(ErrorCode.TABLE_NOT_FOUND, "no such table")));
                return;
            }
            observer.onNext(
                    TableResponse.newBuilder().setTable(ClusterCodec.toWire(table)).build());
            observer.onCompleted();
        }
    }
}
