package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Deadline;
import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.proto.v1.ChangeControlPlaneRequest;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.KeyAttribute;
import io.kvasir.proto.v1.KeySchema;
import io.kvasir.proto.v1.KeyType;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.runtime.lifecycle.Closing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class VoterChangesIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final Closing open = new Closing();
    private final List<Peer> peers = ControlPlaneConfigs.peers(3);
    private final List<String> firstOnly = List.of(peers.getFirst().grpcAddress());
    private final ControlPlaneCalls calls = open.add(new ControlPlaneCalls(firstOnly));
    private final RoutingCore operator =
            open.add(RoutingCore.start(RoutingConfig.of(firstOnly), RoutingEvents.NONE));

    @AfterEach
    void close() {
        open.close();
    }

    /// The first control plane has no `peers`, and formed its group on another Raft port.
    @Test
    void oneGrowsToThreeAndLeavesWhileClientsKnowOnlyItsAddress() throws Exception {
        try (ControlPlane before = start(0, List.of(), Map.of("raft-port", "0"))) {
            assertThat(before.awaitLeader(WAIT)).isTrue();
        }
        ControlPlane first = start(0, List.of(), Map.of());
        FakeNode node = open.add(new FakeNode(firstOnly, "n1", "s1", new HashSet<>()));
        RoutingCore router =
                open.add(RoutingCore.start(RoutingConfig.of(firstOnly), RoutingEvents.NONE));
        await().atMost(WAIT).until(router::isWatching);
        ControlPlane second = start(1, peers, Map.of());
        start(2, peers, Map.of());
        await().atMost(WAIT)
                .until(() -> problems().stream().filter("not-a-voter"::equals).count() == 2);

        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> add("cp2"));
        add("cp3");
        other.get();

        assertThat(first.votingMembers()).isEqualTo(3);
        assertThat(problems()).contains("peers-differ").doesNotContain("not-a-voter");
        await().atMost(WAIT).until(() -> router.controlPlane().voters().size() == 3);

        change(ChangeControlPlaneRequest.newBuilder().setRemove("cp1"));
        first.close();

        await().atMost(WAIT).until(() -> second.votingMembers() == 2);
        long version = node.orders().getVersion();
        createTable();
        await().atMost(WAIT).until(() -> !router.map().toUpdate().getTablesList().isEmpty());
        await().atMost(WAIT).until(() -> node.orders().getVersion() > version);
    }

    private ControlPlane start(int index, List<Peer> listed, Map<String, String> more)
            throws Exception {
        return open.add(
                ControlPlane.start(
                        ControlPlaneConfigs.of(directory, peers.get(index), listed, more)));
    }

    private void add(String id) {
        change(ChangeControlPlaneRequest.newBuilder().setAdd(id));
    }

    /// As a write, which is not repeated after an unknown outcome.
    private void change(ChangeControlPlaneRequest.Builder request) {
        DataPlane.await(
                operator.controlPlane()
                        .call(
                                MaintenanceGrpc.getChangeControlPlaneMethod(),
                                request.build(),
                                true,
                                Deadline.after(WAIT.toSeconds(), TimeUnit.SECONDS)));
    }

    private List<String> problems() {
        return calls
                .repeat(
                        MaintenanceGrpc.getCheckHealthMethod(),
                        CheckHealthRequest.getDefaultInstance(),
                        WAIT)
                .getProblemsList()
                .stream()
                .map(HealthProblem::getCode)
                .toList();
    }

    private void createTable() {
        KeyAttribute.Builder key = KeyAttribute.newBuilder().setName("id").setType(KeyType.S);
        calls.repeat(
                TablesGrpc.getCreateTableMethod(),
                CreateTableRequest.newBuilder()
                        .setTable("orders")
                        .setClientRequestToken("token")
                        .setKeySchema(KeySchema.newBuilder().setPartitionKey(key))
                        .build(),
                WAIT);
    }
}
