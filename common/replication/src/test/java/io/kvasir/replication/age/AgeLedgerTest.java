package io.kvasir.replication.age;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.partition.ReplicaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AgeLedgerTest {
    private static final Map<ReplicaId, String> MEMBERS =
            Map.of(id("a"), "a:1", id("b"), "b:1", id("c"), "c:1");

    @TempDir Path root;
    private Server a;
    private Server b;
    private Server c;

    private final class Server {
        final String name;
        final Path file;
        AgeLedger ages;

        Server(String name) throws IOException {
            this.name = name;
            file = Files.createDirectory(root.resolve(name)).resolve("ages");
            restart();
            ages.advance(MEMBERS);
        }

        void restart() throws IOException {
            ages = new AgeLedger(id(name), new AgeFiles(file.getParent()), () -> 1L << 40);
        }

        void restore(byte[] snapshot) throws IOException {
            Files.write(file, snapshot);
            restart();
        }

        /// @return whether both sides accept the call
        boolean call(Server callee) {
            String request = ages.reportTo(callee.name + ":1");
            boolean isAdmitted = callee.ages.receive(request);
            return ages.receive(callee.ages.responseTo(request)) && isAdmitted;
        }
    }

    private static ReplicaId id(String name) {
        return ReplicaId.parse(name + ".disk");
    }

    @BeforeEach
    void meet() throws IOException {
        a = new Server("a");
        b = new Server("b");
        c = new Server("c");
        run(3, a, b, c);
    }

    private static void run(int rounds, Server... running) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (Server each : running) {
                each.ages.advance(MEMBERS);
                for (Server other : running) {
                    assertThat(each.equals(other) || each.call(other)).isTrue();
                }
            }
        }
    }

    @Test
    void findsARevertedDiskWhicheverSideCalls() throws IOException {
        byte[] snapshot = Files.readAllBytes(b.file);
        run(2, a, b, c);
        c.restart();

        b.restore(snapshot);
        assertThat(b.call(c)).isFalse();
        assertThat(b.ages.isReverted()).isTrue();

        b.restore(snapshot);
        assertThat(c.call(b)).isFalse();
        assertThat(b.ages.isReverted()).isTrue();
        assertThat(c.ages.isReverted()).isFalse();
        assertThat(c.ages.misleading()).isEmpty();
    }

    @Test
    void acceptsNoVoteIfEitherDiskHasGoneBack() throws IOException {
        byte[] snapshot = Files.readAllBytes(b.file);
        run(2, a, b, c);
        assertThat(a.ages.accepts(id("b"), b.ages.vote(id("a"), 1))).isTrue();

        b.restore(snapshot);
        assertThat(a.ages.accepts(id("b"), b.ages.vote(id("a"), 1))).isFalse();
        assertThat(b.ages.accepts(id("a"), a.ages.vote(id("b"), 1))).isFalse();

        assertThat(b.call(a)).isFalse();
        assertThat(b.ages.vote(id("a"), 1)).isNull();
    }

    @Test
    void keepsTheVerdictAcrossARestart() throws IOException {
        Files.delete(b.file);
        b.restart();
        b.ages.advance(MEMBERS);
        assertThat(b.call(a)).isFalse();
        b.ages.storeVerdict();

        b.restart();

        assertThat(b.ages.isReverted()).isTrue();
    }

    @Test
    void neverOvertakesWhatAnAbsentPeerHasSeen() throws IOException {
        byte[] snapshot = Files.readAllBytes(b.file);
        run(3, a, b);
        b.restore(snapshot);
        run(20, b, c);
        a.restart();

        assertThat(a.call(b)).isFalse();

        assertThat(b.ages.isReverted()).isTrue();
        assertThat(a.ages.misleading()).containsExactly(id("b"));
        a.ages.advance(MEMBERS);
        a.restart();
        assertThat(a.ages.misleading()).containsExactly(id("b"));
    }

    @Test
    void tellsAnAbsentPeerUnderItsNewStorageId() throws IOException {
        byte[] snapshot = Files.readAllBytes(b.file);
        run(3, a, b);
        b.restore(snapshot);
        run(5, b, c);
        AgeFiles files = new AgeFiles(b.file.getParent());
        files.reset();
        b.ages = new AgeLedger(ReplicaId.parse("b.new"), files, () -> 0);

        assertThat(a.call(b)).isTrue();

        assertThat(a.ages.misleading()).containsExactly(id("b"));
    }

    @Test
    void tellsAPeerThatWasReplacedMeanwhile() throws IOException {
        byte[] snapshot = Files.readAllBytes(b.file);
        run(3, a, b);
        b.restore(snapshot);
        for (int round = 0; round < 40; round++) {
            b.ages.advance(Map.of(id("c"), "c:1"));
            assertThat(b.call(c)).isTrue();
        }
        AgeFiles files = new AgeFiles(b.file.getParent());
        files.reset();
        b.ages = new AgeLedger(ReplicaId.parse("b.new"), files, () -> 0);

        assertThat(a.call(b)).isTrue();
        assertThat(a.ages.misleading()).containsExactly(id("b"));
    }

    @Test
    void learnsItFromAWitness() throws IOException {
        Server plane = new Server("plane");
        byte[] snapshot = Files.readAllBytes(b.file);
        for (int round = 0; round < 3; round++) {
            witness(b, plane);
            b.ages.advance(MEMBERS);
        }
        assertThat(b.ages.isReverted()).isFalse();

        b.restore(snapshot);
        witness(b, plane);

        assertThat(b.ages.isReverted()).isTrue();
    }

    private static void witness(Server node, Server plane) {
        String request = node.ages.reportToWitnesses();
        plane.ages.receiveFromWitness(request);
        node.ages.receiveFromWitness(plane.ages.responseTo(request));
    }

    @Test
    void takesNoCorruptFileForARevert() throws IOException {
        byte[] bytes = Files.readAllBytes(b.file);
        bytes[bytes.length / 2] ^= 1;
        b.restore(bytes);
        assertThat(a.call(b)).isTrue();
        long wrongClock = 1;
        b.ages = new AgeLedger(id("b"), new AgeFiles(b.file.getParent()), () -> wrongClock);

        run(3, a, b, c);
    }

    @Test
    void announcesNoAgeThatItCouldNotStore() throws IOException {
        Path obstacle = Files.createDirectory(b.file.resolveSibling("new-ages"));
        assertThatThrownBy(() -> b.ages.advance(MEMBERS)).isInstanceOf(IOException.class);
        assertThat(b.call(a)).isTrue();
        Files.delete(obstacle);

        b.restart();

        run(2, a, b, c);
    }

    @Test
    void blamesNobodyForCrashesAndLateReports() throws IOException {
        List<Server> all = List.of(a, b, c);
        List<Runnable> inFlight = new ArrayList<>();
        Random random = new Random(1);
        for (int step = 0; step < 1_000; step++) {
            Server one = all.get(random.nextInt(3));
            Server other = all.get(random.nextInt(3));
            String request = one.ages.reportTo(other.name + ":1");
            switch (random.nextInt(8)) {
                case 0 -> one.restart();
                case 1 -> one.ages.advance(MEMBERS);
                case 2 -> inFlight.add(() -> other.ages.receive(request));
                case 3 ->
                        inFlight.stream()
                                .skip(random.nextInt(1 + inFlight.size()))
                                .limit(1)
                                .forEach(Runnable::run);
                default -> one.call(other);
            }
            assertThat(all).noneMatch(each -> each.ages.isReverted());
        }
    }
}
