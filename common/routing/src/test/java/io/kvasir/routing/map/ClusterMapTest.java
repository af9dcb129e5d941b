package io.kvasir.routing.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.MapUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ClusterMapTest {
    private static final Bytes M = Bytes.utf8("m");
    private static final List<ReplicaId> REPLICAS = List.of(ReplicaId.parse("a.s1"));

    @Test
    void aLaterEpochAndAnUnknownYoungerPartitionAreNewerThanWhatTheyOverlap() {
        ClusterMap map = map(partition(1, 1, KeyRange.ALL));
        Partition left = partition(1, 2, new KeyRange(Bytes.EMPTY, M));
        Partition right = partition(2, 1, new KeyRange(M, null));
        assertThat(map.corrected(List.of(left, right)).partitions()).containsExactly(left, right);
        ClusterMap half = map.corrected(List.of(right));
        assertThat(half.partitions())
                .containsExactly(partition(1, 1, new KeyRange(Bytes.EMPTY, M)), right);
        assertThat(half.corrected(List.of(left)).partitions()).containsExactly(left, right);
    }

    @Test
    void ignoresCorrectionsFromALaggingNode() {
        Partition left = partition(1, 2, new KeyRange(Bytes.EMPTY, M));
        Partition right = partition(2, 1, new KeyRange(M, null));
        ClusterMap map = map(left, right);
        assertThat(map.corrected(List.of(partition(1, 1, KeyRange.ALL)))).isSameAs(map);
        assertThat(map.corrected(List.of(left, right))).isSameAs(map);
    }

    @Test
    void ignoresACorrectionThatNamesNoReplica() {
        Partition left = partition(1, 2, new KeyRange(Bytes.EMPTY, M));
        Partition right = partition(2, 1, new KeyRange(M, null));
        Partition unopened =
                new Partition(
                        right.id(), right.epoch(), right.range(), List.of(), Optional.empty());

        ClusterMap map = map(partition(1, 1, KeyRange.ALL)).corrected(List.of(left, unopened));

        assertThat(map.partitions()).containsExactly(left, partition(1, 1, right.range()));
        assertThat(map.corrected(List.of(left, right)).partitions()).containsExactly(left, right);
    }

    @Test
    void mergedPartitionReplacesItsNeighbor() {
        Partition left = partition(1, 1, new KeyRange(Bytes.EMPTY, M));
        Partition right = partition(2, 1, new KeyRange(M, null));
        Partition whole = partition(1, 2, KeyRange.ALL);
        ClusterMap merged = map(left, right).corrected(List.of(whole));
        assertThat(merged.partitions()).containsExactly(whole);
        assertThat(merged.corrected(List.of(left, right))).as("of before").isSameAs(merged);
        Partition smaller = partition(1, 3, new KeyRange(Bytes.EMPTY, M));
        Partition child = partition(3, 1, new KeyRange(M, null));
        assertThat(merged.corrected(List.of(smaller, child)).partitions())
                .as("split again")
                .containsExactly(smaller, child);
    }

    @Test
    void theKeySpaceStaysTiledUnderAnyCorrections() {
        for (long seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            ClusterMap map = map(partition(1, 1, KeyRange.ALL));
            for (int i = 0; i < 20; i++) {
                map = map.corrected(List.of(anyPartition(random)));
            }
            // PartitionMap.of rejects gaps and overlaps, so only key lookup is left to check.
            for (int i = 0; i < 50; i++) {
                Bytes key = anyKey(random);
                Partition at = map.at(key).orElseThrow();
                assertThat(at.range().contains(key)).as("seed %d", seed).isTrue();
                Partition below = map.below(key.successor()).orElseThrow();
                assertThat(below.range().contains(key)).as("seed %d", seed).isTrue();
            }
        }
    }

    @Test
    void aChangeReplacesWhatItOverlapsAndKeepsTheRest() {
        ClusterMap map =
                map(
                        partition(1, 1, new KeyRange(Bytes.EMPTY, M)),
                        partition(2, 1, new KeyRange(M, null)));
        Partition wide = partition(3, 1, new KeyRange(Bytes.utf8("g"), Bytes.utf8("t")));
        ClusterMap changed =
                map.updated(
                        MapUpdate.newBuilder()
                                .setVersion(8)
                                .addPartitions(ClusterCodec.toWire(wide))
                                .build());
        assertThat(changed.version()).isEqualTo(8);
        assertThat(changed.partitions())
                .containsExactly(
                        partition(1, 1, new KeyRange(Bytes.EMPTY, Bytes.utf8("g"))),
                        wide,
                        partition(2, 1, new KeyRange(Bytes.utf8("t"), null)));
    }

    /// For example, its leader changed before the control plane learned of the split.
    @Test
    void ignoresAnUpdateOlderThanANodesCorrection() {
        Partition left = partition(1, 2, new KeyRange(Bytes.EMPTY, M));
        Partition right = partition(2, 1, new KeyRange(M, null));
        ClusterMap split = map(partition(1, 1, KeyRange.ALL)).corrected(List.of(left, right));
        ClusterMap changed =
                split.updated(
                        MapUpdate.newBuilder()
                                .setVersion(8)
                                .addPartitions(ClusterCodec.toWire(partition(1, 1, KeyRange.ALL)))
                                .build());
        assertThat(changed.version()).isEqualTo(8);
        assertThat(changed.partitions()).containsExactly(left, right);
    }

    @Test
    void roundTripsThroughAFullUpdate() {
        ClusterMap map = map(partition(1, 7, KeyRange.ALL));
        ClusterMap again = ClusterMap.EMPTY.updated(map.toUpdate());
        assertThat(again.partitions()).isEqualTo(map.partitions());
        assertThat(again.version()).isEqualTo(map.version());
    }

    @Test
    void correctionsAreNeitherPublishedNorPassedOn() {
        Partition whole = partition(1, 1, KeyRange.ALL);
        Partition left = partition(1, 2, new KeyRange(Bytes.EMPTY, M));
        Partition right = partition(2, 1, new KeyRange(M, null));
        ClusterMap corrected = map(whole).corrected(List.of(left, right));
        assertThat(corrected.published(right.id())).isEmpty();
        assertThat(ClusterMap.EMPTY.updated(corrected.toUpdate()).partitions())
                .containsExactly(whole);

        ClusterMap confirmed =
                corrected.updated(map(left, right).toUpdate().toBuilder().setFull(false).build());
        assertThat(confirmed.published(right.id())).contains(right);
        assertThat(confirmed.isSame(corrected)).isFalse();
    }

    private static Partition anyPartition(Random random) {
        Bytes one = anyKey(random);
        Bytes other = anyKey(random);
        KeyRange range =
                one.compareTo(other) < 0
                        ? new KeyRange(one, other)
                        : new KeyRange(other, random.nextBoolean() ? null : one.successor());
        return partition(1 + random.nextInt(30), 1 + random.nextInt(4), range);
    }

    private static Bytes anyKey(Random random) {
        byte[] key = new byte[1 + random.nextInt(2)];
        random.nextBytes(key);
        return Bytes.ofOwned(key);
    }

    private static ClusterMap map(Partition... partitions) {
        MapUpdate.Builder update = MapUpdate.newBuilder().setVersion(3).setFull(true);
        for (Partition partition : new ArrayList<>(List.of(partitions))) {
            update.addPartitions(ClusterCodec.toWire(partition));
        }
        return ClusterMap.EMPTY.updated(update.build());
    }

    private static Partition partition(long id, long epoch, KeyRange range) {
        return new Partition(
                new PartitionId(id), new Epoch(epoch), range, REPLICAS, Optional.empty());
    }
}
