package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Index;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The clients of a run. All of them send every kind of request for the same items, through any
/// router. Requests arrive at a steady rate, so those that wait for a fault do not stop the others.
final class Clients implements FeatureWorkload {
    private static final int SESSIONS_MAX = 40;
    private static final List<Integer> PAUSES_MS_MAX = List.of(80, 140, 240);

    /// Requests that are sent at the same instant conflict, and share batches and log entries.
    private static final int BURST_MAX = 8;

    final WriteCheck writes;
    private final FeatureRun run;
    private final SimulatedRouter staleRouter;

    /// The last one is used first, so that sessions often read what they have just written.
    private final Deque<Session> idle = new ArrayDeque<>();

    private final List<Runnable> checks = new ArrayList<>();

    /// Routers that have a map from before a split, by its child. Each serves one read, because the
    /// first rejection corrects the map.
    private final Map<PartitionId, SimulatedRouter> outdated = new HashMap<>();

    private long lastId;

    Clients(FeatureRun run) {
        this.run = run;
        this.writes = new WriteCheck(run);
        this.staleRouter = run.controlPlane().staleRouter();
        Stream.generate(() -> new Session(run)).limit(SESSIONS_MAX).forEach(idle::add);
    }

    @Override
    public void start() {
        run.whileFaulty(
                Duration.ofMillis(run.any(PAUSES_MS_MAX)),
                () -> {
                    for (int left = run.chance(0.25) ? run.random().nextInt(2, BURST_MAX + 1) : 1;
                            left > 0;
                            left--) {
                        send();
                    }
                });
    }

    private void send() {
        if (idle.isEmpty()) {
            return;
        }
        Session session = idle.removeLast();
        if (run.chance(0.7)) {
            new Writer(run, session, write -> afterWrite(session, write)).start();
        } else {
            SimulatedTable table = run.any(run.tables);
            read(session, table, table.anyItem(run.random()));
        }
    }

    /// Has the first session that writes in a split's child read its item through a router that
    /// still knows only the parent.
    void expectChild(PartitionId child) {
        outdated.put(child, run.controlPlane().staleRouter());
    }

    /// A stale read is most likely just after a write.
    private void afterWrite(Session session, Write write) {
        SimulatedRouter unaware =
                run.controlPlane()
                        .leader(write.key())
                        .map(leader -> outdated.remove(leader.partition()))
                        .orElse(null);
        if (unaware != null && unaware.core.map().table(write.table().name).isPresent()) {
            new Reader(
                            run,
                            session,
                            unaware,
                            write.table(),
                            /* isStrong= */ false,
                            /* needsToken= */ true,
                            _ -> idle.add(session))
                    .get(write.name());
        } else if (run.mix.has(SimulatedFault.SMALL_BATCHES)
                && write.table().has(Feature.GLOBAL_INDEXES)
                && run.chance(0.3)) {
            new Reader(run, session, write.table(), true, _ -> idle.add(session)).readAnyIndex();
        } else if (run.chance(0.5)) {
            read(session, write.table(), write.name());
        } else {
            idle.add(session);
        }
    }

    private void read(Session session, SimulatedTable table, String name) {
        new Reader(run, session, table, run.chance(0.55), _ -> idle.add(session)).start(name);
    }

    boolean areIdle() {
        return idle.size() == SESSIONS_MAX;
    }

    /// A router that has a map, which is sometimes stale.
    SimulatedRouter router() {
        SimulatedRouter router = run.anyRouter();
        return run.chance(0.15) || !router.host.isAlive() || !router.core.map().isComplete()
                ? staleRouter
                : router;
    }

    long nextId() {
        return ++lastId;
    }

    /// Runs a check at the end, after those of the earlier responses.
    void later(Runnable check) {
        checks.add(check);
    }

    /// Reads every table and index completely.
    @Override
    public void checkAtRest() {
        for (SimulatedTable table : run.tables) {
            readAll(table, Optional.empty());
            table.definition().indexes().forEach(index -> readAll(table, Optional.of(index)));
        }
    }

    private void readAll(SimulatedTable table, Optional<Index> index) {
        boolean succeeds =
                run.becomesTrue(() -> {
                    CompletableFuture<Boolean> read = new CompletableFuture<>();
                    new Reader(run, idle.getLast(), table, true, read::complete).readAll(index);
                    return run.simulation().await(read, SimulatedNodes.SOON);
                });
        run.findings.require(
                "errors",
                succeeds,
                "the healed cluster serves no read",
                () -> List.of(table.name, index));
    }

    @Override
    public void checkHistory() {
        writes.check();
        checks.forEach(Runnable::run);
    }
}
