package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.routing.execute.page.LocalIndexRange;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A simulation of an item collection with a local secondary index. Phases of writes under faults
/// alternate with reads by the index, while partitions split and merge, leaders change and routers
/// have stale maps. The reads must match the items.
final class LocalIndexRun extends ClusterScenario {
    private static final KeyspaceId KEYSPACE = KeyspaceId.ofCounter(1);
    private static final Bytes PREFIX = GlobalKey.itemCollection(KEYSPACE, Bytes.utf8("artist"));
    private static final String ATTRIBUTE = "year";

    private static final Index INDEX =
            new Index(
                    "by-year",
                    Index.Scope.LOCAL,
                    1,
                    KEYSPACE,
                    List.of(new KeyAttribute("artist", KeyType.S)),
                    List.of(new KeyAttribute(ATTRIBUTE, KeyType.N)),
                    IndexProjection.ALL,
                    Capacity.OnDemand.UNLIMITED,
                    Index.State.ACTIVE);

    /// All keys of the collection, and all pointers of its index.
    private static final KeyRange COLLECTION = KeyRange.ofPrefix(PREFIX);

    private static final KeyRange POINTERS =
            KeyRange.ofPrefix(LocalIndexKeys.prefix(INDEX, PREFIX));

    private static final Duration SWEEPS = Duration.ofSeconds(1);
    private static final int SWEEPS_ONE_IN = 8;
    private static final Duration PAUSE_MAX = Duration.ofMillis(10);
    private static final Duration READ_PAUSE_MAX = Duration.ofMillis(60);
    private static final int KEYS = 80;
    private static final int YEARS = 12;
    private static final int READERS = 2;

    /// Rounds of writes alternate with rounds of reads.
    private static final int ROUNDS = 4;

    private static final int STEPS = 6;
    private static final int STEP_MS_MAX = 500;
    private static final int CHILDREN_MAX = 8;

    private final boolean inTime;
    private final List<String> wrong = new ArrayList<>();
    private int readings;
    private int readingsBefore;
    private boolean writing;

    /// The expected result of reads in the current phase; null while items are being written.
    private @Nullable List<Item> expected;

    private long expectedSince;

    LocalIndexRun(Seed seed) {
        this(seed, true);
    }

    /// @param inTime if false, items are written before the partition knows of the index, which
    ///   must be detected
    LocalIndexRun(Seed seed, boolean inTime) {
        super(new SimulatedNodes(new Simulation(seed)), "local index", CHILDREN_MAX);
        this.inTime = inTime;
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, ROUNDS, STEPS)
                .add(3, _ -> controlPlane.split(key(random.nextInt(KEYS))))
                .add(3, _ -> controlPlane.merge())
                .add(1, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(2, this::elect)
                .add(2, _ -> nodes.cluster.heal());
    }

    @Override
    protected void start() {
        if (!inTime) {
            startWrites();
            simulation.runFor(TIMEOUT.multipliedBy(2));
            writing = false;
        }
        awaitRules(KEYSPACE, new TableRules(1, Optional.empty(), List.of(INDEX)));
        every(SWEEPS, this::sweep);
        every(SWEEPS, controlPlane::abortMerges);
        for (int i = 0; i < READERS; i++) {
            readSoon(controlPlane.staleRouter());
        }
    }

    @Override
    protected void startRound(int round) {
        if (round % 2 == 0) {
            startWrites();
        } else {
            expected = items();
            expectedSince = simulation.nanoTime();
            readingsBefore = readings;
        }
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
    }

    @Override
    protected void settle() {
        if (writing) {
            writing = false;
            simulation.runFor(TIMEOUT);
        } else {
            await(() -> readings > readingsBefore, "no read by the index completed");
            expected = null;
        }
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put(
                "local-index",
                wrong.isEmpty()
                        ? new Verdict.Holds(readings)
                        : new Verdict.Violated("the index does not match the items", wrong));
        checkReplicas(verdicts);
    }

    /// Sweeps only rarely, so that data left over from splits is still present when partitions
    /// merge.
    private void sweep() {
        if (random.nextInt(SWEEPS_ONE_IN) > 0) {
            return;
        }
        nodes.sweep(Sweeps::sweepStrays);
        nodes.sweep(Sweeps::sweepRetention);
        nodes.sweep(Sweeps::sweepChanges);
    }

    private static Bytes key(int number) {
        return PREFIX.concat(Bytes.utf8("song%02d".formatted(number)));
    }

    private void startWrites() {
        writing = true;
        repeat(PAUSE_MAX, () -> writing, () -> submit(command(key(random.nextInt(KEYS))), _ -> {}));
    }

    /// Some items are deleted, and some are not in the index.
    private WriteCommand command(Bytes key) {
        int year = random.nextInt(YEARS + 2);
        Item item =
                Item.of("other", AttributeValue.of(random.nextInt(YEARS)))
                        .with("song", AttributeValue.of(GlobalKey.sortKeyOf(key).toString()));
        Item written = year >= YEARS ? item : item.with(ATTRIBUTE, AttributeValue.of(year));
        Change change = random.nextInt(5) == 0 ? new Change.Delete() : put(written);
        return plainWrite(key, change);
    }

    /// The expected index contents: the items, once every write has either completed or never will.
    private List<Item> items() {
        awaitAllKeysServed();
        List<Replica> serving = controlPlane.serving();
        int[] passed = {0};
        for (Replica leader : serving) {
            simulation.when(
                    leader.log().readBarrier(),
                    barrier -> passed[0] += barrier instanceof ReadIndexResult.Passed ? 1 : 0);
        }
        await(() -> passed[0] == serving.size(), "a leader does not respond");
        TreeMap<Bytes, Item> ordered = new TreeMap<>();
        storedItems(COLLECTION)
                .forEach((key, stored) -> {
                    Item item = attributes(stored);
                    LocalIndexKeys.pointer(INDEX, item.get(ATTRIBUTE), key)
                            .ifPresent(pointer -> ordered.put(pointer, item));
                });
        return List.copyOf(ordered.values());
    }

    private void readSoon(SimulatedRouter router) {
        simulation.scheduleNanos(random.nextLong(READ_PAUSE_MAX.toNanos()), () -> read(router));
    }

    /// Reads the whole collection by the index, unless items are being written.
    private void read(SimulatedRouter router) {
        if (expected == null) {
            readSoon(router);
            return;
        }
        long invoked = simulation.nanoTime();
        boolean backward = random.nextBoolean();
        var index = new LocalIndexRange(INDEX.number(), POINTERS, List.of(), false);
        router.read(
                new SimulatedRouter.Read(
                        COLLECTION, backward, ReadOptions.STRONG, Optional.of(index)),
                found -> {
                    compare(invoked, backward ? found.items().reversed() : found.items());
                    readSoon(router);
                },
                () -> readSoon(router));
    }

    private void compare(long invokedNanos, List<Item> found) {
        List<Item> right = expected;
        if (right == null || invokedNanos < expectedSince) {
            return;
        }
        readings++;
        if (!found.equals(right) && wrong.isEmpty()) {
            wrong.add("expected " + right);
            wrong.add("found " + found);
        }
    }
}
