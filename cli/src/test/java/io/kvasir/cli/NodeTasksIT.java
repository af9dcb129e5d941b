package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.proto.v1.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A cluster that starts with one replica, grows to three and five, and has nodes in maintenance.
class NodeTasksIT extends OperatorTasks {
    private static final Duration REPAIR_AFTER = Duration.ofSeconds(10);

    @Test
    void raisesTheReplicationFactorAndMaintainsNodesWithoutAFailedRequest() throws Exception {
        create(new LocalLayout(3, 5, 1, 1, 0, 0, 0));
        for (ServerProcess each : cluster.servers(Role.CONTROL_PLANE)) {
            each.change("initial-nodes", "3");
            each.change("initial-partitions", "6");
            each.change("moves-max", "2");
            each.change("repair-after", REPAIR_AFTER.toSeconds() + "s");
        }
        cluster.servers().stream()
                .filter(each -> !each.name().matches("node-[45]"))
                .forEach(ServerProcess::start);
        startLoad();
        assertThat(run("node maintenance node-1 --for 10m").err()).contains("too few replicas");
        assertThat(run("cluster replication-factor 5").err()).contains("there are 3");
        Ran unknown = run("node drain node1 --wait");
        assertThat(unknown.status()).isZero();
        assertThat(List.of(unknown.err(), run("node drain node1").err()))
                .allSatisfy(err ->
                        assertThat(err).contains("nothing was drained", "node-1, node-2, node-3"));

        growToThreeThroughACrash();
        ServerProcess away = twoOperatorsGetOneNode();
        staysAwayWithoutRepair(away);

        cluster.server("node-5").start();
        cluster.server("node-5").awaitReplicas(WAIT);
        List<Ran> both = atOnce("cluster replication-factor 5", "cluster replication-factor 4");
        assertThat(both.getFirst().out()).as("%s", both).contains("replication factor: 5");
        requireReplicas(5);
        assertThat(run("cluster replication-factor 3").err()).contains("can only rise");
        assertThat(atOnce("node maintenance node-1 --for 1h", "node maintenance node-2 --for 1h"))
                .allMatch(ran -> ran.status() == 0);
        assertThat(run("node maintenance node-3 --for 1h").err()).contains("nodes node-1, node-2");
        requireNoFailedRequest();
    }

    private void growToThreeThroughACrash() throws Exception {
        ServerProcess leader = controlLeader();
        CompletableFuture<Ran> raising = inBackground("cluster replication-factor 3");
        await().atMost(WAIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> leader.logTail().contains("1 replica of 3"));
        leader.kill();
        assertThat(raising.get().status()).as("%s", raising.get()).isZero();
        leader.start();
        requireReplicas(3);
    }

    private ServerProcess twoOperatorsGetOneNode() throws Exception {
        List<Ran> both =
                atOnce("node maintenance node-1 --for 1h", "node maintenance node-2 --for 1h");
        assertThat(both).extracting(Ran::status).as("%s", both).containsExactlyInAnyOrder(0, 1);
        assertThat(both)
                .anyMatch(ran -> ran.out().contains("safe to stop"))
                .anyMatch(ran -> ran.err().contains("would have no quorum"));
        ServerProcess away = cluster.server(both.getFirst().status() == 0 ? "node-1" : "node-2");
        assertThat(ok("cluster health")).contains(away.name() + " is in maintenance");
        return away;
    }

    /// The node is killed, which its clients would notice if it still led a partition. A spare node
    /// could take its replicas.
    private void staysAwayWithoutRepair(ServerProcess away) {
        away.kill();
        ServerProcess leader = controlLeader();
        leader.kill();
        leader.start();
        cluster.server("node-4").start();
        cluster.server("node-4").awaitReady(WAIT);
        await().atMost(WAIT)
                .during(REPAIR_AFTER.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(() ->
                        client.admin().describe().getPartitionsList().stream()
                                .allMatch(each ->
                                        each.getPartition()
                                                .getReplicasList()
                                                .toString()
                                                .contains(away.name() + ".")));
        away.start();
        away.awaitReplicas(WAIT);
        assertThat(leaders(away)).isZero();
        ok("node end-maintenance " + away.name());
        ok("node end-maintenance " + away.name());
        await().atMost(WAIT).pollInterval(Duration.ofSeconds(1)).until(() -> leaders(away) > 0);
    }

    private int leaders(ServerProcess node) {
        return client.admin().describe().getNodesList().stream()
                .filter(each -> each.getNode().getId().equals(node.name()))
                .mapToInt(NodeStatus::getLeaders)
                .sum();
    }

    private void requireReplicas(int factor) {
        assertThat(client.admin().describe().getPartitionsList())
                .isNotEmpty()
                .allMatch(each -> each.getPartition().getReplicasCount() == factor);
        ok("cluster health --wait 120");
    }
}
