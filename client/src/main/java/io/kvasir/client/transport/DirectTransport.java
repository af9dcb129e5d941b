package io.kvasir.client.transport;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.cache.ChangeLists;
import io.kvasir.partiql.StatementService;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListGroupsRequest;
import io.kvasir.proto.v1.SettleChangesRequest;
import io.kvasir.proto.v1.TakeChangesRequest;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.wire.DataBackend;
import io.kvasir.routing.wire.DataMethod;
import io.kvasir.routing.wire.DataMethods;
import io.kvasir.streams.ChangeStreams;
import io.kvasir.streams.group.GroupService;
import io.kvasir.streams.watch.TableWatches;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A transport that holds the partition map and calls storage nodes directly. Table and cluster
/// requests go to the source of the map.
public final class DirectTransport implements Transport {
    private final RoutingCore core;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final DataBackend backend;
    private final ChangeLists changeLists;
    private final TableWatches watches;
    private final GroupService groups;

    /// @param core closed when this transport is closed
    public DirectTransport(RoutingCore core) {
        this.core = core;
        this.backend =
                new DataBackend(
                        core.data(),
                        new StatementService(core.data(), core.tables()::serving, threads));
        this.changeLists = new ChangeLists(core);
        ChangeStreams streams = ChangeStreams.of(core);
        this.watches = new TableWatches(streams, core.tables());
        this.groups = new GroupService(core, streams, threads);
    }

    @Override
    public <Q, R> CompletableFuture<CallResult<R>> send(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        CompletableFuture<?> reply;
        try {
            reply = start(method, request, deadline);
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return reply.handle((value, thrown) -> thrown == null ? responded(value) : failed(thrown));
    }

    @Override
    public ChangeFeed watch(WatchRequest request) {
        return new DirectFeed(watches, request);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        core.close();
    }

    private static Caller caller(MethodDescriptor<?, ?> method, Deadline deadline) {
        return Caller.anonymous(String.valueOf(method.getBareMethodName()), deadline);
    }

    private <Q> CompletableFuture<?> start(
            MethodDescriptor<Q, ?> method, Q request, Deadline deadline) {
        DataMethod<Q, ?, ?> data = DataMethods.of(method);
        if (data != null) {
            return data.handler().handle(backend, request, Caller.anonymous(data.name(), deadline));
        }
        return switch (request) {
            case ListChangedRequest poll -> changeLists.list(poll, deadline);
            case TakeChangesRequest take -> groups.take(take, caller(method, deadline));
            case SettleChangesRequest settle -> groups.settle(settle, caller(method, deadline));
            case ListGroupsRequest list -> groups.list(list, caller(method, deadline));
            default -> core.catalog().call(method, request, deadline);
        };
    }

    @SuppressWarnings("unchecked") // `start` returns the response type of the method.
    private static <R> CallResult<R> responded(Object value) {
        return new CallResult.Responded<>((R) value);
    }

    private static <R> CallResult<R> failed(Throwable thrown) {
        Throwable cause = Errors.cause(thrown);
        return new CallResult.Failed<>(Errors.toStatus(Errors.of(cause)), true);
    }
}
