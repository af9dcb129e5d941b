package io.kvasir.cli.server;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.pattern.CompositeConverter;
import io.kvasir.model.error.ErrorText;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The converters of `logback.xml` that keep an event on its own line.
///
/// Messages and exceptions can quote what a user has sent, such as a part of a policy. A line break
/// in it would let that user forge log lines, and audit lines too where both go to standard error.
public final class LogEscapes {
    private LogEscapes() {}

    /// Text that can stand between double quotes.
    public static final class Text extends CompositeConverter<ILoggingEvent> {
        @Override
        protected String transform(ILoggingEvent event, String text) {
            return ErrorText.line(text.replace("\\", "\\\\").replace("\"", "\\\""));
        }
    }

    /// A stack trace, with each exception's message on one line.
    public static final class Stack extends ThrowableProxyConverter {
        @Override
        protected String throwableProxyToString(IThrowableProxy thrown) {
            return super.throwableProxyToString(new Escaped(thrown));
        }
    }

    private record Escaped(IThrowableProxy thrown) implements IThrowableProxy {
        /// Includes the result of an overridden `toString`, which Logback would print without the
        /// class name, at the start of a line.
        @Override
        public String getMessage() {
            String own = thrown.getOverridingMessage();
            return ErrorText.line(own != null ? own : String.valueOf(thrown.getMessage()));
        }

        @Override
        public String getClassName() {
            return thrown.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return thrown.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return thrown.getCommonFrames();
        }

        @Override
        public @Nullable IThrowableProxy getCause() {
            return thrown.getCause() == null ? null : new Escaped(thrown.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return Stream.ofNullable(thrown.getSuppressed())
                    .flatMap(Arrays::stream)
                    .map(Escaped::new)
                    .toArray(IThrowableProxy[]::new);
        }

        @Override
        public boolean isCyclic() {
            return thrown.isCyclic();
        }
    }
}
