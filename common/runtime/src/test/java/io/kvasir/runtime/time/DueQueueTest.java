package io.kvasir.runtime.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class DueQueueTest {
    private final DueQueue<String> queue = new DueQueue<>();

    @Test
    void returnsEachKeyOnceAtItsEarliestTime() {
        queue.schedule("a", 30);
        queue.schedule("b", 20);
        queue.schedule("a", 20);
        queue.schedule("b", 40);
        queue.schedule("c", DueQueue.NEVER);

        assertThat(queue.nextTime()).isEqualTo(20);
        assertThat(queue.takeDue(19)).isEmpty();
        assertThat(queue.takeDue(20)).containsExactly("b", "a");
        assertThat(queue.takeDue(Long.MAX_VALUE)).isEmpty();
        assertThat(queue.nextTime()).isEqualTo(DueQueue.NEVER);
    }

    @Test
    void keepsKeyThatIsScheduledWhileItsWorkRuns() {
        queue.schedule("a", 1);

        queue.runDue(
                1,
                key -> {
                    queue.schedule(key, DueQueue.NOW);
                    return 100;
                });

        assertThat(queue.takeDue(1)).containsExactly("a");
    }

    @Test
    void keepsUnfinishedKeysDueWhenWorkThrows() {
        queue.schedule("50", 1);
        queue.schedule("no number", 1);
        queue.schedule("60", 1);

        assertThatThrownBy(() -> queue.runDue(1, Long::parseLong))
                .isInstanceOf(NumberFormatException.class);

        assertThat(queue.takeDue(1)).containsExactly("no number", "60");
        assertThat(queue.nextTime()).isEqualTo(50);
    }
}
