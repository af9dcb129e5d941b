package io.kvasir.router.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.router.limit.UnsentResponses.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnsentResponsesTest {
    private static final int MB = 1 << 20;

    private long nanos;
    private final UnsentResponses unsent = new UnsentResponses(3 * MB, () -> nanos);
    private final List<String> disconnected = new ArrayList<>();

    private Reservation add(String client, long bytes) {
        return unsent.add(bytes, () -> disconnected.add(client));
    }

    /// Whether a read has room. Its response is sent at once.
    private boolean admits(long bytes) {
        Optional<Reservation> memory = unsent.tryAdd(bytes, () -> {});
        memory.ifPresent(Reservation::release);
        return memory.isPresent();
    }

    @Test
    void admittedReadHoldsItsCapacityUntilItsConnectionHasSentIt() {
        Reservation admitted = unsent.tryAdd(2 * MB, () -> {}).orElseThrow();
        assertThat(admits(2 * MB)).isFalse();

        Reservation queued = unsent.replace(admitted, 2 * MB, () -> {});
        assertThat(unsent.bytes()).isEqualTo(2 * MB);

        queued.release();
        assertThat(unsent.bytes()).isZero();
    }

    @Test
    void slowClientIsLeftAloneWhileThereIsCapacity() {
        add("slow", 2 * MB);
        nanos += Duration.ofMinutes(1).toNanos();

        assertThat(admits(MB)).isTrue();
        assertThat(disconnected).isEmpty();
    }

    @Test
    void burstThrottlesLargeReadsUntilResponsesAreSent() {
        Reservation burst = add("busy", 3 * MB);

        assertThat(admits(MB)).isFalse();
        assertThat(unsent.throttled().code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(admits(1024)).isTrue();
        burst.release();
        burst.release();
        assertThat(admits(MB)).isTrue();
        assertThat(unsent.bytes()).isZero();
        assertThat(disconnected).isEmpty();
    }

    @Test
    void readDisplacesOnlyAsManyStalledClientsAsNeeded() {
        Reservation first = add("first", MB);
        add("second", MB);
        nanos += Duration.ofSeconds(5).toNanos();
        add("recent", MB);

        assertThat(admits(MB)).isTrue();
        assertThat(disconnected).containsExactly("first");
        first.release();
        assertThat(admits(3 * MB)).isFalse();
        assertThat(disconnected).containsExactly("first", "second");
        assertThat(unsent.bytes()).isEqualTo(MB);
        assertThat(unsent.dropped()).isEqualTo(2);
    }

    @Test
    void responsesToWritesStayWithinTwiceTheBudget() {
        for (int client = 0; client < 8; client++) {
            add("client-" + client, MB);
        }

        assertThat(disconnected).containsExactly("client-0", "client-1");
        assertThat(unsent.bytes()).isEqualTo(6 * MB);
    }

    @Test
    void singleResponseMayExceedTheBudget() {
        assertThat(admits(10 * MB)).isTrue();
        add("only", 10 * MB);

        assertThat(disconnected).isEmpty();
    }
}
