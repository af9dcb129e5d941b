package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.runtime.time.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ConditionWaitersTest {
    private static final long LONG = TimeUnit.MINUTES.toNanos(10);

    private final AtomicInteger value = new AtomicInteger();
    private final ConditionWaiters waiting = new ConditionWaiters();

    private CompletableFuture<Boolean> atLeast(int least, long nanosMax) {
        return waiting.until(() -> value.get() >= least, nanosMax, Timers.SYSTEM);
    }

    @Test
    void notifiesEachWaiterOnce() {
        CompletableFuture<Boolean> first = atLeast(1, LONG);
        CompletableFuture<Boolean> second = atLeast(2, LONG);

        value.set(1);
        waiting.changed();

        assertThat(first.join()).isTrue();
        assertThat(second).isNotDone();
        value.set(2);
        waiting.changed();
        assertThat(second.join()).isTrue();
    }

    @Test
    void completesWaiterOnTimeout() {
        assertThat(atLeast(1, 0).join()).isFalse();
        assertThat(atLeast(1, 1_000_000).join()).isFalse();
        value.set(1);
        assertThat(atLeast(1, 0).join()).isTrue();
    }
}
