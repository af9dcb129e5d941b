package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class HarmlessErrorFilterTest {
    private static final String RATIS = "org.apache.ratis.server.RaftServer$Division";
    private static final String COPYING = "inProgressInstallSnapshotRequest: 8 is not eligible";
    private static final String CLOSED =
            "a@g1-SegmentedRaftLog is expected to be opened but it is CLOSED";

    @Test
    void filtersClosedLogErrorsOnlyForPeerRequests() {
        assertThat(
                        decided(
                                RATIS,
                                "a@g1: Failed appendEntries* b->a#809-t7",
                                new IllegalStateException(CLOSED)))
                .isEqualTo(FilterReply.DENY);
        assertThat(decided(RATIS, "a@g1 failed after 7736", new IllegalStateException(CLOSED)))
                .isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void filtersHarmlessErrors() {
        assertThat(
                        decided(
                                RATIS,
                                "failed",
                                new ServerNotReadyException("current state is CLOSING")))
                .isEqualTo(FilterReply.DENY);
        assertThat(
                        decided(
                                RATIS,
                                "a@g1: installSnapshot failed",
                                new IllegalStateException(COPYING)))
                .isEqualTo(FilterReply.DENY);
        assertThat(
                        decided(
                                RATIS,
                                "a@g1: Failed to notify StateMachine to InstallSnapshot. Exception:"
                                        + " the copy failed",
                                null))
                .isEqualTo(FilterReply.DENY);
    }

    @Test
    void logsOtherErrors() {
        assertThat(decided(RATIS, "failed", new IOException("Input/output error")))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(decided(RATIS, "failed", new NoSuchFileException("log_0-7")))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(decided(RATIS, "a@g1: appendEntries failed", new IllegalStateException(COPYING)))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(decided(RATIS, "failed", null)).isEqualTo(FilterReply.NEUTRAL);
        assertThat(decided("io.kvasir.node", "failed", new ServerNotReadyException("ours")))
                .isEqualTo(FilterReply.NEUTRAL);
    }

    private static FilterReply decided(String logger, String message, @Nullable Exception thrown) {
        return new HarmlessErrorFilter()
                .decide(
                        new LoggingEvent(
                                "",
                                (Logger) LoggerFactory.getLogger(logger),
                                Level.ERROR,
                                message,
                                thrown,
                                null));
    }
}
