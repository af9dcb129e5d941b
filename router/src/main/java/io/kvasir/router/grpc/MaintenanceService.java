package io.kvasir.router.grpc;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ChangeControlPlaneRequest;
import io.kvasir.proto.v1.ChangeControlPlaneResponse;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.DescribeZonesRequest;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.FinalizeUpgradeRequest;
import io.kvasir.proto.v1.FinalizeUpgradeResponse;
import io.kvasir.proto.v1.GetDiagnosticsRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RaiseReplicationFactorRequest;
import io.kvasir.proto.v1.RaiseReplicationFactorResponse;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.proto.v1.RecoverPartitionsResponse;
import io.kvasir.proto.v1.ScrubPartitionsRequest;
import io.kvasir.proto.v1.ScrubPartitionsResponse;
import io.kvasir.proto.v1.SetLeaderZoneRequest;
import io.kvasir.proto.v1.Zones;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.control.AdminMethods;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.runtime.diagnostics.InspectionService;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The kvasir.v1.Maintenance service. It forwards calls to the control plane, and adds what only a
/// router knows.
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    /// Longer than an election of the control plane.
    private static final long CONTROL_PLANE_MILLIS_MAX = 5_000;

    private final RoutingCore core;
    private final CallDispatcher dispatcher;
    private final InspectionService own;
    private final Executor threads;

    public MaintenanceService(
            RoutingCore core, CallDispatcher dispatcher, InspectionService own, Executor threads) {
        this.core = core;
        this.dispatcher = dispatcher;
        this.own = own;
        this.threads = threads;
    }

    @Override
    public void checkHealth(CheckHealthRequest request, StreamObserver<HealthReport> observer) {
        dispatcher.dispatch(
                "CheckHealth",
                observer,
                caller ->
                        CompletableFuture.supplyAsync(
                                () -> health(request, caller.deadline()), threads));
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
            HealthReport.Builder report =
                    PartitionProbes.report(core, e.failure().message(), deadline).toBuilder();
            core.map()
                    .nodes()
                    .forEach(node ->
                            report.addServersBuilder()
                                    .setRole("node")
                                    .setId(node.id().value())
                                    .setGrpcAddress(node.storageAddress()));
            return report.addServers(own.server()).build();
        }
    }

    @Override
    public void getDiagnostics(
            GetDiagnosticsRequest request, StreamObserver<Diagnostics> observer) {
        if (request.getRole().isEmpty()) {
            dispatcher.dispatch(
                    "GetDiagnostics",
                    observer,
                    _ -> CompletableFuture.supplyAsync(own::diagnostics, threads));
        } else {
            // As a write, so that the attempt may last until the deadline.
            pass(MaintenanceGrpc.getGetDiagnosticsMethod(), request, true, observer);
        }
    }

    @Override
    public void recoverCluster(
            RecoverClusterRequest request, StreamObserver<RecoverClusterResponse> observer) {
        ClusterMap map = core.map();
        RecoverClusterRequest withMap =
                request.hasMap() || !map.isComplete()
                        ? request
                        : request.toBuilder().setMap(map.toUpdate()).build();
        pass(MaintenanceGrpc.getRecoverClusterMethod(), withMap, observer);
    }

    @Override
    public void recoverPartitions(
            RecoverPartitionsRequest request, StreamObserver<RecoverPartitionsResponse> observer) {
        pass(MaintenanceGrpc.getRecoverPartitionsMethod(), request, observer);
    }

    @Override
    public void describeZones(DescribeZonesRequest request, StreamObserver<Zones> observer) {
        pass(MaintenanceGrpc.getDescribeZonesMethod(), request, observer);
    }

    @Override
    public void setLeaderZone(SetLeaderZoneRequest request, StreamObserver<Zones> observer) {
        pass(MaintenanceGrpc.getSetLeaderZoneMethod(), request, observer);
    }

    @Override
    public void scrubPartitions(
            ScrubPartitionsRequest request, StreamObserver<ScrubPartitionsResponse> observer) {
        pass(MaintenanceGrpc.getScrubPartitionsMethod(), request, observer);
    }

    @Override
    public void finalizeUpgrade(
            FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> observer) {
        pass(MaintenanceGrpc.getFinalizeUpgradeMethod(), request, observer);
    }

    @Override
    public void changeControlPlane(
            ChangeControlPlaneRequest request,
            StreamObserver<ChangeControlPlaneResponse> observer) {
        pass(MaintenanceGrpc.getChangeControlPlaneMethod(), request, observer);
    }

    @Override
    public void raiseReplicationFactor(
            RaiseReplicationFactorRequest request,
            StreamObserver<RaiseReplicationFactorResponse> observer) {
        pass(MaintenanceGrpc.getRaiseReplicationFactorMethod(), request, observer);
    }

    private <Q, R> void pass(MethodDescriptor<Q, R> method, Q request, StreamObserver<R> observer) {
        pass(method, request, AdminMethods.isWrite(method), observer);
    }

    private <Q, R> void pass(
            MethodDescriptor<Q, R> method, Q request, boolean write, StreamObserver<R> observer) {
        dispatcher.dispatch(
                Objects.requireNonNull(method.getBareMethodName()),
                observer,
                caller -> core.controlPlane().call(method, request, write, caller.deadline()));
    }
}
