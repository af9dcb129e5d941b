package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.bench.compare.Comparison.Schedule;
import io.kvasir.bench.process.ChildProcess;
import io.kvasir.bench.servers.Target;
import io.kvasir.bench.store.Store;
import io.kvasir.bench.workload.Dataset;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator.SplittableGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of [Comparison] with fake stores and idle server processes.
class ComparisonIT {
    private static final Duration TURN = Duration.ofMillis(50);
    private static final long CALL_NANOS = 1_000_000;

    @TempDir Path directory;

    private final List<Server> servers = new ArrayList<>();

    /// A process that backs one or more targets.
    private final class Server {
        private final String name;
        private ChildProcess process;

        Server(String name) {
            this.name = name;
            servers.add(this);
        }

        void start() {
            if (process == null) {
                process =
                        ChildProcess.start(
                                name, directory.resolve(name), List.of("sleep", "600"), Map.of());
            }
        }

        List<Long> pids() {
            return process == null ? List.of() : List.of(process.pid());
        }

        boolean standsStill() {
            return pids().stream().allMatch(pid -> stat(pid).contains(") T "));
        }

        void stop() {
            if (process != null) {
                process.close();
                process = null;
            }
        }
    }

    private static String stat(long pid) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        } catch (IOException e) {
            throw new IllegalStateException("process " + pid + " has ended", e);
        }
    }

    private record FakeTarget(String name, Server server, List<Server> all) implements Target {
        @Override
        public void start() {
            server.start();
        }

        @Override
        public List<Long> pids() {
            return server.pids();
        }

        @Override
        public boolean sharesDataWith(Target other) {
            return other instanceof FakeTarget fake && fake.server == server;
        }

        @Override
        public boolean split(int partitions) {
            return name.equals("splits");
        }

        /// Only this target's server may run while its client is open.
        @Override
        public Store connect() {
            await().until(() -> all.stream().allMatch(each -> each == server ^ each.standsStill()));
            return new Responses();
        }

        @Override
        public void stop() {
            server.stop();
        }
    }

    /// A target whose transactions complete only once another target has received some too.
    private record Paired(String name, Server server, Set<String> pair) implements Target {
        @Override
        public void start() {
            server.start();
        }

        @Override
        public List<Long> pids() {
            return server.pids();
        }

        @Override
        public Store connect() {
            return new Responses() {
                @Override
                public void perform(StoreOperation operation) {
                    if (operation instanceof StoreOperation.PutAll) {
                        pair.add(name);
                        await().pollInSameThread()
                                .pollDelay(Duration.ZERO)
                                .until(() -> pair.size() == 2);
                    }
                    super.perform(operation);
                }
            };
        }

        @Override
        public void stop() {
            server.stop();
        }
    }

    private static class Responses implements Store {
        @Override
        public String whyNot(Workload workload) {
            return "";
        }

        @Override
        public void prepare() {}

        @Override
        public void perform(StoreOperation operation) {
            LockSupport.parkNanos(CALL_NANOS);
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void stop() {
        servers.forEach(Server::stop);
    }

    @Test
    void interleavesTargetsThatShareServersAndPausesOthers() throws Exception {
        Server shared = new Server("shared");
        Server own = new Server("own");
        List<Target> targets =
                List.of(
                        new FakeTarget("first", shared, servers),
                        new FakeTarget("second", shared, servers),
                        new FakeTarget("alone", own, servers));
        List<String> progress = Collections.synchronizedList(new ArrayList<>());

        List<Result> results = compare(targets, Schedule.IN_TURNS, 1, progress);

        assertThat(measured(progress))
                .containsExactly(
                        "first write",
                        "second write",
                        "first write",
                        "second write",
                        "alone write",
                        "first transact-4",
                        "second transact-4",
                        "first transact-4",
                        "second transact-4",
                        "alone transact-4");
        assertThat(results)
                .extracting(each ->
                        each.workload().word() + " " + each.target() + " " + each.rounds().size())
                .containsExactly(
                        "write first 2",
                        "write second 2",
                        "write alone 1",
                        "transact-4 first 2",
                        "transact-4 second 2",
                        "transact-4 alone 1");
        assertThat(results).allSatisfy(each -> assertThat(each.total().errors()).isZero());
        assertThat(servers).allSatisfy(server -> assertThat(server.pids()).isEmpty());
    }

    @Test
    void atOnceLoadsOneTargetOfEachClusterConcurrently() throws Exception {
        Server old = new Server("old");
        Server present = new Server("new");
        Set<String> direct = ConcurrentHashMap.newKeySet();
        Set<String> routed = ConcurrentHashMap.newKeySet();
        List<Target> targets =
                List.of(
                        new Paired("direct", present, direct),
                        new Paired("routed", present, routed),
                        new Paired("direct@old", old, direct),
                        new Paired("routed@old", old, routed));

        List<Result> results =
                compare(
                        targets,
                        Schedule.AT_ONCE,
                        1,
                        Collections.synchronizedList(new ArrayList<>()));

        assertThat(results)
                .filteredOn(each -> each.workload() == Workload.TRANSACT_4)
                .allSatisfy(each -> assertThat(each.total().errors()).isZero())
                .extracting(each -> each.target() + " " + each.rounds().size())
                .containsExactly("direct 2", "direct@old 2", "routed 2", "routed@old 2");
    }

    /// Servers keep getting faster for minutes, so a workload measured first would look expensive.
    @Test
    void eachRoundCoversAllWorkloads() throws Exception {
        Server server = new Server("server");
        List<String> progress = Collections.synchronizedList(new ArrayList<>());

        compare(List.of(new FakeTarget("one", server, servers)), Schedule.IN_TURNS, 2, progress);

        assertThat(measured(progress))
                .containsExactly("one write", "one transact-4", "one write", "one transact-4");
    }

    @Test
    void measuresEachPartitionCountButOtherStoresOnce() throws Exception {
        List<Target> targets =
                List.of(
                        new FakeTarget("splits", new Server("one"), servers),
                        new FakeTarget("whole", new Server("other"), servers));

        List<Result> results =
                compare(
                        targets,
                        Schedule.IN_TURNS,
                        1,
                        Collections.synchronizedList(new ArrayList<>()));

        assertThat(results)
                .filteredOn(each -> each.workload() == Workload.WRITE)
                .extracting(each -> each.target() + " " + each.partitions())
                .containsExactly("splits 1", "whole 0", "splits 3");
    }

    @Test
    void oneByOneKeepsOtherResultsWhenServerDies() throws Exception {
        Server dying = new Server("dying");
        List<Target> targets =
                List.of(
                        new FakeTarget("dying", dying, servers),
                        new FakeTarget("next", new Server("next"), servers));
        var comparison =
                new SequentialComparison(
                        plan(2),
                        1,
                        false,
                        new SplittableRandom(7),
                        line -> {
                            if (line.matches("dying +transact-4 .*")) {
                                dying.process.close();
                            }
                        });

        List<Result> results =
                comparison.run(
                        targets,
                        (target, work) -> {
                            work.run();
                            target.stop();
                        });

        assertThat(comparison.hasFailed()).isTrue();
        assertThat(results)
                .extracting(each -> each.target() + " " + each.rounds().size())
                .containsExactly("dying 1", "dying 1", "next 2", "next 2");
    }

    private static ComparisonPlan plan(int rounds) {
        return new ComparisonPlan(
                List.of(Workload.WRITE, Workload.TRANSACT_4),
                List.of(2),
                0,
                new Dataset(10, 10, 0, 0),
                Freshness.EVENTUAL,
                TURN.multipliedBy(2),
                rounds,
                0);
    }

    private static List<Result> compare(
            List<Target> targets, Schedule schedule, int rounds, List<String> progress)
            throws Exception {
        return new Comparison(
                        plan(rounds),
                        targets,
                        List.of(1, 3),
                        schedule,
                        TURN,
                        RandomGeneratorFactory.<SplittableGenerator>of("L64X128MixRandom")
                                .create(7),
                        progress::add)
                .run();
    }

    /// Returns the measured targets and workloads, in order.
    private static List<String> measured(List<String> progress) {
        return progress.stream()
                .filter(line -> line.contains(" callers "))
                .map(line -> String.join(" ", line.split(" +", 3)).replaceAll(" \\d.*", ""))
                .toList();
    }
}
