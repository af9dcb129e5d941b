package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.Clocks;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedNetwork;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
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
                new Clocks(new Simulation(seed)),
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
        verdicts.put("transactions", new TransactionCheck(this).verdict());
        checkReplicas(verdicts);
    }
}
