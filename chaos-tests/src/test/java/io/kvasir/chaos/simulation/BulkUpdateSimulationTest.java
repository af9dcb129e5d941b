package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.bulk.Obsolescence;
import io.kvasir.node.partition.bulk.UpdateMarks;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Space;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BulkUpdateSimulationTest {
    @Test
    void repeatedAndDelayedWritesAreAppliedOnceAndLeaveNoMarks() {
        Seeds.each(8, seed -> assertThat(new Run(seed).run().failures()).isEmpty());
    }

    /// Two jobs each add 1 to an attribute of their own. Their writes arrive many times, from any
    /// batch, while partitions split and merge, nodes crash and sweeps run. One job ends during the
    /// faults and the other after them, and their writes never stop.
    private static final class Run extends ClusterScenario {
        private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
        private static final List<String> JOBS = List.of("a", "b");
        private static final AttributeValue ONE = AttributeValue.of(1);
        private static final int ITEMS = 60;
        private static final int STEPS = 40;

        private final Map<String, Set<Bytes>> acknowledged =
                Map.of("a", new TreeSet<>(), "b", new TreeSet<>());
        private TableRules rules = rules(1, JOBS);
        private boolean isChecking;

        Run(Seed seed) {
            super(new SimulatedNodes(new Simulation(seed)), "bulk-updates", 12);
        }

        private static TableRules rules(long version, List<String> jobs) {
            return new TableRules(version, Optional.empty())
                    .with(
                            new BulkRules(
                                    Optional.empty(),
                                    Optional.empty(),
                                    WriteMode.WRITE_MODE_OPEN,
                                    jobs));
        }

        private Bytes anyKey() {
            return GlobalKey.of(TABLE, Bytes.utf8("item" + random.nextInt(ITEMS)), Bytes.EMPTY);
        }

        @Override
        protected FaultPlan faults() {
            return new FaultPlan(nodes.names, 1, STEPS)
                    .add(4, _ -> controlPlane.split(anyKey()))
                    .add(4, _ -> controlPlane.merge())
                    .add(2, this::crashOrRestart)
                    .add(1, nodes.cluster::isolate)
                    .add(2, this::elect)
                    .add(3, _ -> nodes.heal());
        }

        @Override
        protected void start() {
            awaitRules(TABLE, rules);
            every(Duration.ofSeconds(1), this::assign);
            repeat(Duration.ofMillis(600), () -> true, this::sweep);
            repeat(Duration.ofMillis(30), () -> !isChecking, this::write);
        }

        /// Each partition learns of new rules at its own time.
        private void assign() {
            controlPlane.abortMerges();
            controlPlane.serving().stream()
                    .filter(_ -> random.nextBoolean())
                    .forEach(leader -> ScriptedControlPlane.proposeRules(leader, TABLE, rules));
        }

        /// A node's own sweep of marks waits for its entries, which would block the simulation.
        private void sweep() {
            nodes.replicas(nodes.names.get(random.nextInt(nodes.names.size())))
                    .ifPresent(replicas -> replicas.sweeps().sweepStrays());
            Obsolescence marks = UpdateMarks::isObsolete;
            for (Replica leader : controlPlane.serving()) {
                List<Bytes> keys = List.copyOf(records(leader, Space.UPDATE_MARK.all()).keySet());
                var _ =
                        leader.proposer()
                                .submit((state, _, view) -> marks.sweep(state, keys, view));
            }
        }

        private void write() {
            String job = JOBS.get(random.nextInt(JOBS.size()));
            Bytes key = anyKey();
            BoundUpdate add =
                    UpdateExpression.parse("ADD " + job + " :one")
                            .bind(Substitutions.of(null, Map.of(":one", ONE)));
            BulkBatch batch = new BulkBatch(job, random.nextInt(3));
            submit(
                    plainWrite(key, new Change.Update(add, Item.EMPTY, Optional.of(batch))),
                    outcome -> {
                        if (outcome instanceof WriteOutcome.Done) {
                            acknowledged.get(job).add(key);
                        }
                    });
        }

        @Override
        protected void afterFault(int step) {
            if (step == STEPS / 2) {
                rules = rules(2, List.of("b"));
            }
            pause(600);
        }

        @Override
        protected void settle() {
            simulation.runFor(TIMEOUT.multipliedBy(3));
            rules = rules(3, List.of());
            assertThat(
                            becomesTrue(() ->
                                    controlPlane.isWhole()
                                            && controlPlane.serving().stream()
                                                    .allMatch(leader ->
                                                            records(
                                                                            leader,
                                                                            Space.UPDATE_MARK.range(
                                                                                    leader.state()
                                                                                            .range()))
                                                                    .isEmpty())))
                    .as("all marks are deleted")
                    .isTrue();
            simulation.runFor(TIMEOUT);
            isChecking = true;
            simulation.runFor(TIMEOUT);
        }

        @Override
        protected void check(Map<String, Verdict> verdicts) {
            checkReplicas(verdicts);
            var items = storedItems(GlobalKey.keyspaceRange(TABLE));
            items.values()
                    .forEach(item ->
                            assertThat(attributes(item).attributes().values()).containsOnly(ONE));
            for (String job : JOBS) {
                assertThat(acknowledged.get(job))
                        .isNotEmpty()
                        .allMatch(key -> ONE.equals(attributes(items.get(key)).get(job)));
            }
        }
    }
}
