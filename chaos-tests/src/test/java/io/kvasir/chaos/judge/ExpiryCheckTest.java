package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder.TtlRead;
import io.kvasir.testkit.checker.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests of the TTL checker with an item that expires after 100 seconds.
class ExpiryCheckTest {
    private static final long S = 1_000_000_000;

    private static Verdict read(long second, boolean found, boolean raw, FaultRecord... faults) {
        return ExpiryCheck.check(
                List.of(new TtlRead("item 1", 100 * S, second * S, second * S, found, raw)),
                List.of(faults));
    }

    @Test
    void itemMustBeVisibleExactlyUntilExpiry() {
        assertThat(read(90, true, false).holds()).isTrue();
        assertThat(read(105, false, false).holds()).isTrue();
        assertThat(read(90, false, false))
                .isInstanceOfSatisfying(
                        Verdict.Violated.class,
                        violated ->
                                assertThat(violated.reason())
                                        .isEqualTo(
                                                "item 1 was missing 10.0 s before its expiration time"));
        assertThat(read(105, true, false))
                .isInstanceOfSatisfying(
                        Verdict.Violated.class,
                        violated ->
                                assertThat(violated.reason())
                                        .isEqualTo(
                                                "item 1 still existed 5.0 s after its expiration time"));
    }

    @Test
    void expiredItemMustBeDeletedWithinAMinute() {
        assertThat(read(150, true, true).holds()).isTrue();
        assertThat(read(165, true, true).holds()).isFalse();
    }

    @Test
    void slowClockExcusesOnlyLateExpiry() {
        FaultRecord jump =
                new FaultRecord(
                        FaultKind.CLOCK_JUMP, "node-1", 80 * S, 120 * S, "", Optional.empty());
        assertThat(read(105, true, false, jump).holds()).isTrue();
        assertThat(read(155, true, false, jump).holds()).isFalse();
        assertThat(read(90, false, false, jump).holds()).isFalse();
    }

    @Test
    void restartedNodeMayLagByItsDowntimeUntilItReceivesTheTime() {
        FaultRecord restart =
                new FaultRecord(FaultKind.RESTART, "node-1", 99 * S, 104 * S, "", Optional.empty());
        assertThat(read(130, true, false, restart).holds()).isTrue();
        assertThat(read(140, true, false, restart).holds()).isFalse();
        assertThat(read(90, false, false, restart).holds()).isFalse();
    }
}
