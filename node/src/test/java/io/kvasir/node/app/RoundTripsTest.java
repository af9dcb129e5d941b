package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RoundTripsTest {
    @Test
    void allowsForDistanceButNotForDelays() {
        assertThat(prompt(1, 1, 1, 300, 1)).containsExactly(true, true, true, false, true);
        assertThat(prompt(320, 320, 320, 900, 320))
                .containsExactly(false, false, true, false, true);
        assertThat(prompt(2000, 2000, 2000)).containsOnly(false);
    }

    private static List<Boolean> prompt(long... millis) {
        return Arrays.stream(millis)
                .map(TimeUnit.MILLISECONDS::toNanos)
                .mapToObj(new RoundTrips()::record)
                .toList();
    }
}
