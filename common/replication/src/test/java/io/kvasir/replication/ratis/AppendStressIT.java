package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AppendStressIT {
    private static final int WRITERS = 4;
    private static final int EACH = 80;

    @TempDir Path root;

    /// A stress test in which many writers append while leadership moves twice. Every result must
    /// agree with what the replicas finally applied.
    @Test
    void everyAppendResultMatchesAppliedState() throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.leader();
            Map<String, CompletableFuture<AppendResult>> fates = new ConcurrentHashMap<>();
            AtomicBoolean moving = new AtomicBoolean(true);
            List<Thread> writers = new ArrayList<>();
            for (int w = 0; w < WRITERS; w++) {
                int writer = w;
                writers.add(
                        Thread.ofPlatform().start(() -> writeAll(cluster, writer, moving, fates)));
            }
            for (int move = 0; move < 2; move++) {
                TestCluster.Node leader = cluster.leader();
                var _ = leader.log.transferLeadership(cluster.except(leader).get(move).id).join();
            }
            moving.set(false);
            for (Thread writer : writers) {
                writer.join();
            }
            cluster.write("end");
            cluster.awaitConverged();
            check(cluster, fates);
        }
    }

    /// Appends while leadership moves, when many are rejected, and then the given number more.
    private static void writeAll(
            TestCluster cluster,
            int writer,
            AtomicBoolean moving,
            Map<String, CompletableFuture<AppendResult>> fates) {
        int after = 0;
        for (int i = 0; after < EACH; i++) {
            String text = "w" + writer + "-" + i;
            TestCluster.Node leader = cluster.leader();
            fates.put(text, leader.log.append(bytes(text)));
            after += moving.get() ? 0 : 1;
        }
    }

    private static void check(
            TestCluster cluster, Map<String, CompletableFuture<AppendResult>> fates) {
        Map<String, LogPosition> applied = new HashMap<>();
        Map<String, Integer> place = new HashMap<>();
        for (RecordingStateMachine.Applied one : cluster.leader().state.applied()) {
            assertThat(applied.put(one.entry(), one.position())).as(one.entry()).isNull();
            place.put(one.entry(), place.size() + 1);
        }
        int committed = 0;
        for (Map.Entry<String, CompletableFuture<AppendResult>> fate : fates.entrySet()) {
            String text = fate.getKey();
            switch (result(fate.getValue())) {
                case AppendResult.Committed done -> {
                    committed++;
                    assertThat(done.position()).isEqualTo(applied.get(text));
                    assertThat(done.outcome())
                            .isEqualTo(
                                    new Outcome.Applied(
                                            Bytes.utf8("done " + text + " as " + place.get(text))));
                }
                case AppendResult.Rejected _ -> assertThat(applied).doesNotContainKey(text);
                case AppendResult.Unknown _ -> {}
            }
        }
        assertThat(committed).isGreaterThan(EACH);
    }
}
