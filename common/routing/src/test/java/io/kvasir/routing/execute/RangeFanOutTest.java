package io.kvasir.routing.execute;

import static io.kvasir.routing.execute.RangeFanOut.PARTS_IN_FLIGHT_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.Errors;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests of the fan-out on one thread: the test completes each attempt.
class RangeFanOutTest {
    private record Sent(KeyRange keys, CompletableFuture<Attempt<KeyRange>> attempt) {
        void succeed() {
            attempt.complete(new Attempt.Responded<>(keys));
        }

        void fail(ErrorCode code) {
            attempt.complete(new Attempt.Failed<>(RequestFailure.of(code, ""), true));
        }
    }

    private final FakeCluster cluster = new FakeCluster(1);
    private final MapCache cache = new MapCache(RoutingEvents.NONE);
    private final Deque<Sent> inFlight = new ArrayDeque<>();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void coversTheRangeWithABoundedNumberOfPartsInFlight() {
        splitEvery(10, 2 * PARTS_IN_FLIGHT_MAX);
        CompletableFuture<List<KeyRange>> result =
                fanOut(range(15, 10 * PARTS_IN_FLIGHT_MAX + 100));

        assertThat(inFlight).hasSize(PARTS_IN_FLIGHT_MAX);
        while (!inFlight.isEmpty()) {
            assertThat(result).isNotDone();
            inFlight.remove().succeed();
            assertThat(inFlight.size()).isLessThanOrEqualTo(PARTS_IN_FLIGHT_MAX);
        }

        List<KeyRange> parts = result.resultNow();
        assertThat(parts).hasSize(PARTS_IN_FLIGHT_MAX + 9);
        assertThat(parts.getFirst()).isEqualTo(range(15, 20));
        for (int i = 1; i < parts.size(); i++) {
            assertThat(parts.get(i)).isEqualTo(range(10 * i + 10, 10 * i + 20));
        }
    }

    @Test
    void requestsBothHalvesOfAPartitionThatHasSplit() {
        cache.update(cluster.update(1));
        CompletableFuture<List<KeyRange>> result = fanOut(range(1, 9));

        cluster.split(key(5), 2);
        cache.update(cluster.update(2));
        inFlight.remove().fail(ErrorCode.WRONG_PARTITION);
        inFlight.remove().succeed();
        assertThat(result).isNotDone();
        inFlight.remove().succeed();

        assertThat(result.resultNow()).containsExactlyInAnyOrder(range(1, 5), range(5, 9));
    }

    @Test
    void startsNoPartAfterOneHasFailed() {
        splitEvery(10, 2 * PARTS_IN_FLIGHT_MAX);
        CompletableFuture<List<KeyRange>> result = fanOut(KeyRange.ALL);

        inFlight.remove().fail(ErrorCode.TRIMMED);
        inFlight.remove().succeed();

        assertThat(Errors.of(result.exceptionNow()).code()).isEqualTo(ErrorCode.TRIMMED);
        assertThat(inFlight).hasSize(PARTS_IN_FLIGHT_MAX - 2);
    }

    private void splitEvery(int step, int splits) {
        for (int i = 1; i <= splits; i++) {
            cluster.split(key(step * i), i + 1);
        }
        cache.update(cluster.update(1));
    }

    private static Bytes key(int number) {
        return Bytes.ofHex("%04x".formatted(number));
    }

    private static KeyRange range(int start, int end) {
        return new KeyRange(key(start), key(end));
    }

    private CompletableFuture<List<KeyRange>> fanOut(KeyRange keys) {
        RoutingConfig config = RoutingConfig.of(List.of());
        // These tests use neither a network nor a timer.
        Execution execution =
                new Execution(
                        cache,
                        new StorageNodes(null, System::nanoTime),
                        "",
                        config.backoff(),
                        config.timeouts(),
                        null,
                        RoutingEvents.NONE,
                        System::nanoTime,
                        new Random(1));
        Echo echo = new Echo(execution);
        return echo.run(List.of(echo.new EchoPart(keys)));
    }

    /// A fan-out whose responses are the keys of its parts.
    private final class Echo extends RangeFanOut<KeyRange> {
        Echo(Execution execution) {
            super(execution, Deadline.after(1, TimeUnit.HOURS));
        }

        final class EchoPart extends Part {
            EchoPart(KeyRange keys) {
                super(keys);
            }

            @Override
            protected void sendTo(Partition partition) {
                Sent sent = new Sent(keys(), new CompletableFuture<>());
                inFlight.add(sent);
                onResponse(sent.attempt(), this::complete);
            }

            @Override
            protected Part remainder(KeyRange rest) {
                return new EchoPart(rest);
            }
        }
    }
}
