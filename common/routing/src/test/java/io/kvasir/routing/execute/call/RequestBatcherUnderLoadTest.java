package io.kvasir.routing.execute.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the latency that batching adds, and of the calls that it saves, in simulated time.
class RequestBatcherUnderLoadTest {
    private static final long MILLI = 1_000_000;

    private final Simulation simulation = new Simulation(new Seed(5));
    private final RandomGenerator random = simulation.random("load");
    private final Deadline.Ticker clock =
            new Deadline.Ticker() {
                @Override
                public long nanoTime() {
                    return simulation.nanoTime();
                }
            };
    private RequestBatcher<WriteRequest, WriteResponse> batcher =
            batcher(RequestBatcherTest.merger());
    private final List<Long> latencies = new ArrayList<>();
    private List<Integer> timeoutsMillis = List.of(10_000);

    /// The time of a call that waits for nothing.
    private long roundTripNanos;

    /// The time that each call takes on the node's only processor.
    private long cpuNanos;

    private long busyUntilNanos;
    private long calls;
    private long failures;

    @ParameterizedTest
    @CsvSource({"400, 20", "400, 500", "80, 500", "4, 700", "3000, 20"})
    void slowCallsCostLatencyButNoThroughput(int millis, int rate) {
        roundTripNanos = millis * MILLI;

        measureAt(rate);

        assertThat(failures).isZero();
        assertThat(percentile(0.5)).isLessThan(1.15 * roundTripNanos);
        assertThat(percentile(1)).isLessThan(1.26 * roundTripNanos);
    }

    /// Writes with a token have 1.5 s for an attempt, and others 10 s.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void mixedDeadlinesKeepTheLatencyAndTheBatches(boolean nodesKeepDeadlines) {
        batcher = nodesKeepDeadlines ? batcher : batcher(new WriteMerger());
        roundTripNanos = 100 * MILLI;
        timeoutsMillis = List.of(1_500, 10_000);

        measureAt(500);

        assertThat(failures).isZero();
        assertThat(percentile(1)).isLessThan(1.26 * roundTripNanos);
        assertThat(requestsPerCall()).isGreaterThan(nodesKeepDeadlines ? 10 : 2);
    }

    /// The processor could serve only a tenth of the requests in calls of their own.
    @Test
    void batchesGrowUntilTheNodeKeepsUp() {
        roundTripNanos = MILLI;
        cpuNanos = 2 * MILLI;

        arriveAt(5_000);
        simulation.runFor(Duration.ofSeconds(20));

        assertThat(requestsPerCall()).isGreaterThan(9.9);
        assertThat(percentile(0.99)).isLessThan(10.0 * (roundTripNanos + cpuNanos));
    }

    @Test
    void closedLoopCallersShareAllCallsEvenIfSomeAreLate() {
        int callers = 32;
        roundTripNanos = MILLI;
        cpuNanos = MILLI;
        for (int i = 0; i < callers; i++) {
            simulation.scheduleNanos(random.nextLong(MILLI), this::requestForever);
        }

        simulation.runFor(Duration.ofSeconds(20));

        assertThat(requestsPerCall()).isGreaterThan(0.7 * callers);
    }

    private RequestBatcher<WriteRequest, WriteResponse> batcher(WriteMerger merger) {
        return new RequestBatcher<>(
                merger, this::call, simulation::scheduleNanos, simulation::nanoTime);
    }

    /// Leaves out the beginning, in which the batcher tries waves once.
    private void measureAt(int perSecond) {
        arriveAt(perSecond);
        simulation.runFor(Duration.ofSeconds(10));
        latencies.clear();
        calls = 0;
        simulation.runFor(Duration.ofSeconds(15));
    }

    private void arriveAt(int perSecond) {
        request(() -> {});
        simulation.scheduleNanos(
                (long) (random.nextExponential() * 1e9 / perSecond), () -> arriveAt(perSecond));
    }

    private void requestForever() {
        request(() -> {
            boolean late = random.nextInt(20) == 0;
            simulation.scheduleNanos(
                    random.nextLong(100_000, late ? MILLI : 300_000), this::requestForever);
        });
    }

    private void request(Runnable then) {
        long start = simulation.nanoTime();
        int millis = timeoutsMillis.get(random.nextInt(timeoutsMillis.size()));
        var _ =
                batcher.send(
                                RequestBatcherTest.partition(1),
                                RequestBatcherTest.request(1),
                                Deadline.after(millis, TimeUnit.MILLISECONDS, clock))
                        .thenAccept(attempt -> {
                            failures += attempt instanceof Attempt.Failed<?> ? 1 : 0;
                            latencies.add(simulation.nanoTime() - start);
                            then.run();
                        });
    }

    private RequestBatcher.Call<WriteResponse> call(
            Partition partition, WriteRequest request, Deadline deadline) {
        calls++;
        var reply = new CompletableFuture<Attempt<WriteResponse>>();
        var results =
                Collections.nCopies(request.getOperationsCount(), WriteResult.getDefaultInstance());
        WriteResponse response = WriteResponse.newBuilder().addAllResults(results).build();
        long now = simulation.nanoTime();
        busyUntilNanos = Math.max(busyUntilNanos, now) + cpuNanos;
        simulation.scheduleNanos(
                busyUntilNanos - now + roundTripNanos,
                () -> reply.complete(new Attempt.Responded<>(response)));
        return RequestBatcherTest.call(reply);
    }

    private double requestsPerCall() {
        return (double) latencies.size() / calls;
    }

    private double percentile(double share) {
        return latencies.stream().sorted().toList().get((int) (share * (latencies.size() - 1)));
    }
}
