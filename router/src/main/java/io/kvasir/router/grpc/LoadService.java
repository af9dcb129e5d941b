package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.Deadline;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.LoadSample;
import io.kvasir.proto.internal.v1.LoadSamples;
import io.kvasir.proto.internal.v1.RouterLinkGrpc;
import io.kvasir.proto.internal.v1.RouterLoadGrpc;
import io.kvasir.proto.internal.v1.SampleLoadRequest;
import io.kvasir.proto.v1.DescribeLoadRequest;
import io.kvasir.proto.v1.LoadGrpc;
import io.kvasir.proto.v1.LoadReport;
import io.kvasir.router.load.LoadMeter;
import io.kvasir.router.load.LoadQuery;
import io.kvasir.router.load.LoadTally;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// The `kvasir.v1.Load` service. The router that receives a query samples its own requests. At the
/// same time, a control plane has all other routers do so, and returns their samples. Without a
/// control plane, the report covers this router alone, and says so.
///
/// Nothing outlasts a call, so a watcher that disappears leaves nothing to clean up.
public final class LoadService implements BindableService {
    /// The time for the other routers' samples to arrive.
    private static final Duration COLLECTION_MAX = Duration.ofMillis(1500);

    /// Names need not be unique.
    private final long identity = ThreadLocalRandom.current().nextLong();

    private final String name;
    private final LoadMeter meter;
    private final RoutingCore core;
    private final CallDispatcher dispatcher;

    public LoadService(String name, LoadMeter meter, RoutingCore core, CallDispatcher dispatcher) {
        this.name = name;
        this.meter = meter;
        this.core = core;
        this.dispatcher = dispatcher;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LoadGrpc.getServiceDescriptor(), dispatcher)
                .blocking(LoadGrpc.getDescribeLoadMethod(), this::describe)
                .build();
    }

    /// It has no access control, so it must not be served on a port.
    public BindableService forOtherRouters() {
        return new RouterLoadGrpc.RouterLoadImplBase() {
            @Override
            public void sampleLoad(SampleLoadRequest request, StreamObserver<LoadSample> reply) {
                reply.onNext(
                        request.getOrigin() == identity
                                ? LoadSample.getDefaultInstance()
                                : DataPlane.await(sample(LoadQuery.of(request.getQuery())))
                                        .toSample(name, request.getEntriesMax()));
                reply.onCompleted();
            }
        };
    }

    private LoadReport describe(DescribeLoadRequest request, Caller caller) {
        LoadQuery query = LoadQuery.of(request);
        requireTarget(query, caller);
        long neededMs = query.duration().plus(COLLECTION_MAX).toMillis();
        if (caller.deadline().timeRemaining(TimeUnit.MILLISECONDS) < neededMs) {
            throw new InvalidArgumentException(
                    "duration_ms is %d; the call's timeout must be at least 2 seconds longer"
                            .formatted(query.duration().toMillis()));
        }
        CompletableFuture<LoadTally> own = sample(query);
        LoadSamples others = DataPlane.await(sampleOthers(query, neededMs));
        LoadTally all = DataPlane.await(own);
        LoadReport.Builder report =
                LoadReport.newBuilder().addRouters(name).addAllGaps(others.getGapsList());
        for (LoadSample sample : others.getSamplesList()) {
            if (!sample.getRouter().isEmpty()) {
                all.add(sample);
                report.addRouters(sample.getRouter());
            }
        }
        return report.setDurationMs(query.request().getDurationMs())
                .addAllBy(query.request().getByList())
                .setTable(request.getTable())
                .setTotal(all.total())
                .addAllRows(all.rows(query.request().getLimit()))
                .build();
    }

    /// A misspelled name would otherwise look like an idle table.
    private void requireTarget(LoadQuery query, Caller caller) {
        String index = query.request().getIndex();
        if (!query.request().getTable().isEmpty()) {
            TableName named = new TableName(query.request().getTable());
            Table table = DataPlane.await(core.tables().serving(named, caller));
            if (!index.isEmpty() && table.index(index).isEmpty()) {
                throw new InvalidArgumentException(
                        "table %s has no index '%s'".formatted(named.value(), index));
            }
        }
    }

    private CompletableFuture<LoadTally> sample(LoadQuery query) {
        LoadMeter.Watch watch = meter.watch(query);
        return CompletableFuture.supplyAsync(
                watch::end,
                CompletableFuture.delayedExecutor(
                        query.duration().toMillis(),
                        TimeUnit.MILLISECONDS,
                        Thread::startVirtualThread));
    }

    /// Sent as a write, whose attempt may last until the deadline.
    private CompletableFuture<LoadSamples> sampleOthers(LoadQuery query, long timeoutMs) {
        var request =
                SampleLoadRequest.newBuilder()
                        .setQuery(query.request())
                        .setOrigin(identity)
                        .build();
        return core.controlPlane()
                .call(
                        RouterLinkGrpc.getSampleRoutersMethod(),
                        request,
                        true,
                        Deadline.after(timeoutMs, TimeUnit.MILLISECONDS))
                .exceptionally(thrown ->
                        LoadSamples.newBuilder()
                                .addGaps(
                                        "all other routers, because the control plane failed: "
                                                + Errors.of(Errors.cause(thrown)).message())
                                .build());
    }
}
