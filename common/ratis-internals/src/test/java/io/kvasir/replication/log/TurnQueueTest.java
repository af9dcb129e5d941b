package io.kvasir.replication.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class TurnQueueTest {
    private static final int TASKS = 20_000;

    @Test
    void singleThreadRunsTasksInOrder() {
        List<Integer> ran = new ArrayList<>();

        try (ExecutorService threads = TurnQueue.threads("turn-", 1)) {
            for (int i = 0; i < TASKS; i++) {
                int task = i;
                threads.execute(() -> ran.add(task));
            }
        }

        assertThat(ran).hasSize(TASKS).isSorted();
    }

    @Test
    void wakesSleepingThreadForNewTask() throws InterruptedException {
        TurnQueue<String> queue = new TurnQueue<>();
        List<String> taken = new ArrayList<>();
        Thread taker = Thread.ofPlatform().start(() -> taken.add(taken(queue)));
        await().until(() -> taker.getState() == Thread.State.WAITING);

        queue.add("late");

        assertThat(taker.join(Duration.ofSeconds(10))).isTrue();
        assertThat(taken).containsExactly("late");
    }

    @Test
    void runsEachTaskOnceUnderContention() throws InterruptedException {
        AtomicIntegerArray runs = new AtomicIntegerArray(3 * TASKS);

        try (ExecutorService threads = TurnQueue.threads("turn-", 3)) {
            List<Thread> requesting = new ArrayList<>();
            for (int first = 0; first < runs.length(); first += TASKS) {
                int from = first;
                requesting.add(
                        Thread.ofPlatform()
                                .start(() -> {
                                    for (int i = from; i < from + TASKS; i++) {
                                        int task = i;
                                        threads.execute(() -> runs.incrementAndGet(task));
                                    }
                                }));
            }
            for (Thread each : requesting) {
                each.join();
            }
        }

        assertThat(IntStream.range(0, runs.length()).map(runs::get)).containsOnly(1);
    }

    private static String taken(TurnQueue<String> queue) {
        try {
            return queue.take();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
