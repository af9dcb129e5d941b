package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.SimulatedIndexPartitions.Pace;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.index.VectorEntry;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A simulation of a table with two global secondary indexes and a vector index, all but the first
/// added when the table already has items. Items are written, moved within the indexes and deleted,
/// while table and index partitions split and merge, nodes crash and the network is partitioned.
final class GlobalIndexRun extends ClusterScenario {
    static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final Index SMALL =
            index(1, List.of(new KeyAttribute("n", KeyType.N)), IndexProjection.KEYS_ONLY);
    private static final Index LARGE = index(2, List.of(), IndexProjection.ALL);

    private static final Index VECTORS =
            new Index(
                            "index3",
                            Index.Scope.GLOBAL,
                            3,
                            KeyspaceId.ofCounter(4),
                            List.of(),
                            List.of(),
                            IndexProjection.ALL,
                            Capacity.OnDemand.UNLIMITED,
                            Index.State.CREATING)
                    .with(VectorProbe.DEFINITION);
    private static final int PROBERS = 6;

    /// Padding that keeps the changes from fitting into one turn of a feed.
    private static final int BALLAST_CHARS = 100_000;

    private static final int KEYS = 40;
    private static final int GROUPS = 4;
    private static final int NUMBERS = 3;
    private static final int STEPS = 30;
    private static final int STEP_MS_MAX = 900;
    private static final int SECOND_INDEX_AT = 8;
    private static final int SPLITS_MAX = 6;
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SETTLED = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMillis(60);
    private static final Duration STEADY = Duration.ofMillis(2);

    /// Longer than any network delay.
    private static final Duration REST = Duration.ofSeconds(15);

    private final Map<String, Feeding> feeding = new TreeMap<>();
    private final List<IndexProber> probers = new ArrayList<>();
    private final List<String> missed = new ArrayList<>();
    private final List<String> misranked = new ArrayList<>();
    private List<Index> indexes = List.of(SMALL);
    private List<Index> readable = List.of();
    private boolean stopped;
    private String ballast = "";
    private Function<Bytes, Pace> paces = _ -> Pace.USUAL;
    private final List<String> rejected = new ArrayList<>();

    private record Feeding(Replicas of, IndexFeeder feeder) {}

    GlobalIndexRun(Seed seed) {
        this(seed, true);
    }

    /// @param strong if false, strong reads do not wait for the index, which must be detected
    GlobalIndexRun(Seed seed, boolean strong) {
        super(new SimulatedNodes(new Simulation(seed)), "indexes", SPLITS_MAX);

        for (int i = 0; i < PROBERS; i++) {
            probers.add(
                    new IndexProber(
                            this,
                            nodes,
                            controlPlane.staleRouter(),
                            i,
                            strong,
                            missed::addAll,
                            misranked::addAll));
        }
    }

    private static Index index(int number, List<KeyAttribute> sort, IndexProjection projection) {
        return new Index(
                "index" + number,
                Index.Scope.GLOBAL,
                number,
                KeyspaceId.ofCounter(1 + number),
                List.of(new KeyAttribute("g", KeyType.S)),
                sort,
                projection,
                Capacity.OnDemand.UNLIMITED,
                Index.State.CREATING);
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, 1, STEPS)
                .add(3, _ -> splitAtRandomKey())
                .add(2, _ -> controlPlane.merge())
                .add(1, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(3, this::elect)
                .add(2, _ -> nodes.cluster.heal());
    }

    @Override
    protected void start() {
        every(TICK, this::tick);
        every(SETTLED, controlPlane::abortMerges);
        startWrites();
        probers.forEach(IndexProber::start);
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
        if (step + 1 == SECOND_INDEX_AT) {
            indexes = List.of(SMALL, LARGE, VECTORS);
        }
    }

    @Override
    protected void settle() {
        stopped = true;
        awaitWhole();
        simulation.runFor(REST);
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put("index-equality", compare(_ -> true));
        verdicts.put(
                "index-reads",
                missed.isEmpty()
                        ? new Verdict.Holds(probers.stream().mapToInt(IndexProber::readings).sum())
                        : new Verdict.Violated("a strong read of an index missed a write", missed));
        verdicts.put(
                "vector-search",
                misranked.isEmpty()
                        ? new Verdict.Holds(probers.stream().mapToInt(IndexProber::searches).sum())
                        : new Verdict.Violated("a search differs from the reference", misranked));
        checkReplicas(verdicts);
    }

    /// The verdicts on an index during and after an outage of one of its partitions. That scenario
    /// runs once, instead of `run`.
    ///
    /// @param others the verdict on the other partitions during the outage
    /// @param silent the verdict on the unresponsive partition, which must be a violation
    /// @param afterwards the verdict on all partitions once it responds again
    record OutageVerdicts(Verdict others, Verdict silent, Verdict afterwards) {}

    OutageVerdicts runSilence() {
        Predicate<Bytes> silent = runWithPart(Pace.SILENT);
        simulation.runFor(REST);
        stopped = true;
        simulation.runFor(SETTLED.multipliedBy(2));
        Verdict others = compare(key -> !silent.test(key));
        Verdict itself = compare(silent);
        paces = _ -> Pace.USUAL;
        simulation.runFor(REST);
        return new OutageVerdicts(others, itself, compare(_ -> true));
    }

    /// The effect of a slow index partition on writes. That scenario runs once, instead of `run`.
    ///
    /// @param rejected the errors that writers received
    /// @param lag the index's final lag
    record Slowness(List<String> rejected, Duration lag, Verdict afterwards) {}

    Slowness runSlowness() {
        Predicate<Bytes> _ = runWithPart(Pace.SLOW);
        simulation.runFor(REST.multipliedBy(4));
        Duration lag = lag();
        stopped = true;
        simulation.runFor(REST.multipliedBy(2));
        return new Slowness(List.copyOf(rejected), lag, compare(_ -> true));
    }

    /// Measures how long an index takes to backfill a table's items. Call once, instead of `run`.
    ///
    /// @param written whether the table receives writes, and its nodes report them as slow
    Duration runBackfill(int items, boolean written) {
        stopped = true;
        every(TICK, this::tick);
        awaitWhole();
        for (int i = 0; i < items; i++) {
            write("item" + i, Optional.of(item(i)), this::recordThrottling);
            simulation.runFor(STEADY);
        }
        simulation.runFor(SETTLED);
        if (written) {
            every(STEADY, this::write);
            long slow = Duration.ofMillis(20).toNanos();
            every(STEADY, () -> nodes.onEachNode(node -> node.pacer().observe(slow)));
        }
        long start = simulation.nanoTime();
        indexes = List.of(SMALL, LARGE);
        awaitWhole();
        return Duration.ofNanos(simulation.nanoTime() - start);
    }

    private Duration lag() {
        long behindMs =
                feeding.values().stream()
                        .mapToLong(each -> each.feeder.behindSinceMs())
                        .filter(since -> since > 0)
                        .min()
                        .orElse(Long.MAX_VALUE);
        long nowMs =
                nodes.leaders().stream()
                        .mapToLong(leader -> HybridTime.millis(leader.state().hybridTime()))
                        .max()
                        .orElseThrow();
        return Duration.ofMillis(Math.max(0, nowMs - behindMs));
    }

    /// Starts writing large items whose index has two partitions.
    ///
    /// @param pace the pace of the second partition
    /// @return a predicate for the keys of that partition
    private Predicate<Bytes> runWithPart(Pace pace) {
        stopped = true;
        indexes = List.of(LARGE);
        ballast = "x".repeat(BALLAST_CHARS);
        every(TICK, this::tick);
        awaitWhole();
        Bytes middle = GlobalKey.itemCollection(LARGE.keyspace(), Bytes.utf8("group1"));
        controlPlane.split(middle);
        simulation.runFor(SETTLED);
        Predicate<Bytes> isBehind = key -> key.compareTo(middle) >= 0;
        paces = key -> isBehind.test(key) ? pace : Pace.USUAL;
        stopped = false;
        startWrites();
        return isBehind;
    }

    private void awaitWhole() {
        await(this::isWhole, "not whole");
    }

    /// Performs the periodic work of nodes and control planes.
    private void tick() {
        for (String name : nodes.names) {
            nodes.replicas(name).ifPresent(replica -> tick(name, replica));
        }
        assignRules();
    }

    private void tick(String name, Replicas replica) {
        Feeding known = feeding.get(name);
        if (known == null || known.of != replica) {
            known =
                    new Feeding(
                            replica,
                            new IndexFeeder(
                                    replica,
                                    new SimulatedIndexPartitions(
                                            nodes,
                                            name,
                                            () -> !stopped && ballast.isEmpty(),
                                            key -> paces.apply(key)),
                                    nodes.cluster
                                            .server(name)
                                            .executor("feeds", Duration.ofNanos(500_000)),
                                    simulation::nanoTime,
                                    () -> 0,
                                    Duration.ZERO));
            feeding.put(name, known);
            nodes.readIndexBy(name, known.feeder);
        }
        known.feeder.sweep();
        replica.sweeps().sweepStrays();
        replica.sweeps().sweepRetention();
        replica.sweeps().sweepChanges();
    }

    /// The indexes that the control plane allows reads from: those backfilled from all table
    /// partitions.
    List<Index> readable() {
        if (readable.size() < indexes.size() && isWhole()) {
            readable = indexes;
        }
        return readable;
    }

    boolean isStopped() {
        return stopped;
    }

    private void assignRules() {
        TableRules rules = new TableRules(indexes.size(), Optional.empty(), indexes, List.of("k"));
        for (Replica leader : nodes.leaders()) {
            boolean known =
                    leader.state()
                            .tables()
                            .rules(TABLE)
                            .filter(each -> each.version() >= rules.version())
                            .isPresent();
            if (!known && leader.state().range().overlaps(GlobalKey.keyspaceRange(TABLE))) {
                ScriptedControlPlane.proposeRules(leader, TABLE, rules);
            }
        }
    }

    private void splitAtRandomKey() {
        Bytes item = key(random.nextInt(KEYS));
        Index index = List.of(SMALL, LARGE, VECTORS).get(random.nextInt(3));
        Bytes at =
                random.nextBoolean()
                        ? item
                        : IndexKeys.entry(index, item(random.nextInt(KEYS))::get, item)
                                .orElse(item);
        controlPlane.split(at);
    }

    private static Bytes key(int number) {
        return key("item" + number);
    }

    private static Bytes key(String name) {
        return GlobalKey.of(TABLE, Bytes.utf8(name), Bytes.EMPTY);
    }

    private void startWrites() {
        repeat(PAUSE_MAX, () -> !stopped, this::write);
    }

    private void write() {
        int number = random.nextInt(KEYS);
        write(
                "item" + number,
                random.nextInt(4) == 0 ? Optional.empty() : Optional.of(item(number)),
                this::recordThrottling);
    }

    /// @param item the new item, or empty to delete it
    /// @param done receives the outcome, if it ever becomes known
    void write(String name, Optional<Item> item, Consumer<WriteOutcome> done) {
        WriteCommand command =
                plainWrite(key(name), item.map(ClusterScenario::put).orElseGet(Change.Delete::new));
        submit(command, done);
    }

    private void recordThrottling(WriteOutcome outcome) {
        if (outcome instanceof WriteOutcome.Failed failed && failed.code() == ErrorCode.THROTTLED) {
            rejected.add(failed.message());
        }
    }

    private Item item(int number) {
        return item("item" + number, random);
    }

    /// Generates an item. Some items lack an index key or have one of the wrong type.
    Item item(String name, RandomGenerator random) {
        Item item =
                Item.of("k", AttributeValue.of(name))
                        .with("x", AttributeValue.of(random.nextInt(2)));
        item = ballast.isEmpty() ? item : item.with("y", AttributeValue.of(ballast));
        item = VectorProbe.withVector(item, random);
        int group = random.nextInt(GROUPS + 1);
        item = group == GROUPS ? item : item.with("g", AttributeValue.of("group" + group));
        return random.nextInt(10) == 0
                ? item.with("n", AttributeValue.of("none"))
                : item.with("n", AttributeValue.of(random.nextInt(NUMBERS)));
    }

    /// Whether leaders cover all keys, and the rules are in force and settled.
    private boolean isWhole() {
        return controlPlane.isWhole()
                && controlPlane.serving().stream()
                        .filter(each ->
                                each.state().range().overlaps(GlobalKey.keyspaceRange(TABLE)))
                        .map(each -> each.state().tables().rules(TABLE))
                        .allMatch(rules ->
                                rules.isPresent()
                                        && rules.get().version() == indexes.size()
                                        && rules.get().isSettled());
    }

    /// The expected index contents for an item.
    List<Item> shown(Index index, String name, Optional<Item> item) {
        return item
                .filter(written -> IndexKeys.entry(index, written::get, key(name)).isPresent())
                .map(written -> projected(index, written))
                .stream()
                .toList();
    }

    /// Compares the indexes with the table's items, in both directions.
    ///
    /// @param selected selects the entries to compare, by key
    private Verdict compare(Predicate<Bytes> selected) {
        List<String> wrong = new ArrayList<>();
        Map<Bytes, Item> items = stored(TABLE);
        for (Index index : indexes) {
            TreeMap<Bytes, Item> expected = new TreeMap<>();
            items.forEach((key, item) ->
                    IndexKeys.entry(index, item::get, key)
                            .ifPresent(entry -> expected.put(entry, projected(index, item))));
            Map<Bytes, Item> found = stored(index.keyspace());
            expected.forEach((key, item) -> {
                if (selected.test(key) && !item.equals(found.get(key))) {
                    wrong.add(index.name() + " has " + found.get(key) + " instead of " + item);
                }
            });
            found.forEach((key, item) -> {
                if (selected.test(key) && !expected.containsKey(key)) {
                    wrong.add(index.name() + " has " + item + ", which is not in the table");
                }
            });
        }
        return wrong.isEmpty()
                ? new Verdict.Holds(items.size())
                : new Verdict.Violated("an index does not match its table's items", wrong);
    }

    private static Item projected(Index index, Item item) {
        return index.equals(SMALL)
                ? item.without("x").without(VectorProbe.DEFINITION.attribute())
                : item;
    }

    private Map<Bytes, Item> stored(KeyspaceId keyspace) {
        TreeMap<Bytes, Item> items = new TreeMap<>();
        storedItems(GlobalKey.keyspaceRange(keyspace))
                .forEach((key, item) ->
                        items.put(
                                key,
                                VectorEntry.is(item.attributes())
                                        ? VectorProbe.item(new VectorEntry(item.attributes()))
                                        : attributes(item)));
        return items;
    }
}
