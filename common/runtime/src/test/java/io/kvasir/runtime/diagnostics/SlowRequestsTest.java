package io.kvasir.runtime.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.internal.v1.SlowRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {
    private long nowMs = 1_000_000;
    private final SlowRequests log = new SlowRequests("n1", Duration.ofMillis(100), () -> nowMs);

    @Test
    void keepsFiveEntriesASecondAndTheLatestTenForAQuarterOfAnHour() {
        for (int second = 0; second < 3; second++, nowMs += 1000) {
            for (long i = 0; i < 50; i++) {
                log.record((1000L * second + i) * 1_000_000, _ -> {});
            }
        }

        assertThat(log.recent())
                .extracting(SlowRequest::getTotalMs)
                .containsExactly(
                        2004L, 2003L, 2002L, 2001L, 2000L, 1004L, 1003L, 1002L, 1001L, 1000L);
        nowMs += Duration.ofMinutes(15).toMillis();
        assertThat(log.recent()).isEmpty();
    }

    @Test
    void logsAClaimedNameAsOneVisibleWord() {
        assertThat(SlowRequests.word("zoë\u009b2J\n node=n2")).isEqualTo("zoë?2J??node=n2");
    }

    @Test
    void aThresholdOfZeroDisablesTheLog() {
        assertThat(log.isSlow(99_999_999)).isFalse();
        assertThat(log.isSlow(100_000_000)).isTrue();
        assertThat(SlowRequests.OFF.isSlow(Duration.ofHours(1).toNanos())).isFalse();
    }
}
