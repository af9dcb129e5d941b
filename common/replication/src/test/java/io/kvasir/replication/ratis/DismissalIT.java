package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.probe.Probe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RoleChanges;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica that has missed its removal asks for votes, and the leader tells it to stop. Meanwhile
/// the group may be adding it again.
final class DismissalIT {
    @TempDir Path root;

    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void stopListening() {
        Probe.listen(null);
    }

    @Test
    void replicaThatIsAddedAgainIgnoresAnEarlierDismissal() {
        try (TestCluster cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts)) {
            cluster.write("one");
            cluster.awaitConverged();
            TestCluster.Node removed = cluster.except(cluster.leader()).getFirst();
            CompletableFuture<Thread> election = new CompletableFuture<>();
            Probe.listen(probe -> {
                if (probe == Probe.CANDIDATE_DISMISSED) {
                    election.complete(Thread.currentThread());
                    released.join();
                }
            });
            RaftServer.Division replica = Divisions.of(removed.server, cluster.group).orElseThrow();
            CompletableFuture<MembershipResult> added;
            try {
                removeUnnoticed(cluster, removed);
                result(election);
                cluster.lose(_ -> false);
                added = cluster.leader().log.changeMembers(cluster.members());
                await().atMost(TestCluster.LONG).until(() -> replica.getInfo().isFollower());
            } finally {
                released.complete(null);
            }
            await().atMost(TestCluster.LONG).until(() -> !result(election).isAlive());

            assertThat(replica.getInfo().isAlive()).isTrue();
            result(added);
            cluster.change(cluster.members());
            cluster.write("two");
            cluster.awaitConverged();
        }
    }

    /// A snapshot notification that Ratis admitted earlier can still change the role.
    @Test
    void serverSurvivesIfADismissedReplicaBecomesAFollowerWhileItStops() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts)) {
            TestCluster.Node removed = cluster.except(cluster.leader()).getFirst();
            RaftServer.Division replica = Divisions.of(removed.server, cluster.group).orElseThrow();
            CompletableFuture<Void> applying = new CompletableFuture<>();
            // The replica stops only after it has applied this entry.
            removed.state.beforeApply =
                    () -> {
                        applying.complete(null);
                        released.join();
                    };
            try {
                cluster.write("one");
                result(applying);
                removeUnnoticed(cluster, removed);
                await().atMost(TestCluster.LONG).until(() -> !replica.getInfo().isAlive());
                var _ = RoleChanges.follow(replica, replica.getInfo().getCurrentTerm());
            } finally {
                released.complete(null);
            }
            await().atMost(TestCluster.LONG)
                    .until(() -> removed.log.status().role() == ReplicaStatus.Role.STOPPED);
            // Returns once the stop has ended.
            removed.remove();

            assertThat(cluster.fatal).isEmpty();
        }
    }

    private static void removeUnnoticed(TestCluster cluster, TestCluster.Node removed) {
        // Appends that are on their way must not arrive after the links have healed.
        cluster.lose(removed::receives);
        cluster.isolate(removed);
        cluster.change(cluster.except(removed).stream().map(TestCluster.Node::member).toList());
        TestCluster.heal();
    }
}
