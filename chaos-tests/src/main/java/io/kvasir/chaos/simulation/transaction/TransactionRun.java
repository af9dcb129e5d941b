package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedNetwork;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Serializability;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.ListTransaction.Ending;
import io.kvasir.testkit.history.ListTransaction.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// A simulation of transactions. Messages are dropped and delayed, requests are throttled, routers
/// die, leaders change with entries in flight, and partitions split and merge. Transactions must
/// stay atomic and strictly serializable, have one version each, and leave nothing behind.
public class TransactionRun extends TransactionScenario {
    private static final int PARTITIONS = 3;
    private static final int CLIENTS = 4;
    private static final int OPERATIONS = 6;
    private static final int STEPS = 100;
    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration TOKENS_EXPIRED = Duration.ofMinutes(11);

    /// Longer than a recovery, which may write a record again, and than a sweep.
    private static final Duration QUIET = Duration.ofSeconds(15);

    /// Keys per partition. With few, most transactions conflict. With many, several transactions
    /// hold locks in one partition at once.
    private static final int FEW_KEYS = 2;

    private static final int MANY_KEYS = 8;

    /// Partly throttled reads meet the locks of several committed transactions. Random faults
    /// rarely produce that.
    private static final RouterFaults LINGERING_LOCKS =
            new RouterFaults(SimulatedNetwork.Faults.NONE, 0, 0.4, SECOND_NANOS);

    private final int clients;
    private final boolean hasNodeFaults;
    private final int stepMsMax;

    /// A run without faults, on few items.
    TransactionRun(Seed seed, int clients) {
        this(seed, RouterFaults.NONE, false, FEW_KEYS, clients);
    }

    private TransactionRun(
            Seed seed,
            RouterFaults routerFaults,
            boolean hasNodeFaults,
            int keysPerPartition,
            int clients) {
        super(
                seed,
                routerFaults,
                IntStream.rangeClosed(1, PARTITIONS * keysPerPartition)
                        .mapToObj(TransactionRun::key)
                        .toList(),
                keysPerPartition);
        this.clients = clients;
        this.hasNodeFaults = hasNodeFaults;
        // Without lost messages, the clients finish within a second.
        this.stepMsMax = 32 << random.nextInt(7);
    }

    /// Picks a rate for each kind of fault, which may be zero.
    public static TransactionRun of(Seed seed) {
        RandomGenerator random = seed.random("fault rates");
        if (random.nextInt(4) == 0) {
            return new TransactionRun(seed, LINGERING_LOCKS, false, MANY_KEYS, CLIENTS);
        }
        // Without faults of storage, nodes have pipelines.
        int storage = random.nextInt(2);
        RouterFaults faults =
                new RouterFaults(
                        new SimulatedNetwork.Faults(pick(random, 0.15), pick(random, 0.1)),
                        pick(random, 0.06),
                        pick(random, 0.6 * storage),
                        (long) pick(random, (double) SECOND_NANOS * storage));
        return new TransactionRun(seed, faults, true, FEW_KEYS, CLIENTS);
    }

    private static double pick(RandomGenerator random, double most) {
        return random.nextInt(3) == 0 ? 0 : random.nextDouble() * most;
    }

    private static Bytes key(int number) {
        return GlobalKey.of(new KeyspaceId(number), Bytes.utf8("item-" + number), Bytes.EMPTY);
    }

    @Override
    protected FaultPlan faults() {
        return nodeFaults(1, STEPS, usual -> hasNodeFaults && random.nextInt(4) > 0 ? usual : 0);
    }

    @Override
    protected void startRound(int round) {
        super.startRound(round);
        startClients(clients, OPERATIONS);
    }

    @Override
    protected void afterFault(int step) {
        pause(stepMsMax);
    }

    @Override
    protected boolean isFinished() {
        return areClientsDone();
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put("transactions", verdict());
        checkReplicas(verdicts);
    }

    /// The number of tokens that the sweeps leave after their retention.
    long expiredTokens() {
        simulation.runFor(QUIET);
        clocks.skip(TOKENS_EXPIRED);
        simulation.runFor(QUIET);
        return tokens().count();
    }

    /// Whether every transaction was applied completely or not at all, in an order that explains
    /// the reads, and left no locks or records.
    private Verdict verdict() {
        TreeMap<String, List<Long>> lists = new TreeMap<>();
        Map<Bytes, StoredItem> items = storedItems(KeyRange.ALL);
        for (Bytes key : keys) {
            StoredItem item = items.get(key);
            lists.put(
                    TransactingClient.name(key),
                    item == null ? List.of() : TransactingClient.values(attributes(item)));
        }
        for (ListTransaction transaction : history) {
            if (!isAtomic(transaction, lists)) {
                return new Verdict.Violated(
                        "a transaction was applied partially, twice, or contrary to its outcome",
                        List.of(transaction.toString(), lists.toString()));
            }
        }
        if (!versions.inconsistent().isEmpty()) {
            return new Verdict.Violated(
                    "items of a transaction have several versions", versions.inconsistent());
        }
        long locks = locks();
        long unfinished = unfinished();
        long tokens = expiredTokens();
        if (locks + unfinished + tokens > 0) {
            return new Verdict.Violated(
                    "left behind: %d locks, %d unfinished records, %d expired records"
                            .formatted(locks, unfinished, tokens),
                    List.of());
        }
        return new Serializability().check(History.ofTransactions(withFinalRead(lists)));
    }

    private List<ListTransaction> withFinalRead(Map<String, List<Long>> lists) {
        List<ListTransaction> all = new ArrayList<>(history);
        long last = all.stream().mapToLong(ListTransaction::invokedNanos).max().orElse(0);
        List<Step> whole = new ArrayList<>();
        lists.forEach((key, values) -> whole.add(new Step.ReadList(key, values)));
        all.add(
                new ListTransaction(
                        Long.MAX_VALUE, -1, whole, last + 1, last + 2, Ending.COMMITTED));
        return all;
    }

    /// Whether all or none of a transaction was applied, in line with its outcome, and nothing
    /// twice.
    private static boolean isAtomic(ListTransaction transaction, Map<String, List<Long>> lists) {
        List<Step> appends =
                transaction.steps().stream().filter(Step.Append.class::isInstance).toList();
        long applied =
                appends.stream()
                        .mapToLong(step ->
                                lists.getOrDefault(step.key(), List.of()).stream()
                                        .filter(value -> value == transaction.id())
                                        .count())
                        .sum();
        return switch (transaction.ending()) {
            case COMMITTED -> applied == appends.size();
            case ABORTED -> applied == 0;
            case UNKNOWN -> applied == 0 || applied == appends.size();
        };
    }
}
