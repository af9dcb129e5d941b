package io.kvasir.cli.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.app.StorageNode;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.Scrub;
import io.kvasir.proto.v1.Scrub.Result;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Scrubs on real servers, from the request to the rebuilt replica.
@Tag("soak")
class ScrubIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Bytes KEY = Space.ITEM.key(Bytes.utf8("a key that nothing reads"));

    @TempDir Path directory;

    @Test
    void rebuildsReplicasOnlyFromMajority() throws Exception {
        try (ElasticCluster world = new ElasticCluster(directory, 1, ElasticCluster.byOrderOnly());
                SteadyCounters counters = new SteadyCounters(world.client())) {
            counters.create();
            world.awaitRest(1);
            assertThat(scrub(world).getResult()).isEqualTo(Result.CONSISTENT);
            assertThatThrownBy(() -> world.client().admin().scrub(List.of(99L)))
                    .hasMessageContaining("partition not found: p99");

            Partition partition = world.map().getFirst();
            String leader = world.leader(partition.id().value());
            String follower = follower(world);
            diverge(store(world, leader), 1);
            diverge(store(world, follower), 2);
            assertThat(scrub(world).getResult()).isEqualTo(Result.NO_MAJORITY);
            assertThat(problems(world)).containsExactly("scrub-no-majority");
            world.awaitRest(1);

            store(world, follower).write(List.of(new Mutation.Delete(KEY)));
            requireRebuilt(world, leader);

            String flipped = follower(world);
            store(world, flipped).flush().join();
            flipBits(directory.resolve(flipped));
            requireRebuilt(world, flipped);
            counters.requireExact();
        }
    }

    private static void requireRebuilt(ElasticCluster world, String node) {
        Scrub scrub = scrub(world);
        assertThat(scrub.getResult()).isEqualTo(Result.REBUILDING);
        assertThat(scrub.getSuspectsList()).singleElement().asString().startsWith(node + ".");
        await().atMost(TIMEOUT).until(() -> scrub(world).getResult() == Result.CONSISTENT);
        world.awaitRest(1);
        world.requireAlike();
        await().atMost(TIMEOUT).until(() -> problems(world).isEmpty());
    }

    private static Scrub scrub(ElasticCluster world) {
        assertThat(world.client().admin().scrub(List.of())).hasSize(1);
        return await().atMost(TIMEOUT)
                .until(
                        () -> world.client().describeCluster().getPartitions(0).getScrub(),
                        scrub -> !scrub.getPending());
    }

    private static List<String> problems(ElasticCluster world) {
        return world.client().admin().health().getProblemsList().stream()
                .map(HealthProblem::getCode)
                .toList();
    }

    private static String follower(ElasticCluster world) {
        Partition partition = world.map().getFirst();
        String leader = world.leader(partition.id().value());
        return ElasticCluster.nodesOf(partition).stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private static PartitionStore store(ElasticCluster world, String name) {
        return world.servers().stream()
                .flatMap(
                        each -> each instanceof StorageNode node ? Stream.of(node) : Stream.empty())
                .filter(node -> node.id().value().equals(name))
                .flatMap(node -> node.replicas().all().stream())
                .findFirst()
                .orElseThrow()
                .store();
    }

    private static void diverge(PartitionStore store, int length) {
        store.write(List.of(new Mutation.Put(KEY, Checksum.seal(KEY, new byte[8 + length]))));
    }

    /// Corrupts the files' last bytes, which RocksDB reads only when it opens a file.
    private static void flipBits(Path node) throws IOException {
        try (Stream<Path> files = Files.walk(node)) {
            for (Path table : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
                try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
                    file.seek(file.length() - 1);
                    int before = file.read();
                    file.seek(file.length() - 1);
                    file.write(before ^ 1);
                }
            }
        }
    }
}
