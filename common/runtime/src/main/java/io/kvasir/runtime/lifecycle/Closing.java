package io.kvasir.runtime.lifecycle;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A stack of resources that are closed in reverse order, even if some fail. A resource that does
/// not close in time is abandoned, and a thread dump is logged.
public final class Closing implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Closing.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Duration timeout;

    public Closing() {
        this(TIMEOUT);
    }

    /// @param timeout the time allowed for each resource
    Closing(Duration timeout) {
        this.timeout = timeout;
    }

    public <T extends AutoCloseable> T add(T part) {
        opened.push(part);
        return part;
    }

    @Override
    public void close() {
        while (!opened.isEmpty()) {
            close(opened.pop());
        }
    }

    private void close(AutoCloseable part) {
        String name = part.getClass().getSimpleName();
        boolean ended =
                CompletableFuture.supplyAsync(
                                () -> ended(part, name),
                                Thread.ofPlatform().daemon().name("close-" + name)::start)
                        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .join();
        if (!ended) {
            LOG.error("{} has not closed in {}; continuing the shutdown", name, timeout);
            stacks().lines().forEach(line -> LOG.warn("{}", line));
        }
    }

    private static boolean ended(AutoCloseable part, String name) {
        try {
            part.close();
        } catch (Exception | Error e) {
            LOG.warn("{} did not close cleanly", name, e);
        }
        return true;
    }

    /// A thread dump in which identical stacks appear once.
    private static String stacks() {
        Map<List<StackTraceElement>, String> threads =
                Thread.getAllStackTraces().entrySet().stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> Arrays.asList(each.getValue()),
                                        Collectors.mapping(
                                                each -> each.getKey().getName(),
                                                Collectors.joining(", "))));
        return threads.entrySet().stream()
                .map(each ->
                        each.getKey().stream()
                                .map(frame -> "    at " + frame)
                                .collect(Collectors.joining("\n", each.getValue() + "\n", "")))
                .collect(Collectors.joining("\n"));
    }
}
