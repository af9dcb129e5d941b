package io.kvasir.node.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.internal.v1.KeyspaceShares;
import io.kvasir.proto.internal.v1.KeyspaceUse;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CapacityMetersTest {
    private static final int IDLE = CapacityMeters.IDLE_REPORTED_MAX;
    private static final int ROUNDS = 10;

    private long nanos;
    private final CapacityMeters meters =
            new CapacityMeters(new SimpleMeterRegistry(), () -> nanos, () -> {});

    @BeforeEach
    void createMeters() {
        IntStream.range(0, ROUNDS * IDLE).forEach(meters::of);
    }

    @Test
    void reportsUsedKeyspaceUntilItsRateHasDecayed() {
        for (int use = 0; use < 2; use++) {
            meters.of(7).write().settle(1, List.of());

            assertThat(reports(1)).contains(7).hasSize(IDLE + 1);
            assertThat(reports(1)).contains(7).hasSize(IDLE + 1);
            reports(30);
            assertThat(reports(1)).hasSize(IDLE);
        }
    }

    @Test
    void reportsNewKeyspaceFirstAndIdleOnesInRotation() {
        meters.accept(List.of(KeyspaceShares.newBuilder().setKeyspace(7).build()));
        meters.of(9999);

        assertThat(reports(ROUNDS))
                .startsWith(9999)
                .doesNotContain(7)
                .doesNotHaveDuplicates()
                .hasSize(ROUNDS * IDLE);
    }

    private List<Integer> reports(int count) {
        return IntStream.range(0, count)
                .boxed()
                .flatMap(_ -> {
                    nanos += 1_000_000_000;
                    return meters.report().stream();
                })
                .map(KeyspaceUse::getKeyspace)
                .toList();
    }
}
