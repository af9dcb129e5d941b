package io.kvasir.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.AttributeValue;
import io.kvasir.proto.v1.BatchGetItemRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.proto.v1.CreateJoinTokenRequest;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.GetItemRequest;
import io.kvasir.proto.v1.Item;
import io.kvasir.proto.v1.KeyType;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.proto.v1.QueryRequest;
import io.kvasir.proto.v1.ReadOptions;
import io.kvasir.proto.v1.RemoveMachineRequest;
import io.kvasir.proto.v1.ScanRequest;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PinnedKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A test of eventual and strong reads on three real machines with one partition.
@Timeout(300)
class LocalReadsIT {
    private static final String TABLE = "things";
    private static final int READS = 500;

    private final LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
    private final Closing parts = new Closing();

    @TempDir Path root;

    private record Machine(
            RunningMachine running,
            MachineSettings settings,
            Channel router,
            SSLSocketFactory sockets) {
        DataGrpc.DataBlockingStub data() {
            return DataGrpc.newBlockingStub(router).withDeadlineAfter(20, TimeUnit.SECONDS);
        }
    }

    @AfterEach
    void stop() {
        parts.close();
    }

    @Test
    void eachMachineServesItsOwnReadsBesideWritesUntilItIsRemoved() throws Exception {
        Machine first = start(Optional.empty());
        Optional<JoinToken> token = Optional.of(token(first));
        List<Machine> machines = List.of(first, start(token), start(token));
        createTable(first);
        eventually().until(() -> isGrown(first));
        for (Machine machine : machines) {
            // Until a router has learned of its machine's replica, and the replica is fast.
            eventually().until(() -> servedLocally(machine) > READS / 2);
            seesItsOwnWrites(machine);
        }

        eventually().until(() -> votesForAllStrongReads(machines));

        Machine last = machines.getLast();
        var removal =
                RemoveMachineRequest.newBuilder().setId(last.running.id()).setImmediately(true);
        eventually()
                .until(() ->
                        MachinesGrpc.newBlockingStub(first.router).removeMachine(removal.build())
                                != null);
        assertThat(last.running.awaitEnd()).isTrue();
        put(first, "after the removal");
        // Its process would end now. If it stays, it still calls its node, which must not serve
        // beyond the staleness bound.
        eventually()
                .untilAsserted(() ->
                        assertThatThrownBy(() ->
                                        last.data()
                                                .withDeadlineAfter(2, TimeUnit.SECONDS)
                                                .getItem(get("any")))
                                .isInstanceOf(StatusRuntimeException.class));
        assertThat(first.data().getItem(get("any")).hasItem()).isFalse();
    }

    /// Sends reads and 2% writes to a machine, and counts the reads that its own node served.
    private static long servedLocally(Machine machine) throws IOException {
        long before = eventualReads(machine);
        for (int i = 0; i < READS; i++) {
            if (i % 50 == 0) {
                put(machine, "key-" + i);
            }
            var _ = machine.data().getItem(get("key-" + i));
        }
        return eventualReads(machine) - before;
    }

    /// Sends four kinds of strong reads to each machine. Two of the machines forward them.
    private static boolean votesForAllStrongReads(List<Machine> machines) throws IOException {
        long before = votedReads(machines);
        for (Machine machine : machines) {
            String key = UUID.randomUUID().toString();
            put(machines.getFirst(), key);
            var data = machine.data();
            var strong = ReadOptions.newBuilder().setConsistency(Consistency.STRONG);
            var batch = BatchGetItemRequest.newBuilder();
            batch.addTablesBuilder().setTable(TABLE).addKeys(item(key)).setOptions(strong);
            var scan = ScanRequest.newBuilder().setTable(TABLE).setOptions(strong);
            assertThat(data.getItem(get(key).toBuilder().setOptions(strong).build()).getItem())
                    .isEqualTo(item(key));
            assertThat(data.batchGetItem(batch.build()).getTables(0).getItemsCount()).isOne();
            assertThat(data.query(query(key).setOptions(strong).build()).getItemsList())
                    .containsExactly(item(key));
            assertThat(data.scan(scan.build()).getItemsList()).contains(item(key));
        }
        return votedReads(machines) - before == 2 * 4;
    }

    private static long votedReads(List<Machine> machines) throws IOException {
        long sum = 0;
        for (Machine machine : machines) {
            sum += count(machine, line -> line.startsWith("kvasir_raft_read_fence_voted_total"));
        }
        return sum;
    }

    private static QueryRequest.Builder query(String key) {
        return QueryRequest.newBuilder()
                .setTable(TABLE)
                .setKeyConditionExpression("pk = :k")
                .putExpressionAttributeValues(":k", text(key));
    }

    /// Only a read's first attempt prefers the leader. After its timeout any replica may serve it.
    private static void seesItsOwnWrites(Machine machine) {
        for (int i = 0, checked = 0; checked < 20; i++) {
            String key = machine.running.id() + "-" + i;
            put(machine, key);
            long start = System.nanoTime();
            boolean isFound = machine.data().getItem(get(key)).hasItem();
            List<Item> queried = machine.data().query(query(key).build()).getItemsList();
            var scan = ScanRequest.newBuilder().setTable(TABLE);
            List<Item> scanned = machine.data().scan(scan.build()).getItemsList();
            if (System.nanoTime() - start < AttemptTimeouts.DEFAULT.keys().toNanos()) {
                assertThat(isFound).isTrue();
                assertThat(queried).containsExactly(item(key));
                assertThat(scanned).contains(item(key));
                checked++;
            }
        }
    }

    private static long eventualReads(Machine machine) throws IOException {
        return count(
                machine,
                line ->
                        line.startsWith("kvasir_storage_requests_seconds_count")
                                && line.contains("\"read_eventual\"")
                                && line.contains("\"ok\""));
    }

    private static long count(Machine machine, Predicate<String> series) throws IOException {
        URI metrics = URI.create("https://" + machine.settings.local(Port.HTTP) + "/metrics");
        var connection = (HttpsURLConnection) metrics.toURL().openConnection();
        connection.setSSLSocketFactory(machine.sockets);
        try (InputStream page = connection.getInputStream()) {
            return new String(page.readAllBytes(), UTF_8)
                    .lines()
                    .filter(series)
                    .mapToLong(line ->
                            (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    private static boolean isGrown(Machine machine) {
        DescribeClusterResponse cluster =
                ClusterGrpc.newBlockingStub(machine.router)
                        .describeCluster(DescribeClusterRequest.getDefaultInstance());
        return cluster.getControlPlanesCount() == 3
                && cluster.getPartitions(0).getPartition().getReplicasCount() == 3;
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class);
    }

    private static void createTable(Machine machine) {
        var request = CreateTableRequest.newBuilder().setTable(TABLE).setClientRequestToken("once");
        request.getKeySchemaBuilder().getPartitionKeyBuilder().setName("pk").setType(KeyType.S);
        eventually()
                .until(() ->
                        TablesGrpc.newBlockingStub(machine.router).createTable(request.build())
                                != null);
    }

    private static void put(Machine machine, String key) {
        var request = PutItemRequest.newBuilder().setTable(TABLE).setItem(item(key));
        var _ =
                machine.data()
                        .putItem(
                                request.setClientRequestToken(UUID.randomUUID().toString())
                                        .build());
    }

    private static GetItemRequest get(String key) {
        return GetItemRequest.newBuilder().setTable(TABLE).setKey(item(key)).build();
    }

    private static Item item(String key) {
        return Item.newBuilder().putAttributes("pk", text(key)).build();
    }

    private static AttributeValue text(String value) {
        return AttributeValue.newBuilder().setS(value).build();
    }

    private static JoinToken token(Machine machine) {
        return JoinTokens.parse(
                MachinesGrpc.newBlockingStub(machine.router)
                        .createJoinToken(
                                CreateJoinTokenRequest.newBuilder().setValidSeconds(600).build())
                        .getToken());
    }

    private Machine start(Optional<JoinToken> token) throws Exception {
        MachineDirectory directory =
                new MachineDirectory(Files.createTempDirectory(root, "machine"));
        Map<String, String> flags = new HashMap<>(Map.of("host", TrialSettings.LOOPBACK));
        TrialSettings.limitMemory(flags);
        for (Port port : Port.values()) {
            flags.put(port.setting(), Integer.toString(ports.next()));
        }
        RunningMachine running = parts.add(RunningMachine.start(directory, flags, token));
        assertThat(running.awaitReady()).isTrue();
        MachineSettings settings = MachineSettings.stored(directory);
        MemberTls tls = new MemberTls(parts.add(TlsMaterial.loadIgnoringDates(directory.tls())));
        tls.admit(List.of(directory.self().getKey()));
        String owner = directory.ownerKey().getKey() + ":" + directory.ownerKey().getValue();
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic " + Base64.getEncoder().encodeToString(owner.getBytes(UTF_8)));
        ManagedChannel router =
                RoutingCore.channel(settings.local(Port.GRPC), tls.credentials())
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build();
        parts.add(router::shutdownNow);
        PinnedKeys keys = new PinnedKeys();
        keys.set(List.of(directory.self().getKey()));
        SSLContext https = SSLContext.getInstance("TLS");
        https.init(null, new TrustManager[] {keys}, null);
        return new Machine(running, settings, router, https.getSocketFactory());
    }
}
