package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.proposer.WriteOutcomes;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ItemCodec;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.ClusterOptions;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Tests of the time at which the operations of one log entry get their versions.
class VersionsOfOneEntryTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);

    private final Simulation simulation = new Simulation(new Seed(1));
    private final AtomicLong wallMs = new AtomicLong(1_800_000_000_000L);

    /// Operations are evaluated sequentially, which may take a long time.
    @Test
    void timestampsEachOperationAtEvaluation() {
        // A second passes from one look at the clock to the next.
        Replica leader =
                leader(
                        new ProposerClock(
                                simulation::nanoTime, () -> wallMs.addAndGet(1000), () -> 0));

        WriteOutcomes reply = write(leader, put("one"), put("two"));

        assertThat(reply.outcomes()).hasOnlyElementsOfType(WriteOutcome.Done.class);
        List<Long> versions =
                reply.outcomes().stream()
                        .map(outcome -> ((WriteOutcome.Done) outcome).version())
                        .toList();
        assertThat(HybridTime.millis(versions.getLast()) - HybridTime.millis(versions.getFirst()))
                .isGreaterThanOrEqualTo(1000);
    }

    /// A node can be elected before it has received the time.
    @Test
    void timestampsNoOperationBeforeClockIsSet() {
        AtomicBoolean isSet = new AtomicBoolean();
        Replica leader =
                leader(new ProposerClock(simulation::nanoTime, wallMs::get, () -> 0, isSet::get));

        assertThat(write(leader, put("one")).outcomes().getFirst())
                .isInstanceOfSatisfying(
                        WriteOutcome.Failed.class,
                        failed -> assertThat(failed.code()).isEqualTo(ErrorCode.REJECTED));
        isSet.set(true);
        assertThat(write(leader, put("one")).outcomes().getFirst())
                .isInstanceOf(WriteOutcome.Done.class);
    }

    /// Backups request cuts, which are exclusive entries, from any leader that they can reach.
    @Test
    void exclusiveEntryBeforeClockIsSetLeavesNoVersionInTheFuture() {
        AtomicBoolean isSet = new AtomicBoolean();
        long nowMs = wallMs.get();
        long aheadMs = nowMs + Duration.ofDays(1).toMillis();
        Replica leader =
                leader(
                        new ProposerClock(
                                simulation::nanoTime,
                                () -> isSet.get() ? nowMs : aheadMs,
                                () -> 0,
                                isSet::get));

        var exclusive = leader.proposer().submit(SystemCommand.exclusive((_, _, _) -> List.of()));
        simulation.runUntil(exclusive::isDone, SimulatedNodes.SOON);
        isSet.set(true);

        var done = (WriteOutcome.Done) write(leader, put("one")).outcomes().getFirst();
        assertThat(HybridTime.millis(done.version())).isEqualTo(nowMs);
        assertThat(exclusive).isCompletedWithValue(false);
    }

    private Replica leader(ProposerClock clock) {
        SimulatedNodes nodes =
                new SimulatedNodes(
                        simulation, ClusterOptions.DEFAULT, true, _ -> clock, "a", "b", "c");
        simulation.runUntil(() -> !nodes.leaders().isEmpty(), SimulatedNodes.SOON);
        // Until its proposer has heard of it.
        simulation.runFor(Duration.ofSeconds(1));
        return nodes.leaders().getFirst();
    }

    private WriteOutcomes write(Replica leader, WriteCommand... commands) {
        CompletableFuture<WriteOutcomes> reply =
                leader.proposer()
                        .submit(
                                List.of(commands),
                                simulation.nanoTime() + SimulatedNodes.SOON.toNanos());
        assertThat(simulation.runUntil(reply::isDone, SimulatedNodes.SOON)).isTrue();
        return reply.join();
    }

    private static WriteCommand put(String name) {
        Item item = Item.of("k", AttributeValue.of(name));
        return new WriteCommand(
                GlobalKey.of(TABLE, Bytes.utf8(name), Bytes.EMPTY),
                Optional.empty(),
                new Change.Put(
                        Bytes.ofOwned(ItemCodec.toBytes(item).toByteArray()),
                        (int) ItemSize.of(item)),
                Optional.empty(),
                ReturnedAttributes.NONE,
                false,
                true);
    }
}
