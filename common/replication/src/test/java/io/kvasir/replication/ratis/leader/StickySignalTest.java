package io.kvasir.replication.ratis.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 1, unit = TimeUnit.MINUTES)
class StickySignalTest {
    private static final int SIGNALS = 100_000;

    private final StickySignal signal = new StickySignal("test");

    @Test
    void earlySignalEndsExactlyOneWait() throws InterruptedException {
        signal.signal();
        signal.signal();

        assertThat(signal.await(1, TimeUnit.HOURS)).isTrue();
        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(signal.await(0, TimeUnit.MILLISECONDS)).isFalse();
    }

    /// Each thread waits for the other's signal, so a lost signal would block both.
    @Test
    void losesNoSignalBetweenCheckAndWait() throws Exception {
        StickySignal responses = new StickySignal("answers");
        CompletableFuture<Void> other =
                CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < SIGNALS; i++) {
                        waitFor(signal);
                        responses.signal();
                    }
                });

        for (int i = 0; i < SIGNALS; i++) {
            signal.signal();
            waitFor(responses);
        }

        other.get();
    }

    private static void waitFor(StickySignal signal) {
        try {
            signal.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void interruptEndsWait() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> signal.await(1, TimeUnit.HOURS))
                .isInstanceOf(InterruptedException.class);
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }
}
