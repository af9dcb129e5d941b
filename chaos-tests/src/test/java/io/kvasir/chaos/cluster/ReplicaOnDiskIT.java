package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.SnapshotMembers;
import io.kvasir.replication.StateMachine;
import io.kvasir.replication.ratis.Ballot;
import io.kvasir.replication.ratis.RatisConfig;
import io.kvasir.replication.ratis.RatisReplicationServer;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of one replica on its own disk, under write failures and power cuts.
class ReplicaOnDiskIT {
    private static final GroupId GROUP = new GroupId(7);
    private static final Duration LONG = Duration.ofSeconds(60);

    /// Too much for the journal that logs share: the log's own file is synced.
    private static final String LARGE = "large".repeat(20_000);

    @TempDir Path directory;

    private final List<String> fatal = new CopyOnWriteArrayList<>();
    private MountNamespace space;
    private LoopDisks disks;

    /// Its folder is what counts; it does not run.
    private ServerProcess node;

    private Texts texts;
    private RatisReplicationServer server;

    /// Keeps nothing itself: all comes from the log.
    private static final class Texts implements StateMachine {
        final List<String> applied = new CopyOnWriteArrayList<>();

        @Override
        public LogPosition durablePosition() {
            return LogPosition.NONE;
        }

        @Override
        public Outcome apply(LogPosition position, Bytes entry) {
            applied.add(new String(entry.array(), StandardCharsets.UTF_8));
            return Outcome.Applied.WITHOUT_RESULT;
        }

        @Override
        public void skip(LogPosition position) {}

        @Override
        public CompletableFuture<LogPosition> flush() {
            return CompletableFuture.completedFuture(LogPosition.NONE);
        }

        @Override
        public LogPosition install(Member source, LogPosition atLeast, SnapshotMembers members)
                throws IOException {
            throw new IOException("there is nobody to copy from");
        }

        @Override
        public void onLeadership(Leadership leadership) {}
    }

    @BeforeEach
    void mount() {
        LoopDisks.missing().ifPresent(reason -> assumeTrue(false, reason));
        node =
                LocalCluster.create(
                                directory,
                                LocalLayout.of(1, 1, 1),
                                new LoopbackPorts(new SecureRandom()))
                        .server("node-1");
        space = MountNamespace.open(directory);
        disks = LoopDisks.mounted(List.of(node), space);
    }

    @AfterEach
    void unmount() {
        if (server != null) {
            server.close();
        }
        if (disks != null) {
            disks.close();
        }
        if (space != null) {
            space.close();
        }
    }

    private static ReplicaId replica(String node) {
        return new ReplicaId(new NodeId(node), new StorageId("a"));
    }

    private void start(Duration electionTimeout) throws IOException {
        texts = new Texts();
        server =
                new RatisReplicationServer(
                        RatisConfig.of(
                                        replica("self"),
                                        "127.0.0.1",
                                        0,
                                        space.reached(node.data()).resolve("raft"))
                                .withElectionTimeouts(
                                        electionTimeout, electionTimeout.multipliedBy(2)),
                        (message, cause) -> fatal.add(message + ": " + cause),
                        ReplicationMetrics.NONE);
    }

    private Member self() {
        return new Member(replica("self"), "127.0.0.1:" + server.port());
    }

    private void cutPower() throws IOException {
        disks.cutPower(node);
        server.close();
        disks.remount(node);
    }

    /// After a sync has failed Linux takes what was written for written, and the next one succeeds.
    @Test
    void startupStateIsDurableAfterEarlierSyncFailure() throws Exception {
        start(Duration.ofMillis(200));
        ReplicatedLog log = server.create(GROUP, List.of(self()), texts);
        await().atMost(LONG).until(() -> log.leadership().ready());
        assertThat(log.append(bytes("small")).get(60, TimeUnit.SECONDS))
                .isInstanceOf(AppendResult.Committed.class);

        disks.failContent(node);
        var _ = log.append(bytes(LARGE));
        await().atMost(LONG).until(() -> !fatal.isEmpty());
        server.close();
        disks.mendContent(node);

        start(Duration.ofMillis(200));
        server.open(GROUP, texts);
        await().atMost(LONG).until(() -> texts.applied.size() == 2);
        cutPower();

        start(Duration.ofMillis(200));
        server.open(GROUP, texts);
        await().atMost(LONG).until(() -> !texts.applied.isEmpty());
        assertThat(texts.applied).isEqualTo(List.of("small", LARGE));
    }

    @Test
    void replicaVotesOncePerTermAcrossPowerCut() throws Exception {
        try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            voteForOne(one, other);
            cutPower();

            reopenWithVoteForOne();
        }
    }

    @Test
    void replicaKeepsItsVoteThroughElectionOnFullDisk() throws Exception {
        try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            voteForOne(one, other);
            disks.fill(node);
            assertThatThrownBy(() -> votes("other", 6)).hasStackTraceContaining("No space left");
            assertThat(fatal).isNotEmpty();
            server.close();
            disks.free(node);

            reopenWithVoteForOne();
        }
    }

    /// The two other members never respond.
    private void voteForOne(ServerSocket one, ServerSocket other) throws IOException {
        start(LONG);
        server.create(
                GROUP,
                List.of(
                        self(),
                        new Member(replica("one"), "127.0.0.1:" + one.getLocalPort()),
                        new Member(replica("other"), "127.0.0.1:" + other.getLocalPort())),
                texts);
        assertThat(votes("one", 5)).isTrue();
    }

    private void reopenWithVoteForOne() throws IOException {
        start(LONG);
        server.open(GROUP, texts);
        assertThat(votes("other", 5)).isFalse();
        assertThat(votes("one", 5)).isTrue();
    }

    private boolean votes(String candidate, long term) throws IOException {
        return Ballot.votes(server, GROUP, replica("self"), replica(candidate), term);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
