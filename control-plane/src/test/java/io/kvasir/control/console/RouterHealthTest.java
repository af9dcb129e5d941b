package io.kvasir.control.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.HealthReport;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class RouterHealthTest {
    private static final HealthReport REPORT =
            HealthReport.newBuilder().setVerdict(HealthReport.Verdict.UNAVAILABLE).build();

    private final Queue<Runnable> checks = new ArrayDeque<>();
    private long nowNanos;
    private boolean hasRouter = true;
    private final RouterHealth health = new RouterHealth(this::check, checks::add, () -> nowNanos);

    @Test
    void browsersShareOneCheck() {
        assertThat(health.latest()).isEmpty();
        assertThat(health.latest()).isEmpty();
        checks.remove().run();

        assertThat(health.latest()).contains(REPORT);
        assertThat(checks).isEmpty();
    }

    @Test
    void aReportEndsWithItsAgeItsRouterOrItsOutage() {
        checkAgain();
        nowNanos += RouterHealth.AGE_MAX.toNanos() + 1;
        assertThat(health.latest()).isEmpty();

        checkAgain();
        health.forget();
        assertThat(health.latest()).isEmpty();

        checkAgain();
        assertThat(health.latest()).contains(REPORT);
        hasRouter = false;
        checkAgain();
        assertThat(health.latest()).isEmpty();
    }

    private void checkAgain() {
        nowNanos += RouterHealth.PAUSE.toNanos();
        var _ = health.latest();
        checks.remove().run();
    }

    private HealthReport check() {
        if (!hasRouter) {
            throw new RequestFailedException(ErrorCode.UNAVAILABLE, "no router");
        }
        return REPORT;
    }
}
