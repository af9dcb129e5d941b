package io.kvasir.cli.server;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.TableName;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;

/// An appender that keeps the recent log for debug bundles. It keeps only what cannot hold user
/// data or secrets: Kvasir's message patterns, numbers and ids, and the types and stacks of
/// exceptions.
final class RedactedLog extends AppenderBase<ILoggingEvent> {
    private static final String NAME = "redacted";
    private static final String REDACTED = "<redacted>";
    private static final int FRAMES_MAX = 12;
    private static final int CAUSES_MAX = 4;
    private static final List<Class<?>> SAFE_TYPES =
            List.of(
                    Integer.class,
                    Long.class,
                    Boolean.class,
                    Enum.class,
                    Duration.class,
                    PartitionId.class,
                    NodeId.class,
                    ReplicaId.class,
                    ClusterId.class,
                    TableName.class);

    /// Loggers that see no items. Their arguments are kept, except for partition boundaries.
    private static final Pattern PLACEMENT =
            Pattern.compile(
                    "io\\.kvasir\\.(control\\.(app|reconcile)|replication|node\\.app|routing\\.map|runtime\\.diagnostics)\\..*");

    /// Matches a key in hexadecimal. The minimum length is above that of a storage or cluster id,
    /// and below that of a key's keyspace and hash together.
    private static final Pattern KEY = Pattern.compile("\\p{XDigit}{18,}");

    static synchronized void install() {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
                && root.getAppender(NAME) == null) {
            RedactedLog appender = new RedactedLog();
            appender.setName(NAME);
            appender.setContext(root.getLoggerContext());
            appender.addFilter(new HarmlessErrorFilter());
            appender.start();
            root.addAppender(appender);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        ProcessRecord.addLog(format(event));
    }

    static String format(ILoggingEvent event) {
        StringBuilder text =
                new StringBuilder(
                        "%s %s %s %s\n"
                                .formatted(
                                        event.getInstant(),
                                        event.getLevel(),
                                        event.getLoggerName(),
                                        ErrorText.line(message(event))));
        IThrowableProxy thrown = event.getThrowableProxy();
        for (int i = 0; thrown != null && i < CAUSES_MAX; i++) {
            text.append(thrown.getClassName()).append('\n');
            Arrays.stream(thrown.getStackTraceElementProxyArray())
                    .limit(FRAMES_MAX)
                    .forEach(frame -> text.append('\t').append(frame).append('\n'));
            thrown = thrown.getCause();
        }
        return text.toString();
    }

    private static String message(ILoggingEvent event) {
        if (PLACEMENT.matcher(event.getLoggerName()).matches()) {
            return KEY.matcher(event.getFormattedMessage()).replaceAll(REDACTED);
        }
        if (!event.getLoggerName().startsWith("io.kvasir.")) {
            return REDACTED;
        }
        Object[] arguments =
                Stream.ofNullable(event.getArgumentArray())
                        .flatMap(Arrays::stream)
                        .map(each ->
                                SAFE_TYPES.stream().anyMatch(type -> type.isInstance(each))
                                        ? each
                                        : REDACTED)
                        .toArray();
        return MessageFormatter.basicArrayFormat(event.getMessage(), arguments);
    }
}
