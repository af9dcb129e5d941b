package io.kvasir.cli.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that closed servers can be garbage-collected. Each node uses 1/128 of the heap for item
/// sizes alone, so a test process that starts many servers would otherwise run out of memory.
class ClosedServersIT {
    private static final int PARTITIONS = 2;

    @TempDir private Path directory;

    @Test
    void closedServersAreGarbageCollected() throws Exception {
        List<WeakReference<Object>> closed = useAndClose();
        assertThat(closed).isNotEmpty();

        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    System.gc();
                    assertThat(closed.stream().map(WeakReference::get).filter(Objects::nonNull))
                            .isEmpty();
                });
    }

    private List<WeakReference<Object>> useAndClose() throws Exception {
        try (ElasticCluster world =
                        new ElasticCluster(directory, PARTITIONS, ElasticCluster.byOrderOnly());
                SteadyCounters counters = new SteadyCounters(world.client())) {
            counters.create();
            counters.start();
            world.awaitRest(PARTITIONS);
            counters.stop();
            return world.servers().stream().map(WeakReference::new).toList();
        }
    }
}
