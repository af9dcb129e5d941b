package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.HealthAdvice;
import io.kvasir.proto.internal.v1.ConsoleHealthGrpc;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.GetDiagnosticsRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.runtime.diagnostics.InspectionService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The kvasir.v1.Maintenance service. It forwards calls to the control plane, and adds what only a
/// router knows.
public final class MaintenanceProxy implements BindableService {
    /// Longer than an election of the control plane.
    private static final long CONTROL_PLANE_MILLIS_MAX = 5_000;

    private static final long CONSOLE_SECONDS_MAX = 20;

    private final RoutingCore core;
    private final CallDispatcher dispatcher;
    private final InspectionService own;
    private final Deployment deployment;
    private final Executor threads;

    public MaintenanceProxy(
            RoutingCore core,
            CallDispatcher dispatcher,
            InspectionService own,
            Deployment deployment,
            Executor threads) {
        this.core = core;
        this.dispatcher = dispatcher;
        this.own = own;
        this.deployment = deployment;
        this.threads = threads;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(MaintenanceGrpc.getServiceDescriptor(), dispatcher)
                .async(MaintenanceGrpc.getCheckHealthMethod(), this::checkHealth)
                .async(MaintenanceGrpc.getGetDiagnosticsMethod(), this::getDiagnostics)
                .async(MaintenanceGrpc.getRecoverClusterMethod(), this::recoverCluster)
                .forwarded(MaintenanceGrpc.getRecoverPartitionsMethod(), core)
                .forwarded(MaintenanceGrpc.getDescribeZonesMethod(), core)
                .forwarded(MaintenanceGrpc.getSetLeaderZoneMethod(), core)
                .forwarded(MaintenanceGrpc.getScrubPartitionsMethod(), core)
                .forwarded(MaintenanceGrpc.getFinalizeUpgradeMethod(), core)
                .forwarded(MaintenanceGrpc.getChangeControlPlaneMethod(), core)
                .forwarded(MaintenanceGrpc.getRaiseReplicationFactorMethod(), core)
                .build();
    }

    /// The health check for a console whose control plane reaches no leader. It has no access
    /// control, so it must not be served on a port.
    public BindableService forConsole() {
        return new ConsoleHealthGrpc.ConsoleHealthImplBase() {
            @Override
            public void checkHealth(
                    CheckHealthRequest request, StreamObserver<HealthReport> reply) {
                reply.onNext(
                        fittedHealth(
                                request, Deadline.after(CONSOLE_SECONDS_MAX, TimeUnit.SECONDS)));
                reply.onCompleted();
            }
        };
    }

    private CompletableFuture<HealthReport> checkHealth(CheckHealthRequest request, Caller caller) {
        return CompletableFuture.supplyAsync(
                () -> fittedHealth(request, caller.deadline()), threads);
    }

    private HealthReport fittedHealth(CheckHealthRequest request, Deadline deadline) {
        return HealthAdvice.fitted(health(request, deadline), deployment);
    }

    private HealthReport health(CheckHealthRequest request, Deadline deadline) {
        long millis =
                Math.min(
                        CONTROL_PLANE_MILLIS_MAX,
                        deadline.timeRemaining(TimeUnit.MILLISECONDS) / 2);
        try {
            return DataPlane.await(
                    core.controlPlane()
                            .call(
                                    MaintenanceGrpc.getCheckHealthMethod(),
                                    request,
                                    false,
                                    Deadline.after(millis, TimeUnit.MILLISECONDS)));
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.UNAVAILABLE && e.code() != ErrorCode.DEADLINE_EXCEEDED) {
                throw e;
            }
            return PartitionProbes.report(core, e.failure().message(), deadline).toBuilder()
                    .addServers(own.server())
                    .build();
        }
    }

    private CompletableFuture<Diagnostics> getDiagnostics(
            GetDiagnosticsRequest request, Caller caller) {
        if (request.getRole().isEmpty()) {
            return CompletableFuture.supplyAsync(own::diagnostics, threads);
        }
        // Forwarded as a write, although it changes nothing. An attempt at a write may last until
        // the caller's deadline, and collecting diagnostics can be slow.
        return write(MaintenanceGrpc.getGetDiagnosticsMethod(), request, caller);
    }

    private CompletableFuture<RecoverClusterResponse> recoverCluster(
            RecoverClusterRequest request, Caller caller) {
        ClusterMap map = core.map();
        RecoverClusterRequest withMap =
                request.hasMap() || !map.isComplete()
                        ? request
                        : request.toBuilder().setMap(map.toUpdate()).build();
        return write(MaintenanceGrpc.getRecoverClusterMethod(), withMap, caller);
    }

    private <Q, R> CompletableFuture<R> write(
            MethodDescriptor<Q, R> method, Q request, Caller caller) {
        return core.controlPlane().call(method, request, true, caller.deadline());
    }
}
