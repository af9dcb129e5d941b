package io.kvasir.engines.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WritersTest {
    @Test
    void runsEachNumberOnce() throws Exception {
        Queue<Long> done = new ConcurrentLinkedQueue<>();

        Writers.each(5, 500, 16, done::add);

        assertThat(done)
                .containsExactlyInAnyOrderElementsOf(LongStream.range(5, 500).boxed().toList());
    }

    @Test
    void failureEndsAnEndlessLoad() {
        assertThatThrownBy(() ->
                        Writers.each(
                                0,
                                1L << 60,
                                2,
                                number -> {
                                    if (number == 0) {
                                        throw new IOException("full");
                                    }
                                }))
                .hasRootCauseMessage("full");
    }
}
