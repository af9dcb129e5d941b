package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BusyTimeTest {
    private long now = 100;
    private final BusyTime threads = new BusyTime(Runnable::run, () -> now);

    @Test
    void countsOverlappingTasksOnce() {
        now += 50;
        threads.execute(() -> {
            now += 20;
            threads.execute(() -> now += 30);
        });

        assertThat(threads.sample()).isEqualTo(0.5);
        now += 10;
        assertThat(threads.sample()).isZero();
    }

    @Test
    void countsATaskThatStillRuns() {
        threads.execute(() -> {
            now += 20;
            assertThat(threads.sample()).isEqualTo(1);
        });
    }
}
