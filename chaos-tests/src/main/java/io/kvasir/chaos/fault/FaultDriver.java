package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.CpuUse;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.Supervision;
import io.kvasir.chaos.cluster.WaitNotice;
import io.kvasir.chaos.workload.Probes;
import io.kvasir.testkit.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// The fault scheduler. It injects and heals faults in sequence until stopped, using every
/// requested kind once before repeating any. A second fault often overlaps the first: usually one
/// of its [FaultPairs], and sometimes one that may cost the quorum.
public final class FaultDriver {
    /// Kinds that may overlap another fault: they destroy nothing and heal immediately.
    private static final List<FaultKind> COMPANY =
            List.of(
                    FaultKind.PAUSE_LEADER,
                    FaultKind.PAUSE_FOLLOWER,
                    FaultKind.PAUSE_CONTROL_LEADER,
                    FaultKind.PAUSE_ROUTER,
                    FaultKind.KILL_CONTROL_LEADER,
                    FaultKind.KILL_ROUTER);

    /// While clients write, a replica that lags by less than this counts as caught up.
    public static final long ENTRIES_BEHIND_MAX = 200;

    /// The duration of a timed fault.
    public static final Duration TIMED = Duration.ofSeconds(15);

    /// The duration of a fault that bounds latency, from the end of its injection.
    public static final Duration MEASURED = Duration.ofSeconds(40);

    /// The time before a fault in which its normal latency is measured.
    public static final Duration BASELINE = Duration.ofSeconds(15);

    /// Lets clients connect and servers finish starting, which is no part of a failover.
    private static final Duration REST_BEFORE_TIMED = Duration.ofSeconds(10);

    /// The kinds that a long run begins with, because it may end before it has drawn all.
    private static final Set<FaultKind> REPAIRS =
            EnumSet.of(
                    FaultKind.COPY_SLOW,
                    FaultKind.DISK_HUNG,
                    FaultKind.DISK_FULL,
                    FaultKind.PACKET_LOSS,
                    FaultKind.MACHINE_WIPE,
                    FaultKind.MACHINE_MOVE,
                    FaultKind.MACHINE_REVERT,
                    FaultKind.MACHINE_REVERT_OUTAGE,
                    FaultKind.MACHINE_TAKE_OVER);

    private static final Duration LONG_RUN = Duration.ofMinutes(10);
    private static final int UNPAIRED_ONE_IN = 3;
    private static final int COMPANY_ONE_IN = 5;
    private static final long REST_MILLIS_MIN = 2_000;
    private static final long REST_MILLIS_MAX = 8_000;
    private static final long WHOLE_MILLIS_MAX = 120_000;

    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final FaultFactory maker;
    private final Optional<Probes> probes;
    private final RandomGenerator random;
    private final Consumer<String> log;
    private final List<FaultKind> wanted;
    private final SequencedMap<FaultKind, String> notRun = new LinkedHashMap<>();
    private final List<FaultKind> deck = new ArrayList<>();
    private final List<FaultRecord> records = new ArrayList<>();

    /// The kinds injected so far, including the current one.
    private final Set<FaultKind> made = EnumSet.noneOf(FaultKind.class);

    /// @param probes required by the faults that bound latency
    /// @param log receives progress messages
    public FaultDriver(
            DisposableCluster cluster,
            ClusterWatch watch,
            List<FaultKind> wanted,
            Seed seed,
            OverloadFault overload,
            Optional<Probes> probes,
            Consumer<String> log) {
        this.cluster = cluster;
        this.watch = watch;
        this.probes = probes;
        this.random = seed.random("faults");
        this.maker = new FaultFactory(cluster, watch, random, this::awaitWhole, overload);
        this.log = log;
        List<FaultKind> possible = new ArrayList<>();
        for (FaultKind kind : wanted) {
            Optional<String> missing = FaultFactory.missing(kind, cluster);
            missing.ifPresentOrElse(reason -> notRun.put(kind, reason), () -> possible.add(kind));
        }
        this.wanted = List.copyOf(possible);
    }

    /// The requested kinds that cannot be injected here, each with the reason.
    public SequencedMap<FaultKind, String> notRun() {
        return Collections.unmodifiableSequencedMap(notRun);
    }

    public synchronized List<FaultRecord> records() {
        return List.copyOf(records);
    }

    /// Injects and heals the next fault, and rests.
    ///
    /// @param untilNanos a `System.nanoTime` value at which the fault is healed early, unless it is
    ///   timed
    /// @return false if the time is up, or if there is no fault to inject
    public boolean runOne(long untilNanos) throws InterruptedException {
        if (wanted.isEmpty() || System.nanoTime() - untilNanos >= 0) {
            return false;
        }
        FaultKind kind = draw(untilNanos);
        Optional<FaultKind> partner = drawPartner(kind);
        if (kind.isTimed() && !kind.boundsLatency()) {
            log.accept("CPU before " + kind + ": " + cpu().measure(REST_BEFORE_TIMED));
        }
        revive();
        boolean needsWhole =
                kind.destroys()
                        || kind.isTimed()
                        || kind == FaultKind.DISK_HUNG
                        || partner.isPresent();
        if (needsWhole && !becomesWhole(kind)) {
            return true;
        }
        if (kind.boundsLatency()) {
            measure(kind, probes.orElseThrow());
            return true;
        }
        Fault fault = maker.make(kind);
        Optional<Overlap> company = drawCompany(kind).map(this::overlap);
        Optional<Overlap> second =
                partner.map(other ->
                                FaultPairs.shareNode(kind, other)
                                        ? new Overlap(
                                                other, () -> maker.makeOn(other, fault.target()))
                                        : overlap(other))
                        .or(() -> company);
        long rest = random.nextLong(REST_MILLIS_MIN, REST_MILLIS_MAX);
        perform(
                kind,
                kind.isTimed() ? fault.lasting(TIMED) : fault,
                kind.isTimed() ? System.nanoTime() + TIMED.toNanos() : untilNanos,
                second);
        sleepUntil(System.nanoTime() + rest * 1_000_000, untilNanos);
        return true;
    }

    /// A second fault, whose targets are chosen when it begins.
    private record Overlap(FaultKind kind, Supplier<Fault> fault) {}

    private Overlap overlap(FaultKind kind) {
        return new Overlap(kind, () -> maker.make(kind));
    }

    private Optional<FaultKind> drawPartner(FaultKind first) {
        List<FaultKind> partners =
                FaultPairs.partners(first).stream().filter(wanted::contains).toList();
        return partners.isEmpty() || random.nextInt(UNPAIRED_ONE_IN) == 0
                ? Optional.empty()
                : Optional.of(partners.get(random.nextInt(partners.size())));
    }

    private Optional<FaultKind> drawCompany(FaultKind first) {
        boolean company = random.nextInt(COMPANY_ONE_IN) == 0;
        return Optional.of(COMPANY.get(random.nextInt(COMPANY.size())))
                .filter(second -> company && wanted.contains(second) && first.mayMeet(second));
    }

    private void measure(FaultKind kind, Probes probing) throws InterruptedException {
        probing.setMeasuring(true);
        log.accept("measuring latency and CPU before " + kind);
        Thread.sleep(REST_BEFORE_TIMED);
        CpuUse before = cpu().awaitIdle(CpuUse.SPARE_PERCENT, BASELINE, log);
        Fault fault = maker.make(kind, probing.leaders(), log);
        perform(
                kind,
                kind == FaultKind.TIMED_RESTART ? fault : reported(fault),
                System.nanoTime() + Duration.ofDays(1).toNanos(),
                Optional.empty());
        synchronized (this) {
            records.add(records.removeLast().withCpuBefore(before));
        }
        probing.setMeasuring(false);
        // The next fault must not hit a probe that counts for this one.
        Thread.sleep(REST_MILLIS_MIN);
    }

    private CpuUse.Meter cpu() {
        return CpuUse.meter(cluster.all());
    }

    /// The fault, which fails unless health names its target as slow by its end. On a noisy machine
    /// latency alone might not show that nothing was done.
    private Fault reported(Fault fault) {
        return new Fault(
                fault.target(),
                fault.lasts(),
                fault.inject(),
                () -> {
                    String health = watch.slowNode().orElse("no node is slow");
                    String details = fault.heal().run();
                    if (!health.contains(fault.target() + " slow")) {
                        throw new IllegalStateException("health says: " + health);
                    }
                    return Fault.details(details, health);
                });
    }

    private FaultKind draw(long untilNanos) {
        if (deck.isEmpty()) {
            deck.addAll(wanted);
            for (int i = deck.size() - 1; i > 0; i--) {
                Collections.swap(deck, i, random.nextInt(i + 1));
            }
            if (made.isEmpty() && untilNanos - System.nanoTime() > LONG_RUN.toNanos()) {
                deck.sort(Comparator.comparing(REPAIRS::contains));
            }
            // The faults of zones come first, so that short runs have them.
            deck.sort(Comparator.comparing(kind -> kind.needs() == FaultKind.Needs.ZONES));
            // So do those that bound latency, with the restarts last, which leave all servers cold.
            deck.sort(
                    Comparator.comparing(FaultKind::boundsLatency)
                            .thenComparing(kind ->
                                    kind.boundsLatency() && kind != FaultKind.TIMED_RESTART));
        }
        return deck.removeLast();
    }

    /// Waits until the cluster is fully healthy, restarting servers that exit for a known reason.
    ///
    /// @return the remaining problem on timeout; empty if the cluster is healthy
    public Optional<String> awaitWhole(long millisMax, long entriesBehindMax) {
        Optional<String> lacks = watch.awaitWhole(millisMax, entriesBehindMax);
        return lacks.isPresent() && revive()
                ? watch.awaitWhole(millisMax, entriesBehindMax)
                : lacks;
    }

    /// Starts every server that is not running.
    ///
    /// @return the reason if one does not become ready
    public Optional<String> startAll() {
        try {
            revive();
            cluster.allRunning();
            return Optional.empty();
        } catch (IllegalStateException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// Restarts servers that have exited on their own. Only this run's faults justify an exit.
    ///
    /// @return whether any server had exited
    public boolean revive() {
        long now = System.nanoTime();
        List<Supervision.Restart> revivals;
        try (var _ = new WaitNotice(log, "servers that had exited to start")) {
            revivals = Supervision.revived(cluster.all());
        } catch (IllegalStateException e) {
            ended(now, "a server", "failed to restart: " + e.getMessage());
            return false;
        }
        for (Supervision.Restart revival : revivals) {
            log.accept(revival.toString());
            if (!revival.reason().map(this::isToBlame).orElse(false)) {
                ended(
                        now,
                        revival.server(),
                        "exited unexpectedly; last log output:" + revival.lastWords());
            }
        }
        return !revivals.isEmpty();
    }

    private boolean isToBlame(Supervision.Reason reason) {
        FaultKind blamed =
                switch (reason) {
                    case DAMAGED_TABLE -> FaultKind.FLIPPED_TABLE;
                    case FULL_DISK -> FaultKind.DISK_FULL;
                    case FAILED_DISK -> FaultKind.DISK_OUTAGE;
                };
        return made.contains(blamed);
    }

    /// Records a failure that belongs to no fault; it is reported with the last one.
    private void ended(long sinceNanos, String server, String failure) {
        List<FaultRecord> before = records();
        record(
                new FaultRecord(
                        before.isEmpty() ? FaultKind.RESTART : before.getLast().kind(),
                        server,
                        sinceNanos,
                        System.nanoTime(),
                        "after it",
                        Optional.of(failure)));
        log.accept(server + ": " + failure);
    }

    private boolean becomesWhole(FaultKind kind) {
        Optional<String> lacks;
        try (var _ = new WaitNotice(log, "a healthy cluster before " + kind)) {
            lacks = awaitWhole(WHOLE_MILLIS_MAX, ENTRIES_BEHIND_MAX);
        }
        if (lacks.isEmpty() && kind.boundsLatency()) {
            // Only a minority of the nodes is ever avoided.
            try (var _ = new WaitNotice(log, "health to report no slow node")) {
                lacks = watch.awaitNoSlowNode(WHOLE_MILLIS_MAX);
            }
        }
        if (lacks.isEmpty() && kind == FaultKind.COPY_SLOW) {
            // A slow node would decline the leadership. The copy is worth testing even then.
            try (var _ = new WaitNotice(log, "health to report no slow node")) {
                watch.awaitNoSlowNode(WHOLE_MILLIS_MAX).ifPresent(log);
            }
        }
        lacks.ifPresent(what -> {
            log.accept(kind + " skipped: the cluster is not healthy: " + what);
            record(
                    new FaultRecord(
                            kind,
                            "nobody",
                            System.nanoTime(),
                            System.nanoTime(),
                            "skipped: the cluster did not become healthy in time",
                            Optional.of(
                                    "the cluster was not healthy after "
                                            + WHOLE_MILLIS_MAX / 1000
                                            + " s without a new fault: "
                                            + what)));
        });
        return lacks.isEmpty();
    }

    /// Injects and heals one fault whose targets the caller has chosen.
    ///
    /// @return whether both steps succeeded
    boolean make(FaultKind kind, Fault fault) throws InterruptedException {
        perform(kind, fault, System.nanoTime() + fault.lasts().toNanos(), Optional.empty());
        return records().getLast().failure().isEmpty();
    }

    private void perform(FaultKind kind, Fault fault, long untilNanos, Optional<Overlap> second)
            throws InterruptedException {
        long injected = System.nanoTime();
        String detail = "";
        Optional<String> failure = Optional.empty();
        try {
            made.add(kind);
            try (var _ = new WaitNotice(log, "the injection of " + kind)) {
                detail = fault.inject().run();
            }
            long lasting = System.nanoTime();
            log.accept(kind + ": " + fault.target() + (detail.isEmpty() ? "" : ", " + detail));
            if (second.isPresent()) {
                sleepUntil(System.nanoTime() + fault.lasts().toNanos() / 2, untilNanos);
                if (System.nanoTime() - untilNanos < 0) {
                    log.accept(second.get().kind() + " overlaps " + kind);
                    perform(
                            second.get().kind(),
                            second.get().fault().get(),
                            untilNanos,
                            Optional.empty());
                }
            }
            try (var _ = new WaitNotice(log, "the end of " + kind)) {
                sleepUntil(lasting + fault.lasts().toNanos(), untilNanos);
            }
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            failure = Optional.of("injection: " + e);
        } finally {
            try (var _ = new WaitNotice(log, "the healing of " + kind)) {
                detail = Fault.details(detail, fault.heal().run());
            } catch (Exception e) {
                failure = Optional.of("healing: " + e);
            }
            record(
                    new FaultRecord(
                            kind, fault.target(), injected, System.nanoTime(), detail, failure));
            failure.ifPresent(what -> log.accept(kind + " failed: " + what));
        }
    }

    private synchronized void record(FaultRecord record) {
        records.add(record);
    }

    static void sleepUntil(long nanos, long untilNanos) throws InterruptedException {
        long end = nanos - untilNanos < 0 ? nanos : untilNanos;
        long left = end - System.nanoTime();
        if (left > 0) {
            Thread.sleep(Duration.ofNanos(left));
        }
    }
}
