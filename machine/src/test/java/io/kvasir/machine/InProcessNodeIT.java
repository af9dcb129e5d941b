package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.proto.internal.v1.InspectRequest;
import io.kvasir.proto.internal.v1.InspectionGrpc;
import io.kvasir.proto.internal.v1.ListLocksRequest;
import io.kvasir.proto.internal.v1.PassFenceRequest;
import io.kvasir.proto.internal.v1.ReplicaTransferGrpc;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.UnaryCall;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.rpc.InProcessPort;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PortTls;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of a real node's in-process port.
@Timeout(120)
class InProcessNodeIT {
    private final Closing parts = new Closing();
    private final InProcessPort port = new InProcessPort(parts.add(NetworkThreads.start()));
    private NodeConfig config;
    private StorageNode node;
    private ManagedChannel channel;

    private final class Host implements ServerHost {
        @Override
        public Optional<MemberTls> memberTls() {
            return Optional.empty();
        }

        @Override
        public Optional<InProcessPort> inProcess() {
            return Optional.of(port);
        }

        @Override
        public HttpPort serve(
                String host,
                int httpPort,
                PrometheusMeterRegistry registry,
                Supplier<Optional<String>> notReady,
                Page.Source pages,
                PortTls tls) {
            return new HttpPort(httpPort, () -> {});
        }
    }

    @BeforeEach
    void start(@TempDir Path data) {
        Map<String, String> values =
                new HashMap<>(Map.of("data", data.toString(), "control-planes", ""));
        TrialSettings.limitMemory(values);
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        List.of("storage-port", "raft-port", "http-port")
                .forEach(name -> values.put(name, Integer.toString(ports.next())));
        config = NodeConfig.from(Settings.load(Optional.empty(), Map.of(), values));
        node = parts.add(StorageNode.start(config, new Host()));
        channel = port.connect(List.of());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        parts.close();
    }

    @Test
    void servesOnlyTheStorageService() {
        assertThat(port.isAt(node.storageAddress())).isTrue();
        assertThat(listLocks()).isInstanceOf(CallResult.Responded.class);
        assertThat(
                        List.<CallResult<?>>of(
                                call(
                                        ReplicaTransferGrpc.getPassFenceMethod(),
                                        PassFenceRequest.getDefaultInstance()),
                                call(
                                        InspectionGrpc.getInspectMethod(),
                                        InspectRequest.getDefaultInstance()),
                                call(
                                        HealthGrpc.getCheckMethod(),
                                        HealthCheckRequest.getDefaultInstance()),
                                call(
                                        ServerReflectionGrpc.getServerReflectionInfoMethod(),
                                        ServerReflectionRequest.getDefaultInstance())))
                // A write whose call counts as unsent would be sent again.
                .allMatch(result -> result instanceof CallResult.Failed<?> failed && failed.sent())
                .allMatch(CallResult::isUnimplemented);
    }

    @Test
    void aChannelFailsWithoutSendingWhileTheNodeIsStoppedAndFindsItAgain() {
        assertThat(listLocks()).isInstanceOf(CallResult.Responded.class);
        node.close();
        assertThat(listLocks())
                .isInstanceOfSatisfying(
                        CallResult.Failed.class,
                        failed -> {
                            assertThat(failed.status().getStatus().getCode())
                                    .isEqualTo(Status.Code.UNAVAILABLE);
                            assertThat(failed.sent()).isFalse();
                        });
        parts.add(StorageNode.start(config, new Host()));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> {
                    channel.resetConnectBackoff();
                    return listLocks() instanceof CallResult.Responded;
                });
    }

    private CallResult<?> listLocks() {
        return call(StorageGrpc.getListLocksMethod(), ListLocksRequest.getDefaultInstance());
    }

    private <Q, R> CallResult<R> call(MethodDescriptor<Q, R> method, Q request) {
        return UnaryCall.send(channel, method, request, Deadline.after(30, TimeUnit.SECONDS))
                .join();
    }
}
