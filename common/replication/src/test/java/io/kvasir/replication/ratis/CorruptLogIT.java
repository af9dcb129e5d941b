package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.files.DiskProbe;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ratis.storage.GroupFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CorruptLogIT {
    @TempDir Path root;

    private static Path openSegment(TestCluster.Node node) throws IOException {
        try (Stream<Path> files = Files.walk(node.directory)) {
            return files.filter(f -> f.getFileName().toString().startsWith("log_inprogress_"))
                    .max((a, b) -> Long.compare(a.toFile().length(), b.toFile().length()))
                    .orElseThrow();
        }
    }

    /// The offset after the last entry. Preallocated zeros follow it, but an entry's checksum may
    /// also end with zeros.
    private static long end(RandomAccessFile file) throws IOException {
        int start = SegmentedRaftLogFormat.getHeaderLength();
        file.seek(start);
        CodedInputStream entries =
                CodedInputStream.newInstance(Channels.newInputStream(file.getChannel()));
        while (true) {
            int end = start + entries.getTotalBytesRead();
            int length = entries.isAtEnd() ? 0 : entries.readRawVarint32();
            if (length == 0) {
                return end;
            }
            entries.skipRawBytes(length + Integer.BYTES);
        }
    }

    /// Otherwise a power cut could leave the shorter segment with its old name.
    @Test
    void syncsTheNewNameOfASegmentBeforeItIsTruncated() {
        try (TestCluster own = TestCluster.of(0, root.resolve("truncated"))) {
            TestCluster.Node node = own.add("n1", "a");
            Member absent = new Member(ReplicaId.parse("x.a"), "127.0.0.1:1");
            List<Member> members = List.of(node.member(), absent);
            node.create(members);
            var first = new ScriptedLeader(own.group, absent, 10);
            var second = new ScriptedLeader(own.group, absent, 11);
            var begin = first.configuration(0, members, List.of());
            first.append(node, LogPosition.NONE, begin, first.write(1), first.write(2));
            Path segment = new GroupFiles(node.directory).log(own.group).resolve("current/log_0-1");
            List<Long> bytesAtSyncs = new CopyOnWriteArrayList<>();
            DiskProbe.listen((step, path) -> {
                if (step == DiskProbe.SYNCED
                        && path.equals(segment.getParent())
                        && Files.exists(segment)) {
                    bytesAtSyncs.add(Files.size(segment));
                }
            });

            second.append(
                    node, new LogPosition(10, 1), second.configuration(2, members, List.of()));

            assertThat(bytesAtSyncs.getFirst()).isGreaterThan(segment.toFile().length());
        } finally {
            DiskProbe.listen(null);
        }
    }

    @Test
    void dropsTornLastEntryAndRecoversItFromPeers() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            List<String> texts = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                cluster.write("w" + i);
                texts.add("w" + i);
            }
            cluster.awaitConverged();
            TestCluster.Node torn = cluster.except(cluster.leader()).getFirst();
            torn.stop();
            try (RandomAccessFile file = new RandomAccessFile(openSegment(torn).toFile(), "rw")) {
                // The start of a 100-byte entry, followed by preallocated zeros.
                file.seek(end(file));
                file.write(100);
                file.write("torn".getBytes(StandardCharsets.UTF_8));
            }
            torn.restart();
            cluster.write("more");
            texts.add("more");
            cluster.awaitTexts(torn, texts);
        }
    }

    @Test
    void rejectsLogThatEndsBeforeState() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            for (int i = 0; i < 10; i++) {
                cluster.write("w" + i);
            }
            cluster.awaitConverged();
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node corrupt = cluster.except(leader).getFirst();
            corrupt.state.flush().get();
            failToCopy(leader, corrupt);
            corrupt.stop();
            try (RandomAccessFile file =
                    new RandomAccessFile(openSegment(corrupt).toFile(), "rw")) {
                file.setLength(end(file) / 2);
            }
            corrupt.start();
            assertThatThrownBy(corrupt::reopen)
                    .isInstanceOf(LogCorruptedException.class)
                    .hasMessageContaining("but it once held committed entries");
            assertThat(corrupt.server.stored()).containsExactly(cluster.group);
            corrupt.server.remove(cluster.group);
            assertThat(corrupt.server.stored()).isEmpty();
            cluster.nodes.remove(corrupt.id);
            corrupt.server.close();
        }
    }

    /// Afterwards the log must still have all its entries.
    private static void failToCopy(TestCluster.Node from, TestCluster.Node to) {
        to.state.installFailures.set(1);
        assertThatThrownBy(() ->
                        ((RatisLog) to.log).adapter().install(from.member(), LogPosition.NONE))
                .isInstanceOf(IOException.class);
    }

    @Test
    void rejectsLogThatLostCommittedEntriesBeforeAnyFlush() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            for (int i = 0; i < 10; i++) {
                cluster.write("w" + i);
            }
            TestCluster.Node corrupt = cluster.leader();
            GroupFiles files = new GroupFiles(corrupt.directory);
            await().atMost(TestCluster.LONG).until(() -> files.marked(cluster.group) >= 10);
            corrupt.stop();
            flip(openSegment(corrupt), middle(openSegment(corrupt)));
            corrupt.start();
            assertThatThrownBy(corrupt::reopen).isInstanceOf(LogCorruptedException.class);
        }
    }

    @Test
    void losesNoEntryWhenReadFailsAfterValidation() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            List<String> texts = cluster.writeLarge("w", 10, 10);
            TestCluster.Node node = cluster.leader();
            node.stop();
            Path segment = openSegment(node);
            long middle = middle(segment);
            // It is called once before the log is validated, and again before Ratis reads it.
            AtomicInteger requested = new AtomicInteger();
            RecordingStateMachine state = new RecordingStateMachine(node.state.disk(), _ -> null);
            state.beforeDurablePosition =
                    () -> {
                        if (requested.incrementAndGet() == 2) {
                            flip(segment, middle);
                        }
                    };
            node.start();
            assertThatThrownBy(() -> node.server.open(cluster.group, state))
                    .isInstanceOf(UncheckedIOException.class);
            node.stop();

            flip(segment, middle);
            // A node's process would have exited and released its lock.
            Files.delete(new GroupFiles(node.directory).log(cluster.group).resolve("in_use.lock"));
            node.restart();
            cluster.awaitTexts(node, texts);
        }
    }

    private static long middle(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
            return end(file) / 2;
        }
    }

    private static void flip(Path segment, long position) {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(position);
            int was = file.read();
            file.seek(position);
            file.write(was ^ 0x10);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void rejectsCorruptEarlierSegment() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node corrupt = cluster.leader();
            cluster.write("before");
            // Each start begins a segment.
            corrupt.stop();
            corrupt.restart();
            cluster.write("after");
            corrupt.stop();
            Path first = closedSegments(corrupt).getFirst();
            try (RandomAccessFile file = new RandomAccessFile(first.toFile(), "rw")) {
                file.seek(end(file) - 2);
                int was = file.read();
                file.seek(end(file) - 2);
                file.write(was ^ 0x10);
            }
            corrupt.start();
            assertThatThrownBy(corrupt::reopen)
                    .isInstanceOf(LogCorruptedException.class)
                    .hasMessageContaining(first.getFileName().toString());
        }
    }

    private static List<Path> closedSegments(TestCluster.Node node) throws IOException {
        try (Stream<Path> files = Files.walk(node.directory)) {
            return files.filter(f -> f.getFileName().toString().matches("log_\\d+-\\d+"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void interruptedRemovalIsFinishedAtTheNextStart() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            cluster.write("one");
            TestCluster.Node node = cluster.leader();
            node.stop();
            new GroupFiles(node.directory)
                    .write(
                            cluster.group,
                            new GroupFiles.Entry(List.of(), 0, GroupFiles.Phase.REMOVED));
            node.start();
            assertThat(node.server.stored()).isEmpty();
        }
    }

    @Test
    void newReplicaIgnoresTheCommitMarkerThatAnInterruptedRemovalLeft() throws IOException {
        try (TestCluster cluster = TestCluster.of(0, root)) {
            TestCluster.Node node = cluster.add("n1", "a");
            var files = new GroupFiles(node.directory);
            files.write(
                    cluster.group, new GroupFiles.Entry(List.of(), 0, GroupFiles.Phase.REMOVED));
            files.mark(cluster.group, 42);
            node.create(List.of());
            node.stop();

            node.restart();

            assertThat(node.log.status().role()).isEqualTo(ReplicaStatus.Role.LEARNER);
        }
    }

    @Test
    void rejectsMissingLogInsteadOfRecreatingIt() {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            TestCluster.Node lost = cluster.except(cluster.leader()).getFirst();
            lost.stop();
            new GroupFiles(lost.directory).deleteLog(cluster.group);
            lost.start();
            assertThat(lost.server.stored()).containsExactly(cluster.group);
            assertThatThrownBy(() -> lost.server.open(cluster.group, lost.state))
                    .isInstanceOf(LogCorruptedException.class);
            assertThatThrownBy(() -> lost.create(cluster.members()))
                    .isInstanceOf(InvalidArgumentException.class);
            lost.server.remove(cluster.group);
            assertThat(lost.server.stored()).isEmpty();
            assertThat(lost.server.wasRemoved(cluster.group)).isTrue();
        }
    }

    @Test
    void namesTheDirectoryIfTheJournalIsUnreadable() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            node.stop();
            Path journal = new GroupFiles(node.directory).journal().resolve("0");
            Files.delete(journal);
            Files.createDirectory(journal);
            assertThatThrownBy(node::start)
                    .hasMessage("cannot recover the Raft logs in " + node.directory)
                    .hasCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void rejectsAllLogsAfterJournalCorruption() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            TestCluster.Node corrupt = cluster.except(cluster.leader()).getFirst();
            corrupt.stop();
            Path journal = new GroupFiles(corrupt.directory).journal().resolve("0");
            byte[] bytes = Arrays.copyOf(Files.readAllBytes(journal), 1000);
            bytes[0] ^= 1;
            Files.write(journal, bytes);
            corrupt.start();
            assertThatThrownBy(corrupt::reopen)
                    .isInstanceOf(LogCorruptedException.class)
                    .hasMessageContaining("journal");
            corrupt.server.close();
            corrupt.start();
            assertThatThrownBy(corrupt::reopen)
                    .as("though the journal was reset")
                    .isInstanceOf(LogCorruptedException.class);
            corrupt.server.remove(cluster.group);
            assertThat(corrupt.server.stored()).isEmpty();
        }
    }

    /// A disk that fills while Ratis formats the log leaves an empty record of the vote.
    @Test
    void opensLogWhoseCreationRanOutOfSpace() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            restartWithOnlyVote(cluster, "").reopen();

            cluster.write("one");
        }
    }

    /// A new replica can vote before it has any entry, and before its creation is recorded.
    @Test
    void rejectsCorruptVoteOfLogWithoutEntries() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = restartWithOnlyVote(cluster, "tdrm=1\nvotedFor=other\n");

            assertThatThrownBy(node::reopen).isInstanceOf(LogCorruptedException.class);
        }
    }

    private static TestCluster.Node restartWithOnlyVote(TestCluster cluster, String vote)
            throws IOException {
        TestCluster.Node node = cluster.leader();
        node.stop();
        GroupFiles files = new GroupFiles(node.directory);
        files.deleteLog(cluster.group);
        files.update(cluster.group, entry -> entry.with(0, GroupFiles.Phase.FORMING));
        Path current = Files.createDirectories(files.log(cluster.group).resolve("current"));
        Files.writeString(current.resolve("raft-meta"), vote);
        node.start();
        return node;
    }

    @Test
    void rejectsLostVoteOfLogThatBeganBeforeItsCreationEnded() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            cluster.write("one");
            TestCluster.Node node = cluster.leader();
            node.stop();
            GroupFiles files = new GroupFiles(node.directory);
            files.update(cluster.group, entry -> entry.with(0, GroupFiles.Phase.FORMING));
            Files.writeString(files.log(cluster.group).resolve("current/raft-meta"), "");
            node.start();

            assertThatThrownBy(node::reopen).isInstanceOf(LogCorruptedException.class);
        }
    }

    @Test
    void doesNotReportLogThatWasNeverCreated() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            node.stop();
            GroupFiles files = new GroupFiles(node.directory);
            files.deleteLog(cluster.group);
            files.update(cluster.group, entry -> entry.with(0, GroupFiles.Phase.FORMING));
            node.start();
            assertThat(node.server.stored()).isEmpty();
            node.create(cluster.members());
            cluster.write("one");
        }
    }
}
