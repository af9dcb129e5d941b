package io.kvasir.chaos.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.Level;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Counts of the log entries, locks and records of transactions, in virtual time. The cluster has
/// three partitions with two keys each.
class TransactionCostTest {
    private static final int COUNT = 100;

    /// Too short for recovery to act.
    private static final Duration MOMENT = Duration.ofSeconds(2);

    @Test
    void transactionsShareTheirFinishSteps() {
        with(Level.OF_BUILD, run -> assertThat(run.entriesPerTransaction(0, 2)).isLessThan(4.3));
    }

    @Test
    void olderNodesGetEveryStepByItself() {
        with(
                Level.SCRUBS,
                run -> assertThat(run.entriesPerTransaction(0, 2)).isGreaterThanOrEqualTo(5));
    }

    @Test
    void batchIsFinishedOnBothSidesOfASplit() {
        with(
                Level.OF_BUILD,
                run -> {
                    run.transact(0, 2);
                    run.transact(1, 2);
                    assertThat(run.unfinished()).isEqualTo(2);
                    run.split(1);
                    run.simulation().runFor(MOMENT);
                    assertThat(run.unfinished()).isZero();
                });
    }

    @Test
    void stoppingRouterFinishesItsTransactions() {
        with(
                Level.OF_BUILD,
                run -> {
                    run.transact(0, 2);
                    assertThat(run.unfinished()).isOne();
                    run.routers.getFirst().core.close();
                    run.simulation().runFor(Duration.ofMillis(100));
                    assertThat(run.unfinished()).isZero();
                });
    }

    private static void with(Level level, Consumer<Run> test) {
        Seeds.eachFixed(
                1, seed -> assertThat(new Run(seed, level, test).run().failures()).isEmpty());
    }

    private static final class Run extends TransactionRun {
        private final Level level;
        private final Consumer<Run> test;

        Run(Seed seed, Level level, Consumer<Run> test) {
            super(seed, 0);
            this.level = level;
            this.test = test;
        }

        @Override
        protected void startRound(int round) {
            // The scenario's own upgrade must be over.
            simulation.runFor(Duration.ofSeconds(10));
            nodes.setLevel(level);
            // The router learns the level and the leaders.
            transact(0, 2, 4);
            simulation.runFor(MOMENT);
            test.accept(this);
        }

        double entriesPerTransaction(int... items) {
            long before = entries();
            for (int i = 0; i < COUNT; i++) {
                transact(items);
            }
            simulation.runFor(MOMENT);
            assertThat(unfinished()).isZero();
            return (entries() - before) / (double) COUNT;
        }

        private long entries() {
            return controlPlane.serving().stream()
                    .mapToLong(leader -> leader.state().applied().index())
                    .sum();
        }

        /// Returns once no step is in flight, so that transactions cannot share entries by chance.
        void transact(int... items) {
            begin(items);
            await(
                    () -> areClientsDone() && routers.getFirst().core.inFlight() == 0,
                    "the transaction does not end");
        }

        void begin(int... items) {
            addClient(routers::getFirst, 1)
                    .transact(IntStream.of(items).mapToObj(keys::get).toList(), true);
        }

        void split(int item) {
            controlPlane.split(keys.get(item));
            await(() -> controlPlane.serving().size() == 4, "the partition does not split");
        }

        /// No action has a condition.
        @Override
        boolean chance(double probability) {
            return false;
        }
    }
}
