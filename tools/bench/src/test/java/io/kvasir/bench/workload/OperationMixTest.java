package io.kvasir.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.model.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class OperationMixTest {
    private static final Dataset DATA = new Dataset(1000, 64, 10, 20);

    @ParameterizedTest
    @EnumSource(Workload.class)
    void theSameSeedGivesTheSameOperations(Workload workload) {
        assertThat(drawn(workload, 50)).isEqualTo(drawn(workload, 50));
    }

    @ParameterizedTest
    @EnumSource(Workload.class)
    void aWorkloadIsFoundByItsWord(Workload workload) {
        assertThat(Workload.of(workload.word())).isEqualTo(workload);
    }

    @Test
    void rejectsUnknownWorkloadAndListsValidOnes() {
        assertThatThrownBy(() -> Workload.of("ycsb-z"))
                .hasMessageContaining("ycsb-z")
                .hasMessageContaining("ycsb-f");
    }

    @Test
    void ycsbAAndBHaveExpectedWriteRatios() {
        assertThat(writes(Workload.YCSB_A)).isBetween(900, 1100);
        assertThat(writes(Workload.YCSB_B)).isBetween(60, 140);
        assertThat(writes(Workload.YCSB_C)).isZero();
    }

    @Test
    void aTransactionTouchesDifferentItems() {
        OperationMix operations = operations(Workload.TRANSACT_4);
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 500; i++) {
            List<Long> keys = ((StoreOperation.PutAll) operations.next(random)).keys();
            assertThat(keys).hasSize(4).doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @CsvSource({"TRANSFER, 20", "TRANSFER_UNCONTENDED, 1000"})
    void transfersBetweenDistinctAccounts(Workload workload, int accounts) {
        OperationMix operations = operations(workload);
        SplittableRandom random = new SplittableRandom(3);
        Set<Long> used = new HashSet<>();
        for (int i = 0; i < 10 * accounts; i++) {
            var transfer = (StoreOperation.Transfer) operations.next(random);
            assertThat(transfer.from()).isNotEqualTo(transfer.to());
            used.addAll(List.of(transfer.from(), transfer.to()));
        }
        assertThat(used).hasSize(accounts);
    }

    @Test
    void ycsbESkewsReadsAndInsertsNewItems() {
        SplittableRandom random = new SplittableRandom(7);
        Set<Long> added = new HashSet<>();
        int[] read = new int[(int) DATA.collections()];
        int adds = 0;
        for (int round = 0; round < 2; round++) {
            OperationMix operations =
                    new OperationMix(Workload.YCSB_E, DATA, Freshness.STRONG, random);
            for (int i = 0; i < 2000; i++) {
                switch (operations.next(random)) {
                    case StoreOperation.PutIn(long _, long place, Bytes _) -> {
                        adds++;
                        added.add(place);
                    }
                    case StoreOperation.ItemsFrom(long collection, long place, int count) -> {
                        read[(int) collection]++;
                        assertThat(place + count).isLessThanOrEqualTo(DATA.placesEach());
                    }
                    case StoreOperation other -> throw new AssertionError(other);
                }
            }
        }
        assertThat(adds).isBetween(120, 280);
        assertThat(added)
                .hasSize(adds)
                .allMatch(place -> place >= DATA.placesEach(), "behind those that were loaded");
        assertThat(read[0]).isGreaterThan(5 * read[read.length - 1]);
    }

    private static int writes(Workload workload) {
        OperationMix operations = operations(workload);
        SplittableRandom random = new SplittableRandom(4);
        int writes = 0;
        for (int i = 0; i < 2000; i++) {
            writes += operations.next(random) instanceof StoreOperation.Put ? 1 : 0;
        }
        return writes;
    }

    private static List<String> drawn(Workload workload, int count) {
        OperationMix operations = operations(workload);
        SplittableRandom random = new SplittableRandom(5);
        List<String> drawn = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            drawn.add(operations.next(random).toString());
        }
        return drawn;
    }

    private static OperationMix operations(Workload workload) {
        return new OperationMix(workload, DATA, Freshness.EVENTUAL, new SplittableRandom(6));
    }
}
