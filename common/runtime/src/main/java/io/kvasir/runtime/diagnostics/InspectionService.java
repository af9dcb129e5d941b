package io.kvasir.runtime.diagnostics;

import io.grpc.stub.StreamObserver;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.GetBuildResponse;
import io.kvasir.proto.internal.v1.InspectRequest;
import io.kvasir.proto.internal.v1.InspectionGrpc;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.ServerInfo;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// The kvasir.internal.v1.Inspection service, which describes one server.
public final class InspectionService extends InspectionGrpc.InspectionImplBase {
    private final PrometheusMeterRegistry meters;
    private final List<Consumer<SelfCheck.Builder>> checks = new CopyOnWriteArrayList<>();
    private volatile ServerInfo server;

    public InspectionService(String role, String id, PrometheusMeterRegistry meters) {
        this.meters = meters;
        this.server =
                ServerInfo.newBuilder()
                        .setRole(role)
                        .setId(id)
                        .setVersion(ProcessRecord.VERSION)
                        .setAlive(true)
                        .build();
    }

    /// Adds the addresses, once their ports are bound.
    public synchronized void listensOn(String host, int grpcPort, int adminPort) {
        server =
                server.toBuilder()
                        .setGrpcAddress(host + ":" + grpcPort)
                        .setAdminAddress(host + ":" + adminPort)
                        .build();
    }

    public ServerInfo server() {
        return server;
    }

    /// Adds a part of the self-check. It runs for every report, and must not block.
    public void addCheck(Consumer<SelfCheck.Builder> check) {
        checks.add(check);
    }

    /// Adds a setting that should be equal on all servers of this role. It must hold no secret.
    public InspectionService share(String key, Object value) {
        String text = value.toString();
        addCheck(check -> check.putSettings(key, text));
        return this;
    }

    public SelfCheck selfCheck() {
        SelfCheck.Builder result = SelfCheck.newBuilder();
        checks.forEach(check -> check.accept(result));
        return result.build();
    }

    public Diagnostics diagnostics() {
        return Diagnostics.newBuilder()
                .setServer(server)
                .setSettings(ProcessRecord.settings(server.getRole(), server.getId()))
                .setMetrics(meters.scrape())
                .setLog(ProcessRecord.log())
                .build();
    }

    @Override
    public void inspect(InspectRequest request, StreamObserver<Diagnostics> reply) {
        reply.onNext(diagnostics());
        reply.onCompleted();
    }

    @Override
    public void getBuild(InspectRequest request, StreamObserver<GetBuildResponse> reply) {
        reply.onNext(GetBuildResponse.newBuilder().setLevel(Level.OF_BUILD.value()).build());
        reply.onCompleted();
    }
}
