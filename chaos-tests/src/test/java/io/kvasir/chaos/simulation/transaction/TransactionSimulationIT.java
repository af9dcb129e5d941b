package io.kvasir.chaos.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.chaos.simulation.cluster.SimulatedHost;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.node.replica.Replica;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulation tests of coordinators, recoveries and partitions. Messages are dropped and delayed,
/// routers die between any two steps, leaders change with entries in flight, and partitions split
/// and merge. Transactions must stay atomic and strictly serializable, and leave nothing behind.
@Tag("long")
class TransactionSimulationIT {
    private static final int RUNS = 16;

    @Test
    void transactionsAreAtomicForEverySeed() {
        Seeds.each(
                RUNS,
                seed -> {
                    RunResult first = TransactionRun.of(seed).run();

                    assertThat(first.failures()).isEmpty();
                    assertThat(TransactionRun.of(seed).run())
                            .as("a second run of the same seed")
                            .isEqualTo(first);
                });
    }

    @Test
    void throttlesSplitsAndMerges() {
        List<TransactionRun> runs = new ArrayList<>();
        Seeds.eachFixed(8, seed -> runs.add(TransactionRun.of(seed)));
        runs.forEach(TransactionRun::run);

        assertThat(runs)
                .anyMatch(run -> run.simulation().countOf("a key is throttled") > 0)
                .anyMatch(run -> run.simulation().countOf("a step is throttled") > 0)
                .anyMatch(run -> run.controlPlane().splits() > 2)
                .anyMatch(run -> run.controlPlane().merges() > 0);
    }

    @Test
    void contendersWaitForLocksWithoutDeadlock() {
        Seeds.eachFixed(
                5,
                seed -> {
                    TransactionRun run = new TransactionRun(seed, 16);

                    assertThat(run.run().failures()).isEmpty();
                    assertThat(run.simulation().countOf("a node starts a timer"))
                            .as("lock waits")
                            .isPositive();
                    assertThat(run.simulation().countOf("a step outlasts the lock wait")).isZero();
                });
    }

    @Test
    void toleratesCoordinatorOrLeaderFailureAtEveryStep() {
        Seeds.eachFixed(1, seed -> failAtEveryStep(seed, 0));
    }

    @Test
    @Tag("soak")
    void toleratesFailureOfTheOtherLeadersAtEveryStep() {
        Seeds.eachFixed(
                1,
                seed -> {
                    failAtEveryStep(seed, 1);
                    failAtEveryStep(seed, 2);
                });
    }

    /// @param offset selects which of the three leaders changes at each pair of step and message
    private static void failAtEveryStep(Seed seed, int offset) {
        boolean dies = true;
        for (int death = -1; dies; death++) {
            boolean changes = true;
            for (int message = -1; changes; message++) {
                int partition = Math.floorMod(death + message + offset, 3);
                SingleFault run = new SingleFault(seed, death, message, partition);

                assertThat(run.run().failures())
                        .as("step %d, message %d, partition %d", death, message, partition)
                        .isEmpty();
                dies = message >= 0 ? dies : death < 0 || run.routerDied;
                changes = message < run.messages;
            }
        }
    }

    /// Two transactions on the same items, with faults at given points.
    private static final class SingleFault extends TransactionRun {
        private final int deathStep;
        private final int leaderMessage;
        private final int partition;
        boolean routerDied;
        int messages;
        private int steps;

        /// @param deathStep the request before which the first transaction's router dies; -1 for
        ///   none
        /// @param leaderMessage the message before which a leader changes; -1 for none
        /// @param partition the partition whose leader changes
        SingleFault(Seed seed, int deathStep, int leaderMessage, int partition) {
            super(seed, 0);
            this.deathStep = deathStep;
            this.leaderMessage = leaderMessage;
            this.partition = partition;
        }

        @Override
        protected void startRound(int round) {

            Iterator<SimulatedRouter> first = routers.iterator();
            addClient(() -> first.hasNext() ? first.next() : routers.getLast(), 1)
                    .transact(List.of(keys.get(0), keys.get(5)), true);
            addClient(routers::getLast, 1)
                    .transact(List.of(keys.get(5), keys.get(3), keys.get(0)), true);
            await(this::areClientsDone, "the clients are not done");
        }

        private void changeLeader(Replica leader) {
            String old = leader.leadership().leader().orElseThrow().node().value();
            assertThat(
                            nodes.names.stream()
                                    .anyMatch(node ->
                                            !node.equals(old)
                                                    && nodes.elect(leader.partition(), node)))
                    .isTrue();
        }

        @Override
        void beforeMessage(SimulatedHost sender) {
            if (messages++ == leaderMessage) {
                changeLeader(controlPlane.serving().get(partition));
            }
            if (sender == routers.getFirst().host && steps++ == deathStep) {
                sender.kill();
                routerDied = true;
            }
        }

        /// The random runs check this.
        @Override
        long expiredTokens() {
            return 0;
        }
    }
}
