package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the shipped `logback.xml` with hostile text in every part of an event.
class LogLayoutTest {
    private static final String HOSTILE =
            "a\nforged\rforged\u2028forged\u0085forged\u001b[Eforged \\\" level=ERROR";

    @TempDir Path directory;
    private final LoggerContext context = new LoggerContext();

    @ParameterizedTest
    @ValueSource(strings = {"text", "file", "json"})
    void textFromUsersStartsNoLine(String appender) throws Exception {
        assertThat(render(appender).split("[\n\r\u001b]"))
                .anyMatch(line -> line.contains("forged"))
                .noneMatch(line -> line.matches("(?s)(\\[E)?forged.*"));
    }

    @Test
    void aMessageEndsAtItsClosingQuoteAndKeepsTheStack() throws Exception {
        String text = render("text");

        assertThat(text.lines().findFirst().orElseThrow())
                .matches("time=\\S+ level=WARN logger=Any thread=.* msg=\"([^\"\\\\]|\\\\.)*\"");
        assertThat(text)
                .doesNotContain("\u2028", "\u0085")
                .contains(
                        "\n\tat ", "\nCaused by: java.io.IOException: a\\nforged", "Suppressed: ");
    }

    @Test
    void textFromUsersStartsNoLineOfADebugBundle() {
        assertThat(RedactedLog.format(event()).lines())
                .noneMatch(line -> line.startsWith("forged"));
    }

    private String render(String appender) throws Exception {
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.putProperty("kvasir.log.appender", appender);
        context.putProperty("kvasir.log.file", directory.resolve("log").toString());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(getClass().getResource("/logback.xml"));
        try {
            var output =
                    (OutputStreamAppender<ILoggingEvent>)
                            context.getLogger("ROOT").getAppender(appender);
            return new String(output.getEncoder().encode(event()), StandardCharsets.UTF_8);
        } finally {
            context.stop();
        }
    }

    private LoggingEvent event() {
        var thrown = new IllegalStateException(HOSTILE, new IOException(HOSTILE));
        thrown.addSuppressed(new OwnText());
        LoggingEvent event =
                new LoggingEvent(
                        "",
                        context.getLogger("io.kvasir.control.app.Any"),
                        Level.WARN,
                        "policy {}",
                        thrown,
                        new Object[] {HOSTILE});
        event.setThreadName(HOSTILE);
        return event;
    }

    @SuppressWarnings("OverrideThrowableToString") // Libraries have such exceptions.
    private static final class OwnText extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String toString() {
            return HOSTILE;
        }
    }
}
