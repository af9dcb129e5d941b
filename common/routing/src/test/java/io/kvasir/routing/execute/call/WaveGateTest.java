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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares simulated loads with and without waves. Urgent requests, which bypass the gate, are the
/// baseline.
final class WaveGateTest {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int PARTITIONS = 4;

    @Test
    void raisesThroughputIfCallsCompeteForOneProcessor() {
        Consumer<Load> busy = load -> load.closedLoop(64);

        assertThat(run(true, busy).throughput()).isGreaterThan(1.3 * run(false, busy).throughput());
    }

    @Test
    void keepsThroughputIfCallersPauseBetweenRequests() {
        Consumer<Load> thinking =
                load -> {
                    load.thinkNanosMax = 80 * MILLI;
                    load.closedLoop(128);
                };

        assertThat(run(true, thinking).throughput())
                .isGreaterThan(0.9 * run(false, thinking).throughput());
    }

    /// Measures 100 s once trials are as rare as they get. That time includes one trial.
    @Test
    @Tag("long")
    void keepsTailLatencyAtAFixedRate() {
        Consumer<Load> steady =
                load -> {
                    load.arriveEvery(MILLI / 2);
                    load.simulation.runFor(Duration.ofSeconds(60));
                    load.latencies.clear();
                    load.simulation.runFor(Duration.ofSeconds(80));
                };

        assertThat(run(true, steady).percentile(0.99))
                .isLessThan(1.1 * run(false, steady).percentile(0.99));
    }

    @Test
    void neverDelaysAFewCallers() {
        Consumer<Load> few = load -> load.closedLoop(WaveGate.CALLERS_MIN - 1);

        assertThat(run(true, few).latencies).isEqualTo(run(false, few).latencies);
    }

    @Test
    void releasesHeldRequestsWhenOtherCallersAreStuck() {
        Load load = run(true, each -> each.closedLoop(64));
        load.stuckPartition = 1;
        load.latencies.clear();
        load.simulation.runFor(Duration.ofSeconds(5));

        assertThat(load.pending).containsOnly(1).hasSize(64);
        assertThat(load.percentile(1)).isLessThan((double) WaveGate.WAIT_NANOS_MAX);
    }

    @Test
    void holdsNothingOnceTheTimerIsClosed() {
        Load load = run(true, each -> each.closedLoop(64));
        load.timerClosed = true;
        load.requestsLeft = 70;
        load.simulation.runFor(Duration.ofSeconds(1));

        assertThat(load.pending).isEmpty();
    }

    private static Load run(boolean waves, Consumer<Load> start) {
        Load load = new Load(waves);
        start.accept(load);
        load.simulation.runFor(Duration.ofSeconds(20));
        return load;
    }

    /// Callers, and nodes that share one processor on which every call costs the same.
    private static final class Load {
        private final Simulation simulation = new Simulation(new Seed(1));
        private final RandomGenerator random = simulation.random("load");
        private final RequestBatcher<WriteRequest, WriteResponse> batcher =
                new RequestBatcher<>(
                        RequestBatcherTest.merger(), this::call, this::after, simulation::nanoTime);
        private final List<Long> latencies = new ArrayList<>();

        /// The partition of each request without a response.
        private final List<Integer> pending = new ArrayList<>();

        private final Deadline deadline;
        private long thinkNanosMax = MILLI / 10;
        private long requestsLeft = Long.MAX_VALUE;
        private long busyUntilNanos;
        private int stuckPartition;
        private boolean timerClosed;

        Load(boolean waves) {
            Deadline.Ticker stopped =
                    new Deadline.Ticker() {
                        @Override
                        public long nanoTime() {
                            return 0;
                        }
                    };
            deadline =
                    Deadline.after(
                            RequestBatcher.URGENT_NANOS - (waves ? 0 : 1),
                            TimeUnit.NANOSECONDS,
                            stopped);
        }

        void closedLoop(int callers) {
            for (int i = 0; i < callers && requestsLeft-- > 0; i++) {
                simulation.scheduleNanos(
                        random.nextLong(thinkNanosMax), () -> send(() -> closedLoop(1)));
            }
        }

        void arriveEvery(long nanos) {
            send(() -> {});
            simulation.scheduleNanos(nanos, () -> arriveEvery(nanos));
        }

        private void send(Runnable then) {
            long start = simulation.nanoTime();
            Integer partition = 1 + random.nextInt(PARTITIONS);
            pending.add(partition);
            var _ =
                    batcher.send(
                                    RequestBatcherTest.partition(partition),
                                    RequestBatcherTest.request(1),
                                    deadline)
                            .thenRun(() -> {
                                pending.remove(/* element */ partition);
                                latencies.add(simulation.nanoTime() - start);
                                then.run();
                            });
        }

        private RequestBatcher.Call<WriteResponse> call(
                Partition partition, WriteRequest request, Deadline unused) {
            var reply = new CompletableFuture<Attempt<WriteResponse>>();
            if (partition.id().value() != stuckPartition) {
                var results =
                        Collections.nCopies(
                                request.getOperationsCount(), WriteResult.getDefaultInstance());
                WriteResponse response = WriteResponse.newBuilder().addAllResults(results).build();
                long now = simulation.nanoTime();
                busyUntilNanos = Math.max(busyUntilNanos, now) + 5 * MILLI;
                simulation.scheduleNanos(
                        busyUntilNanos - now,
                        () -> reply.complete(new Attempt.Responded<>(response)));
            }
            return RequestBatcherTest.call(reply);
        }

        private void after(long nanos, Runnable task) {
            if (timerClosed) {
                throw new RejectedExecutionException();
            }
            simulation.scheduleNanos(nanos, task);
        }

        double throughput() {
            return latencies.size();
        }

        double percentile(double share) {
            return latencies.stream().sorted().toList().get((int) (share * (latencies.size() - 1)));
        }
    }
}
