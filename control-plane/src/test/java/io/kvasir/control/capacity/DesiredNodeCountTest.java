package io.kvasir.control.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import java.util.Collections;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DesiredNodeCountTest {
    @ParameterizedTest
    @CsvSource({"90, 0.1, 3", "10, 0.1, 7", "90, 0.95, 8", "40, 0.55, 5"})
    void followsTheScarcerOfDiskAndCpu(long diskFreePercent, double cpu, int wanted) {
        var node =
                new NodeCapacity(
                        100, diskFreePercent, OptionalInt.empty(), OptionalDouble.of(cpu), 0);
        assertThat(DesiredNodeCount.of(Collections.nCopies(5, node), 3)).isEqualTo(wanted);
    }
}
