package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeletionBatchesTest {
    /// The deletions of a thousand long keys do not fit in one entry.
    @ParameterizedTest
    @ValueSource(ints = {10, 1_100, 3_000})
    void deletionsFitIntoTheirEntry(int keyBytes) {
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < 2_500; i++) {
            keys.add(Bytes.ofOwned(new byte[keyBytes]));
        }

        List<List<Bytes>> entries = DeletionBatches.of(keys);

        assertThat(entries.stream().mapToInt(List::size).sum()).isEqualTo(keys.size());
        assertThat(entries)
                .allSatisfy(entry -> {
                    assertThat(entry).hasSizeBetween(1, DeletionBatches.KEYS_MAX);
                    assertThat(entry.size() * keyBytes).isLessThan(DeletionBatches.BYTES_MAX);
                });
    }

    @Test
    void nothingTakesNoEntry() {
        assertThat(DeletionBatches.of(List.of())).isEmpty();
    }
}
