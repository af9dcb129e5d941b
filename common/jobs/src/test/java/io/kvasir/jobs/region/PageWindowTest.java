package io.kvasir.jobs.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PageWindowTest {
    private long nanos;
    private final Semaphore permits = new Semaphore(8, true);
    private final PageWindow window = new PageWindow(permits, () -> nanos);

    private int step(long millis) throws InterruptedException {
        return window.run(pages -> {
            nanos += TimeUnit.MILLISECONDS.toNanos(millis);
            return pages;
        });
    }

    @Test
    void growsAfterQuickStepsAndStartsOverAfterASlowOne() throws InterruptedException {
        assertThat(List.of(step(100), step(100), step(100), step(5_000), step(100)))
                .containsExactly(1, 2, 4, 4, 1);
    }

    @Test
    void startsOverAfterAFailureAndReturnsItsPermits() throws InterruptedException {
        step(100);
        assertThatThrownBy(() -> window.run(_ -> List.of().getFirst()));
        assertThat(permits.availablePermits()).isEqualTo(8);
        assertThat(step(100)).isOne();
    }

    @Test
    void takesOnlyThePermitsThatOtherCursorsLeave() throws InterruptedException {
        permits.acquire(5);
        assertThat(List.of(step(100), step(100), step(100))).containsExactly(1, 2, 3);
    }
}
