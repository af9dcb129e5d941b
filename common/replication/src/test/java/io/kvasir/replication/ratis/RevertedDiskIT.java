package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.Fork;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.age.AgeLedger;
import io.kvasir.replication.ratis.TestCluster.Node;
import io.kvasir.replication.ratis.storage.GroupFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A and B commit entries while C is off. Then B's disk goes back to a snapshot from before.
final class RevertedDiskIT {
    @TempDir Path root;
    private TestCluster cluster;
    private Node a;
    private Node b;
    private Node c;
    private long lastTermOfA;

    /// A round of ages takes one election timeout.
    private void startWithShortRounds() {
        start(config ->
                config.withElectionTimeouts(Duration.ofMillis(300), Duration.ofMillis(600)));
    }

    private void start(UnaryOperator<RatisConfig> settings) {
        cluster = TestCluster.of(3, root, settings);
        cluster.write("before");
        cluster.awaitConverged();
        c = cluster.leader();
        a = cluster.except(c).getFirst();
        b = cluster.except(c).getLast();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void takeSnapshot() throws IOException {
        b.stop();
        try (Stream<Path> files = Files.walk(b.directory)) {
            for (Path each : files.toList()) {
                Files.copy(each, root.resolve("snapshot").resolve(b.directory.relativize(each)));
            }
        }
        b.restart();
    }

    private void revert() throws IOException {
        b.stop();
        Files.move(b.directory, root.resolve("abandoned"));
        Files.move(root.resolve("snapshot"), b.directory);
        b.state = new RecordingStateMachine(new RecordingStateMachine.Disk(), cluster::state);
        b.start();
    }

    /// Waits until a server has stored that B has aged by some rounds.
    private void awaitAging(Node witness) throws IOException {
        long before = storedSighting(witness);
        await().atMost(LONG).until(() -> storedSighting(witness) > before + 4);
    }

    private long storedSighting(Node witness) throws IOException {
        Path file = witness.directory.resolve("ages");
        return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .stream()
                        .filter(line -> line.startsWith(b.id + " "))
                        .mapToLong(line -> Long.parseLong(line.split(" ", -1)[2]))
                        .sum();
    }

    @Test
    void electsNoLaggingMemberThatKnowsBetter() throws IOException {
        startWithShortRounds();
        takeSnapshot();
        awaitAging(c);
        c.stop();
        cluster.write("acknowledged");
        a.stop();
        revert();
        b.reopen();

        c.restart();

        await().atMost(LONG)
                .failFast(() -> c.leads() || b.leads())
                .until(b.server.reverted()::isDone);
        c.stop();
        b.stop();
        b.start();
        assertThatThrownBy(b::reopen).isInstanceOf(LogCorruptedException.class);
        a.restart();
        c.restart();
        cluster.write("after");
        cluster.awaitTexts(c, List.of("before", "acknowledged", "after"));
    }

    @Test
    void learnsItFromTheLeaderIfTheAgesAreEqual() throws IOException {
        start(TestCluster::longElectionTimeouts);
        takeSnapshot();
        cluster.writeLarge("acknowledged", 3, 1);
        await().atMost(LONG)
                .until(() ->
                        cluster.leader().log.status().followers().get(b.id).matchIndex()
                                == cluster.leader().log.lastPosition().index());
        b.stop();
        Files.deleteIfExists(root.resolve("snapshot/ages"));
        if (Files.exists(b.directory.resolve("ages"))) {
            Files.copy(b.directory.resolve("ages"), root.resolve("snapshot/ages"));
        }
        revert();

        b.reopen();

        assertThat(b.server.reverted()).succeedsWithin(LONG);
    }

    /// Both histories have their first leader in the same term, unless an election fails.
    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void keepsBothHistoriesIfNobodyCouldKnow(int entriesInSecond) throws IOException {
        forkWhileAIsOff(entriesInSecond);

        a.restart();

        await().atMost(LONG).until(() -> isForked(a) || isForked(c));
        assertThat(b.server.reverted()).succeedsWithin(LONG);
        assertThat(a.state.texts()).noneMatch(each -> each.startsWith("second"));
        assertThat(c.state.texts()).noneMatch(each -> each.startsWith("first"));
        Node forked = isForked(a) ? a : c;
        forked.stop();
        forked.start();
        assertThatThrownBy(forked::reopen).isInstanceOf(LogCorruptedException.class);
    }

    /// The state was never flushed, so only the marker says which entries are committed.
    @Test
    void keepsCommittedEntriesAfterACrashEvenWithoutEvidence() throws IOException {
        forkWhileAIsOff(1);
        // With the later log, C leads.
        await().atMost(LONG)
                .until(() -> {
                    Node leader = cluster.leader();
                    boolean isLater = leader.log.leadership().term() > lastTermOfA;
                    if (!isLater) {
                        leader.log.resign();
                    }
                    return isLater;
                });
        cluster.write("later");
        Files.delete(a.directory.resolve("ages"));
        for (Node each : List.of(b, c)) {
            each.stop();
            Files.delete(each.directory.resolve("ages"));
        }
        a.restart();
        c.restart();

        await().atMost(LONG).until(() -> isForked(a));
    }

    @Test
    void keepsAReplicaThatNoLeaderHasComparedWith() throws IOException {
        forkWhileAIsOff(1);
        c.stop();
        a.state.disk().write(a.state.position(), a.state.applied());

        a.restart();

        await().atMost(LONG).until(() -> !a.server.ages().misleading().isEmpty());
        assertThat(a.server.releases(cluster.group)).isFalse();
        a.server.forkSaved(cluster.group);
        assertThat(a.server.releases(cluster.group)).isTrue();
    }

    /// As after a suspension, C still takes itself for the leader when it hears of B's revert.
    @Test
    void staysWaryAsALeaderThatNoQuorumHasConfirmedSince() throws IOException {
        start(TestCluster::longElectionTimeouts);
        AgeLedger ages = c.server.ages();
        ages.advance(Map.of(b.id, b.member().raftAddress()));
        a.stop();
        b.stop();

        var _ = ages.receive("%s/false/0 %s/50/0".formatted(b.id, c.id));
        var _ = ages.receive("%s/true/90 %s/10/0".formatted(b.id, c.id));

        await().during(Duration.ofMillis(500)).until(((RatisLog) c.log).forks()::mayHaveForked);
    }

    @Test
    void ignoresServersWithoutAgesOnceAllMustHaveThem() throws IOException {
        startWithShortRounds();
        var withoutAges = new ScriptedLeader(cluster.group, b.member(), 100);
        a.server.ages().requireReports();
        awaitAging(a);
        a.stop();
        a.restart();

        assertThatThrownBy(() -> withoutAges.append(a, LogPosition.NONE))
                .hasMessageContaining("gone back in time");
        withoutAges.append(c, LogPosition.NONE);
    }

    private void forkWhileAIsOff(int entriesInSecond) throws IOException {
        startWithShortRounds();
        c.stop();
        takeSnapshot();
        cluster.writeLarge("first", 3, 1);
        awaitAging(a);
        await().atMost(LONG)
                .until(() ->
                        new GroupFiles(a.directory).marked(cluster.group)
                                >= a.state.position().index());
        lastTermOfA = a.log.leadership().term();
        a.stop();
        revert();
        b.reopen();
        c.restart();
        cluster.writeLarge("second", entriesInSecond, 1);
        awaitAging(c);
    }

    private boolean isForked(Node node) {
        return node.server.fork(cluster.group) == Fork.UNSAVED;
    }
}
