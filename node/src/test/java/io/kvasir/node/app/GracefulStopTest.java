package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GracefulStopTest {
    private final CompletableFuture<Boolean> transfers = new CompletableFuture<>();
    private long led = 500;

    @Test
    void waitsWhileLeadershipsKeepMoving() throws InterruptedException {
        assertThat(awaitMoving(100)).isTrue();
    }

    @Test
    void givesUpIfTheyMoveTooSlowlyOrNotAtAll() throws InterruptedException {
        assertThat(awaitMoving(0)).isFalse();
        assertThat(awaitMoving(1)).isFalse();
    }

    private boolean awaitMoving(int perPeriod) throws InterruptedException {
        return GracefulStop.awaitTransfers(
                transfers,
                () -> {
                    led -= perPeriod;
                    if (led == 0) {
                        transfers.complete(true);
                    }
                    return led;
                },
                Duration.ZERO);
    }
}
