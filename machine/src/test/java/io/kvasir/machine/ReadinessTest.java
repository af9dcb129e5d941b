package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests of the rule for `/readyz`. Each letter is a node, and each word a partition.
class ReadinessTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a sole machine,                        1, '',  a,               true",
        "the first of two has the data,         2, b,   a,               true",
        "the second of two has none,            2, a,   a,               false",
        "one of three is down,                  3, c,   abc,             true",
        "cut off from both peers,               3, bc,  abc,             false",
        "the sole survivor after a recovery,    3, bc,  a a,             true",
        "half of four with one lost partition,  4, cd,  abc acd bcd,     true",
        "half of four that serves nothing,      4, cd,  acd,             false",
        "a minority of two with a partition,    5, cde, abc acd bde,     false",
        "a majority without its only partition, 5, de,  ade,             true",
    })
    void isReadyOnlyOnTheSideThatServes(
            String name, int nodes, String silent, String partitions, boolean isReady) {
        assertThat(
                        Readiness.serves(
                                nodes,
                                Set.copyOf(replicas(silent).stream().map(ReplicaId::node).toList()),
                                Stream.of(partitions.split(" "))
                                        .map(ReadinessTest::partition)
                                        .toList()))
                .isEqualTo(isReady);
    }

    private static Partition partition(String nodes) {
        return new Partition(
                new PartitionId(1), Epoch.FIRST, KeyRange.ALL, replicas(nodes), Optional.empty());
    }

    private static List<ReplicaId> replicas(String nodes) {
        return nodes.chars().mapToObj(each -> ReplicaId.parse((char) each + ".s")).toList();
    }
}
