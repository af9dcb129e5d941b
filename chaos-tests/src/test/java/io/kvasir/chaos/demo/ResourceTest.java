package io.kvasir.chaos.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceTest {
    @Test
    void reportsSteadyGrowth() {
        assertThat(Resource.OPEN_FILES.growth(List.of(300.0, 330.0, 360.0, 390.0)))
                .contains("grew from 330 open files to 390 open files");
    }

    @Test
    void ignoresTheWarmUp() {
        assertThat(Resource.NATIVE_MEMORY.growth(List.of(200.0, 400.0, 410.0, 405.0))).isEmpty();
    }

    @Test
    void letsNoPeakOfTheWarmUpHideGrowth() {
        assertThat(Resource.THREADS.growth(List.of(500.0, 100.0, 150.0, 200.0))).isPresent();
    }
}
