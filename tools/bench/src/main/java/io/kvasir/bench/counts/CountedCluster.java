package io.kvasir.bench.counts;

import io.kvasir.bench.counts.Calls.Api;
import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.process.ServerAllocation;
import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Partitions;
import io.kvasir.bench.store.DynamoDbHttpStore;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.ServerProcess.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Running machines with clients of both APIs, and the counters of what the machines spend.
final class CountedCluster implements AutoCloseable {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MICRO = 1e3;

    private static final int IDLE_WINDOWS = 3;
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(2);

    /// With fewer, variations of the idle cost would distort the mean.
    private static final int REQUESTS_MIN = 200;

    private static final Duration POLL = Duration.ofMillis(100);

    private final KvasirServers servers;
    private final List<Long> pids;
    private final ServerAllocation allocation;
    private final KvasirClient client;
    private final DynamoDbHttpStore http;
    private Cost idle = new Cost(0, 0);

    /// One row of the results.
    record Case(Api api, Operation operation, Tables tables) {}

    /// @param cpuMicros without the JIT compilers' time
    record Cost(double bytes, double cpuMicros) {
        Cost minus(Cost other) {
            return new Cost(bytes - other.bytes, cpuMicros - other.cpuMicros);
        }

        Cost times(double factor) {
            return new Cost(bytes * factor, cpuMicros * factor);
        }
    }

    CountedCluster(KvasirServers servers) throws Exception {
        this.servers = servers;
        this.pids = servers.pids(Role.values());
        this.allocation = new ServerAllocation(pids);
        this.client = servers.clientFor(servers.routers()).build();
        this.http = DynamoDbHttpStore.connect(servers.dynamoDb());
    }

    void create(Tables tables, int partitions) throws Exception {
        tables.create(client);
        Partitions.split(servers, tables.plain(), partitions);
    }

    /// Sends all cases in random order.
    void warmUp(List<Case> cases, int callers, Duration time) throws InterruptedException {
        run(cases, callers, time);
    }

    /// Returns the cost of one second without requests. Later measurements omit it.
    ///
    /// It is the cheapest of several windows, because the first ones have the background work of
    /// earlier writes.
    Cost measureIdle() throws InterruptedException {
        List<Cost> windows = new ArrayList<>();
        for (int i = 0; i < IDLE_WINDOWS; i++) {
            Cost before = spent();
            long start = System.nanoTime();
            Thread.sleep(IDLE_WINDOW);
            windows.add(spent().minus(before).times(1 / secondsSince(start)));
        }
        idle = Collections.min(windows, Comparator.comparingDouble(Cost::bytes));
        return idle;
    }

    /// Returns the mean cost of one request.
    Cost measure(Case measured, int callers, Duration time) throws InterruptedException {
        Cost before = spent();
        long start = System.nanoTime();
        long requests = run(List.of(measured), callers, time);
        return spent().minus(before).minus(idle.times(secondsSince(start))).times(1.0 / requests);
    }

    /// Returns the number of requests, after the last one has ended.
    ///
    /// @throws IllegalStateException if one has failed, because it would distort the mean
    private long run(List<Case> cases, int callers, Duration time) throws InterruptedException {
        ClosedLoop load =
                ClosedLoop.start(
                        random -> perform(cases.get(random.nextInt(cases.size())), random),
                        callers,
                        new SplittableRandom());
        Window done;
        try (load) {
            done = Window.measure(load, time, () -> Duration.ZERO);
            while (done.errors() == 0 && done.operations() < REQUESTS_MIN) {
                Thread.sleep(POLL);
                done = done.plus(Window.sinceLast(load, POLL));
            }
        }
        done = done.plus(Window.sinceLast(load, Duration.ZERO));
        if (done.errors() > 0) {
            throw new IllegalStateException("a request failed: " + load.recording().lastError());
        }
        return done.operations();
    }

    private void perform(Case each, RandomGenerator random) throws Exception {
        Calls calls =
                switch (each.api()) {
                    case DYNAMODB -> new DynamoDbCalls(http);
                    case GRPC -> new ClientCalls(client);
                };
        calls.perform(each.operation(), each.tables(), random);
    }

    private Cost spent() {
        Duration cpu = ServerCpu.consumed(pids).minus(ServerCpu.ofCompilers(pids));
        return new Cost((double) allocation.bytes(), cpu.toNanos() / NANOS_PER_MICRO);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
    }

    @Override
    public void close() {
        client.close();
        http.close();
    }
}
