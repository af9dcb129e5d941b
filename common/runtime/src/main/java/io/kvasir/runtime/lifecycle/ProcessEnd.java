package io.kvasir.runtime.lifecycle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The fatal exit of a process that cannot safely continue. The line `fatal: …` gives the reason;
/// other threads may log a few more.
public final class ProcessEnd {
    /// The exit status of a process that halted because its state was uncertain.
    public static final int IN_DOUBT = 70;

    /// Set if the log goes to a file, which the user who started the process does not see.
    private static final String LOG_APPENDER = "kvasir.log.appender";

    private static final int CAUSES_MAX = 10;
    private static final Pattern LINE_BREAK = Pattern.compile("\\s*\\R\\s*");

    /// Exception types whose names add nothing to their messages.
    private static final Set<Class<?>> NAMELESS =
            Set.of(
                    RuntimeException.class,
                    IllegalStateException.class,
                    IllegalArgumentException.class,
                    IOException.class,
                    UncheckedIOException.class,
                    CompletionException.class,
                    ExecutionException.class);

    private ProcessEnd() {}

    /// Halts immediately, because no shutdown hook may touch storage in an uncertain state. If
    /// several threads call this, the first is reported and the others block until the exit.
    public static synchronized void inDoubt(String message, Throwable cause) {
        String why = "fatal: " + message + ": " + reason(cause) + "; the process ends";
        try {
            Logger log = LoggerFactory.getLogger(ProcessEnd.class);
            log.error("{}", message, cause);
            log.error("{}", why);
            if (System.getProperty(LOG_APPENDER) != null) {
                System.err.println(why);
            }
        } finally {
            halt();
        }
    }

    /// Calls `_exit`, because [Runtime#halt] runs the destructors of native libraries. RocksDB's
    /// waits for its threads: until a compaction ends, or forever if one logs to the stopped JVM.
    @SuppressWarnings("restricted") // Java has no other way to exit without them.
    private static void halt() {
        try {
            Linker linker = Linker.nativeLinker();
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("_exit"),
                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
                    .invokeExact(IN_DOUBT);
        } catch (Throwable notLinked) {
            Runtime.getRuntime().halt(IN_DOUBT);
        }
    }

    /// Installs a default handler for uncaught exceptions. An `OutOfMemoryError` ends the process,
    /// and anything else is logged.
    public static void watchThreads() {
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            if (thrown instanceof OutOfMemoryError) {
                inDoubt("thread " + thread.getName() + " ran out of memory", thrown);
            }
            LoggerFactory.getLogger(ProcessEnd.class)
                    .error("thread {} has ended", thread.getName(), thrown);
        });
    }

    /// A one-line description of an exception and its causes, with the root cause last.
    public static String reason(Throwable thrown) {
        List<String> reasons = new ArrayList<>();
        Throwable each = thrown;
        for (int i = 0; each != null && i < CAUSES_MAX; i++) {
            String text = LINE_BREAK.matcher(text(each)).replaceAll(" ");
            Throwable cause = each.getCause();
            // Many exceptions only repeat the message of their cause or their wrapper.
            boolean repeats =
                    (cause != null && cause.toString().equals(each.getMessage()))
                            || (!reasons.isEmpty() && reasons.getLast().contains(text));
            if (!repeats) {
                reasons.add(text);
            }
            each = cause;
        }
        return String.join(": ", reasons);
    }

    private static String text(Throwable thrown) {
        String name = thrown.getClass().getSimpleName();
        String message = thrown.getMessage();
        if (message == null || message.isBlank()) {
            return name;
        }
        return NAMELESS.contains(thrown.getClass()) ? message : name + ": " + message;
    }
}
