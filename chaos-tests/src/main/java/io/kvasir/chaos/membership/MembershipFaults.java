package io.kvasir.chaos.membership;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.fault.LinkFaults;
import io.kvasir.chaos.membership.Findings.Checker;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.client.KvasirClient;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// The schedule of membership faults, which overlap all other faults. Each has a table of its own,
/// because a forced removal may lose writes that the workload's checkers must not excuse.
public final class MembershipFaults {
    /// The tables in use at once: creating and checking one takes longer than its cuts.
    private static final int TABLES = 3;

    private final SequencedMap<String, KvasirClient> clients;
    private final LinkFaults links;
    private final Recorder recorder;
    private final Seed seed;
    private final Consumer<String> log;

    /// One fault cuts links at a time, or two could each wait for a link that the other has cut.
    private final Lock cutting = new ReentrantLock(true);

    private final List<FaultRecord> records = new ArrayList<>();

    /// @param verdicts empty if no membership fault was requested
    public record Outcome(List<FaultRecord> faults, Map<String, Verdict> verdicts) {}

    /// @param clients by region
    public MembershipFaults(
            SequencedMap<String, KvasirClient> clients,
            LinkFaults links,
            Recorder recorder,
            Seed seed,
            Consumer<String> log) {
        this.clients = clients;
        this.links = links;
        this.recorder = recorder;
        this.seed = seed;
        this.log = log;
    }

    /// Starts the kinds in turn until a `System.nanoTime` value, and completes those that began.
    public Outcome run(List<FaultKind> kinds, long untilNanos)
            throws InterruptedException, ExecutionException {
        if (kinds.isEmpty()) {
            return new Outcome(List.of(), Map.of());
        }
        List<FaultKind> order = new ArrayList<>(kinds);
        Collections.shuffle(order, seed.random("order"));
        AtomicInteger started = new AtomicInteger();
        Callable<Findings> worker =
                () -> {
                    Findings found = new Findings();
                    do {
                        int number = started.getAndIncrement();
                        found.add(perform(order.get(number % order.size()), number, untilNanos));
                    } while (System.nanoTime() - untilNanos < 0);
                    return found;
                };
        Findings findings = new Findings();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Findings> each : threads.invokeAll(Collections.nCopies(TABLES, worker))) {
                findings.add(each.get());
            }
        }
        return new Outcome(records, findings.verdicts());
    }

    private Findings perform(FaultKind kind, int number, long untilNanos)
            throws InterruptedException {
        String name = kind + "-" + number;
        List<String> regions = List.copyOf(clients.keySet());
        Findings found = new Findings();
        ReplicatedTable table = new ReplicatedTable(name, clients, recorder, untilNanos, found);
        MembershipScenario scenario =
                new MembershipScenario(table, links, regions, seed.random(name));
        try {
            scenario.createTable(kind);
            if (inject(kind, name, scenario, untilNanos)) {
                List<String> remaining = table.awaitChanges();
                table.checkItems(remaining);
                // A table with a violation is kept as evidence.
                if (found.violations().isEmpty()) {
                    table.restore(remaining.getFirst());
                }
                if (found.violations().isEmpty()) {
                    table.drop(regions);
                }
            }
        } catch (TimeoutException e) {
            found.check(Checker.CHANGES, false, String.valueOf(e.getMessage()));
        }
        found.violations().forEach(log);
        return found;
    }

    /// @return false if the time is up; even the shortest run injects one fault
    private boolean inject(
            FaultKind kind, String table, MembershipScenario scenario, long untilNanos)
            throws InterruptedException, TimeoutException {
        cutting.lockInterruptibly();
        try {
            long injected = System.nanoTime();
            if (injected - untilNanos >= 0 && !records.isEmpty()) {
                return false;
            }
            try {
                scenario.run(kind);
                return true;
            } finally {
                String target = "table " + table;
                log.accept(kind + ": " + target + ", " + scenario.steps());
                records.add(
                        new FaultRecord(
                                kind,
                                target,
                                injected,
                                System.nanoTime(),
                                scenario.steps(),
                                Optional.empty()));
            }
        } finally {
            cutting.unlock();
        }
    }
}
