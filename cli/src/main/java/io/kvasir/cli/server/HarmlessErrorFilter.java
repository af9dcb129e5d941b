package io.kvasir.cli.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import java.util.regex.Pattern;

/// Keeps out of the log what Ratis says at ERROR, with its stack, though nothing is wrong, whenever
/// replicas move or nodes stop.
public final class HarmlessErrorFilter extends Filter<ILoggingEvent> {
    private static final String RATIS = "org.apache.ratis.";

    /// Of a message and, behind it, the exception that came with it.
    private static final List<Pattern> HARMLESS =
            List.of(
                    // A peer asked a replica that is being closed; it is told, and asks again.
                    Pattern.compile("\\norg\\.apache\\.ratis\\.[\\w.]*ServerNotReadyException: "),
                    // The same, where the replica was closed in the middle of the request.
                    Pattern.compile(
                            "(?s)(Failed appendEntries|installSnapshot failed).*"
                                    + "\\njava\\.lang\\.IllegalStateException: \\S+RaftLog is"
                                    + " expected to be opened but it is CLOSED"),
                    // A replica was told twice at once that it gets a copy. Both write the same
                    // members by way of one temporary file, and the slower finds it gone.
                    Pattern.compile(
                            "^Failed writing configuration to file.*"
                                    + "\\njava\\.nio\\.file\\.NoSuchFileException: "),
                    // A replica that gets a copy is told so again, by a new leader whose log begins
                    // earlier. It goes on from the copy all the same.
                    Pattern.compile(
                            "installSnapshot failed\\njava\\.lang\\.IllegalStateException: "
                                    + "inProgressInstallSnapshotRequest"),
                    // The source of a copy went away. Whoever pulled it has said so, with the
                    // reason, and is told to pull again.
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
