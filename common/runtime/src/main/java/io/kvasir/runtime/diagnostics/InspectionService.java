package io.kvasir.runtime.diagnostics;

import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.InspectRequest;
import io.kvasir.proto.internal.v1.InspectionGrpc;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.ServerInfo;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/// The kvasir.internal.v1.Inspection service, which describes one server.
public final class InspectionService extends InspectionGrpc.InspectionImplBase {
    private final PrometheusMeterRegistry meters;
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
}
