package io.kvasir.replication.search;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.kvasir.files.DiskProbe;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.probe.Probe;
import io.kvasir.replication.ratis.RatisConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.ratis.protocol.RaftGroupId;

/// One cluster under random load and faults, from its start to its first violation or its end.
///
/// A trial has several rounds of two phases:
///
/// - In the *stormy* phase, clients write and read, an [Operator] changes each group, and the
///   [Nemesis] injects faults. Throughout, each group's [Rules] check Raft's rules, and its
///   [Ledger] the properties that follow from them.
/// - In the *quiet* phase, all faults are healed and nothing new begins. Every call must end and
///   every group must converge, without a further write that could hide a lost wake-up.
///
/// The seed fixes the settings, the groups and the sequence of faults. It does not fix the order in
/// which threads run, so a repeated seed makes a failure likely but not certain.
final class Trial {
    private static final int SERVERS = 5;
    private static final int GROUPS = 20;
    private static final int ROUNDS = 3;
    private static final Duration STORM = Duration.ofSeconds(4);

    private static final Duration SAMPLE = Duration.ofMillis(100);

    /// Convergence takes about a second. The limit only has to outlast a saturated machine.
    private static final Duration QUIET_MAX =
            Duration.ofSeconds(Long.getLong("kvasir.search.quiet", 60));

    final Path directory;
    final boolean mayRevert;
    final Journal journal;
    final Network network = new Network();
    final UnaryOperator<RatisConfig> settings;

    /// Set before the servers start.
    Revert revert;

    private final SplittableRandom random;
    private final int timeoutMillis;
    private final List<Server> servers = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

    /// The operators that are in the middle of a step.
    private final AtomicInteger operating = new AtomicInteger();

    private volatile boolean stormy;
    private volatile boolean over;

    interface Task {
        void run() throws Exception;
    }

    Trial(long seed, Path directory, boolean mayRevert) throws IOException {
        this.mayRevert = mayRevert;
        this.directory = Files.createDirectories(directory).toAbsolutePath().normalize();
        this.journal = new Journal(directory.resolve("events.log"));
        this.random = new SplittableRandom(seed);
        this.timeoutMillis = (int) (random.nextInt(100, 200) * slowdown());
        this.settings = settings(random.nextLong());
    }

    /// How much longer work takes than on two idle cores. Timeouts that a busy machine cannot meet
    /// produce nothing but elections, whose own load then keeps them going after all faults have
    /// ended.
    private static double slowdown() {
        long begun = System.nanoTime();
        CompletableFuture<Void> other =
                CompletableFuture.runAsync(Trial::spin, Thread.ofPlatform()::start);
        spin();
        other.join();
        return Math.clamp((System.nanoTime() - begun) / (double) SAMPLE.toNanos(), 1, 4);
    }

    private static void spin() {
        ThreadMXBean clock = ManagementFactory.getThreadMXBean();
        long end = clock.getCurrentThreadCpuTime() + SAMPLE.toNanos();
        while (clock.getCurrentThreadCpuTime() < end) {
            Thread.onSpinWait();
        }
    }

    /// Each server gets its own flush limit and retention, so that logs begin at different places.
    /// No flush is due by time, because it would hide a lost wake-up, except in the quarter of the
    /// trials whose entries expire.
    private UnaryOperator<RatisConfig> settings(long seed) {
        Duration timeout = Duration.ofMillis(timeoutMillis);
        boolean leases = random.nextInt(3) == 0;
        return config -> {
            var own = new SplittableRandom(seed + config.self().toString().hashCode());
            return config.withElectionTimeouts(timeout, timeout.multipliedBy(2))
                    .withSegmentBytes(512 << own.nextInt(6))
                    .withFlush(
                            new RatisConfig.Flush(
                                    1 << own.nextInt(6), 1 << 20, Duration.ofHours(1)))
                    .withKept(
                            new RatisConfig.Retention(
                                    own.nextBoolean() ? 1 : 1L << own.nextInt(9), 1 << 20))
                    .withEntryAgeMax(
                            Optional.of(timeout.multipliedBy(4)).filter(_ -> seed % 4 == 0))
                    .withInstalls(2, Duration.ofMillis(20))
                    .withStallTimeout(timeout.multipliedBy(8))
                    .withAppendWait(timeout.multipliedBy(4))
                    .withLeases(() -> leases);
        };
    }

    /// @return the first violation; empty if there was none
    Optional<String> run() throws IOException, InterruptedException {
        try (Journal _ = journal;
                Network _ = network;
                Hooks _ = new Hooks(this::rules, this::isReverted)) {
            try {
                Nemesis nemesis = start();
                for (int i = 0; i < ROUNDS && journal.violation() == null; i++) {
                    storm(nemesis);
                    nemesis.healAll();
                    groups.forEach(group -> servers.forEach(each -> each.requireNoFork(group)));
                    awaitConvergence();
                }
            } finally {
                stop();
            }
        }
        return Optional.ofNullable(journal.violation());
    }

    private Nemesis start() throws IOException {
        for (int i = 0; i < SERVERS; i++) {
            servers.add(new Server(i, this));
        }
        revert = new Revert(servers.get(random.nextInt(SERVERS)), servers, this);
        Nemesis nemesis = new Nemesis(this, servers, random.split(), timeoutMillis);
        Probe.listen(nemesis::reached);
        DiskProbe.listen(this::reached);
        servers.forEach(Server::start);
        for (int i = 1; i <= GROUPS; i++) {
            groups.add(new Group(new GroupId(i), servers, journal, this::isReverted));
        }
        for (Group group : groups) {
            group.form(random);
            SplittableRandom own = random.split();
            spawn(() -> operate(new Operator(group, servers, own), own));
        }
        return nemesis;
    }

    private void reached(DiskProbe step, Path path) throws IOException {
        Path file = path.normalize();
        for (Server server : servers) {
            if (file.startsWith(server.directory)) {
                server.disk.reached(step, file);
            }
        }
    }

    private void operate(Operator operator, SplittableRandom own) throws InterruptedException {
        // Some groups change slowly, so that a fault can outlast one configuration.
        int pauseMillisMax = own.nextInt(4) == 0 ? 10 * timeoutMillis : timeoutMillis;
        while (!over) {
            Thread.sleep(own.nextInt(pauseMillisMax));
            operating.incrementAndGet();
            try {
                if (stormy) {
                    operator.step();
                }
            } finally {
                operating.decrementAndGet();
            }
        }
    }

    private void storm(Nemesis nemesis) throws InterruptedException {
        groups.forEach(
                group -> group.writeRate = List.of(0.0, 0.02, 0.1, 0.3).get(random.nextInt(4)));
        SplittableRandom clients = random.split();
        SplittableRandom pauses = random.split();
        long end = System.nanoTime() + STORM.toNanos();
        long nextFault = System.nanoTime();
        stormy = true;
        while (System.nanoTime() - end < 0 && journal.violation() == null) {
            if (System.nanoTime() - nextFault >= 0) {
                Server affected = nemesis.step();
                groups.forEach(group -> group.flood(affected, clients));
                nextFault += Duration.ofMillis(pauses.nextInt(4 * timeoutMillis)).toNanos();
            }
            groups.forEach(group -> group.step(clients));
            Thread.sleep(10);
        }
        stormy = false;
    }

    private void awaitConvergence() throws InterruptedException {
        long end = System.nanoTime() + QUIET_MAX.toNanos();
        // Each group must converge once. Short timeouts let a busy machine cause elections at any
        // time.
        List<Group> waiting = new ArrayList<>(groups);
        while (journal.violation() == null && !waiting.isEmpty()) {
            Thread.sleep(20);
            if (servers.stream().allMatch(Server::isReady)
                    && !revert.isInProgress()
                    && operating.get() == 0) {
                waiting.removeIf(group -> group.unconverged().isEmpty());
            }
            if (System.nanoTime() - end > 0) {
                reportStuck(waiting);
            }
        }
    }

    private void reportStuck(List<Group> waiting) {
        servers.forEach(each ->
                journal.require(each.isReady(), "%s does not restart", each.member.replica()));
        for (Group group : waiting) {
            group.unconverged()
                    .ifPresent(reason -> {
                        group.replicas()
                                .forEach(replica ->
                                        journal.event("stuck replicas", group.id + " " + replica));
                        journal.violated(group.id + " does not converge: " + reason);
                    });
        }
        journal.require(journal.violation() != null, "an operator is blocked");
        dumpThreads();
    }

    private void dumpThreads() {
        try {
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(
                            directory.resolve("threads-" + System.nanoTime() + ".txt").toString(),
                            HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
        } catch (IOException e) {
            journal.violated("the threads cannot be dumped", e);
        }
    }

    /// Crashes all servers, which leaves their directories as the trial found them.
    private void stop() throws InterruptedException {
        over = true;
        stormy = false;
        servers.forEach(Server::crash);
        for (Thread next = threads.poll(); next != null; next = threads.poll()) {
            if (!next.join(QUIET_MAX)) {
                journal.violated("a server does not stop");
                dumpThreads();
                break;
            }
            // That thread may have started one.
            servers.forEach(Server::crash);
        }
        Probe.listen(null);
        DiskProbe.listen(null);
    }

    boolean isOver() {
        return over;
    }

    Group group(GroupId id) {
        return groups.get((int) id.value() - 1);
    }

    boolean isReverted(String replica) {
        return revert.hasHit(replica);
    }

    Rules rules(RaftGroupId id) {
        return group(new GroupId(id.getUuid().getLeastSignificantBits())).rules;
    }

    void spawn(Task task) {
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try {
                                task.run();
                            } catch (Exception | AssertionError e) {
                                journal.violated("a thread of the trial failed", e);
                            }
                        }));
    }
}
