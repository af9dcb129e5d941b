package io.kvasir.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupClientTest {
    @ParameterizedTest
    @CsvSource({
        "a whole transfer, 0 200 100 100 100 100 100 100, true",
        "half a transfer, 90 100 100 100 100 100 100 100, false",
        "a lost empty account, 200 100 100 100 100 100 100, false",
        "an overdraft, -1 201 100 100 100 100 100 100, false"
    })
    void acceptsOnlyAnIntactBank(String name, String balances, boolean intact) {
        assertThat(
                        BackupClient.isIntact(
                                Stream.of(balances.split(" ")).map(Long::valueOf).toList()))
                .as(name)
                .isEqualTo(intact);
    }
}
