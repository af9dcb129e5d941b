package io.kvasir.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Access with a timeout to files that a setting names, such as keys. They may be on a network
/// mount that hangs.
///
/// A thread that hangs in the file system cannot be stopped, and a virtual thread would also hold
/// its carrier. So each call runs on a platform thread, and the caller waits only for the timeout.
///
/// Callers retry, and each retry would leave another thread behind. After a timeout, calls for the
/// same path therefore fail at once, until a hung call returns. One more call is let through after
/// a pause, in case the file was replaced. The pause doubles each time.
public final class TimedFiles {
    private static final TimedFiles SHARED = new TimedFiles(Duration.ofSeconds(5));
    private static final int FIRST_PAUSE_TIMEOUTS = 4;

    private final Duration timeout;
    private final Map<Path, Pause> hung = new ConcurrentHashMap<>();
    private final Executor threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("kvasir-file-", 0).factory());

    private record Pause(long startNanos, long lengthNanos) {}

    TimedFiles(Duration timeout) {
        this.timeout = timeout;
    }

    /// Returns the first bytes of a file.
    public static byte[] read(Path file, int bytesMax) throws IOException {
        return call(
                file,
                () -> {
                    try (InputStream in = Files.newInputStream(file)) {
                        return in.readNBytes(bytesMax);
                    }
                });
    }

    /// Runs code that accesses the path. Its unchecked exceptions reach the caller unchanged.
    ///
    /// @throws IOException also if it takes longer than five seconds
    public static <T> T call(Path path, Callable<T> access) throws IOException {
        return SHARED.run(path, access);
    }

    <T> T run(Path path, Callable<T> access) throws IOException {
        admit(path);
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                result.complete(access.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            hung.putIfAbsent(
                    path, new Pause(System.nanoTime(), FIRST_PAUSE_TIMEOUTS * timeout.toNanos()));
            throw noResponse(path);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + path);
        } finally {
            var unused = result.whenComplete((value, failure) -> hung.remove(path));
        }
    }

    private void admit(Path path) throws IOException {
        Pause pause = hung.get(path);
        long now = System.nanoTime();
        if (pause != null
                && (now - pause.startNanos < pause.lengthNanos
                        || !hung.replace(path, pause, new Pause(now, 2 * pause.lengthNanos)))) {
            throw noResponse(path);
        }
    }

    private IOException noResponse(Path path) {
        return new IOException(path + " did not respond within " + timeout.toSeconds() + " s");
    }
}
