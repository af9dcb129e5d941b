package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.log.ControlStateMachine;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyRequest;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.TlsStatus;
import io.kvasir.replication.Member;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.http.Metrics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeersServiceTest {
    private static final ReplicaId SELF =
            new ReplicaId(new NodeId("cp1"), new StorageId("000000000001"));

    @TempDir Path directory;

    private final PeerDirectory peers = new PeerDirectory("cp1", List.of());
    private final List<Object> responses = new ArrayList<>();

    /// Otherwise peers would conclude that it has no group and form a second one with it.
    @Test
    void identifyFailsWhileLogIsOpening() throws Exception {
        try (PeerClient client = new PeerClient(peers, TlsMaterial.PLAIN_TEXT)) {
            PeersService service = service(client, true);
            identify(service);
            assertThat(responses)
                    .singleElement()
                    .satisfies(reported ->
                            assertThat(Status.fromThrowable((Throwable) reported).getCode())
                                    .isEqualTo(Status.Code.UNAVAILABLE));

            responses.clear();
            service.formedWith(List.of(new Member(SELF, "host:1")));
            identify(service);
            assertThat(((IdentifyResponse) responses.getFirst()).getMembersList())
                    .containsExactly(SELF.toString());
        }
    }

    @Test
    void identifyReportsMissingLog() throws Exception {
        try (PeerClient client = new PeerClient(peers, TlsMaterial.PLAIN_TEXT)) {
            identify(service(client, false));

            assertThat(((IdentifyResponse) responses.getFirst()).getMembersList()).isEmpty();
        }
    }

    @SuppressWarnings("NullAway") // Nobody asks for the console.
    private PeersService service(PeerClient client, boolean stored) throws Exception {
        return new PeersService(
                SELF,
                new DeferredLog(),
                ControlStateMachine.open(directory, client),
                null,
                () -> stored,
                TlsStatus::getDefaultInstance,
                new InspectionService(
                        "control-plane", "cp1", Metrics.registry("control-plane", "cp1")),
                false,
                peers,
                () -> false);
    }

    private void identify(PeersService service) {
        service.identify(
                IdentifyRequest.getDefaultInstance(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(IdentifyResponse response) {
                        responses.add(response);
                    }

                    @Override
                    public void onError(Throwable thrown) {
                        responses.add(thrown);
                    }

                    @Override
                    public void onCompleted() {}
                });
    }
}
