package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class WaitNoticeTest {
    @Test
    void repeatsUntilClosed() throws Exception {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        CompletableFuture<Thread> printer = new CompletableFuture<>();
        Consumer<String> log =
                line -> {
                    printer.complete(Thread.currentThread());
                    lines.add(line);
                };
        try (var _ = new WaitNotice(log, "a leader", Duration.ofMillis(1))) {
            assertThat(lines.take()).contains("waiting for a leader");
            assertThat(lines.take()).contains("waiting for a leader");
        }
        assertThat(printer.get().join(Duration.ofMinutes(1))).isTrue();
    }
}
