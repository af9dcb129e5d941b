package io.kvasir.router.region;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.proto.internal.v1.RefreshRequest;
import io.kvasir.proto.internal.v1.StoredLinks;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.RegionAccess;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.runtime.config.ClusterSecrets;
import io.kvasir.runtime.rpc.RpcServer;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RegionLinkerTest {
    private ByteString stored;

    @Test
    void aForcedUnlinkRevokesTheTokensAfterTheOtherRegionHasDroppedTheLink() {
        StoredLinks.Builder links = StoredLinks.newBuilder();
        links.getOwnBuilder().setRegion("us");
        links.addTokensBuilder().setExpiresMs(Long.MAX_VALUE);
        stored = links.build().toByteString();
        try (RpcServer controlPlane =
                        RpcServer.start(
                                "127.0.0.1", 0, List.of(new UnchangedMembers()), List.of());
                RoutingCore core =
                        RoutingCore.start(
                                RoutingConfig.of(List.of("127.0.0.1:" + controlPlane.port())),
                                RoutingEvents.NONE);
                var regions =
                        new MultiRegion("us", Optional.empty(), core, null, null, null, null)) {
            var self = new LinkStore.Self("machine", "us", Optional.empty(), 7400);
            var store = new LinkStore(self, secrets(), core.controlPlane(), InstantSource.system());
            var control =
                    new AccessControl(
                            Optional.empty(), null, null, null, null, null, Optional.empty());
            var access = new RegionAccess(control, Set.of());
            try (var linker = new RegionLinker(store, null, regions, access, List::of)) {
                assertThat(linker.unlink("eu", false).getRemoved()).isFalse();
                assertThat(store.read().stored().getTokensList()).hasSize(1);

                assertThat(linker.unlink("eu", true).getRemoved()).isFalse();
                assertThat(store.read().stored().getTokensList()).isEmpty();
            }
        }
    }

    /// The leader's secrets. The router's copy stays empty, so nothing runs in the background.
    private ClusterSecrets secrets() {
        return (ClusterSecrets)
                Proxy.newProxyInstance(
                        ClusterSecrets.class.getClassLoader(),
                        new Class<?>[] {ClusterSecrets.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "read" -> new TreeMap<>(Map.of("regions", stored));
                                    case "replace" -> {
                                        stored =
                                                (ByteString)
                                                        ((Optional<?>) arguments[2]).orElseThrow();
                                        yield List.of();
                                    }
                                    default -> new TreeMap<>();
                                });
    }

    private static final class UnchangedMembers extends EnrollmentGrpc.EnrollmentImplBase {
        @Override
        public void refresh(RefreshRequest request, StreamObserver<MemberUpdate> response) {
            response.onNext(MemberUpdate.getDefaultInstance());
            response.onCompleted();
        }
    }
}
