package io.kvasir.router.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.policy.Account;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.MemberState;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.proto.internal.v1.RedeemRegionTokenRequest;
import io.kvasir.proto.internal.v1.RefreshRequest;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.StoredLinks;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.access.RegionAccess;
import io.kvasir.router.config.ConfigEditor;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.runtime.config.ClusterSecrets;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.rpc.RpcServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegionLinkerTest {
    private static final String SECRET = "ab".repeat(24);
    private static final RemoteEnd SOURCE = new RemoteEnd("127.0.0.1", true);

    private final Closing parts = new Closing();
    private final List<Table> tables = new ArrayList<>();
    private volatile ByteString stored =
            StoredLinks.newBuilder()
                    .setOwn(RegionCard.newBuilder().setRegion("us"))
                    .build()
                    .toByteString();
    private Consumer<SortedMap<String, ByteString>> watcher;
    private LinkStore store;
    private RegionLinker linker;

    @BeforeEach
    void start(@TempDir Path directory) {
        RpcServer controlPlane =
                parts.add(
                        RpcServer.start(
                                "127.0.0.1", 0, List.of(new UnchangedMembers()), List.of()));
        RoutingCore core =
                parts.add(
                        RoutingCore.start(
                                RoutingConfig.of(List.of("127.0.0.1:" + controlPlane.port())),
                                RoutingEvents.NONE));
        var regions = new MultiRegion("us", Optional.empty(), core, null, null, null, null);
        // Once closed, it starts no jobs.
        regions.close();
        var self = new LinkStore.Self("machine", "us", Optional.empty(), 7400);
        store = new LinkStore(self, secrets(), core.controlPlane(), InstantSource.system());
        AuditLog audit =
                parts.add(
                        AuditLog.open(
                                AuditLevel.OFF,
                                Optional.of(directory.resolve("audit")),
                                Clock.systemUTC(),
                                new SimpleMeterRegistry()));
        var control =
                new AccessControl(
                        Optional.empty(),
                        Account.DEFAULT,
                        core.tables(),
                        audit,
                        Clock.systemUTC(),
                        null,
                        Optional.empty());
        var name =
                new RegionName(
                        new ConfigEditor(
                                null, ClusterConfig::getDefaultInstance, null, null, null, null));
        linker =
                parts.add(
                        new RegionLinker(
                                store,
                                name,
                                regions,
                                new RegionAccess(control, Set.of()),
                                () -> tables));
    }

    @AfterEach
    void stop() {
        parts.close();
    }

    @Test
    void aForcedUnlinkRevokesTheTokensAfterTheOtherRegionHasDroppedTheLink() {
        addToken(SECRET);

        assertThat(linker.unlink("eu", false).getRemoved()).isFalse();
        assertThat(store.read().stored().getTokensList()).hasSize(1);

        assertThat(linker.unlink("eu", true).getRemoved()).isFalse();
        assertThat(store.read().stored().getTokensList()).isEmpty();
    }

    @Test
    void aLaterTokenLinksAnyRegionButOneThatWasUnlinkedByForce() {
        var _ = linker.unlink("eu", true);
        addToken(SECRET);

        assertThatThrownBy(() -> redeem(SECRET, "eu"))
                .hasMessageContaining("region token --region eu");

        redeem(SECRET, "ap");
        assertThat(store.read().links()).map(LinkBook::region).containsExactly("ap");
    }

    /// Such tables remain if a region was unlinked below level 12.
    @Test
    void aTokenForAnyRegionDoesNotLinkOneThatATableLists() {
        MemberState.Builder state = MemberState.newBuilder().setSelf("here");
        state.getGroupBuilder().addMembersBuilder().setId("here").setRegion("us");
        state.getGroupBuilder().addMembersBuilder().setId("there").setRegion("eu");
        var replication =
                new Replication(1, 0, 1, 0, 0, false, Bytes.ofOwned(state.build().toByteArray()));
        tables.add(
                new Table(
                                new TableName("Carts"),
                                "id",
                                new KeyspaceId(100),
                                KeySchema.of("id", KeyType.S),
                                Table.State.ACTIVE,
                                Instant.EPOCH)
                        .withManaged(ManagedState.NONE.withReplication(Optional.of(replication))));
        addToken(SECRET);

        assertThatThrownBy(() -> redeem(SECRET, "eu"))
                .hasMessageContaining("region token --region eu");
    }

    @Test
    void aTokenForOneRegionLinksOnlyThat() {
        var _ = linker.unlink("eu", true);
        addToken(SECRET + "/eu");

        for (String secret : List.of(SECRET, SECRET + "/eu")) {
            assertThatThrownBy(() -> redeem(secret, "ap"))
                    .hasMessageContaining("the token is wrong");
        }

        redeem(SECRET, "eu");
        assertThat(store.read().links()).map(LinkBook::region).containsExactly("eu");
    }

    private void addToken(String hashed) {
        StoredLinks.Builder links = store.read().stored().toBuilder();
        links.addTokensBuilder()
                .setHash(LinkCredentials.hash(hashed))
                .setExpiresMs(Long.MAX_VALUE)
                .setByLocalKey(true);
        stored = links.build().toByteString();
        watcher.accept(new TreeMap<>(Map.of("regions", stored)));
    }

    private void redeem(String secret, String region) {
        var request = RedeemRegionTokenRequest.newBuilder().setSecret(secret);
        request.getCardBuilder()
                .setRegion(region)
                .setCluster(2)
                .addSecretHashes(LinkCredentials.hash(region))
                .addRoutersBuilder()
                .setAddress("127.0.0.1:7400");
        var _ = linker.redeem(request.build(), SOURCE);
    }

    /// The leader's secrets. The router's copy gets no link, so it calls no other region.
    @SuppressWarnings("unchecked")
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
                                    case "watch" -> {
                                        watcher =
                                                (Consumer<SortedMap<String, ByteString>>)
                                                        arguments[0];
                                        yield null;
                                    }
                                    default -> new TreeMap<>();
                                });
    }

    private static final class UnchangedMembers extends EnrollmentGrpc.EnrollmentImplBase {
        @Override
        public void refresh(RefreshRequest request, StreamObserver<MemberUpdate> response) {
            response.onNext(MemberUpdate.newBuilder().setLevel(Level.OF_BUILD.value()).build());
            response.onCompleted();
        }
    }
}
