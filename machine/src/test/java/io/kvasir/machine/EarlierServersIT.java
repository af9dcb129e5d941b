package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.InsecureChannelCredentials;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.app.StoredMembership;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.rpc.RpcServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EarlierServersIT {
    private static final Level LOW = new Level(Level.MINIMUM.value() - 1);

    private final Closing open = new Closing();
    private final String earlier = serve();
    private final String current = serve(inspection());

    @AfterEach
    void close() {
        open.close();
    }

    @Test
    void withoutALeaderTheOwnDirectoryDecides() {
        assertThatThrownBy(() -> start(LOW, List.of(current, earlier), current))
                .hasMessageContaining("still runs on " + earlier + ".");
        assertThatThrownBy(() -> start(LOW, List.of(current), earlier))
                .hasMessageContaining(earlier);
        assertThatCode(() -> start(LOW, List.of(current), current)).doesNotThrowAnyException();
        assertThatCode(() -> start(Level.MINIMUM, List.of(earlier), earlier))
                .doesNotThrowAnyException();
        assertThatCode(() -> start(Level.FIRST, List.of(), earlier)).doesNotThrowAnyException();
    }

    @Test
    void emptyServerJoinsThePreviousReleaseOnlyOnceThatIsFinalized() {
        assertThatCode(() -> start(Level.FIRST, List.of(), leader(Level.MINIMUM, Level.MINIMUM)))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> start(Level.FIRST, List.of(), leader(LOW, Level.MINIMUM)))
                .hasMessageContainingAll("level " + LOW, "finalize");
    }

    /// This server has missed the rise of the level.
    @Test
    void earlierServerThatReturnsAfterTheRiseStopsNobody() {
        assertThatCode(() -> start(LOW, List.of(earlier), leader(Level.OF_BUILD, Level.OF_BUILD)))
                .doesNotThrowAnyException();
    }

    private static void start(Level stored, List<String> nodes, String controlPlane)
            throws IOException {
        new EarlierServers(new StoredMembership(stored, nodes), List.of(controlPlane))
                .requireNone(InsecureChannelCredentials.create());
    }

    private String leader(Level level, Level build) {
        var described =
                DescribeClusterResponse.newBuilder()
                        .setLevel(level.value())
                        .setBuildLevel(build.value());
        described.addPartitionsBuilder();
        return serve(
                new ClusterGrpc.ClusterImplBase() {
                    @Override
                    public void describeCluster(
                            DescribeClusterRequest request,
                            StreamObserver<DescribeClusterResponse> reply) {
                        reply.onNext(described.build());
                        reply.onCompleted();
                    }
                });
    }

    private static BindableService inspection() {
        return new InspectionService(
                "node", "n1", new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
    }

    private String serve(BindableService... services) {
        return "127.0.0.1:"
                + open.add(RpcServer.start("127.0.0.1", 0, List.of(services), List.of())).port();
    }
}
