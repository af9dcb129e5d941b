package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Space;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.testkit.checker.TtlTimes;
import io.kvasir.testkit.checker.TtlTimes.Seen;
import io.kvasir.testkit.checker.TtlTimes.Written;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Items that are repeatedly written with past and future expiration times. None may be deleted
/// early, whatever one clock says, and none may outlast a rest.
final class TtlWorkload implements FeatureWorkload {
    private static final int TTL_SECONDS_MAX = 8;

    /// The time after the last write at which every item that expires must be gone.
    static final Duration ALL_DELETED = TtlTimes.DELETED_WITHIN.plusSeconds(TTL_SECONDS_MAX);

    private static final String ATTRIBUTE = "until";
    private static final int KEYS = 40;
    private static final Duration PAUSE_MAX = Duration.ofMillis(200);
    private static final Duration BEYOND_THE_RUN = Duration.ofDays(365);

    private final FeatureRun run;
    private final SimulatedTable table;
    private final RandomGenerator random;
    private final List<Written> written = new ArrayList<>();
    private final List<Seen> seen = new ArrayList<>();

    TtlWorkload(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.table = table;
        this.random = run.simulation().random("TTL of " + table.number);
        run.nowOrLater(() -> table.enableTtl(ATTRIBUTE));
    }

    @Override
    public void start() {
        run.whileFaulty(PAUSE_MAX, this::write);
    }

    private static String name(int item) {
        return "expiring" + item;
    }

    /// Some items have already expired when they are written.
    private void write() {
        int item = random.nextInt(KEYS);
        long until =
                run.nowMs() / 1000
                        + (random.nextInt(4) == 0
                                ? BEYOND_THE_RUN.toSeconds()
                                : random.nextInt(-2, TTL_SECONDS_MAX));
        Written write = new Written(item, until, run.nowMs());
        Item attributes =
                SimulatedTable.item(name(item), random).with(ATTRIBUTE, AttributeValue.of(until));
        if (run.submit(
                ClusterScenario.plainWrite(table.key(name(item)), ClusterScenario.put(attributes)),
                outcome -> {
                    if (outcome instanceof WriteOutcome.Done) {
                        write.acknowledge(run.nowMs());
                    }
                })) {
            written.add(write);
        }
    }

    @Override
    public void afterFault() {
        long begunMs = run.nowMs();
        for (Replica leader : run.controlPlane().serving()) {
            run.simulation()
                    .when(
                            leader.log().readBarrier(),
                            barrier -> {
                                if (barrier instanceof ReadIndexResult.Passed
                                        && !leader.state().isSealed()) {
                                    readAll(leader, begunMs);
                                }
                            });
        }
    }

    private void readAll(Replica leader, long begunMs) {
        for (int item = 0; item < KEYS; item++) {
            Bytes key = table.key(name(item));
            if (leader.state().range().contains(key)) {
                boolean there = leader.get(Space.ITEM.key(key)) != null;
                seen.add(new Seen(item, there, begunMs, run.nowMs()));
            }
        }
    }

    @Override
    public void checkAtRest() {
        if (table.rules().ttl().isPresent()) {
            run.controlPlane().serving().forEach(leader -> readAll(leader, run.nowMs()));
            run.findings.add("expiry", TtlTimes.check(written, seen));
            run.findings.add("expiry", "TTL entries remain for other partitions' items", strays());
            seen.clear();
        }
    }

    private List<String> strays() {
        List<String> strays = new ArrayList<>();
        run.nodes()
                .onEachNode(node ->
                        node.all().stream()
                                .filter(replica -> !replica.state().isSealed())
                                .forEach(replica -> strays.addAll(strays(replica))));
        return strays;
    }

    private static List<String> strays(Replica replica) {
        return ClusterScenario.records(replica, Space.EXPIRY.all()).keySet().stream()
                .filter(key -> !replica.state().range().contains(TtlKey.globalKey(key)))
                .map(key -> replica.partition() + " " + key)
                .toList();
    }
}
