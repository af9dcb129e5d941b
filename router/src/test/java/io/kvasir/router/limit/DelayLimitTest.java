package io.kvasir.router.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.Throttling;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the limit in virtual time, before a server that serves ten requests per millisecond in
/// arrival order.
class DelayLimitTest {
    private static final int CAPACITY = 10;

    private long nowMs;
    private int baseMs = 2;
    private boolean stalled;
    private DelayLimit limit = limit(Duration.ofMillis(20));
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private final TreeMap<Long, List<Runnable>> responses = new TreeMap<>();
    private final Client busy = new Client("Busy");
    private final Client other = new Client("Other");

    private final class Client {
        final DeleteItem request;
        int perMs;
        int done;
        int throttled;
        long slowestMs;

        Client(String table) {
            request = new DeleteItem(new TableName(table), Item.EMPTY, WriteOptions.DEFAULT);
        }

        void send() {
            long begun = nowMs;
            var _ =
                    limit.admit(request, DelayLimitTest.this::serve)
                            .whenComplete((_, failure) -> {
                                done += failure == null ? 1 : 0;
                                throttled += failure == null ? 0 : 1;
                                slowestMs = Math.max(slowestMs, nowMs - begun);
                            });
        }

        void reset() {
            done = 0;
            throttled = 0;
            slowestMs = 0;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10})
    void keepsDelayAndGoodputUnderOverloadAndSparesAQuietTable(int factor) {
        other.perMs = 1;
        busy.perMs = factor * CAPACITY;
        run(5_000);
        assertThat(other.throttled).isZero();

        measure(10_000);

        assertThat(busy.done + other.done).isGreaterThan(10_000 * CAPACITY * 95 / 100);
        assertThat(busy.slowestMs).isLessThan(100);
        assertThat(other.slowestMs).isLessThan(40);
        assertThat(other.throttled).isZero();
    }

    @Test
    void throttlesTheBusiestTableFirst() {
        other.perMs = 3;
        busy.perMs = 5 * CAPACITY;
        run(5_000);

        measure(10_000);

        assertThat(other.throttled).isLessThan(other.done / 20);
    }

    @Test
    void neverThrottlesBurstsThatTake100Milliseconds() {
        busy.perMs = 5 * CAPACITY;
        run(2_000);
        busy.perMs = 0;
        run(2_000);
        busy.reset();

        for (int burst = 0; burst < 20; burst++) {
            IntStream.range(0, 97 * CAPACITY).forEach(_ -> busy.send());
            run(100 + burst);
        }

        assertThat(busy.throttled).isZero();
    }

    @Test
    void doesNotMistakeAFailoverForOverload() {
        busy.perMs = 1;
        run(1_000);
        stalled = true;
        run(900);
        stalled = false;
        run(1_000);

        assertThat(busy.throttled).isZero();
    }

    @Test
    void adaptsToATableThatBecomesSlowerWithoutQueueing() {
        busy.perMs = CAPACITY / 2;
        run(1_000);
        baseMs = 80;
        run(5_000);

        measure(5_000);

        assertThat(busy.throttled).isZero();
    }

    @Test
    void throttlesWritesEarlyWithTheTablesNameAndLimit() {
        busy.perMs = 2 * CAPACITY;
        assertThat(limit.isThrottling()).isFalse();
        run(2_000);
        IntStream.range(0, 1000).forEach(_ -> busy.send());

        assertThat(limit.isThrottling()).isTrue();
        assertThat(limit.throttleWrite("Other")).isNull();
        Throttling throttling = limit.throttleWrite("Busy").failure().throttling().orElseThrow();
        assertThat(throttling.table()).isEqualTo("Busy");
        assertThat(throttling.limit()).isBetween((long) DelayLimit.IN_FLIGHT_MIN, 400L);
    }

    @Test
    void startsWaitingRequestsThatFailAtOnceWithoutRecursion() {
        busy.perMs = 2 * CAPACITY;
        run(2_000);
        busy.perMs = 0;
        run(10);
        List<Integer> depths = new ArrayList<>();
        Supplier<CompletableFuture<WriteReply>> invalid =
                () -> {
                    depths.add(Thread.currentThread().getStackTrace().length);
                    throw new IllegalArgumentException("invalid");
                };
        var replies = Stream.generate(() -> limit.admit(busy.request, invalid)).limit(50).toList();
        assertThat(replies).noneMatch(CompletableFuture::isDone);

        run(200);

        assertThat(replies).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(depths).hasSize(50);
        assertThat(Collections.max(depths) - Collections.min(depths)).isLessThan(50);
    }

    @Test
    void zeroDisablesIt() {
        limit = limit(Duration.ZERO);
        busy.perMs = 2 * CAPACITY;
        run(2_000);

        assertThat(busy.throttled).isZero();
    }

    private DelayLimit limit(Duration target) {
        return new DelayLimit(target, () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
    }

    private CompletableFuture<WriteReply> serve() {
        CompletableFuture<WriteReply> reply = new CompletableFuture<>();
        queue.add(() -> reply.complete(null));
        return reply;
    }

    private void measure(int millis) {
        busy.reset();
        other.reset();
        run(millis);
    }

    private void run(int millis) {
        for (long end = nowMs + millis; nowMs < end; nowMs++) {
            responses.headMap(nowMs, true).values().forEach(due -> due.forEach(Runnable::run));
            responses.headMap(nowMs, true).clear();
            for (Client client : List.of(busy, other)) {
                IntStream.range(0, client.perMs).forEach(_ -> client.send());
            }
            for (int i = 0; i < CAPACITY && !stalled && !queue.isEmpty(); i++) {
                responses
                        .computeIfAbsent(nowMs + baseMs, _ -> new ArrayList<>())
                        .add(queue.remove());
            }
        }
    }
}
