package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.LeaderTrailer;
import io.kvasir.proto.internal.v1.ControlPeersGrpc;
import io.kvasir.proto.internal.v1.IdentifyRequest;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.FinalizeUpgradeRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.rpc.RpcServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster at the previous level. Its third control plane never leads, and is behind a proxy that
/// reports another build and a hold, so the leader never has the setting itself.
@Timeout(180)
class LevelHoldIT {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int OLD = Level.OF_BUILD.value() - 1;
    private static final int NEW = Level.OF_BUILD.value();

    @TempDir Path directory;

    private final Closing open = new Closing();
    private final List<Peer> peers = ControlPlaneConfigs.peers(3);
    private final List<ControlPlane> members = new ArrayList<>();
    private final ControlPlaneCalls calls =
            open.add(
                    new ControlPlaneCalls(
                            List.of(peers.get(0).grpcAddress(), peers.get(1).grpcAddress())));
    private volatile Reported third = new Reported(OLD, false);

    private record Reported(int level, boolean holds) {}

    @AfterEach
    void close() {
        open.close();
    }

    @Test
    void oneHolderKeepsTheLevelUntilTwoOperatorsFinalize() throws Exception {
        startAndHold();
        assertThat(
                        call(
                                        MaintenanceGrpc.getCheckHealthMethod(),
                                        CheckHealthRequest.getDefaultInstance())
                                .getProblemsList())
                .anySatisfy(problem -> {
                    assertThat(problem.getCode()).isEqualTo("level-held");
                    assertThat(problem.getReason()).contains("cp3");
                    assertThat(problem.getVerdict()).isEqualTo(HealthReport.Verdict.HEALTHY);
                });

        CompletableFuture<Integer> other = CompletableFuture.supplyAsync(this::finalizeUpgrade);

        assertThat(List.of(finalizeUpgrade(), other.get())).containsOnly(NEW);
        assertThat(describe().getLevel()).isEqualTo(NEW);
        assertThat(describe().getLevelWaitsForList()).isEmpty();
    }

    @Test
    @Tag("soak")
    void aNewLeaderKeepsTheHoldAndRejectsFinalizingDuringARollback() throws Exception {
        startAndHold();
        int leader = members.getFirst().isLeading() ? 0 : 1;
        members.get(leader).close();
        start(peers.get(leader));
        awaitHeld();

        third = new Reported(OLD, false);

        assertThatThrownBy(this::finalizeUpgrade).hasMessageContaining("cp3 runs a build of level");
        assertThat(describe().getLevel()).isEqualTo(OLD);
    }

    private void startAndHold() throws Exception {
        int port = ControlPlaneConfigs.of(directory, peers.get(2), peers, Map.of()).grpcPort();
        Map<String, String> hidden =
                Map.of(
                        "grpc-port", "0",
                        "election-timeout-min", "10m",
                        "election-timeout-max", "20m");
        ControlPlane real =
                open.add(
                        ControlPlane.start(
                                ControlPlaneConfigs.of(directory, peers.get(2), peers, hidden)));
        ManagedChannel channel =
                Grpc.newChannelBuilder(real.grpcAddress(), InsecureChannelCredentials.create())
                        .build();
        open.add(channel::shutdownNow);
        open.add(
                RpcServer.start(
                        "127.0.0.1",
                        port,
                        List.of(
                                new Third(channel),
                                follower(
                                        ClusterGrpc.bindService(new ClusterGrpc.AsyncService() {})),
                                follower(
                                        MaintenanceGrpc.bindService(
                                                new MaintenanceGrpc.AsyncService() {}))),
                        List.of()));
        start(peers.get(0));
        start(peers.get(1));
        await().atMost(WAIT).until(() -> describe().getLevel() == OLD);
        assertThatThrownBy(this::finalizeUpgrade).hasMessageContaining("cp3 runs a build of level");
        third = new Reported(NEW, true);
        awaitHeld();
    }

    /// Callers learn the proxy's address with the voters, so it must send them on.
    private static BindableService follower(ServerServiceDefinition service) {
        ServerInterceptor redirect =
                new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        Metadata trailers = new Metadata();
                        trailers.put(LeaderTrailer.KEY, "");
                        call.close(Status.FAILED_PRECONDITION, trailers);
                        return new ServerCall.Listener<>() {};
                    }
                };
        return () -> ServerInterceptors.intercept(service, redirect);
    }

    private void awaitHeld() {
        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThat(describe().getLevelWaitsForList())
                                .singleElement()
                                .asString()
                                .contains("held"));
        assertThat(describe().getLevel()).isEqualTo(OLD);
    }

    private void start(Peer peer) throws Exception {
        members.add(
                open.add(
                        ControlPlane.start(
                                ControlPlaneConfigs.of(directory, peer, peers, Map.of()))));
    }

    private int finalizeUpgrade() {
        return call(
                        MaintenanceGrpc.getFinalizeUpgradeMethod(),
                        FinalizeUpgradeRequest.getDefaultInstance())
                .getLevel();
    }

    private DescribeClusterResponse describe() {
        return call(
                ClusterGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.getDefaultInstance());
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return calls.repeat(method, request, WAIT);
    }

    private final class Third extends ControlPeersGrpc.ControlPeersImplBase {
        private final ManagedChannel real;

        Third(ManagedChannel real) {
            this.real = real;
        }

        @Override
        public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> reply) {
            Reported reported = third;
            reply.onNext(
                    ControlPeersGrpc.newBlockingStub(real).identify(request).toBuilder()
                            .setLevel(reported.level())
                            .setHoldsLevel(reported.holds())
                            .build());
            reply.onCompleted();
        }
    }
}
