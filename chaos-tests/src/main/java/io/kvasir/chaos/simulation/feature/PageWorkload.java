package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.judge.PageCompleteness;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.chaos.workload.Recorder.Insert;
import io.kvasir.chaos.workload.Recorder.PageRead;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Inserts into an item collection, and readers that page through all of it with stale maps. They
/// must neither skip nor repeat an item.
final class PageWorkload implements FeatureWorkload {
    private static final String CHECKER = "page-completeness";
    private static final String COLLECTION = "pages";
    private static final String ATTRIBUTE = "page";
    private static final int KEYS = 1_000_000;
    private static final int READERS = 2;
    private static final Duration INSERT_PAUSE_MAX = Duration.ofMillis(150);
    private static final Duration READ_PAUSE_MAX = Duration.ofMillis(400);

    /// The slack that the staleness bound does not cover: message latency and rounding.
    private static final long IN_FLIGHT_MS = 5;

    private final FeatureRun run;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Bytes prefix;

    /// By key. An insert is open until it is acknowledged, and removed if it is rejected.
    private final Map<Long, Insert> inserts = new TreeMap<>();

    private final List<PageRead> readings = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();

    PageWorkload(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.simulation = run.simulation();
        this.random = simulation.random("pages of " + table.number);
        this.prefix = GlobalKey.itemCollection(table.keyspace, Bytes.utf8(COLLECTION));
        for (int i = 0; i < READERS; i++) {
            readers.add(new Reader(run.controlPlane().staleRouter()));
        }
    }

    @Override
    public void start() {
        run.whileFaulty(INSERT_PAUSE_MAX, this::insert);
        readers.forEach(reader -> run.whileFaulty(READ_PAUSE_MAX, reader::read));
    }

    private void insert() {
        long number = random.nextInt(KEYS);
        long invoked = simulation.nanoTime();
        String name = "%07d".formatted(number);
        Item item = SimulatedTable.item(name, random).with(ATTRIBUTE, AttributeValue.of(number));
        WriteCommand put =
                ClusterScenario.plainWrite(
                        prefix.concat(Bytes.utf8(name)), ClusterScenario.put(item));
        if (!inserts.containsKey(number)
                && run.submit(put, outcome -> completed(number, invoked, outcome))) {
            inserts.put(number, new Insert(COLLECTION, number, invoked, Operation.OPEN));
        }
    }

    private void completed(long number, long invoked, WriteOutcome outcome) {
        switch (outcome) {
            case WriteOutcome.Done _ ->
                    inserts.put(
                            number, new Insert(COLLECTION, number, invoked, simulation.nanoTime()));
            case WriteOutcome.Failed failed
                    when failed.code().effect() == ErrorCode.Effect.UNKNOWN -> {}
            case WriteOutcome.Failed _, WriteOutcome.Conflicted _ -> inserts.remove(number);
        }
    }

    @Override
    public void checkAtRest() {
        long rested = simulation.nanoTime();
        if (!run.becomesTrue(() -> haveAllReadSince(rested))) {
            run.findings.add(
                    CHECKER,
                    new Verdict.Violated("a reader cannot read the healed collection", List.of()));
        }
    }

    private boolean haveAllReadSince(long nanos) {
        readers.forEach(Reader::read);
        return readers.stream().allMatch(reader -> reader.succeededNanos >= nanos);
    }

    @Override
    public void checkHistory() {
        run.findings.add(CHECKER, PageCompleteness.check(List.copyOf(inserts.values()), readings));
    }

    private final class Reader {
        private final SimulatedRouter router;
        private boolean isBusy;

        /// When its last successful read began.
        private long succeededNanos;

        Reader(SimulatedRouter router) {
            this.router = router;
        }

        void read() {
            if (isBusy) {
                return;
            }
            isBusy = true;
            long invoked = simulation.nanoTime();
            SimulatedRouter.Read read =
                    new SimulatedRouter.Read(
                            KeyRange.ofPrefix(prefix),
                            random.nextInt(3) == 0,
                            random.nextInt(3) == 0 ? ReadOptions.STRONG : ReadOptions.EVENTUAL,
                            Optional.empty());
            router.read(read, found -> record(read, invoked, found), () -> isBusy = false);
        }

        private void record(SimulatedRouter.Read read, long invoked, SimulatedRouter.Found found) {
            boolean strong = read.options().equals(ReadOptions.STRONG);
            List<Long> keys = found.items().stream().map(PageWorkload::number).toList();
            simulation.trace("pages with " + keys.hashCode());
            readings.add(
                    new PageRead(
                            COLLECTION,
                            strong ? "strong query" : "eventual query",
                            invoked,
                            simulation.nanoTime(),
                            strong ? 0 : found.stalenessMs() + IN_FLIGHT_MS,
                            read.backward() ? keys.reversed() : keys));
            succeededNanos = invoked;
            isBusy = false;
        }
    }

    private static long number(Item item) {
        return switch (item.get(ATTRIBUTE)) {
            case AttributeValue.NumberValue(var number) -> number.value().longValueExact();
            case null, default ->
                    throw new IllegalStateException("found an item that was never written");
        };
    }
}
