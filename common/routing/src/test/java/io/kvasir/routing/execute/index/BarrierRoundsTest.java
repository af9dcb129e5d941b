package io.kvasir.routing.execute.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.routing.rpc.TimeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BarrierRoundsTest {
    private static final IndexBarrier BARRIER =
            new IndexBarrier("by-day", KeyspaceId.ofCounter(2), KeyRange.ALL, Optional.empty());

    private final List<CompletableFuture<Void>> begun = new ArrayList<>();
    private final List<Runnable> timed = new ArrayList<>();
    private long now;

    private final BarrierRounds rounds =
            new BarrierRounds(
                    (barrier, deadline) -> {
                        CompletableFuture<Void> run = new CompletableFuture<>();
                        begun.add(run);
                        return run;
                    },
                    (pause, task) -> timed.add(task),
                    new TimeSource() {
                        @Override
                        public long nanoTime() {
                            return now;
                        }
                    });

    private CompletableFuture<Void> pass(long seconds) {
        return rounds.pass(BARRIER, Deadline.after(seconds, TimeUnit.SECONDS));
    }

    private void later(long nanos) {
        now += nanos;
        List<Runnable> due = List.copyOf(timed);
        timed.clear();
        due.forEach(Runnable::run);
    }

    @Test
    void readersArrivingDuringARoundShareTheNext() {
        CompletableFuture<Void> first = pass(60);
        CompletableFuture<Void> second = pass(60);
        CompletableFuture<Void> third = pass(60);
        assertThat(begun).hasSize(1);

        begun.getFirst().complete(null);

        assertThat(first).isCompleted();
        assertThat(begun).hasSize(2);
        assertThat(second).isNotDone();
        begun.get(1).complete(null);
        assertThat(second).isCompleted();
        assertThat(third).isCompleted();
    }

    @Test
    void slowRoundsOverlapUpToALimit() {
        for (int i = 0; i < 2 * BarrierRounds.ROUNDS_MAX; i++) {
            assertThat(pass(60)).isNotDone();
            later(BarrierRounds.ROUND_INTERVAL_NANOS);
        }
        assertThat(begun).hasSize(BarrierRounds.ROUNDS_MAX);
        begun.getFirst().complete(null);
        assertThat(begun).hasSize(BarrierRounds.ROUNDS_MAX + 1);
    }

    @Test
    void failedRoundFailsOnlyItsOwnReaders() {
        CompletableFuture<Void> first = pass(60);
        CompletableFuture<Void> second = pass(60);
        begun.getFirst().completeExceptionally(new RequestFailedException(BARRIER.behind()));
        assertThat(first).isCompletedExceptionally();
        begun.get(1).complete(null);
        assertThat(second).isCompleted();
    }

    @Test
    void timeoutNamesTheLaggingIndex() {
        assertThatThrownBy(() -> pass(0).join())
                .hasRootCauseInstanceOf(RequestFailedException.class)
                .hasMessageContaining("by-day");
    }
}
