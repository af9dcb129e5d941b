package io.kvasir.chaos.simulation.cluster;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.testkit.checker.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A scenario on one cluster of nodes, with the faults and workload steps that such scenarios
/// share.
public abstract class ClusterScenario extends Scenario {
    /// The timeout of a write.
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofSeconds(1);

    protected final SimulatedNodes nodes;
    protected final ScriptedControlPlane controlPlane;

    protected ClusterScenario(SimulatedNodes nodes, String name, int splitsMax) {
        super(nodes.simulation, name);
        this.nodes = nodes;
        this.controlPlane = new ScriptedControlPlane(nodes, splitsMax);
    }

    public final ScriptedControlPlane controlPlane() {
        return controlPlane;
    }

    public final SimulatedNodes nodes() {
        return nodes;
    }

    @Override
    protected void heal() {
        nodes.heal();
    }

    @Override
    protected final List<String> errors() {
        return nodes.errors;
    }

    /// Adds the verdict on whether all replicas hold the same data, once writes have stopped.
    protected final void checkReplicas(Map<String, Verdict> verdicts) {
        verdicts.put("replica-equality", ReplicaComparison.equality(nodes, controlPlane));
    }

    /// Runs the simulation for a random time.
    protected final void pause(int msMax) {
        simulation.runFor(Duration.ofMillis(random.nextInt(msMax)));
    }

    public final void every(Duration pause, Runnable work) {
        simulation.schedule(
                pause,
                () -> {
                    work.run();
                    every(pause, work);
                });
    }

    /// Repeats `work` after random pauses, for as long as `running` holds.
    public final void repeat(Duration pauseMax, BooleanSupplier running, Runnable work) {
        simulation.scheduleNanos(
                random.nextLong(pauseMax.toNanos()),
                () -> {
                    if (running.getAsBoolean()) {
                        work.run();
                        repeat(pauseMax, running, work);
                    }
                });
    }

    public final void await(BooleanSupplier condition, String otherwise) {
        if (!simulation.runUntil(condition, SimulatedNodes.SOON)) {
            throw new AssertionError(
                    otherwise
                            + "; partitions are "
                            + nodes.leaders().stream().map(Replica::state).toList());
        }
    }

    /// Polls a condition for as long as a healed cluster may need. Unlike `await`, it does not
    /// evaluate it after every event.
    public final boolean becomesTrue(BooleanSupplier condition) {
        long until = simulation.nanoTime() + SimulatedNodes.SOON.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.nanoTime() > until) {
                return false;
            }
            simulation.runFor(POLL);
        }
        return true;
    }

    protected final void awaitAllKeysServed() {
        await(controlPlane::isWhole, "the partitions do not cover all keys");
    }

    /// Proposes the rules until they are in force, as the control plane does before any write.
    protected final void awaitRules(KeyspaceId table, TableRules rules) {
        await(
                () -> {
                    nodes.leaders()
                            .forEach(leader ->
                                    ScriptedControlPlane.proposeRules(leader, table, rules));
                    return nodes.leaders().stream()
                            .anyMatch(each -> each.state().tables().rules(table).isPresent());
                },
                "the table rules were not applied");
    }

    protected final void crashOrRestart(String node) {
        if (nodes.isRunning(node)) {
            nodes.crash(node);
        } else {
            nodes.restart(node);
        }
    }

    /// Has the node stand for election in a random partition.
    protected final void elect(String node) {
        List<Replica> leaders = nodes.leaders();
        if (!leaders.isEmpty()) {
            nodes.elect(leaders.get(random.nextInt(leaders.size())).partition(), node);
        }
    }

    /// Submits a write to the proposer of its key's leader.
    ///
    /// @param done receives the outcome, unless the leader crashes
    /// @return false if the key has no leader
    public final boolean submit(WriteCommand command, Consumer<WriteOutcome> done) {
        Optional<Replica> leader = controlPlane.leader(command.key());
        long deadline = nodeNanos() + TIMEOUT.toNanos();
        leader.ifPresent(replica ->
                simulation.when(
                        replica.proposer().submit(List.of(command), deadline),
                        reply -> {
                            simulation.trace(reply.toString());
                            done.accept(reply.outcomes().getFirst());
                        }));
        return leader.isPresent();
    }

    /// The nodes' monotonic clock.
    protected long nodeNanos() {
        return simulation.nanoTime();
    }

    /// The items that the leaders store in a range, by global key.
    public final SequencedMap<Bytes, StoredItem> storedItems(KeyRange range) {
        TreeMap<Bytes, StoredItem> items = new TreeMap<>();
        for (Replica leader : controlPlane.serving()) {
            KeyRange owned = leader.state().range().intersection(range);
            if (owned != null) {
                records(leader, Space.ITEM.range(owned))
                        .forEach((key, value) ->
                                items.put(Space.inner(key), StoredItem.decode(key, value)));
            }
        }
        return items;
    }

    /// A replica's records in a range of store keys.
    public static SequencedMap<Bytes, Bytes> records(Replica replica, KeyRange range) {
        TreeMap<Bytes, Bytes> records = new TreeMap<>();
        replica.store()
                .scan(
                        range,
                        Direction.FORWARD,
                        Tier.DISK,
                        (key, value) -> records.put(key, value) == null);
        return records;
    }

    public static Item attributes(StoredItem stored) {
        return ItemCodec.fromBytes(ItemCodec.toWire(stored.attributes()));
    }

    public static Change put(Item item) {
        return new Change.Put(
                Bytes.ofOwned(ItemCodec.toBytes(item).toByteArray()), (int) ItemSize.of(item));
    }

    /// A write without a condition or a token.
    public static WriteCommand plainWrite(Bytes key, Change change) {
        return new WriteCommand(
                key,
                Optional.empty(),
                change,
                Optional.empty(),
                ReturnedAttributes.NONE,
                false,
                true);
    }
}
