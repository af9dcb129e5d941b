package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.Supervision.Reason;
import org.junit.jupiter.api.Test;

class SupervisionTest {
    private static final String SERVES =
            "time=2026-12-22T21:25:32Z level=INFO logger=StorageNode msg=\"node node-4 serves\"\n";
    private static final String FULL =
            """
            time=2026-12-22T21:26:01Z level=ERROR logger=ProcessEnd thread=raft-log msg="group 3"
            java.io.IOException: node-4@group-3-SharedLogWorker failed after 5380
            time=2026-12-22T21:26:01Z level=ERROR logger=ProcessEnd thread=raft-log msg="fatal: group 3: \
            node-4@group-3-SharedLogWorker failed after 5380: No space left on device; the process ends"
            """;

    @Test
    void allowsExitOnFullDisk() {
        assertThat(Reason.in(SERVES + FULL)).contains(Reason.FULL_DISK);
    }

    @Test
    void allowsExitOnCorruptTable() {
        assertThat(
                        Reason.in(
                                SERVES
                                        + FULL.replace(
                                                "No space left on device", "CorruptionException")))
                .contains(Reason.DAMAGED_TABLE);
    }

    @Test
    void allowsExitOnDiskFailure() {
        assertThat(
                        Reason.in(
                                SERVES
                                        + FULL.replace(
                                                "No space left on device", "Input/output error")))
                .contains(Reason.FAILED_DISK);
    }

    @Test
    void failsRunOnAnyOtherExit() {
        assertThat(Reason.in(SERVES + FULL.replace("No space left on device", "Connection reset")))
                .isEmpty();
    }

    @Test
    void ignoresWhatOtherThreadsLogDuringTheExit() {
        assertThat(Reason.in(SERVES + FULL + SERVES)).contains(Reason.FULL_DISK);
    }

    @Test
    void considersOnlyTheFatalMessage() {
        String later = SERVES.replace("serves", "has No space left on device");
        assertThat(Reason.in(FULL.replace("No space left on device", "Connection reset") + later))
                .isEmpty();
        assertThat(Reason.in(later)).isEmpty();
        assertThat(Reason.in("")).isEmpty();
    }
}
