package io.kvasir.model.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.RandomRuns;
import io.kvasir.model.RandomValues;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PartitionMapTest {
    private static Partition partition(long id, Bytes start, @Nullable Bytes end) {
        return new Partition(
                new PartitionId(id),
                new Epoch(1),
                new KeyRange(start, end),
                List.of(),
                Optional.empty());
    }

    private static List<Partition> tiles(RandomGenerator random) {
        TreeSet<Bytes> cuts = new TreeSet<>();
        for (int left = random.nextInt(8); left > 0; left--) {
            cuts.add(RandomValues.bytes(random, 3).concat(Bytes.ofHex("00")));
        }
        List<Partition> partitions = new ArrayList<>();
        Bytes start = Bytes.EMPTY;
        for (Bytes cut : cuts) {
            partitions.add(partition(partitions.size() + 1, start, cut));
            start = cut;
        }
        partitions.add(partition(partitions.size() + 1, start, null));
        return partitions;
    }

    @Test
    void findsPartitionOfEveryKey() {
        RandomRuns.each(
                PartitionMapTest.class,
                500,
                random -> {
                    List<Partition> tiles = tiles(random);
                    List<Partition> shuffled = new ArrayList<>(tiles);
                    Collections.shuffle(shuffled, new Random(random.nextLong()));
                    PartitionMap map = PartitionMap.of(shuffled);
                    assertThat(map.partitions()).isEqualTo(tiles);
                    Bytes key = RandomValues.bytes(random, 4);
                    assertThat(tiles.stream().filter(tile -> tile.range().contains(key)))
                            .containsExactly(map.at(key));
                });
    }

    @Test
    void listsOverlappingPartitionsInOrder() {
        RandomRuns.each(
                PartitionMapTest.class,
                500,
                random -> {
                    List<Partition> tiles = tiles(random);
                    PartitionMap map = PartitionMap.of(tiles);
                    Bytes start = RandomValues.bytes(random, 3);
                    KeyRange range =
                            new KeyRange(
                                    start,
                                    random.nextBoolean()
                                            ? null
                                            : start.concat(Bytes.ofHex("ff"))
                                                    .concat(RandomValues.bytes(random, 2)));
                    assertThat(map.overlapping(range))
                            .isEqualTo(
                                    tiles.stream()
                                            .filter(tile -> tile.range().overlaps(range))
                                            .toList());
                });
    }

    @Test
    void rejectsGapsAndOverlaps() {
        Bytes ten = Bytes.ofHex("10");
        Bytes twenty = Bytes.ofHex("20");
        rejected(List.of());
        rejected(List.of(partition(1, ten, null)));
        rejected(List.of(partition(1, Bytes.EMPTY, ten)));
        rejected(List.of(partition(1, Bytes.EMPTY, ten), partition(2, twenty, null)));
        rejected(List.of(partition(1, Bytes.EMPTY, twenty), partition(2, ten, null)));
        rejected(List.of(partition(1, Bytes.EMPTY, null), partition(2, ten, null)));
    }

    private static void rejected(List<Partition> partitions) {
        assertThatThrownBy(() -> PartitionMap.of(partitions))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("does not tile");
    }
}
