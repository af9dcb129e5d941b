package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedNetwork;
import io.kvasir.chaos.simulation.transaction.TransactionScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.index.VectorEntry;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The simulation of tables with any combination of features, while their partitions split and
/// merge. Features share the change log, the versions and the code of splits and merges, so some
/// faults show only in a combination, such as an index on a table whose stream retains its changes.
///
/// All features act on the same items, and are judged against one model. [LogRules] checks each log
/// entry as it is first applied, and records every state of every item in an [ItemHistory]. The
/// [WriteCheck] demands that the clients' requests and TTL explain exactly that history. Reads,
/// indexes, streams, counts and restores must then agree with it.
///
/// The seed chooses a [Mix]. A run has several rounds:
///
/// 1. Clients write and read, faults are injected, and tables get further features.
/// 2. The faults are healed and writes stop. Transactions end, and items with a TTL expire.
/// 3. The cluster rests, and then indexes, streams, counts and restores must match the items.
///
/// Checking after every round matters: a later write of an item would repair its lost index entry.
public class FeatureRun extends TransactionScenario {
    private static final int ROUNDS = 3;
    private static final int STEPS = 10;
    private static final int STEP_MS_MAX = 900;
    private static final int FIRST_SPLITS_MAX = 4;
    private static final int RARE_SWEEPS_ONE_IN = 8;
    private static final int IDLE_HOURS_MAX = 3;

    /// The cluster time is off by up to 2^n ms, for a random n up to this.
    private static final int TIME_ERROR_BITS_MAX = 17;

    private static final Duration MACHINE_ERROR = Duration.ofDays(1);
    private static final Duration SLOW_MERGE = Duration.ofMillis(1200);
    private static final Duration DISK_DELAY_MAX = Duration.ofMillis(200);
    private static final List<Duration> APPLY_DELAYS_MAX =
            List.of(Duration.ofMillis(30), Duration.ofMillis(150), Duration.ofMillis(900));
    private static final Duration SPLIT_APPLY_DELAY_MAX = Duration.ofSeconds(3);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SWEEPS = Duration.ofSeconds(1);

    /// A round is shorter than the time between two TTL sweeps. The clocks therefore jump by this
    /// much, so that sweeps meet writes, locks, splits and merges.
    private static final Duration TTL_STEP = Duration.ofSeconds(16);

    /// The time after the last write at which every item that expires must be gone.
    private static final Duration ALL_DELETED =
            TTL_DELAY_MAX.plusSeconds(SimulatedTable.TTL_SECONDS_MAX);

    /// Longer than any network delay.
    static final Duration REST = Duration.ofSeconds(15);

    final Mix mix;
    final List<SimulatedTable> tables;
    private final ClusterClocks clusterClocks;
    final RunFindings findings = new RunFindings();
    final ItemHistory history = new ItemHistory();
    final Clients clients;
    final Feeds feeds = new Feeds(this);

    /// The memory for the responses to the clients' requests.
    Allowance allowance = Allowance.UNLIMITED;

    private final List<FeatureWorkload> workloads = new ArrayList<>();
    private final Deque<Runnable> alterations = new ArrayDeque<>();

    /// @param required the features that every table must have
    public static FeatureRun of(Seed seed, Feature... required) {
        return new FeatureRun(seed, Mix.random(seed, Set.of(required)));
    }

    FeatureRun(Seed seed, Mix mix) {
        this(new ClusterClocks(new Simulation(seed)), mix);
    }

    FeatureRun(ClusterClocks clocks, Mix mix) {
        RandomGenerator random = clocks.simulation.random("tables");
        List<SimulatedTable> tables = new ArrayList<>();
        for (Set<Feature> features : mix.tables()) {
            tables.add(new SimulatedTable(tables.size(), features, random));
        }
        super(clocks, routerFaults(mix), List.of(), /* keysPerPartition= */ Integer.MAX_VALUE);
        this.mix = mix;
        this.tables = tables;
        this.clusterClocks = clocks;
        this.clients = new Clients(this);
        LogRules logRules = new LogRules(this);
        nodes.observeBatches((store, mutations) -> {
            mutations.forEach(feeds::observe);
            logRules.observe(store, mutations);
        });
    }

    private static RouterFaults routerFaults(Mix mix) {
        return new RouterFaults(
                mix.has(SimulatedFault.LOST_MESSAGES)
                        ? new SimulatedNetwork.Faults(0.02, 0.005)
                        : SimulatedNetwork.Faults.NONE,
                mix.has(SimulatedFault.DYING_ROUTERS) ? 0.003 : 0,
                mix.has(SimulatedFault.THROTTLING) ? 0.2 : 0,
                mix.has(SimulatedFault.THROTTLING) ? SWEEPS.toNanos() : 0);
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, ROUNDS, STEPS)
                .add(4, this::split)
                .add(5, _ -> controlPlane.merge())
                .add(2, _ -> Optional.ofNullable(alterations.poll()).ifPresent(Runnable::run))
                .add(1, _ -> controlPlane.publishStaleMap())
                .add(weight(SimulatedFault.CRASHES, 2), this::crashOrRestart)
                .add(weight(SimulatedFault.ISOLATION, 1), nodes.cluster::isolate)
                .add(
                        weight(SimulatedFault.CRASHES, 1)
                                + weight(SimulatedFault.ISOLATION, 2)
                                + weight(SimulatedFault.SLOW_APPLIES, 1),
                        _ -> nodes.heal())
                .add(mix.has(Feature.TTL) ? 4 : 0, _ -> clocks.skip(TTL_STEP))
                .add(weight(SimulatedFault.ELECTIONS, 3), this::elect)
                .add(weight(SimulatedFault.WRONG_MACHINE_CLOCK, 1), this::stepMachineClock)
                .add(weight(SimulatedFault.WRONG_CLUSTER_TIME, 3), this::stepClusterTime)
                .add(
                        weight(SimulatedFault.SLOW_APPLIES, 4),
                        node -> nodes.cluster.delayApplying(node, any(APPLY_DELAYS_MAX)));
    }

    /// With slow applies, a node often goes on serving the parent's whole range for seconds.
    private void split(String node) {
        Bytes at = splitKey();
        if (mix.has(SimulatedFault.SLOW_APPLIES) && chance(0.7)) {
            nodes.cluster.delayApplying(node, SPLIT_APPLY_DELAY_MAX);
            controlPlane.publishStaleMap();
            clients.expectChild(controlPlane.nextChild());
        }
        controlPlane.split(at);
    }

    private int weight(SimulatedFault fault, int weight) {
        return mix.has(fault) ? weight : 0;
    }

    /// Usually the key of a stored item or index entry, and otherwise a table's key that need not
    /// have an item.
    private Bytes splitKey() {
        List<Bytes> stored = List.copyOf(storedItems(KeyRange.ALL).keySet());
        return stored.isEmpty() || chance(0.4)
                ? any(tables).key("split" + random.nextInt(1000))
                : any(stored);
    }

    /// If both of a node's clocks were ahead, it would be right to let items expire early.
    private void stepMachineClock(String node) {
        boolean isAhead = !mix.has(SimulatedFault.WRONG_CLUSTER_TIME) && chance(0.7);
        clusterClocks.setMachineError(node, isAhead ? MACHINE_ERROR : MACHINE_ERROR.negated());
    }

    private void stepClusterTime(String node) {
        int errorMs = random.nextInt(1 << random.nextInt(8, TIME_ERROR_BITS_MAX + 1));
        int aheadMs = chance(0.75) ? errorMs : -errorMs;
        (chance(0.7) ? List.of(node) : nodes.names).forEach(each -> clocks.skew(each, aheadMs));
    }

    @Override
    protected void start() {

        if (mix.has(SimulatedFault.COLD_DISKS)) {
            nodes.haveColdDisks();
            nodes.delayDiskReads(() ->
                    isFaulty() && chance(0.5) ? random.nextLong(DISK_DELAY_MAX.toNanos()) : 0);
        }
        if (mix.has(SimulatedFault.SLOW_MERGES)) {
            controlPlane.delayMerges(SLOW_MERGE);
        }
        start(/* upgrades= */ false);
        tables.forEach(this::addWorkloads);
        workloads.add(clients);
        tables.forEach(table -> awaitRules(table.keyspace, table.rules()));
        every(TICK, this::assignRules);
        every(TICK, feeds::tick);
        every(SWEEPS, () -> nodes.sweep(Sweeps::sweepExpired));
        every(SWEEPS, () -> nodes.sweep(Sweeps::sweepCounts));
        for (int left = random.nextInt(FIRST_SPLITS_MAX + 1); left > 0; left--) {
            controlPlane.split(splitKey());
            simulation.runFor(TICK);
            awaitAllKeysServed();
        }
        publishTables();
        simulation.runFor(SWEEPS);
        workloads.forEach(FeatureWorkload::start);
    }

    private void addWorkloads(SimulatedTable table) {
        if (table.has(Feature.GLOBAL_INDEXES)) {
            for (Index index : List.of(table.keysOnlyIndex, table.fullIndex, table.vectorIndex)) {
                nowOrLater(() -> table.add(index));
            }
        }
        if (table.has(Feature.LOCAL_INDEX)) {
            table.add(table.localIndex);
        }
        if (table.has(Feature.TTL)) {
            nowOrLater(() -> {
                table.enableTtl();
                feeds.expectBackfill(table);
            });
        }
        workloads.add(new StoredData(this, table));
        if (table.has(Feature.STREAM)) {
            workloads.add(new StreamWorkload(this, table));
        }
        if (table.has(Feature.RECOVERY)) {
            workloads.add(new RecoveryWorkload(this, table));
        }
    }

    /// Changes a table either before its first write, or at a random moment under faults.
    void nowOrLater(Runnable alteration) {
        if (chance(0.6)) {
            alteration.run();
        } else {
            alterations.add(alteration);
        }
    }

    /// Lets a client act after random pauses, while faults are injected.
    void whileFaulty(Duration pauseMax, Runnable action) {
        repeat(
                pauseMax,
                () -> true,
                () -> {
                    if (isFaulty()) {
                        action.run();
                    }
                });
    }

    @Override
    protected void sweepLeftovers() {
        if (!isFaulty()
                || !mix.has(SimulatedFault.RARE_SWEEPS)
                || random.nextInt(RARE_SWEEPS_ONE_IN) == 0) {
            super.sweepLeftovers();
        }
    }

    /// Partitions receive new rules one by one.
    private void assignRules() {
        for (Replica leader : controlPlane.serving()) {
            for (SimulatedTable table : tables) {
                if (leader.state().overlaps(table.keyspace)
                        && rules(leader, table).isEmpty()
                        && chance(0.3)) {
                    ScriptedControlPlane.proposeRules(leader, table.keyspace, table.rules());
                }
            }
        }
        for (SimulatedTable table : tables) {
            if (!table.isInForce() && isSettled(table)) {
                table.putInForce(now());
                publishTables();
            }
        }
    }

    private void publishTables() {
        controlPlane.publish(tables.stream().map(SimulatedTable::definition).toList());
    }

    /// A partition's rules of a table, unless they are outdated.
    private static Optional<TableRules> rules(Replica leader, SimulatedTable table) {
        return leader.state()
                .tables()
                .rules(table.keyspace)
                .filter(known -> known.version() == table.rules().version());
    }

    /// Whether leaders cover all keys, have the table's rules, and have finished all backfills.
    boolean isSettled(SimulatedTable table) {
        return controlPlane.isWhole()
                && controlPlane.serving().stream()
                        .filter(leader -> leader.state().overlaps(table.keyspace))
                        .allMatch(leader ->
                                rules(leader, table).filter(TableRules::isSettled).isPresent());
    }

    @Override
    protected void startRound(int round) {
        super.startRound(round);
        while (round == ROUNDS - 1 && !alterations.isEmpty()) {
            alterations.remove().run();
        }
        tables.forEach(table -> table.startRound(random));
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
        workloads.forEach(FeatureWorkload::afterFault);
    }

    @Override
    protected void heal() {
        super.heal();
        for (String node : nodes.names) {
            clocks.skew(node, 0);
            clusterClocks.setMachineError(node, Duration.ZERO);
        }
    }

    @Override
    protected void settle() {
        await(clients::areIdle, "a request outlasts its deadline");
        super.settle();
        simulation.runFor(TIMEOUT);
        if (mix.has(Feature.TTL)) {
            clocks.skip(ALL_DELETED);
        }
        if (!becomesTrue(() -> tables.stream().allMatch(this::isSettled))) {
            throw new AssertionError("a table's rules do not settle with " + mix);
        }
        controlPlane.publishStaleMap();
        simulation.runFor(REST);
        awaitAllKeysServed();
        workloads.forEach(FeatureWorkload::checkAtRest);
        if (mix.has(SimulatedFault.IDLE_HOURS) && chance(0.5)) {
            clocks.skip(Duration.ofHours(1 + random.nextInt(IDLE_HOURS_MAX)));
        }
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        workloads.forEach(FeatureWorkload::checkHistory);
        findings.add("leftovers", "transactions or tokens leave records behind", leftovers());
        verdicts.putAll(findings.verdicts());
        checkReplicas(verdicts);
        verdicts.replaceAll((_, verdict) ->
                verdict instanceof Verdict.Violated(String reason, List<String> part)
                        ? new Verdict.Violated(
                                reason,
                                Stream.concat(Stream.of(mix.toString()), part.stream()).toList())
                        : verdict);
    }

    /// The items that the leaders store in a range, or the entries of a global index.
    SequencedMap<Bytes, Item> items(KeyRange range) {
        TreeMap<Bytes, Item> items = new TreeMap<>();
        storedItems(range)
                .forEach((key, item) ->
                        items.put(
                                key,
                                VectorEntry.is(item.attributes())
                                        ? VectorProbe.item(new VectorEntry(item.attributes()))
                                        : attributes(item)));
        return items;
    }

    Moment now() {
        return new Moment(simulation.nanoTime(), nowMs());
    }

    long nowMs() {
        return clocks.now().toEpochMilli();
    }
}
