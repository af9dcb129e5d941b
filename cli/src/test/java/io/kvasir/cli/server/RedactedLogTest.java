package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.settings.Settings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RedactedLogTest {
    @Test
    void keepsIdsAndStacksButNoText() {
        assertThat(format("io.kvasir.router.Any", "{} failed on {}", new PartitionId(7), "secret"))
                .contains("p7 failed on <redacted>", "IllegalStateException", "RedactedLogTest")
                .doesNotContain("secret");
        assertThat(format("io.netty.Any", "header secret")).doesNotContain("secret");
    }

    @Test
    void keepsPlacementDecisionsWithoutTheirKeys() {
        assertThat(
                        format(
                                "io.kvasir.control.reconcile.Reconciler",
                                "{}",
                                "split at 800000001122334455667788616263"))
                .contains("split at <redacted>\n");
    }

    @Test
    void settingsLoseTheSecretPartsOfUrls() {
        Settings settings = Settings.load(Optional.empty(), Map.of(), Map.of());
        settings.text("id", "redacted");
        settings.text("archives", "a=s3://me:secret@one/x,b=s3://two?token=secret");
        ProcessRecord.addSettings("router", settings);
        assertThat(
                        new InspectionService(
                                        "router",
                                        "redacted",
                                        Metrics.registry("router", "redacted"))
                                .diagnostics()
                                .getSettings())
                .contains("@one/x,b=s3://two")
                .doesNotContain("secret");
    }

    private static String format(String logger, String message, Object... arguments) {
        return RedactedLog.format(
                new LoggingEvent(
                        "",
                        new LoggerContext().getLogger(logger),
                        Level.WARN,
                        message,
                        new IllegalStateException("secret"),
                        arguments));
    }
}
