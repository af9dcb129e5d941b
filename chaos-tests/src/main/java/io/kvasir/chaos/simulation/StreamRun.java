package io.kvasir.chaos.simulation;

import com.google.protobuf.ByteString;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import io.kvasir.testkit.simulation.VirtualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/// A simulation of a table with a stream. Items are written and deleted while partitions split and
/// merge, nodes crash and the network is partitioned. Readers must receive each change exactly
/// once, in order for each item.
final class StreamRun extends ClusterScenario {
    private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final int READERS = 2;
    private static final int KEYS = 40;
    private static final int VALUES = 3;
    private static final int STEPS = 25;
    private static final int STEP_MS_MAX = 600;
    private static final int CHILDREN_MAX = 8;
    private static final Duration SWEEPS = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMillis(20);

    /// The time that changes are kept beyond their retention, plus the granularity of trimming.
    private static final Duration TRIMMED = Duration.ofMinutes(26);

    private static final Duration AHEAD = Duration.ofDays(2);

    private final List<ShardReader> readers = new ArrayList<>();
    private final boolean inTime;
    private int retentionHours = 24;
    private boolean stopped;

    /// How far the clock that timestamps changes is ahead of the clock that expires them.
    private final AtomicLong aheadMs;

    StreamRun(Seed seed) {
        this(seed, true);
    }

    /// @param inTime if false, items are written before the partition knows of the stream, which
    ///   must be detected
    StreamRun(Seed seed, boolean inTime) {
        AtomicLong aheadMs = new AtomicLong();
        Simulation simulation = new Simulation(seed);
        VirtualClock clock = simulation.clock();
        super(
                new SimulatedNodes(
                        simulation,
                        _ ->
                                new ProposerClock(
                                        simulation::nanoTime,
                                        () -> clock.millis() + aheadMs.get(),
                                        () -> clock.instant().getEpochSecond())),
                "stream",
                CHILDREN_MAX);
        this.inTime = inTime;
        this.aheadMs = aheadMs;

        for (int i = 0; i < READERS; i++) {
            readers.add(
                    new ShardReader(
                            nodes,
                            TABLE,
                            controlPlane::serving,
                            simulation.random("stream reader " + i)));
        }
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, 1, STEPS)
                .add(3, _ -> controlPlane.split(key(random.nextInt(KEYS))))
                .add(3, _ -> controlPlane.merge())
                .add(1, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(2, this::elect)
                .add(2, _ -> nodes.cluster.heal());
    }

    @Override
    protected void start() {
        every(SWEEPS, this::sweep);
        if (!inTime) {
            startWrites();
            simulation.runFor(TIMEOUT);
        }
        setRules();
        if (inTime) {
            startWrites();
        }
        readers.forEach(ShardReader::start);
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
    }

    @Override
    protected void settle() {
        stopped = true;
        awaitAllKeysServed();
        simulation.runFor(TIMEOUT);
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put("stream-order", verdict());
        checkReplicas(verdicts);
    }

    private Verdict verdict() {
        boolean caughtUp =
                simulation.runUntil(
                        () -> readers.stream().allMatch(reader -> reader.items().equals(items())),
                        SimulatedNodes.SOON);
        List<String> wrong = readers.stream().flatMap(reader -> reader.wrong().stream()).toList();
        if (!wrong.isEmpty()) {
            return new Verdict.Violated("a change does not follow from the previous one", wrong);
        }
        return caughtUp
                ? new Verdict.Holds(readers.stream().mapToInt(ShardReader::read).sum())
                : new Verdict.Violated("the stream does not match the items", List.of());
    }

    /// The number of changes on each replica while items are written, and after all of them have
    /// exceeded the stream's retention. That scenario runs once, instead of `run`.
    record Retained(List<Integer> before, List<Integer> after) {}

    Retained runUntilTrimmed() {
        retentionHours = 0;
        return written(Duration.ZERO);
    }

    /// The same scenario, but the changes are old only according to the clock that timestamps them,
    /// which is wrong by then.
    Retained runWithClocksAhead() {
        return written(AHEAD);
    }

    private Retained written(Duration ahead) {
        every(SWEEPS, this::sweep);
        setRules();
        startWrites();
        simulation.runFor(TIMEOUT);
        stopped = true;
        simulation.runFor(TIMEOUT);
        List<Integer> before = recorded();
        aheadMs.set(ahead.toMillis());
        simulation.runFor(TRIMMED);
        return new Retained(before, recorded());
    }

    private List<Integer> recorded() {
        return nodes.names.stream()
                .map(name -> records(nodes.replica(name).orElseThrow(), Space.CHANGE.all()).size())
                .toList();
    }

    /// Sets the rules before any write, as the control plane does.
    private void setRules() {
        StreamRule stream =
                new StreamRule(
                        ShardReader.STREAM,
                        StreamView.NEW_AND_OLD_IMAGES,
                        retentionHours,
                        false,
                        List.of());
        TableRules rules =
                new TableRules(1, Optional.empty(), List.of(), List.of("k"))
                        .with(new TableStreams(List.of(stream), 0));
        awaitRules(TABLE, rules);
    }

    private void sweep() {
        controlPlane.abortMerges();
        nodes.sweep(Sweeps::sweepStrays);
        nodes.sweep(Sweeps::sweepRetention);
        nodes.sweep(Sweeps::sweepChanges);
    }

    private static Bytes key(int number) {
        return GlobalKey.of(TABLE, Bytes.utf8("item" + number), Bytes.EMPTY);
    }

    private void startWrites() {
        repeat(PAUSE_MAX, () -> !stopped, () -> write(random.nextInt(KEYS)));
    }

    /// Some writes change nothing.
    private void write(int number) {
        Item item =
                Item.of("k", AttributeValue.of("item" + number))
                        .with("v", AttributeValue.of(random.nextInt(VALUES)));
        Change change = random.nextInt(4) == 0 ? new Change.Delete() : put(item);
        submit(plainWrite(key(number), change), _ -> {});
    }

    private SequencedMap<Bytes, ByteString> items() {
        TreeMap<Bytes, ByteString> items = new TreeMap<>();
        storedItems(GlobalKey.keyspaceRange(TABLE))
                .forEach((key, item) -> items.put(key, ItemCodec.toWire(item.attributes())));
        return items;
    }
}
