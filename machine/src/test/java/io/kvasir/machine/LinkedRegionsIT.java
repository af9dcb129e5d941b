package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.RegionAdmin;
import io.kvasir.client.Scan;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.internal.v1.RegionLinkGrpc;
import io.kvasir.proto.internal.v1.RegionToken;
import io.kvasir.proto.internal.v1.StoredLinks;
import io.kvasir.proto.v1.ChangeSettingsRequest;
import io.kvasir.proto.v1.ConfigurationGrpc;
import io.kvasir.proto.v1.CreateRegionTokenRequest;
import io.kvasir.proto.v1.GetUsersRequest;
import io.kvasir.proto.v1.LinkedRegion;
import io.kvasir.proto.v1.LinkedRegionsGrpc;
import io.kvasir.proto.v1.ListTablesRequest;
import io.kvasir.proto.v1.PutUsersRequest;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.config.ConfigFile;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.PinnedKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of links between real clusters of one machine.
@Timeout(400)
class LinkedRegionsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String US = "us-east-1";
    private static final String EU = "eu-west-1";
    private static final String AP = "ap-south-1";
    private static final String TABLE = "Carts";
    private static final String PREFIX = "kvasir-region1-";
    private static final String INVALID = "wrong, used, expired or revoked";
    private static final LoopbackPorts PORTS = new LoopbackPorts(new SecureRandom());

    private final Closing parts = new Closing();
    private int items;

    @TempDir Path root;

    private final class Host {
        final MachineDirectory directory;
        RunningMachine machine;
        KvasirClient client;

        Host(Map<String, String> more, Optional<JoinToken> token) throws Exception {
            directory = new MachineDirectory(Files.createTempDirectory(root, "machine"));
            Map<String, String> flags = new HashMap<>(more);
            flags.put("host", "127.0.0.1");
            TrialSettings.limitMemory(flags);
            for (Port port : Port.values()) {
                flags.put(port.setting(), Integer.toString(PORTS.next()));
            }
            start(flags, token);
            parts.add(() -> machine.close());
        }

        void start(Map<String, String> flags, Optional<JoinToken> token) throws Exception {
            machine = RunningMachine.start(directory, flags, token);
            machine.awaitReady();
            client = client(directory.ownerKey());
        }

        KvasirClient client(Map.Entry<String, String> key) {
            return parts.add(
                    KvasirClient.builder()
                            .endpoints(List.of(address()))
                            .tls(directory.authorities())
                            .credentials(key.getKey(), key.getValue())
                            .timeout(Duration.ofSeconds(60))
                            .build());
        }

        void restart(Map<String, String> flags) throws Exception {
            machine.close();
            start(flags, Optional.empty());
        }

        String address() {
            return MachineSettings.stored(directory).local(Port.GRPC);
        }

        RegionAdmin regions() {
            return client.admin().regions();
        }

        /// The secret of its first link, as a thief of its disk would find it.
        String secret() throws IOException {
            var copy = new ConfigFile(directory.file(MachineDirectory.MAP + ".config")).read();
            return StoredLinks.parseFrom(
                            copy.orElseThrow().getSecrets().getEntriesOrThrow("regions"))
                    .getLinks(0)
                    .getSecret();
        }
    }

    @AfterEach
    void stop() {
        parts.close();
    }

    @Test
    void linksReplicatesAndUnlinks() throws Exception {
        Host us = cluster(Map.of());
        Host eu = cluster(Map.of());
        String token = us.regions().createToken(HOUR);
        rejects(() -> us.regions().link(token), "the token is from this cluster");
        rejects(() -> eu.regions().link(token), "both clusters are region us-east-1");
        rename(eu, EU);
        rejects(() -> eu.regions().link(token), "restart the machines first");
        eu.restart(Map.of());
        rejectsBadTokens(us, eu);

        rejects(() -> eu.regions().link(withKey(token, eu.directory.self().getKey())), "its key");
        assertThat(eu.regions().link(token)).isEqualTo(US);
        assertThat(eu.regions().link(token)).isEqualTo(US);
        us.client.createTable(TABLE, KeySchema.of("id", KeyType.N));
        addReplica(us, eu, EU);
        replicates(us, eu);
        hasTheLeastRights(us, eu.secret());
        rejects(() -> rename(us, AP), "must stay us-east-1");
        resumesAfterBothHaveUnlinked(us, eu);

        // The new port makes both sides connect again, to a certificate of the new authority.
        eu.client.admin().machines().rotateAuthority(false);
        String certificate = eu.directory.text(MachineDirectory.CERTIFICATE);
        eu.client.admin().machines().rotateAuthority(true);
        eventually(() ->
                assertThat(eu.directory.text(MachineDirectory.CERTIFICATE))
                        .isNotEqualTo(certificate));
        eu.restart(Map.of("grpc-port", Integer.toString(PORTS.next())));
        replicates(us, eu);

        rejects(() -> us.regions().unlink(EU, false), "table replica remove TABLE eu-west-1");
        us.client.replicas(TABLE).remove(EU);
        eventually(() -> assertThat(eu.regions().list().getRegions(0).getTables()).isZero());
        eventually(() -> assertThat(us.regions().list().getRegions(0).getTables()).isZero());
        String secret = eu.secret();
        assertThat(us.regions().unlink(EU, false).getRemoved()).isTrue();
        assertThat(us.regions().unlink(EU, false).getRemoved()).isFalse();
        eventually(() -> assertThat(eu.regions().list().getRegionsList()).isEmpty());
        eventually(() -> rejects(() -> scan(us, EU, secret), "UNAUTHENTICATED"));
        rejects(() -> eu.regions().link(token, US), INVALID);
        rejects(() -> us.client.replicas(TABLE).add(EU), "kvasir region token");
    }

    private void rejectsBadTokens(Host us, Host eu) {
        rejects(() -> eu.regions().link(PREFIX + "CQ"), "incomplete");
        String expired = us.regions().createToken(Duration.ofSeconds(1));
        eventually(() -> assertThat(us.regions().list().getTokens()).isEqualTo(1));
        rejects(() -> eu.regions().link(expired), INVALID);

        var admin = us.directory.userKey("admin").orElseThrow();
        String orphan = us.client(admin).admin().regions().createToken(HOUR);
        us.client
                .admin()
                .putUsers(
                        PutUsersRequest.newBuilder()
                                .setVersion(us.client.admin().users().getVersion())
                                .setDocument("{\"users\": {}}")
                                .build());
        rejects(() -> eu.regions().link(orphan), INVALID);
        eventually(() -> assertThat(eu.regions().list().getRegionsList()).isEmpty());
    }

    private void resumesAfterBothHaveUnlinked(Host us, Host eu) {
        String early = eu.regions().createToken(HOUR);
        rejects(() -> us.regions().link(early), "us-east-1 already has a link");
        assertThat(us.regions().unlink(EU, true).getTables()).isEqualTo(1);
        us.client.put(PutItem.into(TABLE, Item.of("id", AttributeValue.of(++items))));
        rejects(() -> us.regions().link(early, EU), "eu-west-1 already has a link");
        assertThat(eu.regions().unlink(US, true).getRemoved()).isTrue();
        rejects(() -> us.regions().link(early, EU), INVALID);
        String forAny = eu.regions().createToken(HOUR);
        rejects(() -> us.regions().link(forAny), "`kvasir region link --region eu-west-1`");
        rejects(() -> us.regions().link(forAny, AP), "is from region eu-west-1");
        rejects(() -> us.regions().link(forAny, EU), "`kvasir region token --region us-east-1`");
        us.regions().link(eu.regions().createToken(HOUR, US), EU);
        replicates(us, eu);
    }

    private void hasTheLeastRights(Host us, String secret) {
        Channel link = channel(us, EU, secret);
        var jobs =
                PeerJoinRequest.newBuilder()
                        .setRoute(PeerRoute.newBuilder().setTable("kvasir.jobs"));
        for (ThrowingCallable call :
                List.<ThrowingCallable>of(
                        () -> RegionLinkGrpc.newBlockingStub(link).join(jobs.build()),
                        () ->
                                TablesGrpc.newBlockingStub(link)
                                        .listTables(ListTablesRequest.getDefaultInstance()),
                        () ->
                                ConfigurationGrpc.newBlockingStub(link)
                                        .getUsers(GetUsersRequest.getDefaultInstance()),
                        () ->
                                LinkedRegionsGrpc.newBlockingStub(link)
                                        .createRegionToken(
                                                CreateRegionTokenRequest.getDefaultInstance()))) {
            rejects(call, "PERMISSION_DENIED");
        }
        // It may call, but knows no replica's id.
        rejects(() -> scan(us, EU, secret), "NOT_FOUND");
        rejects(() -> scan(us, AP, secret), "UNAUTHENTICATED");
    }

    @Test
    @Tag("soak")
    void survivesAReplacedMachineAndALostThirdRegion() throws Exception {
        Host us = cluster(Map.of());
        Host first = cluster(Map.of("dynamodb-region", EU));
        Host ap = cluster(Map.of("dynamodb-region", AP));
        String used = us.regions().createToken(HOUR);
        first.regions().link(used);
        rejects(() -> ap.regions().link(used), INVALID);
        us.client.createTable(TABLE, KeySchema.of("id", KeyType.N));
        addReplica(us, first, EU);
        String known = first.secret();
        String seen = us.secret();

        // The other region is down while the only machine is replaced.
        eventually(() -> assertThat(first.client.admin().settings().toString()).contains(EU));
        us.machine.close();
        String join = first.client.admin().machines().createJoinToken(HOUR);
        Host eu = new Host(Map.of(), Optional.of(JoinTokens.parse(join)));
        eu.client.admin().machines().remove(first.machine.id(), false);
        assertThat(first.machine.awaitEnd()).isTrue();
        first.machine.close();
        us.start(Map.of(), Optional.empty());
        replicates(us, eu);
        eventually(() -> rejects(() -> scan(us, EU, known), "UNAUTHENTICATED"));
        eventually(() -> rejects(() -> scan(eu, US, seen), "UNAUTHENTICATED"));
        assertThat(us.regions().list().getRegions(0).getAddressesList())
                .containsExactly(eu.address());

        ap.regions().link(us.regions().createToken(HOUR));
        rejects(() -> us.client.replicas(TABLE).add(AP), "ap-south-1 is not linked to region 'eu");
        ap.regions().link(eu.regions().createToken(HOUR));
        addReplica(us, ap, AP);
        replicates(eu, ap);

        ap.machine.close();
        us.client.replicas(TABLE).removeLost(AP);
        eventually(() -> rejects(() -> us.regions().unlink(AP, false), "add --force"));
        assertThat(us.regions().unlink(AP, true).getRemoteProblem()).contains("unreachable");
        eventually(() ->
                assertThat(us.regions().list().getRegionsList())
                        .extracting(LinkedRegion::getName, LinkedRegion::getProblem)
                        .containsExactly(tuple(EU, "")));
    }

    private Host cluster(Map<String, String> flags) throws Exception {
        return new Host(flags, Optional.empty());
    }

    private static void rename(Host host, String region) {
        host.client
                .admin()
                .changeSettings(
                        ChangeSettingsRequest.newBuilder()
                                .putSet("dynamodb-region", region)
                                .build());
    }

    private static void addReplica(Host source, Host target, String region) {
        eventually(() ->
                assertThat(target.regions().list().getRegionsList())
                        .isNotEmpty()
                        .allMatch(each -> each.getProblem().isEmpty()));
        source.client.replicas(TABLE).add(region);
        for (Host each : List.of(source, target)) {
            eventually(() ->
                    assertThat(each.client.replicas(TABLE).list().getReplicasList())
                            .isNotEmpty()
                            .allMatch(one -> one.getState() == TableReplica.State.ACTIVE));
        }
    }

    private void replicates(Host one, Host other) {
        for (Host each : List.of(one, other)) {
            each.client.put(PutItem.into(TABLE, Item.of("id", AttributeValue.of(++items))));
        }
        for (Host each : List.of(one, other)) {
            eventually(() -> assertThat(each.client.scan(Scan.of(TABLE)).items()).hasSize(items));
        }
    }

    private static String withKey(String token, ByteString key) throws IOException {
        RegionToken.Builder changed =
                RegionToken.parseFrom(
                        Base64.getUrlDecoder().decode(token.substring(PREFIX.length())))
                        .toBuilder();
        changed.getCardBuilder().getRoutersBuilder(0).setKey(key);
        return PREFIX + Base64.getUrlEncoder().encodeToString(changed.build().toByteArray());
    }

    private void scan(Host host, String caller, String secret) {
        var route = PeerRoute.newBuilder().setTable(TABLE).setRegion(US).setFrom("a").setTo("b");
        var _ =
                RegionLinkGrpc.newBlockingStub(channel(host, caller, secret))
                        .scan(PeerReadRequest.newBuilder().setRoute(route).build());
    }

    private Channel channel(Host host, String caller, String secret) {
        PinnedKeys keys = new PinnedKeys();
        keys.set(List.of(host.directory.self().getKey()));
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Region " + caller + ":" + secret);
        ManagedChannel channel =
                RoutingCore.channel(
                                host.address(),
                                TlsChannelCredentials.newBuilder().trustManager(keys).build())
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build();
        parts.add(channel::shutdownNow);
        return channel;
    }

    private static void rejects(ThrowingCallable call, String reason) {
        assertThatThrownBy(call).hasMessageContaining(reason);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
