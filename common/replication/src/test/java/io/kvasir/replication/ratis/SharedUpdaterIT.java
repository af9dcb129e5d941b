package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.ReplicatedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedUpdaterIT {
    private static final int ENTRIES = 500;
    private static final long APPLY_NANOS = 10_000_000;

    @TempDir Path root;

    /// One group per processor, which is more than there are apply threads.
    @Test
    void busyGroupsDoNotStarveOthers() {
        AtomicBoolean slow = new AtomicBoolean(true);
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            ReplicatedLog quick = node.alone(100, () -> {});
            List<CompletableFuture<AppendResult>> many = new ArrayList<>();
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                ReplicatedLog busy =
                        node.alone(
                                101 + i,
                                () -> {
                                    if (slow.get()) {
                                        LockSupport.parkNanos(APPLY_NANOS);
                                    }
                                });
                for (int entry = 0; entry < ENTRIES; entry++) {
                    many.add(busy.append(bytes("entry " + entry)));
                }
            }

            assertThat(result(quick.append(bytes("one"))))
                    .isInstanceOf(AppendResult.Committed.class);

            assertThat(many.getLast()).isNotDone();
            slow.set(false);
            assertThat(many).allMatch(each -> result(each) instanceof AppendResult.Committed);
        }
    }

    @Test
    void unreadableLogIsFatalAndReportsCause() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            cluster.writeLarge("entry", 24, 600_000);
            node.stop();
            node.start();
            node.state = new RecordingStateMachine(node.state.disk(), _ -> null);
            node.state.beforeApply = () -> deleteClosedSegments(node.directory);
            node.log = node.server.open(cluster.group, node.state);

            await().atMost(TestCluster.LONG).until(() -> !cluster.fatal.isEmpty());
            node.stop();
            assertThat(cluster.fatal)
                    .singleElement()
                    .asString()
                    .contains("applying the log after entry", "NoSuchFileException");
            cluster.fatal.clear();
        }
    }

    private static void deleteClosedSegments(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().matches("log_\\d+-\\d+")) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
