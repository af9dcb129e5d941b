package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicationMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class SnapshotInstallerTest {
    private static final Member SOURCE =
            new Member(new ReplicaId(new NodeId("n1"), new StorageId("a")), "127.0.0.1:1");

    /// If the next snapshot failed before changing anything, the group's record would wrongly mark
    /// the log as complete again.
    @Test
    void installsNoSnapshotAfterFatalFailure() {
        List<String> ended = new CopyOnWriteArrayList<>();
        List<GroupId> requested = new CopyOnWriteArrayList<>();
        SnapshotInstaller installer =
                new SnapshotInstaller(
                        2,
                        Duration.ZERO,
                        (message, cause) -> ended.add(message),
                        ReplicationMetrics.NONE);
        SnapshotInstaller.Target broken =
                new SnapshotInstaller.Target() {
                    @Override
                    public GroupId group() {
                        return new GroupId(7);
                    }

                    @Override
                    public LogPosition install(Member source, LogPosition atLeast) {
                        requested.add(group());
                        throw new IllegalStateException("put in place by half");
                    }
                };
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> installer.install(broken, SOURCE, LogPosition.NONE).get());
        }
        installer.close();
        assertThat(requested).hasSize(1);
        assertThat(ended).hasSize(1);
    }

    /// If the first leader's data is corrupt, the backoff must not delay the pull from the next
    /// leader.
    @Test
    void pullsFromNewLeaderWithoutBackoff() {
        GroupId group = new GroupId(7);
        SnapshotInstaller installer =
                new SnapshotInstaller(
                        2, Duration.ofHours(1), (message, cause) -> {}, ReplicationMetrics.NONE);
        SnapshotInstaller.Target rejected =
                new SnapshotInstaller.Target() {
                    @Override
                    public GroupId group() {
                        return group;
                    }

                    @Override
                    public LogPosition install(Member source, LogPosition atLeast)
                            throws IOException {
                        throw new IOException("the replica is damaged");
                    }
                };
        CompletableFuture<?> copy = installer.install(rejected, SOURCE, LogPosition.NONE);
        installer.leads(group, SOURCE.replica());
        assertThat(copy).isNotDone();
        installer.leads(group, new ReplicaId(new NodeId("n2"), new StorageId("b")));
        assertThat(copy).failsWithin(Duration.ofSeconds(30));
        installer.close();
    }
}
