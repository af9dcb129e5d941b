package io.kvasir.replication.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.batch.BatchScope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class BatchingExecutorTest {
    private final List<List<String>> received = new ArrayList<>();
    private final Consumer<List<String>> receiver = received::add;
    private final Queue<Runnable> handedOver = new ArrayDeque<>();
    private final Executor threads = new BatchingExecutor(handedOver::add);

    @Test
    void deliversAllItemsWhenOutermostScopeEnds() {
        Consumer<List<String>> other = received::add;
        BatchScope.run(() -> {
            BatchScope.gather(receiver, "a");
            BatchScope.gather(other, "x");
            BatchScope.run(() -> BatchScope.gather(receiver, "b"));
            assertThat(received).isEmpty();
        });
        assertThat(received).containsExactly(List.of("a", "b"), List.of("x"));
    }

    @Test
    void deliversImmediatelyOutsideScope() {
        BatchScope.gather(receiver, "a");
        assertThat(received).containsExactly(List.of("a"));
    }

    @Test
    void deliversToAllReceiversAfterFailure() {
        assertThatThrownBy(() ->
                        BatchScope.run(() -> {
                            BatchScope.gather(items -> fail(), "x");
                            BatchScope.gather(receiver, "a");
                            fail();
                        }))
                .hasMessage("fault");
        BatchScope.gather(receiver, "b");
        assertThat(received).containsExactly(List.of("a"), List.of("b"));
    }

    @Test
    void submitsTasksAsOneAndRunsThemAsScope() {
        BatchScope.run(() -> {
            threads.execute(() -> {
                BatchScope.gather(receiver, "a");
                assertThat(received).isEmpty();
            });
            threads.execute(() -> BatchScope.gather(receiver, "b"));
        });
        assertThat(handedOver).hasSize(1);
        handedOver.remove().run();
        assertThat(received.stream().flatMap(List::stream)).containsExactly("a", "b");
    }

    @Test
    void spreadsManyTasksOverSeveralThreads() {
        BatchScope.run(() -> {
            for (int i = 0; i <= BatchingExecutor.TASKS_MAX; i++) {
                threads.execute(() -> BatchScope.gather(receiver, "a"));
            }
        });
        assertThat(handedOver).hasSize(2);
        handedOver.forEach(Runnable::run);
        assertThat(received.stream().flatMap(List::stream)).hasSize(BatchingExecutor.TASKS_MAX + 1);
    }

    @Test
    void runsRemainingTasksAfterFailure() {
        BatchScope.run(() -> {
            threads.execute(BatchingExecutorTest::fail);
            threads.execute(() -> BatchScope.gather(receiver, "a"));
        });
        assertThatThrownBy(handedOver.remove()::run).hasMessage("fault");
        assertThat(received).containsExactly(List.of("a"));
    }

    @Test
    void deliversOutputOfSlowTaskBeforeNextTask() {
        BatchScope.run(() -> {
            threads.execute(() -> {
                BatchScope.gather(receiver, "slow");
                long begun = System.nanoTime();
                while (System.nanoTime() - begun < BatchingExecutor.TASKS_NANOS_MAX) {
                    Thread.onSpinWait();
                }
            });
            threads.execute(() -> BatchScope.gather(receiver, "next"));
        });
        handedOver.remove().run();
        assertThat(received).containsExactly(List.of("slow"), List.of("next"));
    }

    private static void fail() {
        throw new IllegalStateException("fault");
    }
}
