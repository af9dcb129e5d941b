package io.kvasir.cli.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import java.util.regex.Pattern;

/// A log filter for the harmless errors and stack traces that Ratis logs when replicas move or
/// nodes stop.
public final class HarmlessErrorFilter extends Filter<ILoggingEvent> {
    private static final String RATIS = "org.apache.ratis.";

    /// Matched against the message, followed by its exception on the next line.
    private static final List<Pattern> HARMLESS =
            List.of(
                    // A peer called a replica that is closing; the peer gets the error and retries.
                    Pattern.compile("\\norg\\.apache\\.ratis\\.[\\w.]*ServerNotReadyException: "),
                    // The same, when the replica closed during the request.
                    Pattern.compile(
                            "(?s)(Failed appendEntries|installSnapshot failed).*"
                                    + "\\njava\\.lang\\.IllegalStateException: \\S+RaftLog is"
                                    + " expected to be opened but it is CLOSED"),
                    // A replica that is installing a snapshot is notified again by a new leader
                    // whose log starts earlier. It continues from the snapshot regardless.
                    Pattern.compile(
                            "installSnapshot failed\\njava\\.lang\\.IllegalStateException: "
                                    + "inProgressInstallSnapshotRequest"),
                    // The snapshot's source went away. The puller has already logged the reason,
                    // and is notified to pull again.
                    Pattern.compile("Failed to notify StateMachine to InstallSnapshot"));

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (!event.getLoggerName().startsWith(RATIS)) {
            return FilterReply.NEUTRAL;
        }
        IThrowableProxy thrown = event.getThrowableProxy();
        String text =
                event.getFormattedMessage()
                        + (thrown == null
                                ? ""
                                : "\n" + thrown.getClassName() + ": " + thrown.getMessage());
        return HARMLESS.stream().anyMatch(each -> each.matcher(text).find())
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
